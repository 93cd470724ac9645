"""An undescribed account or root key is removed only by a plan, and never on the basis of a failed read."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_cases import (
    ANNAS_KEYS,
    ENTRIES,
    EXPIRED,
    KEY,
    OWN_LOGIN,
    ROOT_KEYS,
    check_account_case,
)
from helpers.shell_cases import Case, Files

pytestmark = pytest.mark.not_quick


PLAN = """
plan_from=plan approved_plan='change accounts removal account/anna\nchange accounts removal root-key/KEY'
require_planned() { :; }
"""
ACCOUNTS = "want_exclusive_accounts"
KEYS = "want_exclusive_root_keys OTHER"
CLOSED: Files = {**EXPIRED, ANNAS_KEYS: "\n"}
PROCESS = "list_account_processes() { echo 7 tmux; }"

CASES = {
    "account": Case(ACCOUNTS, changes=CLOSED, calls=["usermod -e 1 anna"]),
    "its processes": Case(
        f"{PROCESS}; {ACCOUNTS}", 1, "account.processes", changes=CLOSED, calls=["usermod -e 1 anna"]
    ),
    "closed account": Case(f"{PROCESS}; {ACCOUNTS}", 1, "account.processes", given=CLOSED),
    "unreadable accounts": Case(ACCOUNTS, 1, "account.unreadable", fails="cat */etc/passwd"),
    "own account": Case(f"{OWN_LOGIN}; {ACCOUNTS}", 1, "login.account"),
    "requirements": Case(f"phase=need; {ACCOUNTS}; {KEYS}"),
    "left to the undo": Case(f"{ACCOUNTS}; {KEYS}", given={ENTRIES: "accounts anna found\naccounts KEY found\n"}),
    "verify": Case(f"call=verify; {ACCOUNTS}", 0, "exclusive.undescribed"),
    "check": Case(f"call=check plan_from=''; {ACCOUNTS}", 0, "exclusive.needs_plan"),
    "key": Case(KEYS, changes={ROOT_KEYS: "\n", "/etc/pve/pvegen-described": "root-key KEY\n"}),
    "repeated key": Case(
        f'call=verify; {KEYS}; echo "failures: $points_bad"', given={ROOT_KEYS: KEY * 2}, prints="failures: 1\n"
    ),
    "unreadable keys": Case(KEYS, 0, "key.unreadable", fails="awk 1 *authorized_keys"),
    "unparsed keys": Case(KEYS, 0, "key.unreadable", fails="perl"),
    "/etc/pve is not mounted": Case(KEYS, 0, "key.unreadable", given={"/etc/pve/local": None}),
    "/etc/pve is not mounted yet": Case(f"call=check; {KEYS}", 0, "exclusive.later", given={"/etc/pve/local": None}),
    "no verdict on the key": Case(KEYS, 1, "key.unsure", fails="awk *is_unsure*"),
    "excepted fingerprint": Case(f"{KEYS} root-key/KEY"),
    "upgrade": Case(f"is_step_deferred() {{ :; }}; {KEYS}", 0, "upgrade.not_applied"),
    "before the join": Case(f"node=pve2; {KEYS}"),
    "another member": Case(f"call=check node=pve2; is_member() {{ :; }}; {OWN_LOGIN}; {KEYS}", 0, "exclusive.of_other"),
}


@pytest.mark.parametrize("name", CASES)
def test_undescribed_access_is_removed_or_reported(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, CASES[name], PLAN)
