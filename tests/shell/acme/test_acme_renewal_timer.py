"""verify says when nothing will renew a valid ACME certificate."""

import pytest
from helpers.runtime_support import read_chapters, run_runtime

VALID_CERTIFICATE = """
    phase=want call=verify has_acme_settings=yes
    list_acme_values() { :; }
    covers_acme_domains() { true; }
    same() { :; }
    want_web_certificate_served() { :; }
    note_certificate_expiry() { :; }
    get_acme_alert_days() { :; }
    announce() { echo "$1"; }
"""


@pytest.mark.parametrize(("status", "is_named"), [(0, False), (3, True)])
def test_only_an_inactive_timer_is_named(status: int, is_named: bool) -> None:
    commands = f"systemctl() {{ return {status}; }}; want_acme_certificate 10.0.0.1"
    output = run_runtime(read_chapters("acme-orders") + VALID_CERTIFICATE + commands)
    assert ("pve-daily-update.timer" in output) == is_named
