"""An enterprise repository needs a subscription key. If the key is described, its own request replaces that advice."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.shell_cases import Case
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

SETUP = "phase=need source_uri=https://enterprise.proxmox.com/debian/pve\n" + failing("has_subscription")
CASES = {
    "no key": Case("need_new_source", 0, "packages.key_do"),
    "key is requested": Case("subscription_requester=true; need_new_source"),
    "key is set": Case(succeeding("has_subscription") + "need_new_source"),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_a_missing_key_is_reported_once(tmp_path: Path, case: Case) -> None:
    case.check(ShellRunner(tmp_path), SETUP)
