"""`pvegen build --check`: compares the output folder and git's index with a fresh build, and prints the result."""

import shlex
import sys
from functools import partial
from pathlib import Path
from typing import NamedTuple, TextIO

from pvegen import output
from pvegen.messages import catalogue
from pvegen.messages.diagnostic import VerbatimText
from pvegen.messages.errors import EXIT_CHANGES
from pvegen.output import ownership, parts, staleness
from pvegen.output.folder import Folder
from pvegen.output.manifest import MANIFEST
from pvegen.output.previous import read_previous_build
from pvegen.output.staleness import Difference

_format = partial(catalogue.format_message, "build")


class CheckOptions(NamedTuple):
    """The options of `build --check`.

    - `diff`: show how each stale file differs.
    - `no_others`: the folder of any other cluster is an error. That is always so with several descriptions.
    - `tracked`: a file that belongs in git is an error if git does not track it.
    """

    diff: bool = False
    no_others: bool = False
    tracked: bool = False


def check_folders(place: Path, folders: list[Folder], options: CheckOptions, stream: TextIO | None) -> int:
    """Prints which files in the output folder `place` differ from a fresh build, and returns the exit status.

    The folders of other clusters, if they are allowed, are compared only with their own manifests and parts.
    """
    with output.lock_for_reading(place):
        output.reject_files_not_from_build(place, folders)
        stale_files = list(staleness.find_stale_files(place, folders))
        other_clusters = ownership.find_other_cluster_folders(place, folders)
        edited = [*ownership.find_edited_files(Path(other)) for other in other_clusters]

    differences = [stale for stale in stale_files if not stale.is_local]
    for stale in differences:
        print(*_describe_stale_file(stale, diff=options.diff), sep="\n", file=stream, flush=True)
    for path in edited:
        print(_format("edited", path=path), file=stream, flush=True)

    rejects_others = options.no_others or len(folders) > 1
    if other_clusters:
        print(_format("left" if rejects_others else "others", folders=", ".join(other_clusters)), file=sys.stderr)
    advice = _explain_stale_folders(place, folders, differences, diff=options.diff) if differences else []
    if edited:
        advice += [_explain_edited_folders(other_clusters)]
    if options.tracked and not advice:
        advice += _explain_untracked_files(place, folders)
    advice = advice or explain_wrongly_tracked_files(place, folders)
    for line in advice:
        print(line, file=sys.stderr)
    if advice or (other_clusters and rejects_others):
        return EXIT_CHANGES

    # Nobody copies these two files, and a stale one is never used.
    needs_build = any(stale.path.name not in (parts.GITIGNORE, MANIFEST) for stale in stale_files)
    print(_format("current_in_git" if needs_build else "current", path=place), file=stream)
    return 0


def explain_wrongly_tracked_files(place: Path, folders: list[Folder]) -> list[str]:
    """Returns a message for each folder in which git tracks files that `commit_scripts = false` excludes."""
    messages = []
    for folder in folders:
        if tracked := ownership.find_wrongly_tracked_files(place, folder):
            messages.append(_format("wrongly_tracked", path=_quote(place / folder.name), file=tracked[0]))
    return messages


def _explain_untracked_files(place: Path, folders: list[Folder]) -> list[str]:
    paths = [place / folder.name / name for folder in folders for name in ownership.find_untracked_files(place, folder)]
    return [_format("untracked", files=VerbatimText(" ".join(map(_quote, paths))))] if paths else []


def _explain_stale_folders(
    place: Path, folders: list[Folder], differences: list[Difference], *, diff: bool
) -> list[str]:
    """Returns the known causes of stale files, and the advice to build unless one of them needs another remedy."""
    builds = [read_previous_build(place / folder.name) for folder in folders]
    messages = [notice for build in builds if (notice := build.format_version_notice())]
    messages += [_format("conflict", path=_quote(build.place)) for build in builds if build.has_conflict]
    if any(map(_is_left_from_parts_only, differences)):
        messages.append(_format("built_parts_only"))
    if not any(build.is_newer or build.has_conflict for build in builds):
        messages.append(_format("stale" if diff else "stale_named", path=place))
    return messages


def _explain_edited_folders(other_clusters: list[str]) -> str:
    for place in map(Path, other_clusters):
        if read_previous_build(place).has_conflict:
            return _format("conflict", path=_quote(place))
    return _format("edited_do")


def _quote(place: Path) -> str:
    return shlex.quote(place.as_posix())


def _is_left_from_parts_only(stale: Difference) -> bool:
    """Returns whether a stale file is the .gitignore of --parts-only, and this build lacks that option."""
    had_option = (stale.old or b"").startswith(parts.GIT_FILE_HEADER.rstrip())
    has_option = (stale.new or b"").startswith(parts.GIT_FILE_HEADER)
    return stale.path.name == parts.GITIGNORE and had_option and not has_option


def _describe_stale_file(stale: Difference, *, diff: bool) -> list[str]:
    """Returns the lines of its diff, or one line that says whether it is missing, obsolete or different."""
    if diff:
        return list(stale.format_unified_diff())
    if stale.old is None:
        return [_format("missing", path=stale.path)]
    return [_format("left_over" if stale.new is None else "differs", path=stale.path)]
