"""An exclusive table removes an object only on the right node, by a plan that names it, and if nothing protects it."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.guard_support import run_during_apply

PLANNED = """
maker=pve1 plan_from=file
in_its_cluster() { :; }
is_cluster_state_unknown() { false; }
defer_for_upgrade() { false; }
point() { :; }
detail() { :; }
"""
OBJECT = """
removal_name=storage/old removal_verdict=remove
find_removals() { removals=$removal_name; }
list_removals() { echo "$removal_name"; }
for_each_removal() { "$1"; exit; }
is_step_deferred() { false; }
stop_without_quorum() { :; }
report_removal() { :; }
remove_object() { echo removed; }
"""
OBJECT_PROTECTIONS = {
    "none": "",
    "unknown cluster state": "is_cluster_state_unknown() { :; }",
    "upgrade": "is_step_deferred() { :; }",
    "other node": "node=pve10",
    "check": "call=check",
    "in use": "removal_verdict=in-use",
    "not in the plan": "removal_verdict=unplanned",
}


@pytest.mark.parametrize("name", OBJECT_PROTECTIONS)
def test_a_cluster_object_is_removed_unless_it_is_protected(tmp_path: Path, name: str) -> None:
    output = run_during_apply(tmp_path, f"{PLANNED}{OBJECT}{OBJECT_PROTECTIONS[name]}\nwant_exclusive", "exclusive")
    assert output == (["removed"] if name == "none" else [])


ACCESS = """
has_entry() { false; }
note_access() { :; }
remove_access() { echo removed; exit; }
"""
ACCOUNT = """
approved_plan='change test removal account/ann' kept_accounts=anna exception=account/an
list_regular_accounts() { echo ann; }
print_account_access() { echo -sudo; }
is_login_account() { false; }
"""
ACCOUNT_PROTECTIONS = {
    "none": "",
    "described": "kept_accounts=ann",
    "excepted": "exception='account/a*'",
    "no plan": "plan_from=''",
    "plan for a longer name": "approved_plan='change test removal account/anna'",
}


@pytest.mark.parametrize("name", ACCOUNT_PROTECTIONS)
def test_an_account_is_closed_unless_it_is_protected(tmp_path: Path, name: str) -> None:
    commands = f'{PLANNED}{ACCESS}{ACCOUNT}{ACCOUNT_PROTECTIONS[name]}\nwant_exclusive_accounts "$exception"'
    assert run_during_apply(tmp_path, commands, "undescribed-access") == (["removed"] if name == "none" else [])


ROOT_KEY = """
approved_plan='change test removal root-key/KEY' described=OTHER exception=root-key/ben file_kind=cluster
list_keys_of() { :; }
note_unseen_keys() { :; }
print_all_key_files_of() { :; }
parse_authorized_keys() { echo KEY 1 plain ssh-rsa AAAA anna; }
list_node_keys() { :; }
judge_root_key() { echo other; }
list_files_with_key() { echo "$file_kind keys"; }
can_edit_key_file() { :; }
is_login_key() { false; }
name_key() { echo "root-key/$2"; }
print_key_removals() { :; }
leave_key_file() { :; }
leave_revocation() { :; }
"""
KEY_PROTECTIONS = {
    "none": "",
    "described": "described=KEY",
    "excepted": "exception=root-key/anna",
    "key of a node": "judge_root_key() { echo node; }",
    "perhaps the key of a node": "judge_root_key() { echo unsure; }",
    "shared file": "file_kind=shared",
    "unsafe file": "can_edit_key_file() { false; }",
    "key of this login": "is_login_key() { :; }",
    "other node": "node=pve10",
}


@pytest.mark.parametrize("name", KEY_PROTECTIONS)
def test_a_root_key_is_removed_unless_it_is_protected(tmp_path: Path, name: str) -> None:
    commands = f"{PLANNED}{ACCESS}{ROOT_KEY}{KEY_PROTECTIONS[name]}\nwant_exclusive_root_keys $described $exception"
    assert run_during_apply(tmp_path, commands, "undescribed-access") == (["removed"] if name == "none" else [])


def test_a_deleted_ha_resource_is_judged_by_the_record_of_its_own_guest(tmp_path: Path) -> None:
    commands = """
        read_guest_record() { printf '%s\\n' 'ha/resources.cfg/100 100' 'ha/resources.cfg/1001 1001'; }
        compare_references() { echo "$reference_guests"; }
        judge_recorded_guest ha/resources.cfg/100"""
    assert run_during_apply(tmp_path, commands, "deleted-objects") == ["100"]


@pytest.mark.parametrize(("identity", "expected"), [("", ["deleted replication.cfg/100-0"]), ("container", [])])
def test_a_job_stays_if_another_guest_has_taken_the_number(tmp_path: Path, identity: str, expected: list[str]) -> None:
    commands = f"""
        judge_recorded_guest() {{ echo 100=gone; }}
        print_guest_identities() {{ echo {identity}; }}
        select_by_recorded_guest replication.cfg/100-0"""
    assert run_during_apply(tmp_path, commands, "deleted-objects") == expected
