"""Writes the build output to disk atomically, or compares it with the files that are already there.

`DIR/<cluster>/` holds one script per node, the runbook, `SHA256SUMS`, `manifest.toml` and the scripts' parts. A build
overwrites all of them, even if they were edited. It writes the new folders to a staging folder and then swaps them with
the old ones. An error therefore changes nothing, and a killed build leaves each folder either old or new. The next
build removes the leftovers.

The output folder is locked from the first read that affects a decision until the last write.
"""

from __future__ import annotations

import contextlib
import os
import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from pvegen.messages import catalogue
from pvegen.messages.diagnostic import VerbatimText
from pvegen.output import collapsed, integrity, lock, parts, uncommitted
from pvegen.output.manifest import MANIFEST, list_built_files
from pvegen.support.git import list_tracked_files

# RENAME_EXCHANGE and AT_FDCWD of renameat2(2).
_RENAME_EXCHANGE, _AT_FDCWD = 2, -100


class Folder(NamedTuple):
    """The output for one cluster: the folder's name, and the content of each file by its relative path.

    `ignored` lists the files that are kept out of git, and may therefore be missing in a checkout.
    """

    name: str
    files: dict[str, bytes]
    ignored: tuple[str, ...] = ()


def find_files_not_from_build(output: Path, folders: list[Folder]) -> list[str]:
    """Returns the paths in the output folder that no build created.

    Another cluster's folder is allowed, unless its name differs from one of `folders` only in case: some file systems
    treat both as the same folder.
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
            found += _find_unexpected_files_in_cluster_folder(entry, built[entry.name])
        elif is_abandoned_folder(entry):
            continue
        elif entry.name.lower() in lower or not _is_built_folder(entry):
            found.append(f"{entry}/")
    return found


def _is_built_folder(place: Path) -> bool:
    """Returns whether a build created a folder. An unreadable folder is assumed to belong to another cluster."""
    try:
        return (place / MANIFEST).exists()
    except PermissionError:
        return True


def is_abandoned_folder(place: Path) -> bool:
    """Returns whether git has removed a cluster's committed files, and only those of a local build are left."""
    if not place.is_dir() or _is_built_folder(place):
        return False
    local = uncommitted.list_local_files(place)
    return bool(local) and local == _list_cluster_folder_entries(place).keys()


def is_built_with_parts_only(place: Path) -> bool:
    """Returns whether a cluster's folder has the layout of `--parts-only`."""
    return (place / parts.GITIGNORE).is_file() and not uncommitted.has_record(place)


def find_wrongly_tracked_files(output: Path, folder: Folder) -> list[str]:
    """Returns the files that git tracks in spite of `commit_scripts = false`. A .gitignore has no effect on them."""
    if not collapsed.commits_only_visible_files(folder.files):
        return []
    tracked = list_tracked_files(output / folder.name) or set()
    return sorted(tracked.intersection(folder.ignored))


def find_other_cluster_folders(output: Path, folders: list[Folder]) -> list[str]:
    """Returns the folders of clusters that were built earlier and are not part of this build."""
    if not output.is_dir():
        return []
    built = {folder.name for folder in folders}
    rest = [entry for entry in sorted(output.iterdir()) if entry.name not in built and entry.is_dir()]
    return [f"{entry}/" for entry in rest if not entry.name.startswith(lock.PREFIX) and _is_built_folder(entry)]


def find_edited_files(place: Path) -> list[Path]:
    """Returns the files in another cluster's folder that differ from what that folder's build has recorded."""
    try:
        paths = _list_cluster_folder_entries(place)
    except PermissionError:
        return []  # see _is_built_folder
    local = uncommitted.list_local_files(place)
    paths = {name: path for name, path in paths.items() if name not in local}
    files = {name: path.read_bytes() for name, path in paths.items() if path.is_file() and not path.is_symlink()}
    edited = integrity.list_inconsistent_files(files)
    return [path for name, path in paths.items() if name in edited or name not in files]


def _find_unexpected_files_in_cluster_folder(place: Path, folder: Folder) -> list[str]:
    """Returns the paths in a cluster's folder that belong neither to the previous build nor to this one."""
    paths = _list_cluster_folder_entries(place)
    known = {*folder.files, parts.GITATTRIBUTES, collapsed.VERSION}
    if paths.keys() - known:
        known |= _list_files_in_previous_manifest(place) | uncommitted.list_local_files(place)
        part_files = set(filter(parts.is_script_part_file, paths))
        if collapsed.commits_only_visible_files(folder.files):
            part_files = _filter_built_parts(place, part_files, known)
        known |= part_files
        if _is_generated_git_file(place / parts.GITIGNORE) or uncommitted.has_record(place):
            known.add(parts.GITIGNORE)
    return [str(path) for name, path in paths.items() if name not in known or path.is_symlink() or not path.is_file()]


def _filter_built_parts(place: Path, part_files: set[str], built_files: set[str]) -> set[str]:
    """Returns the parts that are in git or belong to a built script. Outside a repository, their names must suffice."""
    found = list_tracked_files(place)
    if found is None:
        return part_files
    for script in built_files:
        part_list = f"{parts.PARTS}/{script.removesuffix('.sh')}.list"
        if part_list in part_files and (place / part_list).is_file():
            names = (place / part_list).read_text("utf-8", errors="replace").split()
            found |= {part_list, *(f"{parts.PARTS}/{name}" for name in names)}
    return part_files & found


def _list_cluster_folder_entries(place: Path) -> dict[str, Path]:
    """Lists the entries of a cluster's output folder and of its parts/ subfolder, as {relative path: full path}."""
    paths = {name: place / name for name in sorted(os.listdir(place))}
    subfolder = place / parts.PARTS
    if parts.PARTS in paths and subfolder.is_dir() and not subfolder.is_symlink():
        del paths[parts.PARTS]
        paths |= {f"{parts.PARTS}/{name}": subfolder / name for name in sorted(os.listdir(subfolder))}
    return paths


def _is_generated_git_file(path: Path) -> bool:
    return path.is_file() and path.read_bytes().startswith(parts.GIT_FILE_HEADER.rstrip())


def _list_files_in_previous_manifest(place: Path) -> set[str]:
    """Returns the files that the previous build created, according to its manifest."""
    try:
        return list_built_files((place / MANIFEST).read_text("utf-8"))
    except (OSError, ValueError):
        return set()


class Difference(NamedTuple):
    """An out-of-date output file, with its content on disk and its newly built content.

    Either content is None if the file does not exist on that side. `is_local` means that the file is left from an
    earlier local build, and is no part of the repository.
    """

    path: Path
    old: bytes | None
    new: bytes | None
    is_local: bool = False

    def format_unified_diff(self) -> Iterator[str]:
        """Returns the lines of a unified diff from the file on disk to the newly built one."""
        import difflib

        path = catalogue.escape_unprintable(str(self.path))
        names = ("/dev/null" if self.old is None else path, "/dev/null" if self.new is None else f"{path} (built now)")
        return difflib.unified_diff(
            _split_lines_for_diff(self.old), _split_lines_for_diff(self.new), *names, lineterm=""
        )


def find_stale_files(output: Path, folders: list[Folder]) -> Iterator[Difference]:
    """Yields the files on disk that differ from what a build would write, sorted by name."""
    for folder in folders:
        place = output / folder.name
        present = set(_list_cluster_folder_entries(place)) if place.is_dir() else set()
        committed = folder.files.keys() - folder.ignored
        local = uncommitted.list_local_files(place) - committed
        for name in sorted(present | committed):
            path = place / name
            old = path.read_bytes() if name in present else None
            new = folder.files.get(name)
            if old != new:
                yield Difference(path, old, new, name in local)


def _split_lines_for_diff(content: bytes | None) -> list[str]:
    """Splits file content into lines for a diff. Control characters are escaped, so that CR LF is visible."""
    if not content:
        return []
    lines = content.decode("utf-8", "backslashreplace").split("\n")
    if lines[-1] == "":
        lines.pop()
    else:
        lines[-1] += "\\ (no line break)"
    return ["".join(c if c.isprintable() or c == "\t" else ascii(c)[1:-1] for c in line) for line in lines]


def write_folders(output: Path, folders: list[Folder]) -> None:
    """Replaces all cluster folders, or none. Raises UserError on a write error or if foreign files are present.

    A folder that is up to date is not touched, so its files keep their modification times.
    """
    with _translate_os_errors("unwritable", output), lock.lock_folder(output):
        with _translate_os_errors("unreadable", output):
            reject_files_not_from_build(output, folders)
        _remove_abandoned_folders(output)
        if changed := [folder for folder in folders if not _is_up_to_date(output / folder.name, folder)]:
            _clean_up_killed_builds(output)
            _replace_folders(output, changed)


@contextlib.contextmanager
def lock_for_reading(output: Path) -> Iterator[None]:
    """Locks the output folder if it exists, and turns read errors into UserError."""
    with (
        _translate_os_errors("unreadable", output),
        lock.lock_folder(output) if output.is_dir() else contextlib.nullcontext(),
    ):
        yield


@contextlib.contextmanager
def _translate_os_errors(text: str, output: Path) -> Iterator[None]:
    """Turns an OSError into a UserError with the catalogue message named `text`."""
    try:
        yield
    except OSError as error:
        path = output if text == "unwritable" else error.filename or output
        raise catalogue.make_user_error("build", text, path=path, why=error) from error


def reject_files_not_from_build(output: Path, folders: list[Folder]) -> None:
    """Raises UserError if the output folder contains files that no build created."""
    if found := find_files_not_from_build(output, folders):
        files = "\n".join(f"  {catalogue.escape_unprintable(one)}" for one in found)
        raise catalogue.make_user_error("build", "stray", files=VerbatimText(files))


def _is_up_to_date(place: Path, folder: Folder) -> bool:
    """Returns whether a folder on disk has exactly the files of a build."""
    try:
        if _list_cluster_folder_entries(place).keys() != folder.files.keys():
            return False
        return all((place / name).read_bytes() == content for name, content in folder.files.items())
    except OSError:
        return False


def _remove_abandoned_folders(output: Path) -> None:
    """Removes the uncommitted files of the clusters that this branch lacks."""
    for place in filter(is_abandoned_folder, sorted(output.iterdir())):
        # If the build is killed, the rest must not stay in place without its record.
        with tempfile.TemporaryDirectory(prefix=lock.PREFIX, dir=output) as staging:
            os.rename(place, Path(staging, "abandoned"))


def _clean_up_killed_builds(output: Path) -> None:
    """Removes the staging folders of killed builds, and restores any old folder that they had moved away."""
    for entry in output.iterdir():
        if not entry.name.startswith(lock.PREFIX) or entry.is_symlink() or not entry.is_dir():
            continue
        aside = entry / "old"
        for old in aside.iterdir() if aside.is_dir() else ():
            if not (output / old.name).exists():
                os.rename(old, output / old.name)
        shutil.rmtree(entry, ignore_errors=True)


def _replace_folders(output: Path, folders: list[Folder]) -> None:
    """Writes all folders to a staging folder, then swaps them into place. An error restores all old folders."""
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
    """Undoes the replacement of one folder."""
    os.rename(target, staging / f"{target.name}.undone")
    if old.exists():
        os.rename(old, target)


def _swap_atomically(one: Path, other: Path) -> bool:
    """Swaps two folders in one step. Returns False if the system does not support that."""
    import ctypes

    try:
        rename = ctypes.CDLL(None, use_errno=True).renameat2
    except (AttributeError, OSError, TypeError):  # Windows raises TypeError
        return False
    return bool(rename(_AT_FDCWD, os.fsencode(one), _AT_FDCWD, os.fsencode(other), _RENAME_EXCHANGE) == 0)
