"""Writes the build output to disk atomically.

`DIR/<cluster>/` holds one script per node, the runbook, `SHA256SUMS`, `manifest.toml` and the scripts' parts. A build
overwrites all of them, even if they were edited. It writes the new folders to a staging folder and then swaps them with
the old ones. An error therefore changes nothing, and a killed build leaves each folder either old or new. The next
build removes the leftovers.

The output folder is locked from the first read that affects a decision until the last write.
"""

import contextlib
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
lazy import ctypes

from pvegen.messages import catalogue
from pvegen.messages.diagnostic import VerbatimText
from pvegen.output import lock, parts
from pvegen.output.folder import Folder, list_folder_entries, read_built_file
from pvegen.output.ownership import find_files_not_from_build, is_abandoned_folder

# RENAME_EXCHANGE and AT_FDCWD of renameat2(2).
_RENAME_EXCHANGE, _AT_FDCWD = 2, -100


def write_folders(output: Path, folders: list[Folder]) -> None:
    """Replaces all cluster folders, or none. Raises UserError on a write error or if foreign files are present.

    A folder that is up to date is not touched, so its files keep their modification times.
    """
    with _translate_os_errors("unwritable", output), lock.lock_folder(output), _create_folder(output):
        with _translate_os_errors("unreadable", output):
            reject_files_not_from_build(output, folders)
        _remove_abandoned_folders(output)
        if changed := [folder for folder in folders if not _is_up_to_date(output / folder.name, folder)]:
            _clean_up_killed_builds(output)
            _replace_folders(output, changed)


@contextlib.contextmanager
def lock_for_reading(output: Path) -> Iterator[None]:
    """Locks the output folder, and turns read errors into UserError."""
    with _translate_os_errors("unreadable", output), lock.lock_folder(output):
        yield


@contextlib.contextmanager
def _create_folder(folder: Path) -> Iterator[None]:
    """Creates a missing folder with its parents, and removes them again if they stay empty."""
    missing = [path for path in (folder, *folder.parents) if not path.exists()]
    folder.mkdir(parents=True, exist_ok=True)
    try:
        yield
    finally:
        for path in missing:
            with contextlib.suppress(OSError):
                path.rmdir()


@contextlib.contextmanager
def _translate_os_errors(message_key: str, output: Path) -> Iterator[None]:
    """Turns an OSError into a UserError with the catalogue message named `message_key`."""
    try:
        yield
    except OSError as error:
        path = output if message_key == "unwritable" else error.filename or output
        raise catalogue.make_user_error("build", message_key, path=path, why=error) from error


def reject_files_not_from_build(output: Path, folders: list[Folder]) -> None:
    """Raises UserError if the output folder contains files that no build created."""
    if foreign_files := find_files_not_from_build(output, folders):
        files = "\n".join(f"  {catalogue.escape_unprintable(path)}" for path in foreign_files)
        raise catalogue.make_user_error("build", "stray", files=VerbatimText(files))


def _is_up_to_date(place: Path, folder: Folder) -> bool:
    """Returns whether a folder on disk has exactly the files of a build."""
    try:
        paths = list_folder_entries(place)
        if paths.keys() != folder.files.keys():
            return False
        return all(read_built_file(paths[name]) == content for name, content in folder.files.items())
    except OSError:
        return False


def _remove_abandoned_folders(output: Path) -> None:
    """Removes the folders of clusters that the current git branch lacks, in which only ignored built files remain."""
    for place in filter(is_abandoned_folder, sorted(output.iterdir())):
        # The folder's .gitignore proves that a build wrote these files. The folder is moved away as a whole, so that a
        # killed build cannot leave some of them without that proof.
        with tempfile.TemporaryDirectory(prefix=lock.PREFIX, dir=output) as staging:
            os.rename(place, Path(staging, "abandoned"))


def _clean_up_killed_builds(output: Path) -> None:
    """Removes the staging folders of killed builds, and restores any old folder that they had moved away."""
    for entry in output.iterdir():
        if not entry.name.startswith(lock.PREFIX) or entry.is_symlink() or not entry.is_dir():
            continue
        moved_away = entry / "old"
        old_folders = moved_away.iterdir() if moved_away.is_dir() else ()
        for old in old_folders:
            if not (output / old.name).exists():
                os.rename(old, output / old.name)
        shutil.rmtree(entry, ignore_errors=True)


def _replace_folders(output: Path, folders: list[Folder]) -> None:
    """Writes all folders to a staging folder, then swaps them into place. An error restores all old folders."""
    staging = Path(tempfile.mkdtemp(prefix=lock.PREFIX, dir=output))
    replaced: list[tuple[Path, Path]] = []
    try:
        for folder in folders:
            _write_folder(staging / "new" / folder.name, folder)
        (staging / "old").mkdir()
        for folder in folders:
            target = output / folder.name
            replaced.append((target, _move_into_place(staging, target)))
    except BaseException:
        for target, old in reversed(replaced):
            _restore_old_folder(target, old, staging)
        raise
    finally:
        shutil.rmtree(staging, ignore_errors=True)


def _write_folder(place: Path, folder: Folder) -> None:
    place.mkdir(parents=True)
    if any(map(parts.is_script_part_file, folder.files)):
        (place / parts.PARTS).mkdir()
    for name, content in folder.files.items():
        with (place / name).open("xb") as file:
            file.write(content)


def _move_into_place(staging: Path, target: Path) -> Path:
    """Moves a staged folder to its final path, and returns the path that now holds the old folder, if any."""
    new, old = staging / "new" / target.name, staging / "old" / target.name
    if not target.exists():
        os.rename(new, target)
        return old
    is_swapped = _swap_atomically(new, target)
    if is_swapped:
        return new
    os.rename(target, old)
    try:
        os.rename(new, target)
    except OSError:
        os.rename(old, target)
        raise
    return old


def _restore_old_folder(target: Path, old: Path, staging: Path) -> None:
    """Undoes the replacement of one folder."""
    os.rename(target, staging / f"{target.name}.undone")
    if old.exists():
        os.rename(old, target)


def _swap_atomically(first: Path, second: Path) -> bool:
    """Swaps two folders in one step. Returns False if the system does not support that."""
    try:
        rename = ctypes.CDLL(None, use_errno=True).renameat2
    except AttributeError, OSError, TypeError:  # Windows raises TypeError
        return False
    return bool(rename(_AT_FDCWD, os.fsencode(first), _AT_FDCWD, os.fsencode(second), _RENAME_EXCHANGE) == 0)
