"""Requests with JSON to the socket of a node."""
import json
import re

from conftest import ask_for_text


def ask(node, *words, **more):
    """Status, headers and JSON of one request."""
    status, headers, text = ask_for_text(node, *words, **more)
    return status, headers, json.loads(text)


def in_rfc_3339(rows):
    """Rows of SQL as tuples, with their times as the API writes them."""
    return [tuple(re.sub(r"^(\d{4}-\d\d-\d\d) ([\d:.]{12})$", r"\1T\2Z", cell) if isinstance(cell, str) else cell
                  for cell in row) for row in rows]


def sql(node, statement, **more):
    return ask(node, "POST", "/v1/sql", json.dumps({"sql": statement, **more}))


def call(node, method, path, body=None, status=200):
    got, _, text = ask_for_text(node, method, path, None if body is None else json.dumps(body))
    assert got == status, text
    return json.loads(text)


def get(node, path):
    return json.loads(ask_for_text(node, "GET", path)[2])
