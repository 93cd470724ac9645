"""Tests that root can log in by key from the other nodes, or the script refuses with all causes and a working fix.

The real sshd decides whether the script was right: another node tries to log in.
"""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from scripts.nodes import Nodes, describe_plain_nodes, get_root_key

pytestmark = pytest.mark.sandbox

SSHD = "/etc/ssh/sshd_config"


@pytest.fixture(scope="module")
def two() -> Iterator[tuple[Nodes, str]]:
    """Yields two unclustered nodes, where pve1 has pve2's key, and the original sshd_config of pve1."""
    with Nodes(describe_plain_nodes("pve-9", 2, tables="[ssh]\nroot_login = 'keep'"), ["pve1", "pve2"]) as nodes:
        nodes["pve1"].put("/root/.ssh/authorized_keys", get_root_key("pve2")[1], 0o600)
        yield nodes, nodes["pve1"].read(SSHD)


def can_log_in(nodes: Nodes) -> bool:
    words = ["ssh", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=no", "root@10.0.0.251", "true"]
    return nodes["pve2"].run(words).status == 0


def configure_sshd(box: Sandbox, text: str) -> None:
    box.put(SSHD, text)
    box.run("sshd -t && systemctl reload-or-restart ssh").check()


def get_refusals(nodes: Nodes) -> dict[str, str]:
    """Returns the failures of the root-login step, each mapped to its help text."""
    done = nodes.call("pve1", "check", "--only", "root-login")
    return (
        {
            point.description: (point.yaml or {})["help"]
            for point in done.tap.failures()
            if "SKIP" not in point.description
        }
        if done.status == 78
        else {}
    )


CASES = {
    "stock": "",
    "named": "AllowUsers anna root",
    "named-with-its-network": "AllowUsers anna root@10.0.0.0/24",
    "pattern": "AllowUsers r??t@10.0.*",
    "not-named": "PermitRootLogin no\nAllowUsers anna\nPasswordAuthentication no",
    "of-another-address": "AllowUsers anna root@192.168.1.5",
    "of-another-network": "AllowUsers root@10.0.0.0/25 root@10.1.*",
    "all-but-that-node": "AllowUsers root@10.0.0.*,!10.0.0.252",
    "denied-from-there": "DenyUsers *@10.0.0.128/25",
    "at-the-own-address": "PermitRootLogin no\nMatch LocalAddress 10.0.0.251\n PermitRootLogin prohibit-password",
    "denied": "DenyUsers bob root",
    "others-denied": "DenyUsers bob *@10.0.0.253",
    "group": "AllowGroups wheel ssh-users",
    "its-group": "AllowGroups wheel root",
    "group-denied": "DenyGroups root",
    "two-factors": "AuthenticationMethods publickey,password",
    "one-of-two-ways": "AuthenticationMethods password publickey",
    "no-keys": "PubkeyAuthentication no",
    "keys-elsewhere": "AuthorizedKeysFile /etc/ssh/keys/%u",
    "forced": "PermitRootLogin forced-commands-only",
    "of-the-nodes-alone": "PermitRootLogin no\nMatch Address 10.0.0.0/24\n PermitRootLogin prohibit-password",
    "all-at-once": "PermitRootLogin no\nDenyUsers root\nAllowGroups wheel\nAuthenticationMethods publickey,password",
}


@pytest.mark.core("all-at-once")
@pytest.mark.trap("S8")
@pytest.mark.parametrize("lines", [pytest.param(lines, id=name) for name, lines in CASES.items()])
def test_the_script_refuses_exactly_when_sshd_denies_root_and_its_fix_works(two: tuple[Nodes, str], lines: str) -> None:
    nodes, stock = two
    box = nodes["pve1"]
    configure_sshd(box, f"{lines}\n" if "Match" in lines else f"{lines}\n{stock}")
    wrong = get_refusals(nodes)
    assert can_log_in(nodes) == (not wrong), wrong
    if not wrong:
        return
    ((what, advice),) = wrong.items()
    for word in (line.split()[0] for line in lines.splitlines() if "PasswordAuth" not in line):
        assert "does not allow" in what and word.lower() in advice.partition("Match")[0]
    # Follow the advice: append its Match block to sshd_config.
    configure_sshd(box, box.read(SSHD) + advice[advice.index("\nMatch ") :] + "\n")
    assert get_refusals(nodes) == {}
    assert can_log_in(nodes)
