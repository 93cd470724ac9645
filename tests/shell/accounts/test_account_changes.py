"""Accounts and groups are created, changed and closed only if nothing forbids it, and a failed command stops the run."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_cases import (
    ANNAS_KEYS,
    ENTRIES,
    EXPIRED,
    KEY,
    OWN_LOGIN,
    SHARED_SOURCE,
    SUDO_FILE,
    check_account_case,
)
from helpers.shell_cases import STORE, Case, Files

pytestmark = pytest.mark.not_quick


NEED = "phase=need; want_account"
RECORDED: Files = {ENTRIES: "accounts anna created\n"}
PAST_DATE: Files = {"/etc/shadow": "anna:*::::::9:\n"}
AGING: Files = {"/etc/shadow": "anna:*:::90::::\n"}
RULE = "anna ALL=(ALL:ALL) NOPASSWD: ALL\n"
WANT_ANNA = "want_account anna '' '' ''"
WANT_SUDO = "can_use_sudo() { :; }; want_sudo anna 644"
USERADD = "useradd -m -p * -K PASS_MAX_DAYS=-1 -s /bin/bash ben"
SET_PASSWORD = "ask_password() { password=example; }; confirm_password() { :; }; set_account_secret anna"

REQUIREMENTS = {
    "new": Case(f"{NEED} ben 1001 /bin/sh ''; will_provide account ben"),
    "existing": Case(f"{NEED} anna 1000 '' ''; will_provide account anna", 1),
    "no shell": Case(f"{NEED} ben '' /opt/zsh ''", 0, "account.no_shell"),
    "shell of a new package": Case("phase=need; provide package zsh; want_account ben '' /opt/zsh ''"),
    "system account": Case(f"{NEED} backup '' '' ''", 0, "account.system"),
    "other UID": Case(f"{NEED} anna 1001 '' ''", 0, "account.other_uid"),
    "UID taken": Case(f"{NEED} ben 1000 '' ''", 0, "account.uid_taken"),
    "system UID": Case(f"{NEED} ben 999 '' ''", 0, "account.system_uid"),
    "group taken": Case(f"{NEED} staff '' '' ''", 0, "account.group_taken"),
    "home taken": Case(f"{NEED} ben '' '' ''", 0, "account.home_taken", given={"/home/ben/notes": ""}),
    "own home": Case(f"stat() {{ echo 1001; }}; {NEED} ben 1001 '' ''", given={"/home/ben/notes": ""}),
    "no group": Case("phase=need; want_account_group anna ops", 0, "account.no_group"),
    "existing group": Case("phase=need; want_account_group anna staff"),
    "described group": Case("phase=need; want_linux_group ops 60; want_account_group anna ops"),
    "same GID": Case("phase=need; want_linux_group staff 50; want_linux_group staff ''; will_provide group", 1),
    "other GID": Case("phase=need; want_linux_group staff 60", 0, "group.other_gid"),
    "GID taken": Case("phase=need; want_linux_group ops 50", 0, "group.gid_taken"),
    "password of a missing account": Case("phase=need; set_account_secret ben", 0, "account.missing"),
    "password": Case("phase=need; set_account_secret anna; want_account_password anna"),
    "sudo": Case("phase=need; want_sudo anna 644; revoke_sudo anna", given={SUDO_FILE: "edited"}),
}
CHANGES = {
    "create": Case("want_account ben '' '' ''", calls=[USERADD], store={"entries": "accounts ben created\n"}),
    "useradd fails": Case("want_account ben '' '' ''", 1, "run.hand_failed", fails="useradd", calls=[USERADD]),
    "no record, no account": Case("want_account ben '' '' ''", 1, "file.failed", fails="touch"),
    "take over": Case("want_account anna '' /bin/sh Anna", given=AGING, store={"entries": "accounts anna found\n"}),
    "comment": Case(
        "want_account_field anna -c Ann", calls=["usermod -c Ann anna"], store={"entries": "accounts anna/-c Anna\n"}
    ),
    "no login shell": Case("want_account_field anna -s /bin/false", calls=["usermod -s /bin/false anna"]),
    "own shell would lock out": Case(f"{OWN_LOGIN}; want_account_field anna -s /bin/false", 1, "login.account"),
    "own shell": Case(f"{OWN_LOGIN}; want_account_field anna -s /bin/bash", calls=["usermod -s /bin/bash anna"]),
    "open": Case(
        WANT_ANNA,
        given=EXPIRED,
        calls=["usermod -e  anna"],
        changes={"/etc/shadow": "anna:*:::::::\n"},
        store={"entries": "accounts anna expired\n"},
    ),
    "opening fails": Case(
        WANT_ANNA,
        1,
        "run.hand_failed",
        given={**EXPIRED, f"{STORE}/expiries": "anna 2\n"},
        fails="usermod",
        calls=["usermod -e 1970-01-03 anna"],
        store={"expiries": "anna 2\n", "entries": "accounts anna found\n"},
    ),
    "a created account gets its date back, and a rollback would close it": Case(
        WANT_ANNA,
        given={**EXPIRED, f"{STORE}/expiries": "anna 9 ours\n"},
        calls=["usermod -e 1970-01-10 anna"],
        changes={"/etc/shadow": "anna:*::::::1970-01-10:\n"},
        store={"expiries": "", "entries": "accounts anna expired\n"},
    ),
    "opening is planned": Case("call=check; want_account_open anna", 0, "account.open", given=EXPIRED),
    "manual expiry date": Case(WANT_ANNA, 0, "account.expired_do", given=PAST_DATE),
    "aging": Case(WANT_ANNA, given={**RECORDED, **AGING}, calls=["chage -M -1 anna"]),
    "aging password": Case(WANT_ANNA, given={**RECORDED, "/etc/shadow": "anna:hash:::90::::\n"}),
    "no aging": Case(WANT_ANNA, given=RECORDED),
    "join a group": Case("want_account_group anna staff", calls=["usermod -a -G staff anna"]),
    "check records nothing": Case(
        "call=check; want_account_group anna staff", 0, "account.join_group", store={"entries": None}
    ),
    "member": Case("want_account_group anna adm", store={"entries": "accounts anna/group/adm found\n"}),
    "new groups": Case("want_linux_group a ''; want_linux_group b 60", calls=["groupadd -r a", "groupadd -g 60 b"]),
    "existing group": Case("want_linux_group staff 50"),
    "a package has created the group": Case("want_linux_group staff 60", 1, "group.other_gid"),
    "sudo": Case(WANT_SUDO, changes={SUDO_FILE: RULE}, store={"sudo/anna.granted": ""}),
    "sudo exists": Case(f"call=verify; {WANT_SUDO}", given={SUDO_FILE: RULE}, store={"sudo/anna.granted": None}),
    "sudo has no effect": Case("want_sudo anna 644", 1, "account.sudo_failed", given={SUDO_FILE: RULE}),
    "sudo is not recorded": Case(WANT_SUDO, 1, "file.failed", fails="mkdir"),
    **{
        f"sudo: {program} fails": Case(WANT_SUDO, 1, "run.hand_failed", given={SUDO_FILE: "old\n"}, fails=program)
        for program in ("chmod", "visudo", "mv *-anna")
    },
    "no password": Case("want_account_password anna", 0, "secret.missing"),
    "password": Case(SET_PASSWORD, given={"/etc/shadow": "anna:hash:\n"}, calls=["chpasswd"]),
    "password stays locked": Case(SET_PASSWORD, 1, "run.hand_failed", calls=["chpasswd"]),
}

CLOSE = "undo_account_entry anna created"
EXPIRE = "usermod -e 1 anna"
LEAVE_SUDO = "gpasswd -d anna sudo"
CLOSED: Files = {**EXPIRED, ANNAS_KEYS: "\n"}
ADMINISTRATOR: Files = {SUDO_FILE: RULE, "/etc/group": "sudo:x:27:ben,anna\n"}
LINGERING: Files = {"/var/lib/systemd/linger/anna": ""}
UNDO_PART = "kept_accounts=anna; undo_account_entry"
ROLL_BACK = "call=rollback; undo_accounts"
WAS_EXPIRED: Files = {ENTRIES: "accounts anna expired\n"}
FOUND_WITH_GROUP = "accounts anna found\naccounts anna/group/adm added\n"
GROUP_LOOKUP_FAILS = 'getent() { [ "$1" != group ] && command getent "$@"; }'

UNDOS = {
    "close": Case(
        "undo_accounts",
        given={**RECORDED, **ADMINISTRATOR},
        calls=[EXPIRE, LEAVE_SUDO],
        changes={**CLOSED, SUDO_FILE: None},
        store={"entries": "", "expiries": ""},
    ),
    "described": Case("undo_accounts anna", given=RECORDED),
    "check": Case(
        f"call=check; {CLOSE}",
        prints="-login\n *-sudo\n *-linger\n *-group sudo\n *-ssh",
        given={**ADMINISTRATOR, **LINGERING},
    ),
    "the date is saved": Case(CLOSE, given=PAST_DATE, calls=[EXPIRE], changes=CLOSED, store={"expiries": "anna 9\n"}),
    "the date of a created account is saved": Case(
        CLOSE, given={**RECORDED, **PAST_DATE}, calls=[EXPIRE], changes=CLOSED, store={"expiries": "anna 9 ours\n"}
    ),
    "a rollback saves the date of an opened account": Case(
        ROLL_BACK,
        given={**WAS_EXPIRED, "/etc/shadow": "anna:*::::::99999:\n"},
        calls=[EXPIRE],
        changes=EXPIRED,
        store={"expiries": "anna 99999 ours\n"},
    ),
    "closed": Case(CLOSE, given=CLOSED),
    "own account": Case(f"{OWN_LOGIN}; {CLOSE}", 1, "login.account"),
    "usermod fails": Case(CLOSE, 1, "run.hand_failed", given=ADMINISTRATOR, fails="usermod", calls=[EXPIRE]),
    "usermod fails in a rollback": Case(
        f"call=rollback; {CLOSE}", 1, "run.hand_failed", fails="usermod", calls=[EXPIRE]
    ),
    "rm fails": Case(
        CLOSE, 1, "run.hand_failed", given=ADMINISTRATOR, fails="rm *-anna", calls=[EXPIRE], changes=EXPIRED
    ),
    "gpasswd fails": Case(
        CLOSE,
        1,
        "run.hand_failed",
        given=ADMINISTRATOR,
        fails="gpasswd",
        calls=[EXPIRE, LEAVE_SUDO],
        changes={**EXPIRED, SUDO_FILE: None},
    ),
    "no logind": Case("end_lingering anna && ! is_lingering anna", given=LINGERING, fails="timeout"),
    "lingering stays": Case(
        f"end_lingering() {{ false; }}; {CLOSE}", 1, "run.hand_failed", given=LINGERING, calls=[EXPIRE], changes=EXPIRED
    ),
    "keys stay in an expired account": Case(
        "undo_accounts",
        0,
        "key.file",
        given={**RECORDED, **EXPIRED},
        fails="mv *authorized_keys",
        calls=[EXPIRE],
        prints="# access: account/anna",
        store={"entries": "accounts anna created\n", "expiries": None},
    ),
    "keys of an expired account in check": Case(f"call=check; {CLOSE}", 0, "account.close", given=EXPIRED),
    "processes": Case(f"list_account_processes() {{ echo 7 tmux; }}; {CLOSE}", 1, "account.processes", given=CLOSED),
    "processes before closing": Case("list_account_processes() { echo 7 tmux; }; require_nothing_left anna"),
    "deleted account": Case(CLOSE, given={"/etc/passwd": "", SUDO_FILE: RULE}, changes={SUDO_FILE: None}),
    **{
        f"unreadable accounts: {program}": Case(
            "undo_accounts",
            1,
            "account.unreadable",
            given=RECORDED,
            fails=program,
            store={"entries": "accounts anna created\n"},
        )
        for program in ("cat */etc/passwd", "sed */etc/login.defs", "awk *UID_MIN*")
    },
    "no login.defs": Case("is_regular_account anna", given={"/etc/login.defs": None}),
    **{
        f"unreadable keys of an expired account in {call}": Case(
            f"call={call}; undo_accounts",
            0,
            "key.file",
            given={**RECORDED, **EXPIRED},
            fails="awk 1 *authorized_keys",
            prints="# access: account/anna",
            store={"entries": "accounts anna created\n"},
        )
        for call in ("check", "apply", "verify")
    },
    "deleted group": Case(f"{UNDO_PART} anna/group/gone added"),
    "group lookup fails": Case(
        f"{GROUP_LOOKUP_FAILS}; {UNDO_PART} anna/group/adm added", calls=["gpasswd -d anna adm"]
    ),
    "unreadable groups": Case(
        "undo_accounts anna",
        1,
        "run.hand_failed",
        given={ENTRIES: FOUND_WITH_GROUP, "/etc/group": None},
        fails="gpasswd",
        calls=["gpasswd -d anna adm"],
        store={"entries": FOUND_WITH_GROUP},
    ),
    "lookup of the sudo groups fails": Case(
        f"{GROUP_LOOKUP_FAILS}; call=verify; {CLOSE}", 0, "account.undescribed", given=CLOSED
    ),
    "part of a deleted account": Case("undo_account_entry anna/-c Ann", given={"/etc/passwd": "", SUDO_FILE: RULE}),
    "group before closing": Case("undo_account_entry anna/group/adm found", calls=["gpasswd -d anna adm"]),
    "comment before closing": Case("undo_account_entry anna/-c Ann", calls=["usermod -c Ann anna"]),
    "parts wait for the own account": Case(f"{OWN_LOGIN}; undo_account_entry anna/-c Ann", 1),
    "key before closing": Case("undo_account_entry anna/key/KEY added"),
    "shared key": Case(
        f"{SHARED_SOURCE}; undo_account_entry anna/key/KEY added", 1, "key.shared", given={"/etc/ssh/keys": KEY}
    ),
    "key": Case(f"{UNDO_PART} anna/key/KEY found", changes={ANNAS_KEYS: "\n"}),
    "same comment": Case(f"{UNDO_PART} anna/-c Anna"),
    "no member": Case(f"{UNDO_PART} anna/group/staff added"),
    "own group": Case(f"{OWN_LOGIN}; {UNDO_PART} anna/group/adm added", 1, "login.account"),
    "own sudo": Case(f"{OWN_LOGIN}; finish_account_undo anna", 1, "login.account", given=ADMINISTRATOR),
    "sudo was revoked manually": Case(
        "revoke_sudo anna; cat $state_dir/removals", given={f"{STORE}/sudo/anna.granted": ""}, prints="anna/sudo"
    ),
    "sudo was never granted": Case("revoke_sudo anna", store={"removals": None}),
    "sudo stays": Case("call=rollback; revoke_sudo anna", 1, "run.hand_failed", given=ADMINISTRATOR, fails="rm *-anna"),
    "rollback keeps what it found": Case(
        ROLL_BACK, given={ENTRIES: "accounts anna found\naccounts anna/key/KEY found\n"}, store={"entries": ""}
    ),
    "rollback keeps the records of a failure": Case(
        ROLL_BACK,
        0,
        "run.hand_failed",
        given={ENTRIES: FOUND_WITH_GROUP},
        fails="gpasswd",
        calls=["gpasswd -d anna adm"],
        store={"entries": FOUND_WITH_GROUP},
    ),
    "rollback expires": Case(ROLL_BACK, given=WAS_EXPIRED, calls=[EXPIRE], changes=EXPIRED, store={"entries": ""}),
    "rollback of an expired account": Case(ROLL_BACK, given={**WAS_EXPIRED, **EXPIRED}),
    "rollback of the own account": Case(f"{OWN_LOGIN}; {ROLL_BACK}", 0, "login.account", given=WAS_EXPIRED),
    "unreadable records": Case("finish_account_undo anna", 1, "undo.unreadable", fails="awk *is_list*"),
}


@pytest.mark.parametrize("name", REQUIREMENTS)
def test_a_conflict_is_refused_before_any_change(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, REQUIREMENTS[name])


@pytest.mark.parametrize("name", CHANGES)
def test_an_account_gets_only_the_changes_that_it_needs(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, CHANGES[name])


@pytest.mark.parametrize("name", UNDOS)
def test_access_is_revoked_or_reported_as_remaining(tmp_path: Path, name: str) -> None:
    check_account_case(tmp_path, UNDOS[name])
