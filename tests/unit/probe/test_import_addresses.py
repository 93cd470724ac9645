"""The import of a node's name, addresses and gateway."""

from __future__ import annotations

import tomllib

import pytest
from helpers.import_facts_support import FACTS, extend_facts, import_as_toml

from pvegen.describe.load import load_description_text
from pvegen.targets import get_builtin_targets


def move_name(link: str, kind: str, *lines: str) -> str:
    """Returns the facts of a node whose name is on this additional interface."""
    facts = extend_facts(f"link {link} kind {kind}", *lines, f"address {link} 10.100.0.11/24 static")
    return facts.replace("host 10.0.0.11", "host 10.100.0.11")


def list_codes(text: str) -> list[str]:
    return [one.code for one in load_description_text("", text, get_builtin_targets()).diagnostics]


@pytest.mark.parametrize("address", ["10.0.0.11/24", "10.0.0.11/32"])
@pytest.mark.parametrize(("link", "kind"), [("eno2", "nic"), ("vmbr1", "bridge")])
def test_gateway_is_described_if_the_name_is_on_another_network(link: str, kind: str, address: str) -> None:
    facts = move_name(link, kind, f"address {link} 10.200.0.11/24 static", "address vmbr0 2001:db8:1::5/128 static")
    text = import_as_toml(facts.replace("10.0.0.11/24", address))
    data = tomllib.loads(text)
    assert data["network"] == {"gateway": "10.0.0.1", "nic": "eno1"}
    assert (data["node"][0]["address"], data["node"][0]["hosts_address"]) == (address, "10.100.0.11")
    assert list_codes(text) == []


def test_name_keeps_its_address_if_only_the_main_interface_can_have_it() -> None:
    facts = move_name("bond0", "bond", "link bond0 mode active-backup", "link eno2 kind nic", "link eno2 master bond0")
    [node] = tomllib.loads(import_as_toml(facts))["node"]
    assert node["address"] == "10.100.0.11/24" and "hosts_address" not in node


@pytest.mark.parametrize(("private", "codes"), [("10.100.0.12", []), ("10.101.0.12", ["PVE906"])])
def test_main_networks_may_differ_if_the_names_share_one(private: str, codes: list[str]) -> None:
    second = f"""[[node]]
name = "pve2"
address = "10.5.0.12/24"
gateway = "10.5.0.1"
hosts_address = "{private}"
interface = [{{ name = "eno2", address = "{private}/24" }}]
"""
    found = list_codes(import_as_toml(move_name("eno2", "nic")) + second)
    assert [code for code in found if code == "PVE906" or not code.startswith("PVE9")] == codes


def test_an_invalid_ipv6_address_is_the_only_one_that_is_omitted() -> None:
    further = ("10.1.0.1/24", "2001:db8:1::5/64", "2001:db8:2::/64", "2001:db8:3::/64", "2001:db8:4::5/64")
    text = import_as_toml(extend_facts(*(f"address vmbr0 {address} static" for address in further)))
    assert tomllib.loads(text)["node"][0]["addresses"] == ["10.1.0.1/24", "2001:db8:4::5/64"]
    assert '# addresses = "2001:db8:2::/64": 2001:db8:2::/64 ' in text


@pytest.mark.parametrize("in_hosts", ["GPU01", "gpu01"])
def test_case_of_the_name_in_etc_hosts_does_not_matter(in_hosts: str) -> None:
    facts = FACTS.replace("domain example.org\n", "").replace("node pve1", "node GPU01").replace("pve1", in_hosts)
    assert import_as_toml(facts) == import_as_toml(FACTS).replace("pve1", "GPU01")
