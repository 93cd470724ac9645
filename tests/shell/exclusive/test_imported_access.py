"""An account, group or key that is deleted between an import and the first apply is removed only by a plan."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_cases import ANNAS_KEYS, ENTRIES, EXPIRED, OWN_LOGIN, ROOT_KEYS, SHARED_SOURCE, check_account_case
from helpers.shell_cases import Case

pytestmark = pytest.mark.not_quick

PLAN = """
plan_from=plan approved_plan='change accounts removal account/anna
change accounts removal account/anna KEY
change accounts removal account/anna group/adm
change root-keys removal root-key/KEY'
described_root_keys=''
require_planned() { :; }
list_key_sessions() { :; }
record_node_removals() { loginctl node "$1"; }
record_cluster_removals() { loginctl cluster "$1"; }
"""
ACCOUNT, KEY = "want_no_imported_accounts anna", "want_no_imported_accounts anna/key/KEY"
ROOT_KEY = "step=root-keys; want_no_revoked_root_keys '' KEY"
GROUP = "want_no_imported_accounts anna/group/adm"
ALL = f"{ACCOUNT}; {KEY}; {ROOT_KEY}"

CASES = {
    "account": Case(
        ACCOUNT, changes={**EXPIRED, ANNAS_KEYS: "\n"}, calls=["usermod -e 1 anna", "loginctl node accounts anna"]
    ),
    "its key": Case(KEY, changes={ANNAS_KEYS: "\n"}, calls=["loginctl node accounts anna/key/KEY"]),
    "root key": Case(ROOT_KEY, changes={ROOT_KEYS: "\n"}, calls=["loginctl cluster root-keys KEY"]),
    "others": Case("want_no_imported_accounts ben backup anna/key/OTHER anna/group/staff"),
    "other root key": Case("want_no_revoked_root_keys '' OTHER"),
    "its group": Case(GROUP, calls=["gpasswd -d anna adm", "loginctl node accounts anna/group/adm"]),
    "own group": Case(f"{OWN_LOGIN}; {GROUP}", 0, "login.account"),
    "group without a plan": Case(f"plan_from=''; {GROUP}", 0, "exclusive.undescribed_do"),
    "excepted root key": Case('want_no_revoked_root_keys "$(list_excepted_root_keys root-key/laptop)" KEY'),
    "no plan": Case(f"plan_from=''; {ACCOUNT}; {KEY}; {ROOT_KEY}; true", 0, "exclusive.undescribed_do"),
    "verify": Case(f"call=verify; {KEY}", 0, "exclusive.undescribed"),
    "requirements": Case(f"phase=need; {ALL}"),
    "own key": Case(f"{OWN_LOGIN}; {KEY}", 0, "login.key"),
    "shared file": Case(
        f"{SHARED_SOURCE}; {KEY}", 0, "key.shared", given={"/etc/ssh/keys": "ssh-ed25519 KEY\n", ANNAS_KEYS: "\n"}
    ),
    "left to the undo": Case(
        ALL, given={ENTRIES: "accounts anna found\naccounts anna/key/KEY found\nroot-keys KEY found\n"}
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_deleted_imports_are_removed_or_reported(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, CASES[name], PLAN)
