"""The tables and views of a node's database, made without a node."""
import pathlib
import socket
import sqlite3


def add_functions(database: sqlite3.Connection) -> None:
    """Adds those of storage/db/text_columns.h."""
    database.create_function("ip_text", 1, lambda n: socket.inet_ntoa(n.to_bytes(4, "big")))
    database.create_function("mac_text", 1, lambda mac: mac.hex(":") if mac else None)


def create(source: pathlib.Path, path: str | pathlib.Path = ":memory:") -> sqlite3.Connection:
    """Returns an empty database with the schema of the source tree @source."""
    database = sqlite3.connect(path)
    add_functions(database)
    for step in sorted((source / "storage/db/schema").glob("*.sql")):
        database.executescript(step.read_text())
    return database
