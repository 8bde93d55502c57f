"""Commands of Kea's API, sent to a node over HTTPS."""
import base64
import http.client
import json
import ssl

import https
from https import JSON
from lab import PATIENCE_S, Inside


def basic(password):
    return {"Authorization": "Basic " + base64.b64encode(f"anybody:{password}".encode()).decode()}


def post(node, body, headers, path="/kea/4"):
    """Status, headers and JSON of a request over HTTPS."""
    connection = http.client.HTTPSConnection(node.address, https.PORT, timeout=PATIENCE_S,
                                             context=ssl.create_default_context(cafile=node.pem))
    with Inside(node.namespace):
        connection.connect()
    connection.request("POST", path, body=body, headers=headers)
    answer = connection.getresponse()
    found = answer.status, answer.headers, json.load(answer)
    connection.close()
    return found


def ask(node, command, arguments=None, result=0, family=4):
    """The arguments of an answer with this result, or else its text."""
    body = {"command": command, **({} if arguments is None else {"arguments": arguments})}
    status, _, [answer] = post(node, json.dumps(body), JSON | basic(node.tokens["operate"]), f"/kea/{family}")
    assert (status, answer["result"]) == (200, result), answer
    return answer.get("arguments", answer.get("text"))


def ids(node, family):
    return {s["subnet"]: s["id"] for s in ask(node, f"subnet{family}-list", family=family)["subnets"]}
