"""Tests the merge on lines that etcnet does not apply: beside a lease, with a comment, or for another interface type."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.etcnet_support import build_network_variables, parse_files, run_merge, select_unedited, write_files
from helpers.runtime_support import mock_output, run_runtime

ADDRESS = 'address = "10.0.0.251/24"\n'
KEEP = 'address = "keep"\nhosts_address = "10.0.0.251"\n'
ADDRESS6 = 'address6 = "fd00::251/64"\n'
FURTHER = 'addresses = ["10.0.1.5/24"]\n'
FRESH = {
    "eth0/options": "TYPE=eth\n",
    "eth0/ipv4address": "10.0.0.251/24\n",
    "eth0/ipv4route": "default via 10.0.0.1\n",
}


def merge(own: str, files: dict[str, str], folder: Path) -> dict[str, str]:
    """Returns the merged files, and asserts that a second merge changes nothing."""
    variables = build_network_variables(own, "")
    made = parse_files(run_merge(variables, files, folder, "whole"), files) | select_unedited(files)
    assert parse_files(run_merge(variables, made, folder, "whole"), made) | select_unedited(files) == made
    return made


@pytest.mark.parametrize(
    ("method", "own", "is_ignored"),
    [
        ("dhcp", ADDRESS6, True),
        ("dhcp-ipv4ll-static", ADDRESS6, True),
        ("dhcp-static", ADDRESS6, False),
        ("static", ADDRESS6, False),
        ("dhcp-static", FURTHER, True),
    ],
)
def test_an_address_that_etcnet_ignores_beside_a_lease_is_listed(
    method: str, own: str, is_ignored: bool, tmp_path: Path
) -> None:
    files = FRESH | {"eth0/options": f"TYPE=eth\nBOOTPROTO={method}\n"}
    assert run_merge(build_network_variables(KEEP + own, ""), files, tmp_path, "leases") == ["vmbr0"] * is_ignored


@pytest.mark.not_quick
def test_a_described_ipv6_address_replaces_an_ipv6_lease(tmp_path: Path) -> None:
    made = merge(ADDRESS + ADDRESS6, FRESH | {"eth0/options": "TYPE=eth\nBOOTPROTO=dhcp6\nCONFIG_IPV6=yes\n"}, tmp_path)
    assert "BOOTPROTO=static\n" in made["vmbr0/options"]


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("file", "before", "after"),
    [
        ("ipv4route", "default via 10.0.0.1 # office\n", "# office\ndefault via 10.0.0.1\n"),
        ("ipv4route", "default via 10.0.0.9\t# office\n", "# office\ndefault via 10.0.0.1\n"),
        ("ipv4address", "10.0.0.251/24 # own\n", "# own\n10.0.0.251/24 broadcast +\n"),
        ("ipv6address", "fd00::251/64 # own\n", "# own\nfd00::251/64\n"),
        # An undescribed line stays without effect, and is not a duplicate of one that works.
        ("ipv4route", "10.8.0.0/16 via 10.0.0.2 # old\n10.8.0.0/16 via 10.0.0.2\ndefault via 10.0.0.1\n", ""),
        ("ipv4route", "default via 10.0.0.1 # office\ndefault via 10.0.0.1\n", ""),
    ],
)
def test_only_a_described_line_has_its_comment_separated(file: str, before: str, after: str, tmp_path: Path) -> None:
    assert merge(ADDRESS + ADDRESS6, FRESH | {f"eth0/{file}": before}, tmp_path)[f"vmbr0/{file}"] == (after or before)


@pytest.mark.parametrize(
    ("text", "line"),
    [
        ("fd01::9/64 # old\n", "fd01::9/64 # old"),
        ("  # uplink\nfd00::251/64\n", "# uplink"),
        ("fd00::251/64 # own\nfd01::9/64\n", "fd00::251/64 # own"),
    ],
)
def test_a_comment_that_makes_etcnet_skip_the_rest_of_a_file_is_refused(text: str, line: str, tmp_path: Path) -> None:
    files = FRESH | {"vmbr0/options": "TYPE=bri\n", "vmbr0/ipv6address": text}
    found = run_merge(build_network_variables(ADDRESS + ADDRESS6, ""), files, tmp_path, "whole")
    assert found == [f"unclear: vmbr0/ipv6address: {line}"]


@pytest.mark.not_quick
def test_an_mtu_with_a_comment_is_not_passed_on_to_the_bridge(tmp_path: Path) -> None:
    assert "vmbr0/iplink" not in merge(ADDRESS, FRESH | {"eth0/iplink": "mtu 9000 # jumbo\n"}, tmp_path)


def test_queries_omit_lines_with_a_comment(tmp_path: Path) -> None:
    files = {name: text.replace("\n", " # note\n") for name, text in (FRESH | {"eth0/iplink": "mtu 9000\n"}).items()}
    write_files(files, tmp_path / "etc/net/ifaces")
    assert run_runtime(f"for query in boot gateways mtus; do query_etcnet $query {tmp_path}; done") == ""


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("defaults", "more", "after"),
    [
        ("proxy_arp=0\n# note\nproxy_arp = 1\n", {}, "proxy_arp = 1\n"),
        ("net.ipv4.conf.eth0.proxy_arp=1\nnet.ipv4.tcp_sack=0\n", {}, "net.ipv4.conf.vmbr0.proxy_arp=1\n"),
        ("proxy_arp=1\nrp_filter=2\n", {"eth0/sysctl.conf": "proxy_arp=0\n"}, "proxy_arp=0\nrp_filter=2\n"),
        ("proxy_arp=1\n", {"default/sysctl.conf-bri": "proxy_arp=1\n"}, ""),
        ("proxy_arp=1 # has no effect\ndisable_ipv6=1\n", {}, ""),
    ],
)
def test_the_bridge_gets_the_default_sysctls_of_its_nic(
    defaults: str, more: dict[str, str], after: str, tmp_path: Path
) -> None:
    made = merge(ADDRESS + ADDRESS6, FRESH | {"default/sysctl.conf-eth": defaults} | more, tmp_path)
    assert made.get("vmbr0/sysctl.conf", "") == after


def test_rollback_restores_manually_added_routes_whose_original_lines_have_a_comment(tmp_path: Path) -> None:
    routes = ["default via 10.0.0.1", "10.8.0.0/16 via 10.0.0.2"]
    original = "".join(f"ip -4 route add {route} dev eth0\n" for route in routes)
    with_comments = "".join(f"{route} # office\n" for route in routes)
    files = {
        "state": "",
        "before": original.replace("eth0", "vmbr0"),
        "old/vmbr0/ipv4route": with_comments,
        "new/eth0/ipv4route": with_comments,
        "new/eth0/resolv.conf": "nameserver 10.0.0.1\n",
    }
    write_files(files, tmp_path)
    mocks = mock_output("network_text", with_comments) + mock_output("print_original_state", original)
    commands = f"{mocks}call=rollback switch={tmp_path} network_interfaces='eth0 vmbr0'; print_carried_state"
    assert run_runtime(commands) == original
