"""An undo or a rollback restores the original, or else keeps the file and its backup."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_cases import (
    ENTRIES,
)
from helpers.file_cases import (
    CREATED,
    DIRECTORY,
    EDITED,
    FILE,
    FIRST,
    HEADING,
    PATHS,
    REJECTING_SSHD,
    WRITTEN,
    check_file_case,
    format_paths,
)
from helpers.shell_cases import STORE, Case, Files

pytestmark = pytest.mark.not_quick


RESTORED: Files = {FILE: "old\n"}
KEPT: Files = {FIRST: "old\n"}
FORGOTTEN: Files = {FIRST: None, "paths": HEADING}
SHARED: Files = {**WRITTEN, PATHS: format_paths("test -", "names -")}
WITH_SERVICE: Files = {**WRITTEN, PATHS: format_paths("test cron")}
PENDING: Files = {f"{STORE}/pending/cron": "test\n"}
RELOAD = ["systemctl reload-or-try-restart cron"]
RESTORING_COMMANDS = ("cp", "sync *.pvegen", "mv *.pvegen *")

UNDOS = {
    "restore": Case(
        "undo_paths; reload_changed_services",
        0,
        "undo.restore",
        given=WITH_SERVICE,
        changes=RESTORED,
        store=FORGOTTEN,
        calls=RELOAD,
    ),
    "remove": Case("undo_paths", 0, "undo.remove", given=CREATED, changes={FILE: None}, store={"pending/-": None}),
    "described": Case(f"undo_paths {FILE}", given=WRITTEN, store=KEPT),
    "requirements": Case("phase=need; undo_paths", given=WRITTEN, store=KEPT),
    "plan": Case(
        'call=check is_planning=yes; undo_paths; echo "$unfiltered_changes"',
        given=WRITTEN,
        store=KEPT,
        prints=r"(?m)^before [0-9a-f]{8}(.|\n)*^after [0-9a-f]{8}.*\n--- /etc/site",
    ),
    "private original": Case(
        f"chmod 600 {STORE}/first'{FILE}'; print_restore_diff {FILE}; print_planned_restore_diff {FILE}",
        0,
        "files.original_content",
        given=WRITTEN,
        prints=r"\A(?!(.|\n)*\+old)",
    ),
    "edited": Case("undo_paths", 0, "undo.edited", given=EDITED, store=KEPT),
    "edited, requirements": Case("phase=need; undo_paths", given=EDITED),
    "overwrite": Case("overwrite=yes; undo_paths", given=EDITED, changes=RESTORED),
    "now a directory": Case("overwrite=yes; undo_paths", 0, "undo.edited", given=DIRECTORY, store=KEPT),
    "restored manually": Case(
        "undo_paths", given={**WITH_SERVICE, **RESTORED}, store={**FORGOTTEN, "pending/cron": None}
    ),
    "restored manually, check": Case("call=check; undo_paths", given={**WRITTEN, **RESTORED}, store=KEPT),
    "new directory": Case("make_directory /etc/new; undo_paths; is_there /etc/new", 1, store=FORGOTTEN),
    "another step's too": Case("undo_paths", given=SHARED, store={**KEPT, "paths": format_paths("names -")}),
    "another step's too, check": Case("call=check; undo_paths", given=SHARED, store={"paths": SHARED[PATHS]}),
    "blocked": Case(f"call=rollback blocked='\n{FILE}\n'; undo_paths", given=WRITTEN),
    "edited, rollback": Case("call=rollback blocked=''; undo_paths", 0, "rollback.left", given=EDITED, prints="diff: "),
    **{
        f"{command} fails": Case("undo_paths", 1, "run.hand_failed", given=WRITTEN, fails=command, store=KEPT)
        for command in RESTORING_COMMANDS
    },
    "sshd rejects the original": Case(f"{REJECTING_SSHD}; undo_paths", 1, "run.hand_failed", given=WRITTEN, store=KEPT),
    "the record stays": Case(
        "undo_paths", 1, "file.failed", given=WRITTEN, fails="sed -i *", changes=RESTORED, store=KEPT
    ),
    "unreadable paths": Case("undo_paths", 1, "undo.unreadable", given=WRITTEN, fails="awk *is_list*"),
    "unreadable path": Case(f"want_path_record {FILE}", 1, "undo.unreadable", fails="grep */paths", store=FORGOTTEN),
    "failed takeover": Case(f"want_path_record {FILE} false", 1, "file.failed", store={"paths": HEADING}),
    **{
        f"entries: {command} fails": Case(
            "forget_entry a",
            1,
            "file.failed",
            given={ENTRIES: "test a 1\n"},
            fails=command,
            store={"entries": "test a 1\n"},
        )
        for command in ("awk */entries", "mv")
    },
    "no records in the requirements": Case(
        f"phase=need; want_path_record {FILE}; want_entry b b; undo_entries systemctl",
        given={ENTRIES: "test a 1\n"},
        prints=r"\A\Z",
    ),
    "a package's file": Case("undo_packaged_file() { :; }; undo_paths", given=WRITTEN, store=KEPT),
    "a described file is not merged": Case(
        f"call=rollback step=files; report_edited_path {FILE} -", 0, "rollback.left", given=WRITTEN
    ),
    "killed before the reload": Case(
        "undo_paths", given={**WITH_SERVICE, **RESTORED, f"{STORE}/pending/cron": ""}, store={"pending/cron": "test\n"}
    ),
    "another file's secret": Case("secret=file/other; reload_changed_services", given=PENDING),
    "a stopped unit needs no secret": Case("units_without_secret=cron unit_active=inactive; postpone_reload cron", 1),
    "reload after a kill": Case("reload_changed_services", given=PENDING, calls=RELOAD, store={"pending/cron": None}),
    "another step's reload": Case("step=other; reload_changed_services", given=PENDING),
    "no reload in the requirements": Case("phase=need; reload_changed_services", given=PENDING),
    "the unit is gone": Case(
        "unit_load=not-found; reload_changed_services", given=PENDING, store={"pending/cron": None}
    ),
    "the unit lacks its secret": Case(
        "units_without_secret=cron; reload_changed_services", 0, "files.reload_postponed", given=PENDING
    ),
    "the secret file names the unit with its suffix": Case(
        "on_change=daemon-reload+cron.service secret_do=''; request_secret() { :; }; request_secret_file /a\n"
        "reload_changed_services",
        0,
        "files.reload_postponed",
        given=PENDING,
    ),
    "the changed file names the unit with its suffix": Case(
        "units_without_secret=cron touched=cron.service; reload_changed_services", 0, "files.reload_postponed"
    ),
    "the rejected file names the unit with its suffix": Case(
        "units_without_secret=cron on_change=cron.service run_output=''; report_rejected_file /a",
        0,
        "files.invalid_without_secret",
    ),
    "a timer is another unit": Case("units_without_secret=cron; postpone_reload cron.timer", 1),
    "the reload stops the unit": Case(
        "systemctl() { unit_active=failed; }; reload_changed_services", 0, "files.reload_stopped", given=PENDING
    ),
}

ROLL_BACK = "call=rollback subtest=''; begin_changes() { :; }; find_recorded_steps; roll_back"
MEMBER = "look_member() { member_cluster=small member_nodes=pve1; }"
UNITS = f"{STORE}/units"
STARTED = "pve-cluster enabled inactive services start\n"
STOP = ["systemctl stop pve-cluster"]
LINKED_KEYS: Files = {UNITS: STARTED, "/root/.ssh/authorized_keys": f"-> ../..{FILE}"}
BEGIN = "# BEGIN pvegen small: tag\n"
BLOCK = f"{BEGIN}line\n# END pvegen small: tag\n"
LINES = "one\ntwo\n"
MERGEABLE: Files = {
    **WRITTEN,
    f"{STORE}/{FIRST}": LINES,
    f"{STORE}/written{FILE}": LINES + BLOCK,
    FILE: f"{LINES}{BLOCK}theirs\n",
}

ROLLBACKS = {
    "restore": Case(
        ROLL_BACK,
        0,
        "rollback.done",
        given=WITH_SERVICE,
        changes=RESTORED,
        calls=RELOAD,
        store={"paths": None},
        prints="site: restored",
    ),
    "remove": Case(ROLL_BACK, 0, "file.removed", given=CREATED, changes={FILE: None}),
    "nothing": Case(ROLL_BACK, 0, "rollback.nothing", given={f"{STORE}/copies/one": ""}, store={"copies/one": ""}),
    "member": Case(
        f"{MEMBER}; {ROLL_BACK}",
        0,
        "rollback.alone",
        given={**WRITTEN, UNITS: STARTED},
        store={**KEPT, "units": STARTED},
    ),
    "member undoes": Case(
        f"{MEMBER}; member_undoes_files=test member_undoes_units=services; {ROLL_BACK}",
        given={**WRITTEN, UNITS: STARTED},
        changes=RESTORED,
        calls=STOP,
    ),
    "another step's too": Case(f"only=test; {ROLL_BACK}", 0, "rollback.shared", given=SHARED, store=KEPT),
    "unreadable lists at the end": Case(
        f"only=other; {ROLL_BACK}", 1, "undo.unreadable", given=WRITTEN, fails="sed /^#/d *", store=KEPT
    ),
    "no checksums": Case(ROLL_BACK, given=WRITTEN, fails="sha256sum", changes=RESTORED),
    **{
        f"{command} fails": Case(ROLL_BACK, 1, "file.failed", given=WRITTEN, fails=command, store=KEPT)
        for command in RESTORING_COMMANDS
    },
    "rm fails": Case(
        ROLL_BACK, 1, "file.failed", given=CREATED, fails=f"rm -f {FILE}", store={"paths": format_paths()}
    ),
    "sshd rejects the original": Case(f"{REJECTING_SSHD}; {ROLL_BACK}", 1, "file.rejected", given=WRITTEN, store=KEPT),
    "immutable": Case(f"lsattr() {{ echo ---i--- {FILE}; }}; {ROLL_BACK}", 1, "file.protected", given=WRITTEN),
    "a directory in use": Case(
        ROLL_BACK, 0, "rollback.not_empty", given={PATHS: format_paths(), FILE: None, f"{FILE}/notes": ""}
    ),
    "only our block": Case(
        ROLL_BACK, given={**CREATED, FILE: BLOCK, f"{STORE}/written{FILE}": BLOCK}, changes={FILE: None}
    ),
    "pvecm's edit": Case(
        f"sshd_config={FILE}; sshd_accepts() {{ :; }}; {ROLL_BACK}",
        given={**WRITTEN, FILE: "ours\nPermitRootLogin yes\n"},
        changes=RESTORED,
    ),
    "conflict": Case(ROLL_BACK, 1, "rollback.left", given=EDITED, store=KEPT),
    "now a link": Case(ROLL_BACK, 1, "rollback.left", given={**WRITTEN, FILE: "-> other", "/etc/other": "ours\n"}),
    "no copy of the last write": Case(
        ROLL_BACK, 1, "rollback.left", given={**EDITED, f"{STORE}/written{FILE}": None}, store=KEPT
    ),
    "merge": Case(ROLL_BACK, 0, "rollback.taken_out", given=MERGEABLE, changes={FILE: f"{LINES}theirs\n"}),
    "block without its end": Case(ROLL_BACK, 1, "rollback.left", given={**MERGEABLE, FILE: f"{LINES}{BEGIN}theirs\n"}),
    "unreadable original": Case(
        ROLL_BACK,
        1,
        "rollback.left",
        given={**MERGEABLE, FILE: BLOCK + LINES},
        fails="awk 1 */first/*",
        store={FIRST: LINES},
    ),
    **{
        f"merge: {command} fails": Case(ROLL_BACK, 1, message, given=MERGEABLE, fails=command, store={FIRST: LINES})
        for command, message in (
            ("sed */written/*", "rollback.left"),
            ("diff3", "rollback.left"),
            ("cp", "file.failed"),
            ("mv", "file.failed"),
        )
    },
    "the network stays": Case(
        f"roll_back_network() {{ switch=/run/switch; false; }}; {ROLL_BACK}",
        0,
        "rollback.names",
        given={**WRITTEN, PATHS: format_paths("bridge network")},
        store=KEPT,
    ),
    "root keeps its keys": Case(
        ROLL_BACK, given=LINKED_KEYS, calls=STOP, changes={"/root/.ssh/authorized_keys": "old\n"}, store={"units": None}
    ),
    "root would lose its keys": Case(ROLL_BACK, 1, "file.failed", given=LINKED_KEYS, fails="sed *authorized_keys"),
    "guests": Case(
        ROLL_BACK,
        1,
        "rollback.guests",
        given={UNITS: STARTED, "/run/qemu-server/100.pid": ""},
        store={"units": STARTED},
    ),
    "systemctl fails": Case(
        ROLL_BACK, 1, "unit.run_failed", given={UNITS: STARTED}, fails="systemctl", calls=STOP, store={"units": STARTED}
    ),
    "the unit is gone": Case(f"unit_load=not-found; {ROLL_BACK}", given={UNITS: STARTED}),
    "end script": Case(
        ROLL_BACK,
        given={**WRITTEN, f"{STORE}/test/end": "systemctl stop timer"},
        changes=RESTORED,
        calls=["systemctl stop timer"],
    ),
    "host step": Case(
        ROLL_BACK,
        given={**WRITTEN, PATHS: format_paths("bundle -")},
        changes=RESTORED,
        prints="site: restore the original",
    ),
    **{
        f"the units of {step} stay listed": Case(
            f"only={step}; {ROLL_BACK}", 1, "file.failed", fails="sed -i */units", store={"paths": HEADING}
        )
        for step in ("test", "bundle")
    },
}


@pytest.mark.parametrize("name", UNDOS)
def test_a_deleted_file_is_restored_or_keeps_its_record(tmp_path: Path, name: str) -> None:
    check_file_case(tmp_path, UNDOS[name])


@pytest.mark.parametrize("name", ROLLBACKS)
def test_a_rollback_loses_neither_an_original_nor_an_edit(tmp_path: Path, name: str) -> None:
    check_file_case(tmp_path, ROLLBACKS[name])
