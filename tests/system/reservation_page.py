"""For the tests of the dashboard's reservations: clients with leases, and a file to import."""
import csv
import io
import json
import os

from conftest import ask_for_text
from openapi import check
from rawclient import ACK, RawClient

NAS, DESK, PRINTER = "02:00:00:00:60:01", "02:00:00:00:60:02", "02:00:00:00:60:03"


def octets(mac):
    return bytes.fromhex(mac.replace(":", ""))


def obtain4(lab, mac, name, more=()):
    client = RawClient(lab, lab.desk, mac=octets(mac))
    client.extra = [(12, name.encode()), *more]
    assert client.obtain().type == ACK
    client.close()
    return client.address


def obtain6(client, *wanted):
    reply = client.obtain(*wanted)
    return [*sorted(reply.addresses), *reply.prefixes]


def ask(lab, path, method="GET", body=None):
    code, headers, text = ask_for_text(lab.node, method, f"/v1/{path}", body and json.dumps(body))
    assert code == 200, text
    check(method, f"/v1/{path}", code, headers, text)
    return json.loads(text)


def added(lab):
    """The reservations that are not in the settings."""
    return [r for r in ask(lab, "reservations")["reservations"] if r["origin"] == "command"]


def edited(text, edit, encoding="utf-8"):
    """An export after edit(rows) has changed its rows, dicts by column, as a spreadsheet with semicolons saves it."""
    text = text.removeprefix("\ufeff")
    reader = csv.DictReader(io.StringIO(text, newline=""), delimiter=text[len("address")])
    rows, saved = list(reader), io.StringIO()
    edit(rows)
    writer = csv.DictWriter(saved, reader.fieldnames, delimiter=";")
    writer.writeheader()
    writer.writerows(rows)
    return saved.getvalue().encode(encoding)


def edit_by_csv(lab, page, edit):
    """Exports all reservations, and imports the edited file up to its review, whose button is Import."""
    page.go("machines")
    page.click("Export")
    page.click("All reservations")
    choose(lab, page, edited(page.saved("reservations.csv"), edit, "windows-1251"), "windows-1251")


def choose(lab, page, data, charset=""):
    path = os.path.join(lab.folder, "list\u2116.csv")
    with open(path, "wb") as f:
        f.write(data)
    page.press("Import reservations")
    page.field("CSV file").send_keys(path)  # the system's file chooser is no part of the page
    page.press("Review")
    if charset:
        page.sees("Which of these reads right?")
        page.on(f"[id='choice-{charset}']", lambda choice: choice.click())
        page.press("Review")
