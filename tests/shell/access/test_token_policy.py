"""A token that the datacenter's policy would reject, or give an undescribed expiry date, is refused before any change."""

import re
from pathlib import Path

import pytest
from helpers import workstation
from helpers.pve_values import plan_step_values
from helpers.shell_runner import ShellRunner

pytestmark = pytest.mark.not_quick

NOW = 1800000000
SOON, LATE = NOW + 100000, NOW + 900000
USERS = f"user:anna@pve:1:0::::::\ntoken:anna@pve!old:0:0::\ntoken:anna@pve!dated:{SOON}:1::\n"
LIFETIME = "max-lifetime=200000"


def run_guard(folder: Path, present: str, described: str, token: str, setup: str = ":") -> str:
    shell = ShellRunner(folder)
    shell.record("perl")
    shell.write("/etc/pve/user.cfg", USERS)
    shell.write("/etc/pve/datacenter.cfg", f"token-policy: {present}\n" if present else "")
    shell.mock("date", f'if [ "$1" = +%s ]; then echo {NOW}; else /bin/date "$@"; fi')
    return shell.run(f"phase=need makes=yes; {setup}; need_allowed_tokens '{described}' 'anna@pve!{token}'").output


@pytest.mark.parametrize(
    ("present", "described", "token", "fault"),
    [
        (f"default-to-max-lifetime=1,{LIFETIME}", "", "new:", "lifetime"),
        ("", "", "new:privsep=0", ""),
        ("require-expiry=1", "", "new:", "needs_expiry"),
        ("require-expiry=1", "", "new:expire=0", "needs_expiry"),
        ("require-expiry=1", "", f"new:expire={LATE}", ""),
        (LIFETIME, "", f"new:expire={LATE}", "lifetime"),
        (LIFETIME, "", f"new:expire={NOW + 200000}", ""),
        ("require-privilege-separation=1", "", "new:privsep=0", "needs_privsep"),
        ("require-privilege-separation=1", "", "new:", ""),
        # A new token is created after the described policy is applied.
        ("", "require-expiry=1", "new:", "needs_expiry"),
        (f"{LIFETIME},require-expiry=1", "max-lifetime=0,require-expiry=0", "new:", ""),
        # An existing token meets only the present policy, and only with the values that change.
        ("", "require-expiry=1", "dated:expire=0", ""),
        (f"{LIFETIME},require-privilege-separation=1", "", "old:expire=0:privsep=0", ""),
        ("require-expiry=1", "", "old:privsep=1", ""),
        ("require-expiry=1", "", "dated:expire=0", "needs_expiry"),
        ("require-privilege-separation=1", "", "dated:privsep=0", "needs_privsep"),
        ("disallow-expiry-extension=1", "", f"dated:expire={LATE}", "extended"),
        ("disallow-expiry-extension=1", "", "dated:expire=0", "extended"),
        ("disallow-expiry-extension=1", "", f"dated:expire={SOON - 1}", ""),
        ("disallow-expiry-extension=1", "", f"dated:expire={SOON + 3600}", ""),
        ("disallow-expiry-extension=1", "", f"old:expire={LATE}", ""),
    ],
)
def test_a_change_is_refused_if_the_policy_forbids_it(
    tmp_path: Path, present: str, described: str, token: str, fault: str
) -> None:
    output = run_guard(tmp_path, present, described, token)
    assert re.findall(r"id: token\.(\w+)", output) == [fault] * bool(fault), output


def test_the_advice_names_the_latest_allowed_date(tmp_path: Path) -> None:
    assert '"2027-01-17T15:33:20Z"' in run_guard(tmp_path, LIFETIME, "", "new:")


@pytest.mark.parametrize(
    ("setup", "is_refused"), [("secret='token/anna@pve!new'", True), ("secret=user/anna@pve", False), ("makes=", False)]
)
def test_only_the_run_that_would_create_the_token_is_refused(tmp_path: Path, setup: str, is_refused: bool) -> None:
    """The command `secret` does not apply the described policy."""
    assert bool(run_guard(tmp_path, "require-expiry=1", "require-expiry=0", "new:", setup)) == is_refused


def test_the_script_gets_the_described_policy_if_the_target_can_have_one() -> None:
    token = '[[token]]\nuser = "root@pam"\nname = "ci"\nprivsep = false\nunset = ["expire"]\n'
    policy = '[datacenter]\ntoken_policy_disallow_expiry_extension = true\nunset = ["token_policy_max_lifetime"]\n'
    head = workstation.describe_small_cluster(target="pve-9", nodes=["pve1"])
    assert plan_step_values(head + token + policy)["access"]["token_policy"] == {
        "parts": "max-lifetime=0,disallow-expiry-extension=1",
        "tokens": ["root@pam!ci:privsep=0:expire=0"],
    }
    assert "token_policy" not in plan_step_values(head.replace("pve-9", "pve-8") + token)["access"]
