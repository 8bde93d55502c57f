"""The routes of docs/openapi.json, and whether a response is as that document says."""
import contextlib
import json
import os
import re

from conftest import ROOT, network, no_crash, offline_ca_lab
from https import offer

with open(os.path.join(ROOT, "docs/openapi.json")) as file:
    DOCUMENT = json.load(file)
LATER_WORD = {"$ref": "#/components/schemas/LaterWord"}
SAMPLES = {"/v1/leases/": "192.168.77.180", "/v1/settings/versions/": "1",
           "/v1/reservations/": "0000000000000001", "/dashboard/": "dom.js", "/v1/clients/": "01020000000001",
           "/v1/blocks/": "address/192.168.77.181"}
CHANGES = {  # what would change something, were it allowed
    ("PUT", "/v1/settings"): network(lease="11m").encode(),
    ("POST", "/v1/reservations"): b'{"address": "192.168.77.60", "hw-address": "02:00:00:00:70:01"}',
    ("POST", "/v1/reservations:import"):
        b'{"reservations": [{"address": "192.168.77.61", "hw-address": "02:00:00:00:70:02"}]}',
    ("POST", "/v1/leases:import"): b'{"leases": [{"address": "192.168.77.182", "expires_at_ms": null,'
                                   b' "hw_address": "02:00:00:00:70:03"}]}',
    ("PUT", "/v1/blocks/address/192.168.77.181"): b"",
}


def operation_of(method, path):
    """The operation that @path is of: the one with the most of it spelled out."""
    path = path.split("?")[0]
    found = [p for p in DOCUMENT["paths"]
             if method.lower() in DOCUMENT["paths"][p]
             and re.fullmatch(re.sub(r"\\{\w+\\}", "[^/]+", re.escape(p)), path)]
    return DOCUMENT["paths"][min(found, key=lambda p: p.count("{"))][method.lower()]


def resolve(schema):
    return resolve(DOCUMENT["components"][schema["$ref"].split("/")[2]][schema["$ref"].split("/")[3]]
                   ) if "$ref" in schema else schema


def is_type(value, name):
    return {"string": lambda: isinstance(value, str),
            "integer": lambda: isinstance(value, int) and not isinstance(value, bool),
            "boolean": lambda: isinstance(value, bool),
            "object": lambda: isinstance(value, dict),
            "array": lambda: isinstance(value, list),
            "null": lambda: value is None}[name]()


def mistakes(value, schema, at="body"):
    """Where @value is not what the schema says; of JSON Schema what the document uses.

    The document leaves room for later releases, which this one must not use. So a word must be listed, and so must
    a member, unless its object has `additionalProperties` or lists none.
    """
    if schema == LATER_WORD:
        yield f"{at}: {value!r} is not in the document"
    schema = resolve(schema)
    if "anyOf" in schema:
        found = [list(mistakes(value, s, at)) for s in schema["anyOf"]]
        if all(found):
            yield from min(found, key=len)
    types = schema.get("type", [])
    types = types if isinstance(types, list) else [types]
    if types and not any(is_type(value, t) for t in types):
        yield f"{at}: {value!r} is no {'/'.join(types)}"
        return
    if value is not None and "enum" in schema and value not in schema["enum"]:
        yield f"{at}: {value!r} is none of {schema['enum']}"
    if isinstance(value, dict):
        for name in schema.get("required", []):
            if name not in value:
                yield f"{at}: {name} is missing"
        for name, inner in value.items():
            if name in schema.get("properties", {}):
                yield from mistakes(inner, schema["properties"][name], f"{at}.{name}")
            elif schema.get("additionalProperties", "properties" not in schema) is False:
                yield f"{at}: {name} is not in the document"
    for i, inner in enumerate(value if isinstance(value, list) else []):
        yield from mistakes(inner, schema.get("items", {}), f"{at}[{i}]")


def check(method, path, status, headers, text):
    operation = operation_of(method, path)
    response = operation["responses"].get(str(status))
    assert response, f"{method} {path} answered {status}, which is not in the document: {text}"
    response = resolve(response)
    kind = headers["Content-Type"].split(";")[0]
    assert kind in response["content"], (method, path, kind)
    if "json" in kind:
        assert not list(mistakes(json.loads(text), response["content"][kind]["schema"])), (
            method, path, text, list(mistakes(json.loads(text), response["content"][kind]["schema"])))
    assert path == "/v1/sql" or not re.search(r'"\d{4}-\d\d-\d\d [\d:.]{12}"', text), f"{path} has a time of SQL: {text}"
    assert ("ETag" in headers) == ("ETag" in response.get("headers", {})) or "dry-run" in path
    if kind == "application/problem+json":
        assert json.loads(text)["status"] == status
    return operation["operationId"], str(status)


def routes():
    """Method, path with something in the place of each {word}, and role of every route."""
    with open(os.path.join(ROOT, "docs/openapi.json")) as f:
        paths = json.load(f)["paths"]
    for path, methods in paths.items():
        for prefix, sample in SAMPLES.items():
            if "{" in path and path.startswith(prefix):
                path = prefix + sample + path[path.rindex("}") + 1:]
        for method, operation in methods.items():
            yield method.upper(), re.sub(r"{\w+}", "1", path), operation["x-role"]


def changeable(node):
    """All that a route may change. The log itself goes on: it has the cluster's events, too."""
    return [node.sql(f"select * from {view}") for view in
            ("leases", "history", "reservations", "blocks", "settings", "nodes")]


@contextlib.contextmanager
def lone_node():
    """A cluster of one node, with HTTPS and its tokens."""
    with offline_ca_lab(nodes=1) as lab:
        offer(lab.nodes[1])
        lab.start(network())
        yield lab.nodes[1]
        no_crash(lab)
