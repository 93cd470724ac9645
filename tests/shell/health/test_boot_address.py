"""The verdict on whether a node has its address again after a reboot."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.library_support import write_files
from helpers.runtime_support import read_chapters, run_runtime

MAIN, DRAFT = "network/interfaces", "network/interfaces.new"
KEPT, LOST, UNKNOWN = "passes", "health.address", "untested"


def format_bridge(*options: str, method: str = "static", start: str = "auto vmbr0\n") -> str:
    return f"{start}iface vmbr0 inet {method}\n" + "".join(f"\t{option}\n" for option in options)


OWN, OTHER = format_bridge("address 10.0.0.25/24"), format_bridge("address 10.0.0.251/24", "gateway 10.0.0.25")
NOT_STARTED = format_bridge("address 10.0.0.25/24", start="")
ETCNET, LEASE = "manager=etcnet", "flags=dynamic"
CASES = {
    "in the file": ({MAIN: OWN}, "", KEPT),
    "with a netmask, and no last newline": ({MAIN: format_bridge("address 10.0.0.25", "netmask 24").strip()}, "", KEPT),
    "saved by Windows": ({MAIN: format_bridge("address 10.0.0.25").replace("\n", "\r\n")}, "", KEPT),
    "another address": ({MAIN: OTHER, f"{MAIN}.bak": OWN}, "", LOST),
    "another address, and a manual lease": ({MAIN: OTHER}, LEASE, LOST),
    "in a comment": ({MAIN: OTHER + "#address 10.0.0.25/24\n\tmtu 1500 # 10.0.0.25\n"}, "", LOST),
    "no file": ({}, "", LOST),
    "not started": ({MAIN: NOT_STARTED}, "", LOST),
    "started by its VLAN": ({MAIN: NOT_STARTED + "auto vmbr0.5\n"}, "", KEPT),
    "started by a pattern": ({MAIN: NOT_STARTED + "auto /vmbr*\n"}, "", KEPT),
    "in a hook": ({MAIN: OTHER + "\tpost-up ip address add 10.0.0.25/24 dev $IFACE\n"}, "", KEPT),
    "perhaps in a script": ({MAIN: OTHER + "\tpost-up /root/addresses\n"}, "", UNKNOWN),
    "perhaps in a template": ({MAIN: format_bridge("address 10.0.0.${host}/24")}, "", UNKNOWN),
    "perhaps by a mapping": ({MAIN: "mapping vmbr0\n\tscript /root/choose\n" + OTHER}, "", UNKNOWN),
    "sourced": ({MAIN: "source interfaces.d/*\n", "network/interfaces.d/a": OWN}, "", KEPT),
    "in a sourced folder": ({MAIN: "source-directory more\n", "network/more/a": OWN}, "", KEPT),
    "not sourced": ({MAIN: OTHER, "network/interfaces.d/a": OWN}, "", LOST),
    "sourced by itself": ({MAIN: OWN + "source interfaces\n"}, "", KEPT),
    "DHCP": ({MAIN: format_bridge(method="dhcp")}, "", KEPT),
    "lease of another manager": ({}, LEASE, KEPT),
    "replaced by a draft": ({MAIN: OWN, DRAFT: OTHER}, "", LOST),
    "kept by a draft": ({MAIN: OWN, DRAFT: OWN + "\tmtu 9000\n"}, "", KEPT),
    "netplan": ({"netplan/a.yaml": "addresses: [10.0.0.25/24]\n"}, "", KEPT),
    "networkd": ({"systemd/network/a.network": "Address=10.0.0.25/24\n"}, "", KEPT),
    "networkd with other addresses": ({"systemd/network/a.network": "Address=110.0.0.25\n#10.0.0.25\n"}, "", LOST),
    "VPN": ({}, "kind=tun", UNKNOWN),
    "etcnet": ({"net/ifaces/vmbr0/ipv4address": "10.0.0.25/24\n"}, ETCNET, KEPT),
    "etcnet with DHCP": ({"net/ifaces/vmbr0/options": "BOOTPROTO=dhcp\n"}, ETCNET, KEPT),
    "only in the copy for Proxmox VE": ({MAIN: OWN}, ETCNET, LOST),
}


@pytest.mark.parametrize("case", CASES)
def test_an_address_must_be_in_a_file_that_the_next_boot_reads(case: str, tmp_path: Path) -> None:
    files, setup, verdict = CASES[case]
    write_files(tmp_path, files)
    commands = f"""{read_chapters("boot-address").replace("/etc/", f"{tmp_path}/")}
        ip() {{ echo "4: vmbr0 inet 10.0.0.25/24 scope global ${{flags:-}} vmbr0 ${{kind:-bridge}} mtu"; }}
        same() {{ echo passes; }}
        record_untested() {{ echo untested; }}
        fail_or_warn() {{ echo "${{3%%|*}}"; }}
        phase=want call=verify {setup}
        expect_address_at_boot 10.0.0.25 "${{manager:-ifupdown2}}"
    """
    assert run_runtime(commands).strip() == verdict
