"""A revoked key that has returned is removed by a plan. It is remaining access until then, as is its open session."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_cases import ANNAS_KEYS, ENTRIES, KEY, OWN_LOGIN, ROOT_KEYS, check_account_case
from helpers.shell_cases import STORE, Case, Files

pytestmark = pytest.mark.not_quick

SETUP = """
step=root-keys step_names='host root-keys' described_root_keys=''
plan_from=plan approved_plan='change root-keys removal root-key/KEY'
require_planned() { :; }
record_cluster_removals() { loginctl cluster "$1"; }
record_node_removals() { loginctl node "$1"; }
ss() { cat /run/sockets; }
read_sshd_log() { cat /run/log; }
"""
RECORD = "/etc/pve/pvegen-described"
RECORDED: Files = {RECORD: "root-key KEY\n"}
LISTED = "1767225600 root-keys KEY\n"
REVOKE = "want_no_revoked_root_keys '' ''"
JOINED = "step_names='join root-keys'; is_member() { :; }; list_node_keys() { :; }"
LOGIN = "Accepted publickey for root from 10.0.0.5 port 4711 ssh2: ED25519 KEY\n"


def removed(given: Files, call: str = REVOKE) -> Case:
    return Case(call, given=given, changes={ROOT_KEYS: "\n"}, calls=["loginctl cluster root-keys KEY"])


def connect(log: str = LOGIN, peer: str = "10.0.0.5:4711", program: str = "sshd-session") -> Files:
    """Returns the files of a node whose revoked key is gone, and that has one connection."""
    socket = f'0 0 10.0.0.1:22 {peer} users:(("{program}",pid=812,fd=4),("{program}",pid=809,fd=4))\n'
    return {**RECORDED, ROOT_KEYS: "\n", "/run/sockets": socket, "/run/log": log}


def has_session(given: Files, expected: bool) -> Case:
    test = "-n" if expected else "-z"
    return Case(f'{REVOKE}; [ {test} "$(list_remaining_access)" ]', 0, "key.session" if expected else "", given=given)


CASES = {
    "in the record": removed(RECORDED),
    "in the cluster's list": removed({"/etc/pve/pvegen-removals.dates": LISTED}),
    "in the node's list": removed({f"{STORE}/removals.dates": LISTED}),
    "without the step": removed(RECORDED, "undo_whole_step"),
    "never described": Case(REVOKE),
    "described again": Case(f"undo_other_root_keys KEY; {REVOKE}", given=RECORDED),
    "excepted": Case("want_no_revoked_root_keys \"$(list_excepted_root_keys 'root-key/lap*')\" ''", given=RECORDED),
    "another exception": removed(RECORDED, "want_no_revoked_root_keys \"$(list_excepted_root_keys root-key/x)\" ''"),
    "no plan": Case(f"plan_from=''; {REVOKE}", 0, "exclusive.undescribed_do", given=RECORDED),
    "verify": Case(f"call=verify; {REVOKE}", 0, "exclusive.undescribed", given=RECORDED),
    "own login": Case(f"{OWN_LOGIN}; {REVOKE}", 0, "login.key", given=RECORDED),
    "a node's key": Case(f"list_node_keys() {{ echo key KEY; }}; {REVOKE}", given=RECORDED),
    "another node": Case(f"{JOINED}; {REVOKE}", 0, "key.first_node_do", given=RECORDED),
    "another node in its place": removed(RECORDED, f"{JOINED}; only=root-keys; {REVOKE}"),
    "another build": Case(f"is_other_build=yes; {REVOKE}", given=RECORDED),
    "the first node records": Case(
        "undo_other_root_keys NEW", given=RECORDED, changes={RECORD: "root-key KEY\nroot-key NEW\n"}
    ),
    "another node does not": Case(f"{JOINED}; undo_other_root_keys NEW", given=RECORDED),
    "rollback": Case(
        "call=rollback; undo_root_keys", given={RECORD: "root-key KEY\nversion 2\n"}, changes={RECORD: "version 2\n"}
    ),
    "session": has_session(connect(), True),
    "session of an older sshd": has_session(connect(program="sshd"), True),
    "session on a dual-stack socket": has_session(connect(peer="[::ffff:10.0.0.5]:4711"), True),
    "session over IPv6": has_session(connect(LOGIN.replace("10.0.0.5", "fd00::5"), "[fd00::5]:4711"), True),
    "ended session": has_session(connect(peer="10.0.0.5:4712"), False),
    "reused port": has_session(connect(LOGIN.replace("KEY", "OTHER") + LOGIN), False),
    "session of another user": has_session(connect(LOGIN.replace("root", "anna")), False),
    "login that the log lacks": has_session(connect(""), False),
    "session of an account": Case(
        "step=accounts; undo_accounts anna",
        0,
        "key.session",
        given={**connect(LOGIN.replace("root", "anna")), ANNAS_KEYS: KEY, ENTRIES: "accounts anna/key/KEY added\n"},
        changes={ANNAS_KEYS: "\n"},
        calls=["loginctl node accounts anna/key/KEY"],
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_a_revoked_key_gives_no_access_unreported(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, CASES[name], SETUP)
