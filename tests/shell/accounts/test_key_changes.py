"""A key file changes completely or not at all, and no change locks out the administrator or a node."""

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
    SHARED_SOURCE,
    check_account_case,
)
from helpers.shell_cases import Case, Files

pytestmark = pytest.mark.not_quick


NEW_KEY = "ssh-ed25519 NEW desktop\n"
RESTRICTED = f"restrict {KEY}"
ADD = f"want_account_key anna NEW '{NEW_KEY.strip()}'"
ADD_FOR_ROOT = f"want_cluster_key NEW '{NEW_KEY.strip()}'"
RESTRICT = f"want_account_key anna KEY '{RESTRICTED.strip()}' restrict"
RESTRICT_ROOT = f"want_cluster_key KEY '{RESTRICTED.strip()}' restrict"
OTHER_MEMBER = "node=pve2 makes=''; is_member() { :; }"
OWN_SOURCE = "list_key_sources() { echo own /etc/ssh/keys; }"
FURTHER_FILE: Files = {"/etc/ssh/keys": KEY}
NODE_KEY: Files = {"/root/.ssh/id": "", "/root/.ssh/id.pub": KEY}
RSA_KEY: Files = {ROOT_KEYS: "ssh-rsa KEY laptop\n"}
UNREADABLE = "awk 1 *authorized_keys"
RESTORE_OPTIONS = f"undo_key_options anna anna/key/KEY:options $(printf '{RESTRICTED}' | base64)"
FOUND: Files = {ENTRIES: "accounts anna/key/KEY found\n"}

GRANTS = {
    "add": Case(ADD, changes={ANNAS_KEYS: KEY + NEW_KEY}, store={"entries": "accounts anna/key/NEW added\n"}),
    "requirements": Case(f"phase=need; {ADD}; {ADD_FOR_ROOT}"),
    "account to be created": Case("call=check; want_account_key ben NEW line", 0, "key.add"),
    "in a further file": Case(f"{OWN_SOURCE}; {ADD}", given={"/etc/ssh/keys": NEW_KEY}),
    "unreadable": Case(ADD, 0, "key.file", fails=UNREADABLE),
    "dangling directory": Case(
        ADD, 0, "key.file", given={"/etc/passwd": "anna:x:1000:1000::/home/new:/bin/sh\n", "/home/new/.ssh": "-> gone"}
    ),
    "unreadable at the change": Case("add_key_of anna line entry", 1, fails=UNREADABLE),
    **{
        f"{program} fails": Case(ADD, 1, "run.hand_failed", fails=program)
        for program in ("cat ", "sync .pvegen", "mv *authorized_keys")
    },
    "root": Case(f"{OWN_SOURCE}; {ADD_FOR_ROOT}", given={"/etc/ssh/keys": NEW_KEY}, changes={ROOT_KEYS: KEY + NEW_KEY}),
    "root without quorum": Case(ADD_FOR_ROOT, 1, "ssh.keys_unwritten_do", fails="mv *authorized_keys"),
    "root without /etc/pve": Case("add_key_of root line entry", 1, given={"/etc/pve/local": None}),
    "root on another member": Case(f"{OTHER_MEMBER}; {ADD_FOR_ROOT}", store={"entries": "accounts NEW found\n"}),
    "root before the join": Case(f"node=pve2; {ADD_FOR_ROOT}", 0, "thing.after_join", store={"entries": None}),
    "options": Case(RESTRICT, changes={ANNAS_KEYS: RESTRICTED}),
    "options in check": Case(f"call=check; {RESTRICT}", prints=r"\+restrict ssh"),
    "same options": Case(f"{OWN_LOGIN}; {RESTRICT}; has_entry anna/key/KEY:options", given={ANNAS_KEYS: RESTRICTED}),
    "manual options": Case("want_account_key anna KEY line", given={ANNAS_KEYS: RESTRICTED}),
    "options of the own key": Case(f"{OWN_LOGIN}; {RESTRICT}", 0, "login.key_options"),
    "options in a further file": Case(
        f"{OWN_SOURCE}; {RESTRICT}", 0, "key.other_options", given={**FURTHER_FILE, ANNAS_KEYS: RESTRICTED}
    ),
    "options in an unreadable file": Case("want_key_lines anna KEY line entry", 1, "key.file", fails=UNREADABLE),
    **{
        f"options: {program} fails": Case("replace_key_lines anna KEY line entry", 1, fails=program)
        for program in (UNREADABLE, "perl", "sed -e 1d")
    },
    "options for root": Case(RESTRICT_ROOT, changes={ROOT_KEYS: RESTRICTED}),
    "options for root on another member": Case(f"{OTHER_MEMBER}; {RESTRICT_ROOT}"),
    "options of a node's key": Case(RESTRICT_ROOT, 0, "key.node_options", given=NODE_KEY),
}
REVOCATIONS = {
    "every line": Case(
        "revoke_key_of anna KEY", given={ANNAS_KEYS: KEY + NEW_KEY + RESTRICTED}, changes={ANNAS_KEYS: NEW_KEY}
    ),
    "absent": Case(f"{OWN_LOGIN}; revoke_key_of anna NEW"),
    "no file is created": Case("remove_keys_of anna all /home/anna/keys"),
    "own key": Case(f"{OWN_LOGIN}; revoke_key_of anna KEY", 1, "login.key"),
    "shared": Case(
        f"{SHARED_SOURCE}; revoke_key_of anna KEY", 1, "key.shared", given=FURTHER_FILE, changes={ANNAS_KEYS: "\n"}
    ),
    "unseen": Case("list_key_sources() { echo unseen command; }; revoke_key_of anna NEW", 0, "key.unseen"),
    "unreadable": Case("revoke_key_of anna KEY", 1, "key.file", fails=UNREADABLE),
    "unreadable further file": Case(
        f"{OWN_SOURCE}; revoke_key_of root NEW", 1, "key.other_file", given={"/etc/ssh/keys/file": ""}
    ),
    **{
        f"{program} fails": Case("revoke_key_of root KEY", 1, "run.hand_failed", fails=program)
        for program in (UNREADABLE, "perl", "awk *line_number*", "sed -e 1d", "mv")
    },
    "root": Case(
        f"{OWN_SOURCE}; undo_root_key KEY found",
        given=FURTHER_FILE,
        changes={ROOT_KEYS: "\n", "/etc/ssh/keys": "\n"},
        prints="root-key/KEY /etc/ssh/keys",
    ),
    "root's file is not copied": Case("remove_keys_of root KEY /etc/ssh/keys", 2, given=FURTHER_FILE, fails="cp"),
    "rollback leaves further files": Case(
        f"call=rollback; {OWN_SOURCE}; undo_root_key KEY added", given=FURTHER_FILE, changes={ROOT_KEYS: "\n"}
    ),
    "this node's key": Case("undo_root_key KEY found", given=NODE_KEY),
    "another node's key": Case(
        f"look_member() {{ member_nodes=pve2; }}; get_member_address() {{ :; }}; ssh_to() {{ echo '{KEY}'; }}; undo_root_key KEY found"
    ),
    "perhaps a node's key": Case("undo_root_key KEY found", 1, "key.unsure", given=RSA_KEY),
    "no verdict on the key": Case("undo_root_key KEY found", 1, "key.unsure", fails="awk *is_unsure*"),
    "an added key is no node's": Case("undo_root_key KEY added", given=RSA_KEY, changes={ROOT_KEYS: "\n"}),
    "rollback restores options": Case(
        f"call=rollback; {RESTORE_OPTIONS}", given=FOUND, changes={ANNAS_KEYS: RESTRICTED}
    ),
    "rollback restores no deleted key": Case(f"call=rollback; {RESTORE_OPTIONS}", given={**FOUND, ANNAS_KEYS: ""}),
    "apply keeps options": Case(RESTORE_OPTIONS, given=FOUND),
    "the key survives elsewhere": Case(
        "call=check; track_closed_account anna; explain_surviving_keys", prints="through: root-keys[.]"
    ),
    "but not in a closed account": Case(
        "call=check; track_key revoked account/root KEY; explain_surviving_keys", given=EXPIRED, prints=r"\A\Z"
    ),
    "only root controls the file": Case(f"find() {{ echo safe; }}; is_controlled_by_root {ANNAS_KEYS}"),
    "a user controls a parent": Case(f"find() {{ :; }}; is_controlled_by_root {ANNAS_KEYS}", 1),
    "a link": Case("find() { echo safe; }; is_controlled_by_root /etc/keys", 1, given={"/etc/keys": "-> passwd"}),
    "plan": Case(
        "change_difference=''; describe_key_file root; describe_key_file anna; describe_key_file anna /etc/keys",
        prints=f"file {ROOT_KEYS}\nfile ~anna/.ssh/authorized_keys\nfile /etc/keys\n",
    ),
}


@pytest.mark.parametrize("name", GRANTS)
def test_a_key_is_granted_or_the_file_stays_as_it_was(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, GRANTS[name])


@pytest.mark.parametrize("name", REVOCATIONS)
def test_a_key_is_revoked_or_reported_as_remaining(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, REVOCATIONS[name])
