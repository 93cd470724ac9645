"""Tests [[file]] together with [packages], with real APT and dpkg."""

from __future__ import annotations

import pytest

from scripts import support
from scripts.packages.test_package_installation import VENDOR, Node, node  # noqa: F401 - a fixture

from .test_host_files import format_file, read_attributes

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("gpg"), pytest.mark.weekly]


def test_one_plan_covers_an_apt_hook_a_conffile_and_an_owner_that_the_installation_creates(node: Node) -> None:  # noqa: F811
    box, steps = node.box, ("--from", "apt-files")
    lines = f'install = ["agent"]\n{VENDOR}' + format_file("/etc/agent.conf", content="mine\n", reload="agent")
    lines += format_file("/etc/apt/apt.conf.d/60hook", content='DPkg::Post-Invoke { "useradd agent || true"; };\n')
    lines += format_file("/var/lib/agent", directory=True, owner="agent")
    lines += format_file("/var/lib/agent/state", content="x", owner="agent")
    node.run(lines, "plan", "/root/plan", *steps).expect(2)
    assert box.read("/root/plan").count("\nmark unknown\n") == 2
    support.apply(box, "--plan", "/root/plan", *steps).expect(0)
    assert (box.read("/etc/agent.conf"), read_attributes(box, "/var/lib/agent/state")) == ("mine\n", ["644 agent:root"])
    support.run(box, "rollback").expect(0)
    assert box.read("/etc/agent.conf") == "new\n"
    assert not box.exists("/var/lib/agent") and not box.exists("/etc/apt/apt.conf.d/60hook")


def test_one_plan_covers_a_line_and_an_absent_file_that_the_installation_brings(node: Node) -> None:  # noqa: F811
    box, steps = node.box, ("--from", "apt-files")
    box.run("apt-get -y purge agent; rm -f /etc/agent.*")
    lines = f'install = ["agent"]\n{VENDOR}' + format_file("/etc/agent.conf") + 'lines = { new = "new 1", o = "o 2" }\n'
    lines += format_file("/etc/apt/apt.conf.d/60hook", content='DPkg::Post-Invoke { "echo a >/etc/agent.job"; };\n')
    lines += format_file("/etc/agent.job", absent=True) + 'run = ["touch", "/etc/agent.ran"]\n'
    node.run(lines, "plan", "/root/plan", *steps).expect(2)
    support.apply(box, "--plan", "/root/plan", *steps).expect(0)
    assert box.run("cat /etc/agent.conf; ls /etc/agent.*").stdout == "new 1\no 2\n/etc/agent.conf\n/etc/agent.ran\n"
    support.run(box, "rollback").expect(0)
    assert box.run("cat /etc/agent.conf /etc/agent.job").stdout == "new\na\n"
