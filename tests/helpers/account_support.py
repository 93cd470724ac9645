"""SSH keys and description tables for the tests of accounts and root's keys."""

from __future__ import annotations

import base64
import hashlib
import json

# Each kind of option that a description accepts. Together they admit a client in 10.0.0.0/24.
ALL_KEY_OPTIONS = (
    "restrict,pty,user-rc,agent-forwarding,port-forwarding,X11-forwarding,no-pty,no-user-rc,no-agent-forwarding,"
    'no-port-forwarding,no-X11-forwarding,no-touch-required,verify-required,command="echo \\"$USER, \'a\'\\"",'
    'from="10.0.0.0/24,!10.0.0.9,fd00::/64,*.example.org",expiry-time="209912312359",permitopen="localhost:8006",'
    'permitopen="[fd00::1]:*",permitlisten="2222",permitlisten="localhost:*"'
)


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
