"""The installation's NIC names and router advertisements, and its comparison with the described network."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.installation_support import ADDRESS, DESCRIPTION, INTERFACES, MAC, DebianTree, format_link

pytestmark = pytest.mark.not_quick

LINKS, SYSCTL = "etc/systemd/network", "etc/sysctl.d/90-no-router-advertisements.conf"
OTHER_MAC = "52:54:00:00:00:02"
NETPLAN = {"etc/netplan/50-cloud-init.yaml": "network: {}\n"}
KERNEL_NAMES = {"proc/cmdline": "ro net.ifnames=0\n"}
RENAMED = {"sys/class/net/eth1/name_assign_type": "4\n"}
SLAAC = "2: {}    inet6 fd00::5/64 scope global dynamic mngtmpaddr \\       valid_lft 600sec\n"


@pytest.fixture
def server(tmp_path: Path) -> DebianTree:
    return DebianTree(tmp_path)


def set_nics(server: DebianTree, first: str, second: str) -> None:
    """Gives the server two NICs. The first has the address."""
    server.write("links", f"{format_link(first)}\n{format_link(second, mac=OTHER_MAC)}\n")
    for path in ("addresses", "routes", INTERFACES):
        server.write(path, server.read(path).replace("ens3", first))


def read_plan(server: DebianTree, status: int = 2) -> str:
    """Returns the plan or the refusal, without its line breaks."""
    found, output = server.run("main")
    assert found == status, output
    return " ".join(output.split())


def test_the_pins_are_in_the_initramfs_before_any_package_is_installed(server: DebianTree) -> None:
    set_nics(server, "eth0", "ens4")
    server.mock("update-initramfs", f"ls {LINKS} >initramfs")
    assert server.run("main install")[0] == 0
    assert server.read("initramfs").split() == ["90-pvegen-ens4.link", "90-pvegen-eth0.link"]
    assert server.list_calls("^update-initramfs.*|-y install")[0] == "update-initramfs -u -k 6.12.0-amd64"


def test_a_pin_has_the_alternative_names_of_its_nic(server: DebianTree) -> None:
    server.write("link-details", "    altname enp0s3\n")
    assert server.run("main install")[0] == 0
    assert server.read(f"{LINKS}/90-pvegen-ens3.link").endswith("\nName=ens3\nAlternativeName=enp0s3\n")


def test_nothing_is_installed_if_the_alternative_names_cannot_be_read(server: DebianTree) -> None:
    (server.root / "link-details").unlink()
    status, output = server.run("main install")
    assert status == 1 and "Cannot read the names of the NIC ens3" in output
    assert server.list_calls("-y install") == []


def test_a_pin_that_cannot_be_staged_ends_the_run(server: DebianTree) -> None:
    failing_stage = "stage_file() { exit 1; }; records=$(list_network_records)"
    assert server.run(f"{failing_stage}; stage_link_files; echo continued") == (1, "")


def test_a_server_without_initramfs_tools_is_installed(server: DebianTree) -> None:
    (server.root / "bin/update-initramfs").unlink()
    assert "initramfs of the running kernel" not in read_plan(server)
    assert server.run("main install")[0] == 0


@pytest.mark.parametrize(
    ("files", "is_refused"),
    [({}, False), (NETPLAN, True), (NETPLAN | KERNEL_NAMES, False), (KERNEL_NAMES | RENAMED, True)],
    ids=["no other name known", "kept by netplan", "net.ifnames=0", "swapped by cloud-init"],
)
def test_several_kernel_names_are_not_pinned_and_must_come_from_the_kernel(
    server: DebianTree, files: dict[str, str], is_refused: bool
) -> None:
    set_nics(server, "eth0", "eth1")
    for path, text in files.items():
        server.write(path, text)
    if is_refused:
        assert "eth0 eth1 have names that the kernel also uses" in read_plan(server, 78)
    else:
        plan = read_plan(server)
        assert "eth0 eth1 are not pinned" in plan and ".link" not in plan


def test_netplans_files_go_to_the_backup_once_ifupdown2_is_installed(server: DebianTree) -> None:
    netplan = server.write("etc/netplan/50-cloud-init.yaml", "network: {}\n")
    assert "netplan's files are moved to the backup" in read_plan(server)
    server.write("failing", "-y install ifupdown2$\n")
    assert server.run("main install")[0] == 1 and netplan.exists()
    server.write("failing")
    assert server.run("main install")[0] == 0 and not netplan.exists()
    assert server.read(f"var/backups/pvegen-install{netplan}") == "network: {}\n"


def test_router_advertisements_stay_off_with_a_kept_configuration(server: DebianTree) -> None:
    server.write("proc/sys/net/ipv6/conf/ens3/accept_ra", "0\n")
    assert "advertisements stay off" in read_plan(server)
    assert server.run("main install")[0] == 0
    assert server.read(SYSCTL).splitlines() == [
        f"net/ipv6/conf/{name}/accept_ra = 0" for name in ("all", "default", "ens3")
    ]


@pytest.mark.parametrize(
    ("setting", "addresses", "is_warned"),
    [("1", "", False), ("0", SLAAC.format("ens3"), False), ("0", SLAAC.format("vlan7"), True)],
    ids=["on", "processed by networkd", "used by another interface"],
)
def test_router_advertisements_are_not_turned_off_where_they_are_used(
    server: DebianTree, setting: str, addresses: str, is_warned: bool
) -> None:
    server.write("proc/sys/net/ipv6/conf/ens3/accept_ra", f"{setting}\n")
    server.write("addresses", f"{ADDRESS}\n{addresses}")
    plan = read_plan(server)
    assert SYSCTL not in plan and "stay off" not in plan
    assert ("turned on for ens3" in plan) == is_warned


@pytest.mark.parametrize(
    ("keys", "difference"),
    [
        ('address = "10.0.0.5/32"', "is 10.0.0.5/32, but the server has 10.0.0.5/24"),
        ('address = "10.0.0.5/24", nic = "ens3", gateway = "10.0.0.2"', "is 10.0.0.2, but the server uses 10.0.0.1"),
        ('address = "10.0.0.5/24", nic = "ens3", ports = ["eth1"]', "NIC eth1 does not exist"),
        ('address = "10.0.0.5/24", nic = "ens4"', "described on ens4, but the server has it on ens3"),
        (f'address = "10.0.0.5/24", nic = "{MAC}", gateway = "10.0.0.1", address_on = "nic"', ""),
        ('address = "10.0.0.5/24", nic = "bond0", bond = [{ name = "bond0", nics = ["ens4", "ens3"] }]', ""),
    ],
    ids=["prefix", "gateway", "missing NIC", "other NIC", "MAC address", "later bond"],
)
def test_the_described_network_must_be_the_servers(server: DebianTree, keys: str, difference: str) -> None:
    server.description = DESCRIPTION.replace(
        'address = "10.0.0.5/24" }, { name = "pve2", address = "10.0.0.50/24"', keys
    )
    set_nics(server, "ens3", "ens4")
    assert difference in read_plan(server, 78 if difference else 2)
