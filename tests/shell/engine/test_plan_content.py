"""A plan shows all that comes from a description, and names what an earlier description leaves behind."""

from __future__ import annotations

import hashlib
import shlex
from pathlib import Path

import pytest
from helpers.awk_support import AWKS
from helpers.runtime_support import read_chapters, run_runtime

SECRET = "hunter2"
SETUP = """
line_break='
'
call=check phase=want step=files planned_files='' change_marks='' plan_from='' on_change=''
may_be_created_earlier() { false; }
"""
OLD = "%adm ALL=(ALL) NOPASSWD: /usr/bin/uptime\npassword old\n"
NEW = "".join(
    f"{line}\n"
    for line in ("%adm ALL=(ALL) NOPASSWD: ALL", "* * * * * root key=1; /bin/job", *["# filler"] * 600, "x" * 2000)
)


class HostFile:
    """A file of [[file]] with its store, in a temporary folder."""

    def __init__(self, folder: Path, written: str, *, present: str = "", step: str = "files", mode: int = 0o644):
        self.store, self.path = folder / "store", folder / "file"
        self.write(self.path, present or written, mode)
        self.write(self.store / f"written{self.path}", written)
        self.write(self.store / "paths", f"{step} - {hashlib.sha256(written.encode()).hexdigest()} {self.path}\n")

    @staticmethod
    def write(path: Path, text: str, mode: int = 0o644) -> None:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)

    def plan(self, change: str, content: str = NEW, awk: str = AWKS[0]) -> str:
        setup = f"{read_chapters('host-files')}{SETUP}state_dir={self.store}\n"
        setup += f"content() {{ printf %s {shlex.quote(content)}; }}\n"
        return run_runtime(f"{setup}format_change what how ' ' {change.format(self.path)}", "ifupdown2", awk)


WRITE, RESTORE = "write_host_file {} content 0 '' ''", "restore_path {} -"


def add_sign(sign: str, text: str) -> str:
    return "".join(f"{sign}{line}\n" for line in text.splitlines())


@pytest.mark.not_quick
@pytest.mark.parametrize("awk", AWKS)
def test_described_lines_are_neither_hidden_nor_cut(tmp_path: Path, awk: str) -> None:
    plan = HostFile(tmp_path, OLD, mode=0o440).plan(WRITE, awk=awk)
    assert plan.endswith(add_sign("-", OLD) + add_sign("+", NEW))


@pytest.mark.not_quick
def test_only_the_nodes_own_lines_are_hidden_and_cut(tmp_path: Path) -> None:
    plan = HostFile(tmp_path, OLD, present=f"{SECRET}\n" * 510 + OLD).plan(WRITE)
    assert SECRET not in plan and plan.count("-(hidden)\n") == 500
    assert plan.endswith(add_sign("-", OLD) + add_sign("+", NEW) + "\\ further lines: 10\n")


@pytest.mark.not_quick
def test_a_copy_that_another_step_has_made_is_not_trusted(tmp_path: Path) -> None:
    assert SECRET not in HostFile(tmp_path, f"login {SECRET}\n", step="site-own").plan(WRITE)


def test_a_secret_file_has_no_diff(tmp_path: Path) -> None:
    assert SECRET not in HostFile(tmp_path, OLD).plan(f"{WRITE} secret", f"{SECRET}\n")


@pytest.mark.not_quick
@pytest.mark.parametrize("mode", [0o644, 0o440])
def test_an_undo_shows_the_described_lines_but_not_the_original(tmp_path: Path, mode: int) -> None:
    file = HostFile(tmp_path, NEW, mode=mode)
    file.write(file.store / f"first{file.path}", f"login {SECRET}\n", mode)
    plan = file.plan(RESTORE)
    assert add_sign("-", NEW) in plan and "(hidden)" in plan and SECRET not in plan


@pytest.mark.parametrize(
    ("step", "differences", "shown"),
    [("access", "new", 3), ("access", "old", 1), ("site-own", "new", 0)],
)
def test_described_values_of_an_object_are_not_hidden(step: str, differences: str, shown: int) -> None:
    plan = run_runtime(
        f"""{read_chapters("cluster", "objects")}{SETUP}
        step={step} makes=yes is_planning=yes planned_changes='' thing=user/a thing_create=add thing_change=set
        is_cluster_state_unknown() {{ false; }}; point() {{ :; }}; detail() {{ :; }}; defer_for_upgrade() {{ false; }}
        thing_lacks='-comment=pin={SECRET}\n+comment=key=7' thing_differs='{differences}\n--comment key=7'
        make_thing; filter_recorded_changes; printf %s "$planned_changes\""""
    )
    assert plan.count("key=7") == shown and SECRET not in plan
