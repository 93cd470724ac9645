"""One command at the console makes a whole change, and the other commands do not mislead there."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support

pytestmark = pytest.mark.sandbox

HOSTS = "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n"
NODE = """format = 3
[cluster]
name = "alone"
target = "pve-9"
domain = "example.org"
[[node]]
name = "pve1"
address = "10.0.0.251/24"
"""
ANNA = '[[user]]\nname = "anna@pve"\n[[acl]]\npath = "/"\nusers = ["anna@pve"]\nroles = ["Administrator"]\n'
PASSWORD = "correct horse"
ANSWERS = {"Type yes": "yes", "q: cancel": "", "Password or key": PASSWORD, "Type it again": PASSWORD}


def apply_at_console(box: Sandbox) -> str:
    """Returns the screen at the only question."""
    output = box.run(["sh", support.PLACE, "apply", "--ask"], answers=ANSWERS, timeout=120).check().stdout
    print(output)
    assert PASSWORD not in output and "/run/pvegen" not in output
    assert output.endswith(" /var/log/pvegen/alone.verify.receipt\n")
    before_question, _ = output.split("Type yes")
    return "\n".join(before_question.splitlines()[-24:])


def test_one_command_adds_an_administrator_and_one_deletes_her() -> None:
    with Sandbox("pve-9", "pve1", files={"/etc/hosts": HOSTS}) as box:
        box.run("systemctl start pve-cluster pveproxy; pvecm updatecerts --force").check()
        box.put(support.PLACE, support.build(NODE + ANNA)["pve1"])
        assert box.run(["sh", support.PLACE, "apply", "--ask"], stdin="yes\n").status == 78
        assert not box.exists("/var/lib/pvegen")
        assert "--users anna@pve --roles Administrator" in apply_at_console(box)
        assert box.read("/etc/pve/priv/shadow.cfg").startswith("anna:")
        mistyped = box.run(["sh", support.PLACE, "secret", "user/anna@pve"], answers=ANSWERS | {"Type it again": "x"})
        assert mistyped.status == 1 and "entries differ" in mistyped.stdout

        box.put(support.PLACE, support.build(NODE)["pve1"])
        plain = support.apply(box).expect(2)
        assert "Access remains on pve1 for: user/anna@pve." in plain.stdout and "apply --ask\n" in plain.stdout
        assert "user/anna@pve" in apply_at_console(box)
        assert "anna" not in box.read("/etc/pve/user.cfg")
        assert "ask." not in box.run("ls /run/pvegen").stdout
