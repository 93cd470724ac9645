"""Name resolution ignores case, the host name does not, and the wrong host gets advice."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.messages import has_script_message
from helpers.runtime_support import mock_output, run_runtime

pytestmark = pytest.mark.not_quick


@pytest.mark.parametrize(
    ("names", "fqdn", "status"),
    [
        ("GPU01.example.org GPU01", "GPU01.example.org", 0),
        ("gpu01.example.org gpu01", "GPU01.example.org", 0),
        ("Gpu01.example.ORG", "GPU01.Example.org", 0),
        ("gpu01", "GPU01.example.org", 0),
        ("gpu01.example.net", "GPU01.localdomain", 0),
        ("GPU01.example.net", "GPU01.example.org", 1),
        ("GPU011.example.org GPU011", "GPU01.localdomain", 1),
    ],
)
def test_reverse_lookup_ignores_case(names: str, fqdn: str, status: int) -> None:
    getent = mock_output("getent", f"10.0.0.11 {names}\n")
    assert run_runtime(f"{getent}resolves GPU01 10.0.0.11 {fqdn}; echo $?") == f"{status}\n"


def test_a_joining_node_with_capitals_keeps_only_one_address(tmp_path: Path) -> None:
    own = "10.0.0.11 GPU01.example.org GPU01"
    hosts = tmp_path / "hosts"
    hosts.write_text(f"{own}\nfd00::5 GPU01\n")
    commands = f"is_member() {{ false; }}; node=GPU01 other_nodes=GPU02=10.0.0.12; echo {own} | new_hosts"
    assert run_runtime(commands, paths={"/etc/hosts": hosts}) == f"{own}\n"


@pytest.mark.parametrize(
    ("here", "key"), [("pve", "need.host_other_do"), ("PVE2", "need.host_other_do"), ("pve1", "need.host_described_do")]
)
def test_the_wrong_host_is_refused_with_advice(here: str, key: str, tmp_path: Path) -> None:
    hostname = tmp_path / "hostname"
    hostname.write_text(f"{here}.example.org\n")
    commands = 'id() { echo 0; }; refuse() { echo "$1"; exit; }; node=pve2 other_nodes=pve1=10.0.0.11; need_this_host'
    output = run_runtime(commands, paths={"/proc/sys/kernel/hostname": hostname})
    assert has_script_message(output, key, node="pve2", here=here)
