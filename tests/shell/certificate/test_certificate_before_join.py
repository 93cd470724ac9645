"""A join replaces the node's folder in /etc/pve, and with it a custom certificate."""

import pytest
from helpers.runtime_support import read_chapters, run_runtime

VALID_CERTIFICATE = """
    phase=want call=check secret='' again=pve2.sh
    pmxcfs_is_up() { true; }
    judge_web_certificate() { true; }
    want_web_certificate_served() { :; }
    note_certificate_expiry() { :; }
    same() { echo kept; }
    request_certificate() { echo requested; }
"""


@pytest.mark.parametrize(("membership", "expected"), [("", "kept"), ("join", "requested")])
def test_a_valid_certificate_is_requested_again_only_if_the_node_will_join(membership: str, expected: str) -> None:
    commands = f"new_membership={membership}; want_custom_certificate 10.0.0.2"
    assert run_runtime(read_chapters("own-certificate") + VALID_CERTIFICATE + commands).split() == [expected]
