"""The plan of a network change lists the commands that the change runs, and the other interfaces that go down."""

from __future__ import annotations

import re
import shlex

import pytest
from sandbox import Sandbox

from pvegen.node_output.plans.parser import parse_plan
from pvegen.node_output.plans.reports import format_plans_as_text
from pvegen.node_output.plans.summary import summarize_plans
from scripts import support
from scripts.conftest import Make
from scripts.plan_support import apply_exactly, make_plan, parse_changes

pytestmark = pytest.mark.sandbox

RECORD = "/root/commands"
PROGRAMS = "ip sysctl systemctl timeout ifup ifdown ifreload resolvconf dhclient udevadm"
# Shell functions with the names of the programs record each call in the part of the script that systemd runs.
RECORDER = f"""
for program in {PROGRAMS}; do
    command -v "$program" >/dev/null || continue
    eval "$program() {{ as_typed $program \\"\\$@\\" >>{RECORD}; command $program \\"\\$@\\"; }}"
done
"""
WRAPPERS = re.compile(r"^timeout -k 5 60 (systemd-run --quiet --scope )?")
# The batches are empty on these nodes.
WITHOUT_EFFECT = re.compile(r"ip .*\bshow\b.*|ip -force -batch -|sysctl -n .*|systemctl (is-active|reset-failed) .*")
NEW_ADDRESS = support.ONE.replace(".251/", ".77/")
ETCNET_NIC = {"/etc/net/ifaces/eth1/options": "TYPE=eth\n", "/etc/net/ifaces/eth1/ipv4address": "10.1.0.251/24\n"}


def plan_and_record(box: Sandbox) -> tuple[list[str], list[list[str]]]:
    """Plans and applies the network change. Returns its lines in the plan, and the commands that have run."""
    support.edit(box, ("\nswitch_part() {\n", "\nswitch_part() {" + RECORDER))
    [change] = [one for one in parse_changes(make_plan(box, "--only", "bridge")) if one.kind == "network"]
    apply_exactly(box, "--only", "bridge")
    commands = [WRAPPERS.sub("", line) for line in box.read(RECORD).splitlines()]
    return change.lines, [shlex.split(line) for line in commands if not WITHOUT_EFFECT.fullmatch(line)]


def list_commands(lines: list[str]) -> list[list[str]]:
    return [shlex.split(line)[1:] for line in lines if line.startswith("run ")]


def test_etcnet_runs_the_planned_commands_and_names_the_other_interfaces(make: Make) -> None:
    nics = {"eth0": ["10.0.0.251/24"], "eth1": ["10.1.0.251/24"]}
    lines, ran = plan_and_record(make(support.WIKI, nics=nics, files=ETCNET_NIC))
    assert ran == list_commands(lines) and ran[0] == ["systemctl", "stop", "network"]
    assert [line for line in lines if line.startswith("down ")] == ["down eth1"]


def test_the_summary_of_the_wikis_first_node_is_short_and_ends_with_its_effects(make: Make) -> None:
    summary = summarize_plans([parse_plan("plan", make_plan(make(support.WIKI)).encode())], None)
    lines = format_plans_as_text(summary, has_table=False).splitlines()
    assert len(lines) <= 120
    assert {"pve1: bridge (Ethernet bridge vmbr0 over eth0)", "  systemctl stop network"} <= set(lines)
    assert "pvecm create mypve" in lines[-5] and "corosync.conf" in lines[-4] and "the network" in lines[-3]
    assert "/etc/openssh/sshd_config" in lines[-2] and "accept no login from pve1: pve2" in lines[-1]


def test_ifupdown2_runs_the_planned_commands(make: Make) -> None:
    """The bridge has a lease, so it is flushed before the reload. Its port is not."""
    box = make(NEW_ADDRESS.format(target="pve-9"), system="pve-9:iso")
    box.run("ip address change 10.0.0.251/24 dev vmbr0 valid_lft 9999 preferred_lft 9999").check()
    lines, ran = plan_and_record(box)
    assert ran == list_commands(lines)
    assert (ran[0], ran[-1]) == (["ip", "address", "flush", "vmbr0"], ["ifreload", "-a", "-X", r"^lo\Z"])
    assert not any(line.startswith("down ") for line in lines)


@pytest.mark.weekly
def test_classic_ifupdown_runs_the_planned_commands(make: Make) -> None:
    lines, ran = plan_and_record(make(NEW_ADDRESS.format(target="pve-6")))
    assert ran == list_commands(lines) and ran[0][0] == "ifdown"
