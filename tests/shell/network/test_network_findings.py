"""Findings about a network that was set up manually, as on a server that began as Debian."""

from __future__ import annotations

import pytest
from helpers.runtime_support import mock_output, read_chapters, run_runtime


@pytest.mark.parametrize(
    ("networking", "networkd", "is_reported"),
    [
        ("enabled", "disabled", False),
        ("disabled", "enabled", False),
        ("disabled", "enabled-runtime", False),
        ("disabled", "disabled", True),
        ("masked", "disabled", True),
        ("enabled-runtime", "masked", True),
    ],
)
def test_some_service_must_start_the_network_at_boot(networking: str, networkd: str, is_reported: bool) -> None:
    units = f"networking - loaded active - {networking} systemd-networkd - loaded inactive - {networkd}"
    commands = """
call=apply phase=want
leave_to_people() { echo "$6"; }
expect_network_at_boot networking systemd-networkd
"""
    output = run_runtime(read_chapters("existing-addresses") + mock_output("query_units", units) + commands)
    assert output.endswith("systemctl enable networking\n") if is_reported else output == ""


@pytest.mark.parametrize(
    ("new", "fault"), [("10.0.0.5", "net.old_prefix|old=10.0.0.5/24"), ("10.0.0.6", "net.old_address")]
)
def test_a_changed_prefix_length_is_not_called_a_new_address(new: str, fault: str) -> None:
    commands = f"""
network_interfaces=eth0 node=pve1 own_now='' again=pve1.sh
ip() {{ echo '2: eth0 inet 10.0.0.5/24 scope global'; }}
print_broken_references() {{ :; }}
print_unreachable_routes() {{ echo 'a route'; }}
need_failed() {{ echo "$2"; }}
need_unused_address 10.0.0.5 {new}
"""
    (line,) = run_runtime(commands).splitlines()
    assert line.startswith(fault)
