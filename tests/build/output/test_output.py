"""Tests that output folders are written completely or not at all, despite foreign files and failures."""

from __future__ import annotations

import errno
import os
import shutil
import signal
import stat
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest
from helpers import workstation

from pvegen import output
from pvegen.messages.errors import EXIT_CHANGES, EXIT_FAILURE, UserError
from pvegen.output import lock, ownership, staleness
from pvegen.output.check import CheckOptions, check_folders
from pvegen.output.folder import Folder
from pvegen.output.manifest import MANIFEST, SUMS
from pvegen.output.parts import REVIEW_NAMES


def _make_folder(name: str, *files: str, text: str = "new") -> Folder:
    manifest = "".join(f'[[script]]\nfile = "{file}"\n' for file in files)
    content = {file: f"{text} {file}\n".encode() for file in files}
    return Folder(name, content | {SUMS: text.encode(), MANIFEST: manifest.encode()})


OLD = [_make_folder("one", "a.sh", "b.sh", text="old"), _make_folder("two", "c.sh", text="old")]
NEW = [_make_folder("one", "a.sh", "b.sh"), _make_folder("two", "c.sh")]


def _contains_exactly(place: Path, folders: list[Folder]) -> bool:
    wanted = {f"{folder.name}/{name}": content for folder in folders for name, content in folder.files.items()}
    return workstation.read_tree(place) == wanted and not [p for p in place.iterdir() if p.name.startswith(".")]


@pytest.fixture
def dist(tmp_path: Path) -> Path:
    """Returns an output folder that contains the OLD build."""
    output.write_folders(tmp_path / "dist", OLD)
    return tmp_path / "dist"


def test_the_files_of_file_managers_are_ignored(dist: Path) -> None:
    for name in (".DS_Store", "one/.DS_Store", "one/._a.sh", "one/Thumbs.db", "two/Desktop.ini"):
        (dist / name).write_bytes(b"\0")
    assert check_folders(dist, OLD, CheckOptions(), None) == 0
    output.write_folders(dist, NEW)
    assert (dist / "one/a.sh").read_bytes() == NEW[0].files["a.sh"]


def test_a_folder_with_the_name_of_such_a_file_is_kept(dist: Path) -> None:
    (dist / "one/.directory").mkdir()
    with pytest.raises(UserError, match=r"one/\.directory"):
        output.write_folders(dist, NEW)


def test_missing_output_folders_are_created(tmp_path: Path) -> None:
    output.write_folders(tmp_path / "a" / "b", NEW)
    assert _contains_exactly(tmp_path / "a" / "b", NEW)


def test_old_folders_are_replaced(dist: Path) -> None:
    output.write_folders(dist, NEW)
    assert _contains_exactly(dist, NEW)


def test_old_folders_are_replaced_without_atomic_exchange(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(output, "_swap_atomically", lambda one, other: False)
    output.write_folders(dist, NEW)
    assert _contains_exactly(dist, NEW)


def test_an_unchanged_folder_is_not_rewritten(dist: Path) -> None:
    before = {path: path.stat() for path in dist.rglob("*")}
    output.write_folders(dist, [OLD[0], NEW[1]])
    after = {path: path.stat() for path in dist.rglob("*")}
    assert {p.name for p in after if after[p].st_ino != before[p].st_ino} == {
        "two",
        "c.sh",
        "SHA256SUMS",
        "manifest.toml",
    }
    assert {p.relative_to(dist).parts[0] for p in after if after[p].st_ino != before[p].st_ino} == {"two"}


def test_the_script_of_a_removed_node_is_deleted(dist: Path) -> None:
    smaller = _make_folder("one", "a.sh")
    assert ownership.find_files_not_from_build(dist, [smaller]) == []
    output.write_folders(dist, [smaller])
    assert sorted(os.listdir(dist / "one")) == ["SHA256SUMS", "a.sh", "manifest.toml"]


def test_a_manually_edited_script_is_rebuilt(dist: Path) -> None:
    (dist / "one" / "a.sh").write_text("edited")
    assert ownership.find_files_not_from_build(dist, OLD) == []
    output.write_folders(dist, OLD)
    assert _contains_exactly(dist, OLD)


def test_folders_of_other_clusters_are_left_unchanged(dist: Path) -> None:
    assert ownership.find_files_not_from_build(dist, [NEW[0]]) == []
    output.write_folders(dist, [NEW[0]])
    assert _contains_exactly(dist, [NEW[0], OLD[1]])


def test_file_permissions_follow_the_umask(tmp_path: Path) -> None:
    old = os.umask(0o022)
    try:
        output.write_folders(tmp_path / "dist", NEW)
    finally:
        os.umask(old)
    modes = {stat.S_IMODE(path.stat().st_mode) for path in (tmp_path / "dist").rglob("*")}
    assert modes == {0o755, 0o644}


# Foreign files.


@pytest.mark.parametrize(
    ("make", "found"),
    [
        (lambda d: (d / "notes.txt").write_text(""), "notes.txt"),
        (lambda d: (d / "one" / "notes.txt").write_text(""), "one/notes.txt"),
        (lambda d: (d / "one" / "folder").mkdir(), "one/folder"),
        (lambda d: (d / "other").mkdir(), "other/"),
        (lambda d: (d / "two").rename(d / "other") and (d / "two").symlink_to("other"), "two"),
        (lambda d: (d / "one" / "a.sh").unlink() or (d / "one" / "a.sh").symlink_to("b.sh"), "one/a.sh"),
        (lambda d: (d / "one" / "a.sh").unlink() or os.mkfifo(d / "one" / "a.sh"), "one/a.sh"),
        (lambda d: (d / "one").rename(d / "ONE"), "ONE/"),
        (lambda d: (d / "one" / "manifest.toml").write_text("garbage["), None),
        (lambda d: (d / ".gitkeep").write_text(""), ".gitkeep"),
        (lambda d: (d / ".pvegen-dead").mkdir(), None),
    ],
    ids=[
        "file", "file in a folder", "folder in a folder", "folder", "link to a folder", "link to a file", "pipe",
        "other capitals", "broken manifest", "hidden file", "what a killed build left",
    ],
)  # fmt: skip
def test_files_that_no_build_created_are_detected(dist: Path, make: object, found: str | None) -> None:
    make(dist)  # type: ignore[operator]
    assert ownership.find_files_not_from_build(dist, NEW) == (
        [str(dist / found) + "/" * found.endswith("/")] if found else []
    )


@pytest.mark.not_quick
def test_a_foreign_file_stops_a_build_and_a_check(tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(workstation.describe_small_cluster())
    assert workstation.run_pvegen("build", "--no-lint", cwd=tmp_path).returncode == 0
    (tmp_path / "dist" / "small" / "notes.txt").write_text("mine")
    for call in (["build", "--no-lint"], ["build", "--no-lint", "--check"]):
        done = workstation.run_pvegen(*call, cwd=tmp_path)
        assert done.returncode == EXIT_FAILURE
        assert "dist/small/notes.txt" in done.stderr and "Move them away" in done.stderr
    assert (tmp_path / "dist" / "small" / "notes.txt").read_text() == "mine"


@pytest.mark.not_quick
@pytest.mark.parametrize("where", ["dist", "dist/small", "."], ids=["output", "cluster", "above"])
def test_a_file_in_place_of_an_output_folder_is_reported_and_kept(tmp_path: Path, where: str) -> None:
    (tmp_path / "cluster.toml").write_text(workstation.describe_small_cluster())
    place = "dist"
    if where == ".":
        place = "cluster.toml/dist"
    else:
        (tmp_path / where).parent.mkdir(exist_ok=True)
        (tmp_path / where).write_text("mine")
    before = workstation.read_tree(tmp_path)
    done = workstation.run_pvegen("build", "--no-lint", "-o", place, cwd=tmp_path)
    assert done.returncode == EXIT_FAILURE and "Traceback" not in done.stderr
    assert str(Path(place)) in done.stderr
    assert workstation.read_tree(tmp_path) == before


@pytest.mark.not_quick
def test_an_unwritable_output_folder_is_reported(tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(workstation.describe_small_cluster())
    done = workstation.run_pvegen("build", "--no-lint", "-o", "/proc/nowhere/dist", cwd=tmp_path)
    assert done.returncode == EXIT_FAILURE
    assert "cannot write /proc/nowhere/dist" in done.stderr and "Nothing was changed" in done.stderr


# Write failures.


class _FailingFunction:
    """Wraps a function and raises "No space left on device" at its nth call."""

    def __init__(self, function: object, nth: int) -> None:
        self.function, self.left = function, nth

    def __call__(self, *arguments: object, **options: object) -> object:
        self.left -= 1
        if self.left == 0:
            raise OSError(28, "No space left on device")
        return self.function(*arguments, **options)  # type: ignore[operator]


@pytest.mark.parametrize("nth", range(1, 4))
@pytest.mark.parametrize("swap", [True, False], ids=["exchange", "two renames"])
def test_a_failed_rename_leaves_the_old_build_intact(
    dist: Path, monkeypatch: pytest.MonkeyPatch, nth: int, swap: bool
) -> None:
    if swap:
        monkeypatch.setattr(output, "_swap_atomically", _FailingFunction(output._swap_atomically, min(nth, 2)))
    else:
        monkeypatch.setattr(output, "_swap_atomically", lambda one, other: False)
        monkeypatch.setattr(os, "rename", _FailingFunction(os.rename, nth))
    with pytest.raises(UserError, match="No space left"):
        output.write_folders(dist, NEW)
    assert _contains_exactly(dist, OLD)


@pytest.mark.parametrize("nth", range(1, 8))
def test_a_failed_write_leaves_the_old_build_intact(dist: Path, monkeypatch: pytest.MonkeyPatch, nth: int) -> None:
    monkeypatch.setattr(Path, "open", _make_failing_open(nth))
    with pytest.raises(UserError, match="No space left"):
        output.write_folders(dist, NEW)
    assert _contains_exactly(dist, OLD)


def _make_failing_open(nth: int) -> object:
    """Returns a replacement for Path.open that fails at the nth new file."""
    opened = Path.open
    fails = _FailingFunction(opened, nth)
    return lambda self, mode="r", *rest, **named: (fails if mode == "xb" else opened)(self, mode, *rest, **named)


def test_a_failed_build_removes_the_folders_that_it_created(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Path, "open", _make_failing_open(2))
    with pytest.raises(UserError):
        output.write_folders(tmp_path / "a" / "b", NEW)
    assert list(tmp_path.iterdir()) == []


def test_an_interrupted_build_leaves_the_old_build_intact(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupt(*_: object) -> bool:
        if _is_new(dist / "one"):
            raise KeyboardInterrupt
        return swap(*_)  # type: ignore[arg-type]

    swap = output._swap_atomically
    monkeypatch.setattr(output, "_swap_atomically", interrupt)
    with pytest.raises(KeyboardInterrupt):
        output.write_folders(dist, NEW)
    assert _contains_exactly(dist, OLD)


def _is_new(place: Path) -> bool:
    return (place / "a.sh").read_bytes() == b"new a.sh\n"


# Killed builds and concurrent builds.


def _run_killed_build(dist: Path, nth: int, swap: bool) -> int:
    """Writes NEW in a child process that is killed just before or after its nth change. Returns the exit status."""
    child = os.fork()
    if child == 0:
        try:
            _write_until_killed(dist, nth, swap)
            os._exit(0)
        finally:
            os._exit(1)
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


def _write_until_killed(dist: Path, left: int, swap: bool) -> None:
    after = left % 2 == 0

    def killing(function: Callable[..., Any]) -> Callable[..., Any]:
        def call(*arguments: Any, **options: Any) -> Any:
            nonlocal left
            left -= 1
            last = left == 0
            if last and not after:
                os.kill(os.getpid(), signal.SIGKILL)
            try:
                return function(*arguments, **options)
            finally:
                if last:
                    os.kill(os.getpid(), signal.SIGKILL)

        return call

    opened, begun = Path.open, killing(Path.open)
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(Path, "mkdir", killing(Path.mkdir))
        patched.setattr(
            Path,
            "open",
            lambda self, mode="r", *rest, **named: (begun if mode == "xb" else opened)(self, mode, *rest, **named),
        )
        patched.setattr(os, "rename", killing(os.rename))
        patched.setattr(
            output, "_swap_atomically", killing(output._swap_atomically) if swap else lambda one, other: False
        )
        patched.setattr(output.shutil, "rmtree", killing(output.shutil.rmtree))
        output.write_folders(dist, NEW)


@pytest.mark.not_quick
@pytest.mark.parametrize("swap", [True, False], ids=["exchange", "two renames"])
def test_a_killed_build_leaves_the_old_or_new_folder_and_the_next_build_cleans_up(tmp_path: Path, swap: bool) -> None:
    killed = 0
    for nth in range(1, 30):
        dist = tmp_path / str(nth)
        output.write_folders(dist, OLD)
        status = _run_killed_build(dist, nth, swap)
        if status == 0:
            assert _contains_exactly(dist, NEW), nth
            break
        assert status == -signal.SIGKILL
        killed += 1
        for old, new in zip(OLD, NEW, strict=True):
            place = dist / old.name
            here_now = {path.name: path.read_bytes() for path in place.iterdir()} if place.exists() else None
            # Between the two renames neither folder exists. The old one then has a temporary name, and is restored.
            assert here_now in ((old.files, new.files) if swap else (old.files, new.files, None)), nth
        output._clean_up_killed_builds(dist)
        assert sorted(os.listdir(dist)) == ["one", "two"], nth
        output.write_folders(dist, NEW)
        assert _contains_exactly(dist, NEW), nth
    assert killed >= 12 and status == 0


@pytest.mark.not_quick
def test_concurrent_builds_of_one_folder_wait_for_each_other(tmp_path: Path) -> None:
    (tmp_path / "a.toml").write_text(workstation.describe_small_cluster())
    (tmp_path / "b.toml").write_text(workstation.describe_small_cluster(nodes=["pve4", "pve5"]))
    env = {**os.environ, "PYTHONPATH": str(workstation.ROOT)}
    words = [sys.executable, "-m", "pvegen", "build", "--no-lint"]
    builds = [
        subprocess.Popen([*words, name], cwd=tmp_path, env=env, stdout=subprocess.DEVNULL)
        for name in ("a.toml", "b.toml") * 2  # each may take several seconds on a busy machine
    ]
    assert [build.wait(300) for build in builds] == [0] * 4
    made = sorted(set(os.listdir(tmp_path / "dist" / "small")) - REVIEW_NAMES)
    assert made in (
        [
            "RUNBOOK.md",
            "SHA256SUMS",
            "all_nodes.sh",
            "dead_cluster.sh",
            "manifest.toml",
            "pve1.sh",
            "pve2.sh",
            "pve3.sh",
            "runbook.html",
            "update.sh",
        ],
        [
            "RUNBOOK.md",
            "SHA256SUMS",
            "all_nodes.sh",
            "dead_cluster.sh",
            "manifest.toml",
            "pve4.sh",
            "pve5.sh",
            "runbook.html",
            "update.sh",
        ],
    )
    assert os.listdir(tmp_path / "dist") == ["small"]


def test_foreign_files_are_checked_after_the_lock_is_acquired(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """A file that appears while a build waits for the lock stops that build."""
    with ThreadPoolExecutor() as pool:
        with lock.lock_folder(dist):
            waits = threading.Event()
            monkeypatch.setattr(time, "sleep", lambda _: waits.set())
            second = pool.submit(output.write_folders, dist, NEW)
            assert waits.wait(60)
            (dist / "one" / "notes.txt").write_text("mine")
        with pytest.raises(UserError, match=r"one/notes\.txt"):
            second.result(60)
    assert (dist / "one" / "notes.txt").read_text() == "mine"


def test_the_lock_leaves_nothing_in_the_folder(dist: Path) -> None:
    with lock.lock_folder(dist):
        assert _contains_exactly(dist, OLD)


def test_a_build_needs_no_cache_folder(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("XDG_CACHE_HOME", os.devnull)
    output.write_folders(dist, NEW)
    assert _contains_exactly(dist, NEW)


@pytest.mark.skipif(os.name == "nt", reason="Windows has no flock")
@pytest.mark.parametrize(
    ("function", "number"),
    [
        ("fcntl.flock", errno.ENOLCK),
        ("fcntl.flock", errno.ENOSYS),
        ("fcntl.flock", errno.EOPNOTSUPP),
        ("os.open", errno.EROFS),
        ("os.open", errno.EDQUOT),
        ("os.open", errno.EACCES),
    ],
)
@pytest.mark.filterwarnings("ignore:flock not supported")
def test_a_build_needs_no_working_lock(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, function: str, number: int
) -> None:
    failures = []

    def fail(*_: object, **__: object) -> None:
        failures.append(number)
        raise OSError(number, os.strerror(number))

    import_module("filelock")
    with monkeypatch.context() as patch:
        patch.setattr(function, fail)
        with lock.lock_folder(tmp_path):
            assert failures


def test_waiting_for_another_build_times_out_with_an_error(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(lock, "LIMIT", 0.1)
    with lock.lock_folder(dist):
        began = time.monotonic()
        with pytest.raises(UserError, match="another build is writing there"):
            output.write_folders(dist, NEW)
    assert time.monotonic() - began < 5
    assert _contains_exactly(dist, OLD)


# The output of --check.


@pytest.mark.not_quick
def test_check_reports_stale_files_and_writes_nothing(tmp_path: Path) -> None:
    (tmp_path / "cluster.toml").write_text(workstation.describe_small_cluster())
    check = ["build", "--no-lint", "--check"]
    none = workstation.run_pvegen(*check, cwd=tmp_path)
    assert none.returncode == EXIT_CHANGES and not (tmp_path / "dist").exists()
    assert "dist/small/pve1.sh: missing\n" in none.stdout
    assert (
        "--- /dev/null\n+++ dist/small/pve1.sh (built now)"
        in workstation.run_pvegen(*check, "--diff", cwd=tmp_path).stdout
    )
    assert workstation.run_pvegen("build", "--no-lint", cwd=tmp_path).returncode == 0
    current = workstation.run_pvegen(*check, cwd=tmp_path)
    assert (current.returncode, current.stderr) == (0, "")
    script = tmp_path / "dist" / "small" / "pve2.sh"
    script.write_text(script.read_text().replace("need_release ", "need_relaese "))
    before = workstation.read_tree(tmp_path)
    named = workstation.run_pvegen(*check, cwd=tmp_path)
    assert (named.returncode, named.stdout) == (
        EXIT_CHANGES,
        "dist/small/pve2.sh: differs from what would be built now\n",
    )
    stale = workstation.run_pvegen(*check, "--diff", cwd=tmp_path)
    assert stale.returncode == EXIT_CHANGES
    assert "-    need_relaese " in stale.stdout and "+    need_release " in stale.stdout and "is stale" in stale.stderr
    assert "pve1.sh" not in stale.stdout
    assert workstation.read_tree(tmp_path) == before


@pytest.mark.parametrize(
    ("old", "shown"),
    [(b"new a.sh\r\n", "-new a.sh\\r"), (b"new a.sh", "-new a.sh\\ (no line break)"), (b"\x1b[2J\xff", "-\\x1b[2J")],
    ids=["CRLF", "no line break", "escapes"],
)
def test_differences_in_invisible_characters_are_shown(dist: Path, old: bytes, shown: str) -> None:
    (dist / "one" / "a.sh").write_bytes(old)
    assert any(
        line.startswith(shown)
        for one in staleness.find_stale_files(dist, [NEW[0]])
        for line in one.format_unified_diff()
    )


@pytest.mark.not_quick
def test_the_stale_message_comes_last_when_stdout_and_stderr_are_merged(tmp_path: Path) -> None:
    words = [sys.executable, "-m", "pvegen", "build", "--no-lint", "--check", workstation.EXAMPLES[0], "-o", tmp_path]
    env = {name: value for name, value in os.environ.items() if name != "PYTHONUNBUFFERED"}
    both = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
    done = subprocess.run(words, cwd=workstation.ROOT, env=env, check=False, **both)
    assert done.returncode == EXIT_CHANGES and "is stale" in done.stdout.splitlines()[-1]


def test_a_script_that_is_no_longer_described_is_stale(dist: Path) -> None:
    lines = [
        line
        for one in staleness.find_stale_files(dist, [_make_folder("one", "a.sh", text="old")])
        for line in one.format_unified_diff()
    ]
    assert f"--- {dist}/one/b.sh" in lines and "+++ /dev/null" in lines


@pytest.mark.not_quick
def test_check_of_several_descriptions_reports_a_folder_that_none_of_them_builds(tmp_path: Path) -> None:
    dist = tmp_path / "dist"
    files = [tmp_path / "a.toml", tmp_path / "b.toml"]
    for file in files:
        file.write_text(workstation.describe_small_cluster(name=file.stem))
    assert workstation.run_pvegen("build", "--no-lint", *files, "-o", dist).returncode == 0
    both = workstation.run_pvegen("build", "--no-lint", "--check", *files, "-o", dist)
    assert (both.returncode, both.stderr) == (0, "")
    shutil.copytree(dist / "a", dist / "old")
    stale = workstation.run_pvegen("build", "--no-lint", "--check", *files, "-o", dist)
    assert stale.returncode == EXIT_CHANGES and f"none of the given descriptions builds {dist}/old/" in stale.stderr
    one = workstation.run_pvegen("build", "--no-lint", "--check", files[0], "-o", dist)
    assert one.returncode == 0 and f"manifests and parts: {dist}/b/, {dist}/old/" in one.stderr


def _deny_access(monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
    """Makes a folder unreadable, even for root."""
    real = Path.iterdir, Path.exists

    def raise_if_denied(path: Path) -> None:
        if path == folder or folder in path.parents:
            raise PermissionError(errno.EACCES, "Permission denied", str(path))

    monkeypatch.setattr(Path, "iterdir", lambda path: (raise_if_denied(path), real[0](path))[1])
    monkeypatch.setattr(Path, "exists", lambda path: (path != folder and raise_if_denied(path), real[1](path))[1])


def test_an_unreadable_output_folder_is_reported_with_a_fix(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    _deny_access(monkeypatch, dist)
    with pytest.raises(UserError, match=r"cannot read .*dist: Permission denied\. Nothing was changed\. .* -o\."):
        output.write_folders(dist, NEW)
    with pytest.raises(UserError, match="cannot read"):
        check_folders(dist, NEW, CheckOptions(), None)


def test_an_unreadable_folder_of_another_cluster_is_ignored(dist: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    _deny_access(monkeypatch, dist / "two")
    assert ownership.find_files_not_from_build(dist, NEW[:1]) == []
