"""Network layouts from the probe to the merge: each is imported completely, and needs no change to its file."""

from __future__ import annotations

import subprocess
import tomllib
from pathlib import Path
from typing import Any

from helpers.interfaces_support import merge

from pvegen.describe.writing.commented_toml import dump_commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.probe.script import build_probe_script
from pvegen.targets import get_builtin_targets

NODE = """\
pvegen-facts 1
node pve1
release /etc/debian_version 13.1
pve 9.0.10
host 10.0.0.11 pve1.example.org pve1
tells addresses
link eno1 kind nic
link eno2 kind nic
"""
LOOPBACK = "auto lo\niface lo inet loopback\n"
BOND = "auto bond0\niface bond0 inet manual\n bond-slaves eno1 eno2\n bond-mode active-backup\n"
BOND_FACTS = "link bond0 kind bond\nlink bond0 nics eno1 eno2\nlink eno1 master bond0\nlink eno2 master bond0\n"
NICS = "iface eno1 inet manual\niface eno2 inet manual\n"


def run_probe(commands: str) -> str:
    script = build_probe_script().removesuffix("main\n") + commands
    return subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=True).stdout


def format_bridge(name: str, port: str, address: str = "") -> tuple[str, str]:
    """Return the stanza of a bridge, and the facts about it once it runs."""
    stanza = f"auto {name}\niface {name} inet {'static' if address else 'manual'}\n bridge-ports {port}\n"
    facts = f"link {name} kind bridge\nlink {port} master {name}\n"
    if address:
        return f"{stanza} address {address}\n", f"{facts}address {name} {address} static\n"
    return stanza, facts


def format_vlan_facts(name: str) -> str:
    parent, _, number = name.partition(".")
    return f"link {name} kind vlan\nlink {name} parent {parent}\nlink {name} id {number}\n"


def import_layout(interfaces: str, facts: str, folder: Path) -> dict[str, Any]:
    """Return the imported keys of the node, after checking that the merge would leave its file as it is."""
    (folder / "interfaces").write_text(interfaces)
    facts = NODE + facts + run_probe(f"print_ifupdown_files {folder}/interfaces") + "end\n"
    description = dump_commented_toml(*import_cluster([parse_facts("pve1", facts.encode())], get_builtin_targets()))
    assert merge(description, interfaces) == interfaces, description
    data = tomllib.loads(description)
    return {**data.get("network", {}), **data["node"][0]}


def test_vlans_without_a_stanza_are_imported_as_bridge_ports(tmp_path: Path) -> None:
    main, other = format_bridge("vmbr0", "bond0.10", "10.0.0.11/24"), format_bridge("vmbr1", "bond0.20")
    facts = BOND_FACTS + format_vlan_facts("bond0.10") + format_vlan_facts("bond0.20") + main[1] + other[1]
    node = import_layout(LOOPBACK + NICS + BOND + main[0] + other[0], facts, tmp_path)
    assert (node["nic"], node["bridge"]) == ("bond0.10", [{"name": "vmbr1", "port": "bond0.20"}])
    assert node["vlan"] == [{"parent": "bond0", "id": 10}, {"parent": "bond0", "id": 20}]


def test_a_bond_defined_by_bond_master_lines_is_imported(tmp_path: Path) -> None:
    nics = "".join(f"auto {nic}\niface {nic} inet manual\n bond-master bond0\n" for nic in ("eno1", "eno2"))
    stanza, facts = format_bridge("vmbr0", "bond0", "10.0.0.11/24")
    node = import_layout(LOOPBACK + nics + BOND.replace("eno1 eno2", "none") + stanza, BOND_FACTS + facts, tmp_path)
    assert node["bond"] == [{"name": "bond0", "nics": ["eno1", "eno2"]}]


def test_an_address_on_a_vlan_bridge_as_in_the_proxmox_manual_is_imported(tmp_path: Path) -> None:
    main, other = format_bridge("vmbr0v5", "eno1.5", "10.0.0.11/24"), format_bridge("vmbr0", "eno1")
    interfaces = LOOPBACK + NICS + "iface eno1.5 inet manual\n" + main[0] + other[0]
    node = import_layout(interfaces, format_vlan_facts("eno1.5") + main[1] + other[1], tmp_path)
    assert (node["bridge_name"], node["nic"], node["address"]) == ("vmbr0v5", "eno1.5", "10.0.0.11/24")
    assert node["bridge"] == [{"name": "vmbr0", "port": "eno1"}]


def test_probe_skips_only_vlan_bridges_without_an_address() -> None:
    mock = 'ip() { case $* in *vmbr0v5*) echo "inet 10.0.0.11/24" ;; esac; }\n'
    skipped = run_probe(mock + "for name in vmbr0 vmbr0v5 vmbr0v6; do ! is_guest_vlan_bridge $name || echo $name; done")
    assert skipped == "vmbr0v6\n"
