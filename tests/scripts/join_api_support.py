"""Helpers that test_join_api.py shares with other tests."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from helpers.messages import has_script_message
from sandbox import Sandbox, Saved, make_once

from .join_support import wait
from .nodes import PASSWORD, Nodes, describe_plain_nodes, get_bail_reason
from .support import Run

BY_API = 'join = "api"'
UNKNOWN_FINGERPRINT = ":".join(["AB"] * 32)
"""A fingerprint that no certificate has."""


def read_fingerprint(nodes: Nodes, name: str = "pve1") -> str:
    """Returns the fingerprint that the member's script prints, in the format of --fingerprint."""
    output = nodes.call(name, "fingerprint").expect(0).stdout
    return output.split("--fingerprint ")[1].strip()


def join(nodes: Nodes, name: str, *words: str, member: str = "pve1", password: str = PASSWORD, **more: object) -> Run:
    """Joins with the fingerprint that the member prints, and passes the password on a file descriptor."""
    known = ("--fingerprint", read_fingerprint(nodes, member)) if "--fingerprint" not in words else ()
    line = f"{password}\n" if password else ""
    return nodes.apply(name, *known, "--password-fd", "0", *words, stdin=line, **more)


def apply_up_to_join(nodes: Nodes, name: str, *, password: str = PASSWORD, shell: str = "dash") -> None:
    """Applies all steps before the join, which then stops at the lock of another node."""
    nodes["pve1"].run("echo group:pvegen-join::other: >>/etc/pve/user.cfg").check()
    stopped = join(nodes, name, password=password, shell=shell)
    assert stopped.status == 1 and has_script_message(get_bail_reason(stopped), "join.locked"), str(stopped)
    nodes["pve1"].run("pvesh delete /access/groups/pvegen-join").check()


def list_join_calls(box: Sandbox) -> list[list[str]]:
    """Returns the `pvecm add` commands that were run."""
    return [words for words in box.calls("pvecm") if words[1] == "add"]


@contextmanager
def start_pair() -> Iterator[Nodes]:
    """Yields pve1 with its cluster, and pve2 with all steps before the join applied. They resume from saved disks."""
    text = describe_plain_nodes("alt-p11", 2, cluster=BY_API)
    with Nodes(text, saved=make_once("ready to join through the API", lambda: _save_pair(text))) as nodes:
        wait(nodes["pve1"], "grep -q '\"quorate\": 1' /etc/pve/.members")
        yield nodes


def _save_pair(text: str) -> dict[str, Saved]:
    with Nodes(text) as nodes:
        nodes.apply("pve1").expect(0)
        apply_up_to_join(nodes, "pve2")
        return nodes.save()


TRUST = """
cd "$(openssl version -d | cut -d'"' -f2)"
cat >cert.pem
mkdir -p certs
cp cert.pem "certs/$(openssl x509 -noout -hash -in cert.pem).0"
"""
