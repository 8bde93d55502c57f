"""The alerts in the status of a node."""


def alerts_by_id(node):
    return {(alert["id"], alert["node"]): alert for alert in node.status()["alerts"]}


def raised(node):
    """The kind and the node of each, in order."""
    return sorted((alert["kind"], alert["node"]) for alert in node.status().get("alerts", []))


def kinds(node):
    return [alert["kind"] for alert in node.status().get("alerts", [{"kind": "no answer"}])]
