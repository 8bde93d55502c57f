"""Requests with JSON to the socket of a node."""
import json

from conftest import ask_for_text


def ask(node, *words, **more):
    """Status, headers and JSON of one request."""
    status, headers, text = ask_for_text(node, *words, **more)
    return status, headers, json.loads(text)


def sql(node, statement, **more):
    return ask(node, "POST", "/v1/sql", json.dumps({"sql": statement, **more}))


def call(node, method, path, body=None, status=200):
    got, _, text = ask_for_text(node, method, path, None if body is None else json.dumps(body))
    assert got == status, text
    return json.loads(text)


def get(node, path):
    return json.loads(ask_for_text(node, "GET", path)[2])
