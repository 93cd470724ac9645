"""Queries the real sshd and ssh after the ssh step, on stock files with tricky endings, for each OpenSSH version."""

from __future__ import annotations

from fnmatch import fnmatchcase

import pytest
from sandbox import Sandbox
from sandbox.requirements import require_system

from scripts.nodes import Nodes, describe_plain_nodes
from scripts.openssh import BEFORE_8_2, ONE_TARGET_PER_SUITE, install_nearest

pytestmark = pytest.mark.sandbox

NAMES = (BEFORE_8_2[0], BEFORE_8_2[-1], *ONE_TARGET_PER_SUITE)
TICKET = "LC_PVE_TICKET"
# (at the end of sshd_config, at the end of ssh_config): blocks that go on to the end of the file, no newline there.
ENDS = (
    "\nmatch ADDRESS 10.99.0.0/16\n\tPermitRootLogin no\nMATCH user nobody\n  x11forwarding NO",
    "\nhost other\n\tPort 2222\nHOST *.example.net\n  user Nobody",
)


def query_setting(box: Sandbox, command: str, key: str) -> list[str]:
    """Returns all values of KEY in the output of `sshd -T` or `ssh -G`."""
    lines = [line.split() for line in box.run(command).check().stdout.splitlines()]
    return [word for words in lines if words[:1] == [key] for word in words[1:]]


@pytest.mark.parametrize("target", NAMES)
def test_sshd_accepts_and_ssh_sends_the_ticket_variable(target: str) -> None:
    require_system(target)
    with Nodes(describe_plain_nodes(target), ["pve1"], system=target) as nodes:
        box = nodes["pve1"]
        folder = "/etc/ssh" if target.startswith("pve-") else "/etc/openssh"
        for name, more in zip(("sshd_config", "ssh_config"), ENDS, strict=True):
            box.put(f"{folder}/{name}", box.read(f"{folder}/{name}").removesuffix("\n") + more)
        install_nearest(box, target, folder)
        sshd, where = box.run("command -v sshd").stdout.strip(), "user=root,host=pve2,addr=10.0.0.252"
        if not target.startswith("pve-"):  # Debian's own files have LC_* already
            assert not any(
                fnmatchcase(TICKET, word) for word in query_setting(box, f"{sshd} -T -C {where}", "acceptenv")
            )
            assert not any(
                fnmatchcase(TICKET, word) for word in query_setting(box, "ssh -G root@10.0.0.252", "sendenv")
            )
        nodes.call("pve1", "apply", "--only", "ssh").expect(0)
        assert any(fnmatchcase(TICKET, word) for word in query_setting(box, f"{sshd} -T -C {where}", "acceptenv"))
        assert any(fnmatchcase(TICKET, word) for word in query_setting(box, "ssh -G root@10.0.0.252", "sendenv"))
        assert nodes.call("pve1", "apply", "--only", "ssh").expect(0).changes == 0
        # The existing settings keep their effect.
        other = "user=root,host=other,addr=10.99.0.1"
        assert query_setting(box, f"{sshd} -T -C {other}", "permitrootlogin") == ["no"]
        assert query_setting(box, "ssh -G other", "port") == ["2222"]


@pytest.mark.parametrize("target", ONE_TARGET_PER_SUITE)
def test_sshd_uses_the_quoted_root_login_keyword(target: str) -> None:
    require_system(target)
    text = describe_plain_nodes(target, tables='[ssh]\nroot_login = "prohibit-password"\n')
    with Nodes(text, ["pve1"], system=target) as nodes:
        box = nodes["pve1"]
        folder = "/etc/ssh" if target.startswith("pve-") else "/etc/openssh"
        box.put(f"{folder}/sshd_config", "PermitRootLogin yes\n" + box.read(f"{folder}/sshd_config"))
        install_nearest(box, target, folder)
        nodes.call("pve1", "apply", "--only", "root-login").expect(0)
        (policy,) = query_setting(box, "$(command -v sshd) -T", "permitrootlogin")
        assert policy in ("prohibit-password", "without-password")
