"""A described time server names the lines of its site that keep chrony from answering the other nodes."""

from __future__ import annotations

import pytest
from helpers.awk_support import AWKS
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

MOCKS = """phase=want call=verify other_nodes=pve2=10.0.0.252 unit_active=active
look_at_unit() { :; }
timeout() { shift && "$@"; }
chronyc() { if [ "$2" = "$denied" ]; then echo '209 Access denied'; else echo '208 Access allowed'; fi; }
ss() { echo "UNCONN 0 0 127.0.0.1:323 0.0.0.0:*"; echo "UNCONN 0 0 $socket 0.0.0.0:*"; }
list_chrony_directives() {
    printf '/etc/chrony.conf %s\\n' '2 pvegen allow 10.0.0.251' '3 pvegen allow 10.0.0.252' "9 site $directive"
}
fail_or_warn() { echo "$3 $6"; }
"""
OPEN, CLIENT = "0.0.0.0:123", "10.0.0.252"
BLOCKING = [
    ("deny all", CLIENT, OPEN),
    ("deny all 10.0.0.0/8", CLIENT, OPEN),
    (f"deny {CLIENT}/32", CLIENT, OPEN),
    ("port 0", "", "10.0.0.251:41234"),
    ("port 1123", "", "0.0.0.0:1123"),
    ("bindaddress 127.0.0.1", "", "127.0.0.1:123"),
    ("bindaddress ::1", "", "[::1]:123"),
    ("binddevice lo", "", "0.0.0.0%lo:123"),
]
HARMLESS = [
    ("deny all", "", OPEN),
    ("deny 10.0.0.0/8", CLIENT, OPEN),
    ("deny", CLIENT, OPEN),
    ("bindaddress 10.0.0.251", "", "10.0.0.251:123"),
    ("port 0", "", OPEN),
    ("cmdport 0", "", ""),
]


def judge(directive: str, denied: str, socket: str, awk: str) -> str:
    commands = f"directive='{directive}' denied='{denied}' socket='{socket}'\nexpect_time_serving chrony"
    return run_runtime(read_chapters("time-serving") + MOCKS + commands, awk=awk)


@pytest.mark.parametrize("awk", AWKS)
def test_a_line_that_blocks_the_clients_is_named(awk: str) -> None:
    for directive, denied, socket in BLOCKING:
        output = judge(directive, denied, socket, awk)
        assert output.startswith("health.time "), directive
        assert has_script_message(output, "health.time_not_served_do", found=f"/etc/chrony.conf:9: {directive}")


@pytest.mark.parametrize("awk", AWKS)
def test_a_line_without_that_effect_is_no_alarm(awk: str) -> None:
    for directive, denied, socket in HARMLESS:
        assert judge(directive, denied, socket, awk) == "", directive
