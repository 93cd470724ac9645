"""A file is replaced only after its original is saved, and stays intact if any command fails."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.account_cases import (
    ENTRIES,
)
from helpers.file_cases import (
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
from helpers.shell_cases import STORE, Case

pytestmark = pytest.mark.not_quick


WANT = f"echo new | want_file {FILE} 644"
NEED = f"phase=need; {WANT}"
BLOCK = "# BEGIN pvegen small: tag\nline\n# END pvegen small: tag\n"
WANT_BLOCK = f"echo line | want_block {FILE} tag last"
WRITING_COMMANDS = (
    "mkdir",
    "cp */first/*",
    "sync */first/*",
    "awk 1 */paths",
    "mv */paths",
    "mv */written/*",
    "cp *.pvegen",
    "chmod",
    "sync *.pvegen",
    "mv *.pvegen *",
)

REQUIREMENTS = {
    "plain": Case(NEED),
    "missing directory": Case("phase=need; echo new | want_file /etc/new/file"),
    "edited": Case(NEED, 0, "file.by_hand", given=EDITED, prints="-ours"),
    "overwrite": Case(f"overwrite=yes; {NEED}", given=EDITED),
    "ours": Case(NEED, given=WRITTEN),
    "edited back": Case(
        f"touch -d 2000-01-01 {STORE}/written'{FILE}'; {NEED}", 0, "file.by_hand", given={**WRITTEN, FILE: "old\n"}
    ),
    "link": Case(NEED, 0, "file.not_plain", given={FILE: "-> other", "/etc/other": "new\n"}),
    "hard link": Case(f"ln {FILE} /run/link; {NEED}", 0, "file.hard_links"),
    "hard link with overwrite": Case(f"ln {FILE} /run/link; overwrite=yes; {NEED}"),
    "mount point": Case(f"read_mount_table() {{ mount_table='tmpfs {FILE} tmpfs'; }}; {NEED}", 0, "file.mounted"),
    "open directory": Case(f"others_write() {{ echo /etc; }}; {NEED}", 0, "file.open_place"),
    "in a user's directory": Case(f"step=files; others_write() {{ [ $2 != /etc ] || echo $2; }}; {NEED}"),
    "only for described files": Case(f"others_write() {{ [ $2 != /etc ] || echo $2; }}; {NEED}", 0, "file.open_place"),
    "rewritten by the web interface": Case(f"is_rewritten_source_file() {{ :; }}; {NEED}", given=EDITED),
    "immutable": Case(f"lsattr() {{ echo ---i--- {FILE}; }}; {NEED}", 0, "file.protected"),
    "read-only": Case(f"is_writable_directory() {{ false; }}; {NEED}", 0, "file.read_only"),
    "block without its end": Case(
        f"phase=need; {WANT_BLOCK}", 78, "file.unmade", given={FILE: BLOCK.replace("END", "")}
    ),
    "verify: equal": Case(f"call=verify; {WANT}; want_absent /etc/other", given={FILE: "new"}),
    "verify: content": Case(f"call=verify; {WANT}", 0, "file.differs"),
    "verify: mode": Case(f"call=verify; echo old | want_file {FILE} 600", 0, "file.differs"),
    "verify: missing": Case(f"call=verify; {WANT}", 0, "file.missing", given={FILE: None}),
    "verify: unwanted": Case(f"call=verify; want_absent {FILE}", 0, "file.unwanted"),
    "verify: no link": Case(f"call=verify; want_link /etc/link {FILE}", 0, "file.wrong_link"),
    "verify: link": Case(f"call=verify; want_link /etc/link {FILE}", given={"/etc/link": "-> site"}, prints="  ok 1"),
    "check": Case(f"call=check; want_content {FILE} newx ''; has_content {FILE} new ''", 0, "file.change"),
}
CHANGES = {
    "write": Case(
        f"on_change cron; {WANT}",
        changes={FILE: "new\n"},
        store={FIRST: "old\n", f"written{FILE}": "new\n", "pending/cron": ""},
    ),
    "write again": Case(WANT, given=WRITTEN, changes={FILE: "new\n"}, store={FIRST: "old\n"}),
    "a described edit": Case(WANT, given={**WRITTEN, FILE: "new\n"}, store={f"written{FILE}": "new\n"}),
    **{f"{command} fails": Case(WANT, 1, "file.failed", fails=command) for command in WRITING_COMMANDS},
    "partial content": Case(f"want_content {FILE} part", 1, "file.unmade"),
    "staged": Case(f'stage=yes; stage_file() {{ echo "staged $1"; }}; {WANT}', prints=f"staged {FILE}"),
    "staged directory": Case(
        "stage=yes; path_differs new '' '' make_directory /etc/new; echo $staged_directories", prints="^new"
    ),
    "no content": Case(WANT, 1, "file.unmade", fails="cat "),
    "unreadable list": Case(
        WANT, 1, "undo.unreadable", given=WRITTEN, fails="grep -q -e */paths", store={FIRST: "old\n"}
    ),
    "no pattern for the list": Case(f"write_file {FILE} new", 1, "undo.unreadable", fails="sed s/*&/g; s/$/$/"),
    "no pending reload": Case(f"on_change cron; {WANT}", 1, "file.failed", given={f"{STORE}/pending/cron/file": ""}),
    "no temporary file": Case(WANT, 1, "file.failed", given={"/etc/.site.pvegen/file": ""}),
    "full disk": Case(f'chmod() {{ ln -sf /dev/full "$2"; }}; {WANT}', 1, "file.failed"),
    "sshd rejects it": Case(f"{REJECTING_SSHD}; {WANT}", 1, "file.rejected"),
    "link": Case(f"want_link {FILE} other", changes={FILE: "-> other"}),
    "ln fails": Case(f"want_link {FILE} other", 1, "file.failed", fails="ln"),
    "no directory": Case("write_file /etc/new/file text", 1, "file.failed", fails="mkdir /etc/new"),
    "remove": Case(f"want_absent {FILE}", changes={FILE: None}, store={FIRST: "old\n"}),
    "no backup, no removal": Case(f"want_absent {FILE}", 1, "file.failed", fails="cp"),
    "rm fails": Case(f"want_absent {FILE}", 1, "file.failed", fails=f"rm -f {FILE}"),
    "the removal is not flushed": Case(
        f"want_absent {FILE}", 1, "file.failed", fails="sync /etc/", changes={FILE: None}, store={FIRST: "old\n"}
    ),
    "block": Case(f"{WANT_BLOCK} true", changes={FILE: "old\n" + BLOCK}),
    "equivalent setting": Case(f"is_member() {{ :; }}; {WANT_BLOCK} true"),
    "no block": Case(f"want_no_block {FILE} tag", given={FILE: "old\n" + BLOCK}, changes={FILE: "old\n"}),
    "a conflict is not recorded": Case(
        WANT_BLOCK, given=EDITED, changes={FILE: "edited\n" + BLOCK}, store={FIRST: "old\n", f"written{FILE}": "ours\n"}
    ),
}
OTHER_STORE = "state_dir=/var/lib/pvegen/new cluster=new phase=need; need_own_store"
STORES = {
    "new": Case("open_store", given={PATHS: None}, store={"paths": HEADING, "index": "see paths\n"}),
    "existing": Case("open_store", given=WRITTEN, store={"paths": format_paths()}),
    "lost list": Case("open_store", 1, "store.damaged", given={**WRITTEN, PATHS: None}, store={"paths": None}),
    "old admission": Case("open_store", 78, "store.open", given={f"{STORE}/admitted": ""}, store={"index": None}),
    **{
        f"{command} fails": Case("open_store", 1, "file.failed", fails=command, store={"index": None})
        for command in ("mkdir", "touch", "mv")
    },
    "tidy": Case("log=log; tidy; is_there /etc/.site.pvegen", 1, given={**WRITTEN, "/etc/.site.pvegen": ""}),
    "files of another run": Case("tidy", given={f"{STORE}/save.new": ""}, store={"save.new": ""}),
    "renamed cluster": Case(OTHER_STORE, 0, "store.renamed", given={ENTRIES: "accounts anna found\n"}),
    "other store without records": Case(OTHER_STORE),
    "a starting unit": Case(
        "unit_active=activating unit_state=busy; keep_unit cron tell; keep_unit cron tell",
        store={"units": "cron enabled active test tell\n"},
    ),
    "an idle unit": Case(
        "unit_active=inactive; keep_unit cron start", store={"units": "cron enabled inactive test start\n"}
    ),
    "the first entry stays": Case("record_entry a 1; record_entry a 2", store={"entries": "test a 1\n"}),
    "a secret before a join": Case("step_names=join only=access secret=user/anna; is_about_to_join"),
    "own store": Case("need_own_store", given={ENTRIES: "accounts anna found\n"}),
}


@pytest.mark.parametrize("name", REQUIREMENTS)
def test_a_file_that_cannot_be_replaced_safely_is_reported(tmp_path: Path, name: str) -> None:
    check_file_case(tmp_path, REQUIREMENTS[name])


@pytest.mark.parametrize("name", CHANGES)
def test_a_file_is_replaced_completely_or_not_at_all(tmp_path: Path, name: str) -> None:
    check_file_case(tmp_path, CHANGES[name])


@pytest.mark.parametrize("name", STORES)
def test_only_an_intact_store_of_this_cluster_is_used(tmp_path: Path, name: str) -> None:
    check_file_case(tmp_path, STORES[name])
