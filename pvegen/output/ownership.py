"""Determines where the files in the output folder come from: a build, git, or the user.

A build replaces whole folders, so it must recognize every file that it would delete. `output`, such as dist/, has one
folder for each cluster, called `place` here. A `Folder` has the files that the new build will write there.

An earlier build has listed its files in three ways:

- manifest.toml names the scripts and the runbook.
- parts/NODE.list names the parts, into which a node's script is split for code review.
- With `commit_scripts = false`, .gitignore has the name and checksum of each built file that is kept out of git. These
  are the local files, and such a .gitignore is called the record (see uncommitted.py).
"""

from pathlib import Path

from pvegen.output import collapsed, integrity, lock, parts, uncommitted
from pvegen.output.folder import Folder, list_folder_entries, read_built_file
from pvegen.output.manifest import COMPLETE_MANIFEST, MANIFEST, list_built_files
from pvegen.output.previous import read_manifest_texts
from pvegen.support.file_managers import is_file_manager_file


def find_files_not_from_build(output: Path, folders: list[Folder]) -> list[str]:
    """Returns the paths in the output folder that no build created.

    Another cluster's folder is allowed, unless its name differs from one of `folders` only in case: some file systems
    treat both as the same folder.
    """
    if not output.is_dir():
        return []
    foreign = []
    built = {folder.name: folder for folder in folders}
    lowercase_names = {name.lower() for name in built}
    for entry in sorted(output.iterdir()):
        if entry.name.startswith(lock.PREFIX) or is_file_manager_file(entry):
            continue
        if entry.is_symlink() or not entry.is_dir():
            foreign.append(str(entry))
        elif entry.name in built:
            foreign += _find_unexpected_files_in_cluster_folder(entry, built[entry.name])
        elif is_abandoned_folder(entry):
            continue
        elif entry.name.lower() in lowercase_names or not _is_built_folder(entry):
            foreign.append(f"{entry}/")
    return foreign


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
    return bool(local) and local == list_folder_entries(place).keys()


def is_built_with_parts_only(place: Path) -> bool:
    """Returns whether a cluster's folder has the layout of `--parts-only`."""
    return (place / parts.GITIGNORE).is_file() and not uncommitted.has_record(place)


def find_wrongly_tracked_files(output: Path, folder: Folder) -> list[str]:
    """Returns the files that git tracks in spite of `commit_scripts = false`. A .gitignore has no effect on them."""
    if not collapsed.commits_only_visible_files(folder.files):
        return []
    tracked = uncommitted.list_tracked_files(output / folder.name) or set()
    return sorted(tracked.intersection(folder.ignored))


def find_untracked_files(output: Path, folder: Folder) -> list[str]:
    """Returns the built files that belong in git, but are not in its index.

    There are none outside a repository, or if the user keeps the whole folder out of git.
    """
    place = output / folder.name
    tracked = uncommitted.list_tracked_files(place)
    if tracked is None or (not tracked and uncommitted.is_ignored(place / MANIFEST)):
        return []
    return sorted(folder.files.keys() - folder.ignored - tracked)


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
        paths = list_folder_entries(place)
    except PermissionError:
        return []  # see _is_built_folder
    local = uncommitted.list_local_files(place)
    paths = {name: path for name, path in paths.items() if name not in local}
    files = {name: read_built_file(path) for name, path in paths.items() if path.is_file() and not path.is_symlink()}
    edited = integrity.list_inconsistent_files(files)
    return [path for name, path in paths.items() if name in edited or name not in files]


def _find_unexpected_files_in_cluster_folder(place: Path, folder: Folder) -> list[str]:
    """Returns the paths in a cluster's folder that belong neither to the previous build nor to this one."""
    paths = list_folder_entries(place)
    expected = {*folder.files, parts.GITATTRIBUTES, collapsed.VERSION, COMPLETE_MANIFEST}
    if paths.keys() - expected:
        expected |= _list_files_in_previous_manifest(place) | uncommitted.list_local_files(place)
        expected |= _filter_built_parts(place, set(filter(parts.is_script_part_file, paths)), expected)
        if _is_generated_git_file(place / parts.GITIGNORE) or uncommitted.has_record(place):
            expected.add(parts.GITIGNORE)
    return [
        str(path) for name, path in paths.items() if name not in expected or path.is_symlink() or not path.is_file()
    ]


def _filter_built_parts(place: Path, part_files: set[str], built_files: set[str]) -> set[str]:
    """Returns the parts that belong to a built script, or are in git. Their names alone prove nothing."""
    accounted_for = uncommitted.list_tracked_files(place) or set()
    for script in built_files:
        node = script.removesuffix(".sh")
        # A copy of the committed files may have these two without the list.
        accounted_for |= {f"{parts.PARTS}/title-{node}.sh", parts.get_own_part_name(node)}
        part_list = f"{parts.PARTS}/{node}.list"
        if part_list in part_files and (place / part_list).is_file():
            names = read_built_file(place / part_list).decode(errors="replace").split()
            accounted_for |= {part_list, *(f"{parts.PARTS}/{name}" for name in names)}
    return part_files & accounted_for


def _is_generated_git_file(path: Path) -> bool:
    return path.is_file() and read_built_file(path).startswith(parts.GIT_FILE_HEADER.rstrip())


def _list_files_in_previous_manifest(place: Path) -> set[str]:
    """Returns the files that the previous build created, according to its manifest."""
    return {*list_built_files(text) for text in read_manifest_texts(place)}
