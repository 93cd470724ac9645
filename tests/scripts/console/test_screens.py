"""Tests that successful runs on the first node of each example fit on a 24-line console without scrollback."""

from __future__ import annotations

import re
import tomllib
from concurrent.futures import ThreadPoolExecutor

import pytest
from sandbox import Sandbox, Switch

from scripts import support
from scripts.conftest import Make
from scripts.firewall_support import ON_TRIAL
from scripts.nodes import LIMITS
from scripts.text_output_support import PROMPT, SCREEN

pytestmark = pytest.mark.sandbox

EXAMPLES = ("company", "local", "mypve")
PROGRAMS = ("/usr/sbin/mount.nfs", "/usr/sbin/proxmox-backup-client")


def adapt_example(name: str) -> str:
    """Returns the example, adapted to a kernel without bonds and VLAN-aware bridges, with the test limits."""
    text = (support.EXAMPLES / f"{name}.toml").read_text("utf-8")
    text = re.sub(r"\[\[network.bond\]\].*?\n\n", "", text, flags=re.DOTALL).replace('"bond0"', '"eno1"')
    text = re.sub(r"^(vlan_aware|vlans|mtu) = .*\n", "", text, flags=re.MULTILINE)
    return text + "\n[limits]\n" + "".join(f"{name} = {value}\n" for name, value in LIMITS.items())


def confirm_firewall(box: Sandbox, script: str) -> None:
    """Waits until the firewall is on trial, then confirms it from a new login."""
    box.run(ON_TRIAL, timeout=90).check()
    box.run(["sh", script, "confirm"]).check()


def run_on_one_screen(box: Sandbox, script: str, call: str, status: int = 0) -> str:
    """Runs a command on a terminal, asserts that its output fits on one screen, and returns the output."""
    done = box.run(["sh", script, *call.split()], tty=True, timeout=120)
    lines = done.stdout.splitlines()
    assert done.status == (2 if "  TO DO  " in done.stdout else status), done.stdout
    assert len(lines) + PROMPT <= SCREEN and max(map(len, lines)) < 80, done.stdout
    return done.stdout


@pytest.mark.parametrize(
    "name", [pytest.param(name, marks=pytest.mark.core) if name == "company" else name for name in EXAMPLES]
)
def test_the_output_of_each_command_fits_on_one_screen(make: Make, name: str) -> None:
    text = adapt_example(name)
    described = tomllib.loads(text)
    network, node = described["network"], described["node"][0]
    gateway = network.get("gateway") or node["gateway"]
    nics = {
        node.get("nic") or network["nic"]: [node["address"]],
        **{one["name"]: [] for one in node.get("interface", [])},
    }
    more = ["2001:db8:20::1/64"] if "gateway6" in node else []
    with Switch(f"{gateway}/24", *more) as switch:
        switch.serve_dns(*network.get("nameservers", []))
        box = make(text, node["name"], nics=nics, gateway=gateway, switch=switch)
        for program in PROGRAMS:
            box.put(program, "#!/bin/sh\n", 0o755)
        servers = "".join(f"nameserver {one}\n" for one in network.get("nameservers", []))
        box.put("/etc/resolv.conf", servers)
        script = f"/root/{node['name']}.sh"
        assert "\nPending changes: " in run_on_one_screen(box, script, "check", 2)
        with ThreadPoolExecutor() as pool:
            if "firewall" in described:
                pool.submit(confirm_firewall, box, script)
            # The other nodes do not exist here. At a site they answer, so that apply has no warning about them.
            first = run_on_one_screen(box, script, "apply --new-cluster" if len(described["node"]) > 1 else "apply")
        assert ("\nDone. Changes: " in first) == ("  TO DO  " not in first) and f"sh {script} verify" in first
        assert (f"join: sh {script} admit\n" in first) == (len(described["node"]) > 1)
        for wanted in re.findall(rf"(?<=sh {script} )secret \S+", first):
            options = "--token-file /root/token" if "token/" in wanted else "--password-fd 0"
            box.run(f"sh {script} {wanted} {options}", stdin="secret\n").check()
        assert "\nDone. Changes: 0. " in run_on_one_screen(box, script, "apply")
        assert "\nThe node is as described, and no fault was found.\n" in run_on_one_screen(box, script, "verify")
        assert "\nNothing to do: " in run_on_one_screen(box, script, "check")
