"""SSH keys and description tables for the tests of accounts and root's keys."""

from __future__ import annotations

import base64
import hashlib
import json


def make_key(name: str, kind: str = "ssh-ed25519") -> str:
    """Returns a well-formed public key line with this comment. It has no private key."""
    fields = (kind.encode(), hashlib.sha256(name.encode()).digest())
    blob = b"".join(len(field).to_bytes(4, "big") + field for field in fields)
    return f"{kind} {base64.b64encode(blob).decode()} {name}"


def format_table(header: str, **values: object) -> str:
    """Returns a TOML table."""
    return "".join([f"{header}\n", *(f"{key} = {json.dumps(value)}\n" for key, value in values.items())])


def declare_account(name: str, **values: object) -> str:
    return format_table("[[account]]", name=name, **values)
