"""The folders of built scripts: compares them with the ones on disk, or replaces those whole.

`DIR/<cluster>/` holds a script for each node, the runbook, `SHA256SUMS` and `manifest.toml`.
A build overwrites all of them, edited or not. It writes the new folders beside the old ones
and then exchanges them, so that an error changes nothing and a killed build leaves each folder
either old or new. The next build removes what a killed one left.
The output folder is locked (`lock`) from the first read that a decision rests on until the last write.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from pvegen import catalogue
from pvegen.diagnostic import VerbatimText
from pvegen.output import lock
from pvegen.output.manifest import MANIFEST, list_built_files

# renameat2(2): exchange two names in one step; AT_FDCWD.
_EXCHANGE, _HERE = 2, -100


class Folder(NamedTuple):
    """One cluster's folder: its name and what is in each file in it."""

    name: str
    files: dict[str, bytes]


def find_foreign_files(output: Path, folders: list[Folder]) -> list[str]:
    """The paths in the output folder that no build made.

    Another cluster's folder is not among them, unless its name differs from ours in capitals
    alone: on some file systems both are the same folder.
    """
    if not output.is_dir():
        return []
    found = []
    built = {folder.name: folder for folder in folders}
    lower = {name.lower() for name in built}
    for entry in sorted(output.iterdir()):
        if entry.name.startswith(lock.PREFIX):
            continue
        if entry.is_symlink() or not entry.is_dir():
            found.append(str(entry))
        elif entry.name in built:
            found += _find_foreign_files_in(entry, built[entry.name])
        elif entry.name.lower() in lower or not _is_built_folder(entry):
            found.append(f"{entry}/")
    return found


def _is_built_folder(place: Path) -> bool:
    """Whether a build made a folder; one that this user cannot read counts as another cluster's."""
    try:
        return (place / MANIFEST).exists()
    except PermissionError:
        return True


def find_other_cluster_folders(output: Path, folders: list[Folder]) -> list[str]:
    """The paths of clusters that an earlier build made there and this one does not."""
    if not output.is_dir():
        return []
    built = {folder.name for folder in folders}
    rest = [entry for entry in sorted(output.iterdir()) if entry.name not in built and entry.is_dir()]
    return [f"{entry}/" for entry in rest if not entry.name.startswith(lock.PREFIX) and _is_built_folder(entry)]


def _find_foreign_files_in(place: Path, folder: Folder) -> list[str]:
    """The paths in a cluster's folder that neither an earlier build made nor this one makes."""
    entries = sorted(place.iterdir())
    ours = set(folder.files)
    if any(entry.name not in ours for entry in entries):
        ours |= _read_recorded_files(place)
    return [str(entry) for entry in entries if entry.name not in ours or entry.is_symlink() or not entry.is_file()]


def _read_recorded_files(place: Path) -> set[str]:
    """The files that the last build made there, as its manifest says."""
    try:
        return list_built_files((place / MANIFEST).read_text("utf-8"))
    except (OSError, ValueError):
        return set()


class Difference(NamedTuple):
    """A file that a build would write otherwise now: what it holds and what it would, None where it is not there."""

    path: Path
    old: bytes | None
    new: bytes | None

    def format_unified_diff(self) -> Iterator[str]:
        """A unified diff."""
        import difflib

        path = catalogue.escape_unprintable(str(self.path))
        names = ("/dev/null" if self.old is None else path, "/dev/null" if self.new is None else f"{path} (built now)")
        return difflib.unified_diff(_split_for_diff(self.old), _split_for_diff(self.new), *names, lineterm="")


def find_stale_files(output: Path, folders: list[Folder]) -> Iterator[Difference]:
    """The files on disk that differ from those that a build would write, by name."""
    for folder in folders:
        place = output / folder.name
        present = {entry.name for entry in place.iterdir()} if place.is_dir() else set()
        for name in sorted(present | set(folder.files)):
            path = place / name
            old = path.read_bytes() if name in present else None
            new = folder.files.get(name)
            if old != new:
                yield Difference(path, old, new)


def _split_for_diff(content: bytes | None) -> list[str]:
    """Lines for a diff, control characters as codes, so that CRLF is visible, too."""
    if not content:
        return []
    lines = content.decode("utf-8", "backslashreplace").split("\n")
    if lines[-1] == "":
        lines.pop()
    else:
        lines[-1] += "\\ (no line break)"
    return ["".join(c if c.isprintable() or c == "\t" else ascii(c)[1:-1] for c in line) for line in lines]


def write_folders(output: Path, folders: list[Folder]) -> None:
    """Replace all folders, or none; raises Refused on an error, or where a file is in the way that no build made.

    A folder that is up to date is not touched, and its files keep their times.
    """
    with _translate_os_errors("unwritable", output), lock.lock_folder(output):
        with _translate_os_errors("unreadable", output):
            reject_foreign_files(output, folders)
        if changed := [folder for folder in folders if not _is_up_to_date(output / folder.name, folder)]:
            _clean_up_killed_builds(output)
            _replace_folders(output, changed)


@contextlib.contextmanager
def lock_for_reading(output: Path) -> Iterator[None]:
    """Lock the output folder, if it exists; raises Refused where it cannot be read."""
    with (
        _translate_os_errors("unreadable", output),
        lock.lock_folder(output) if output.is_dir() else contextlib.nullcontext(),
    ):
        yield


@contextlib.contextmanager
def _translate_os_errors(text: str, output: Path) -> Iterator[None]:
    """Turn an OSError into Refused, with a text of the catalogue."""
    try:
        yield
    except OSError as error:
        path = output if text == "unwritable" else error.filename or output
        raise catalogue.make_user_error("build", text, path=path, why=error) from error


def reject_foreign_files(output: Path, folders: list[Folder]) -> None:
    """Raise Refused where the output folder has files that no build made."""
    if found := find_foreign_files(output, folders):
        files = "\n".join(f"  {catalogue.escape_unprintable(one)}" for one in found)
        raise catalogue.make_user_error("build", "stray", files=VerbatimText(files))


def _is_up_to_date(place: Path, folder: Folder) -> bool:
    """Whether the folder on disk is up to date."""
    try:
        if set(os.listdir(place)) != set(folder.files):
            return False
        return all((place / name).read_bytes() == content for name, content in folder.files.items())
    except OSError:
        return False


def _clean_up_killed_builds(output: Path) -> None:
    """Remove what killed builds left; restore an old folder that one had moved away."""
    for entry in output.iterdir():
        if not entry.name.startswith(lock.PREFIX) or entry.is_symlink() or not entry.is_dir():
            continue
        aside = entry / "old"
        for old in aside.iterdir() if aside.is_dir() else ():
            if not (output / old.name).exists():
                os.rename(old, output / old.name)
        shutil.rmtree(entry, ignore_errors=True)


def _replace_folders(output: Path, folders: list[Folder]) -> None:
    """Write all folders to a temporary one, then exchange them one by one; an error restores all."""
    staging = Path(tempfile.mkdtemp(prefix=lock.PREFIX, dir=output))
    done: list[tuple[Path, Path]] = []
    try:
        for folder in folders:
            _write_folder(staging / "new" / folder.name, folder)
        (staging / "old").mkdir()
        for folder in folders:
            target = output / folder.name
            done.append((target, _move_into_place(staging, target)))
    except BaseException:
        for target, old in reversed(done):
            _restore_old_folder(target, old, staging)
        raise
    finally:
        shutil.rmtree(staging, ignore_errors=True)


def _write_folder(place: Path, folder: Folder) -> None:
    place.mkdir(parents=True)
    for name, content in folder.files.items():
        with (place / name).open("xb") as file:
            file.write(content)


def _move_into_place(staging: Path, target: Path) -> Path:
    """Move the new folder to its place; return the old one's path, which exists only if there was one."""
    new, old = staging / "new" / target.name, staging / "old" / target.name
    if not target.exists():
        os.rename(new, target)
        return old
    if _swap_atomically(new, target):
        return new
    os.rename(target, old)
    try:
        os.rename(new, target)
    except OSError:
        os.rename(old, target)
        raise
    return old


def _restore_old_folder(target: Path, old: Path, staging: Path) -> None:
    """Undo one exchange."""
    os.rename(target, staging / f"{target.name}.undone")
    if old.exists():
        os.rename(old, target)


def _swap_atomically(one: Path, other: Path) -> bool:
    """Exchange two folders in one step; False where the system has no such call."""
    import ctypes

    try:
        rename = ctypes.CDLL(None, use_errno=True).renameat2
    except (AttributeError, OSError, TypeError):  # the last on Windows
        return False
    return bool(rename(_HERE, os.fsencode(one), _HERE, os.fsencode(other), _EXCHANGE) == 0)
