"""Finds the settings with which a description would undo an earlier apply.

For example, a colleague has applied `enable = false` for a user, and this description still has `enable = true`. If no
local git commit has ever made the colleague's change, the undo is probably an accident of an outdated clone.

`history` lists the last applies with their settings, oldest first. An entry is one object or table of options.
"""

import subprocess
from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import NamedTuple

from pvegen.comparison.reverts import list_description_files, list_submodules, load_committed_description
from pvegen.describe.derivation.views import View
from pvegen.pull.entries import Settings, list_settings
from pvegen.pull.record import Apply
from pvegen.support.git import run_git
from pvegen.targets import Targets

_MAX_COMMITS = 100
"""How many commits of the description are searched for the change of one of the last applies."""


class Setting(NamedTuple):
    """The smallest unit that is compared. It has one of three forms.

    - Setting("user", "user/anna@pve"): whether the entry exists.
    - Setting("user", "user/anna@pve", "enable"): the value of a key.
    - Setting("user", "user/anna@pve", "groups", "ops"): whether a list contains an item.
    """

    table: str
    name: str
    key: str = ""
    item: object = None


class Undo(NamedTuple):
    """A described setting whose `value` is the one that `apply` has replaced. None means that the setting is absent.

    - `later_values`: the values that the setting has had in that apply and in later ones.
    - `folders`: the IDs of the workstation folders (git clones) from which those applies were run.
    """

    setting: Setting
    value: object
    apply: Apply
    later_values: set[object]
    folders: set[str]


def find_undos(history: Sequence[Apply], described: Settings) -> Iterator[Undo]:
    """Yield each setting that differs from the last apply, and has the value that some apply has replaced."""
    if not history:
        return
    states = [_flatten(apply.settings) for apply in history]
    described_state = _flatten(described)

    for setting in described_state | states[-1]:
        value = described_state.get(setting)
        with_value = [index for index, state in enumerate(states) if state.get(setting) == value]
        if not with_value or with_value[-1] == len(states) - 1:
            continue
        replacing = with_value[-1] + 1  # the apply that has replaced the value

        # If the whole entry was added or deleted, it is reported once, and not for each key.
        existence = Setting(setting.table, setting.name)
        exists = [existence in state for state in (described_state, states[replacing - 1], states[replacing])]
        if setting.key and any(exists) and not all(exists):
            continue

        later_values = {state.get(setting) for state in states[replacing:]}
        folders = {*apply.folders for apply in history[replacing:]}
        yield Undo(setting, value, history[replacing], later_values, folders)


def find_unfinished_undos(history: Sequence[Apply], unfinished: Apply, described: Settings) -> list[Undo]:
    """Return the undos of an apply that has not finished. Single steps may have been applied since."""
    earlier = [apply for apply in history if apply.time < unfinished.time]
    return [undo for undo in find_undos([*earlier, unfinished], described) if undo.apply is unfinished]


def filter_uncommitted(undos: Sequence[Undo], path: Path, view: View, targets: Targets) -> list[Undo] | None:
    """Return the undos of changes that no commit has made, or None without a complete git history.

    Settings are compared one by one, because after a squash merge no commit has the applied description.
    """

    @cache
    def load(commit: str) -> dict[Setting, object]:
        committed = load_committed_description(path, commit, targets)
        return _flatten(list_settings(committed.description)) if committed else {}

    def is_made_by(undo: Undo, commit: str, parents: Sequence[str]) -> bool:
        value = load(commit).get(undo.setting)
        if not load(commit) or value not in undo.later_values:
            return False
        if not parents:
            return value is not None
        # A description that cannot be loaded may have had any value.
        earlier = [load(parent).get(undo.setting) for parent in parents if load(parent)]
        return value not in earlier

    if not undos:
        return []
    try:
        commits = list_description_commits(path, view, targets, f"--max-count={_MAX_COMMITS}")
        if not commits:
            return None
        if len(commits) == _MAX_COMMITS:
            oldest, *_parents = commits[-1]
            commits[-1] = [oldest]  # it stands for all earlier commits

        uncommitted = []
        for undo in undos:
            if not any(is_made_by(undo, commit, parents) for commit, *parents in commits):
                uncommitted.append(undo)
        return uncommitted
    except OSError, subprocess.TimeoutExpired:
        return None


def list_description_commits(path: Path, view: View, targets: Targets, *options: str) -> list[list[str]]:
    """Return each commit of a description, followed by its parents. An incomplete history gives none.

    The options are those of `git rev-list`. Raises the errors of `run_git`.
    """
    submodules = list_submodules(path, view)
    for name in (".", *submodules):
        if run_git(path.parent / name, "rev-parse", "--is-shallow-repository").stdout.strip() != b"false":
            return []
    # After `git pull` without `git submodule update`, the old files would look like an intended edit.
    if not all(_is_at_recorded_commit(path.parent / name) for name in submodules):
        return []
    # For example, an included file is not committed.
    if load_committed_description(path, "HEAD", targets) is None:
        return []
    # An earlier version may have included other files.
    files = ("*.toml", *list_description_files(path, view), *submodules)
    log = run_git(path.parent, "rev-list", "--parents", "--full-history", *options, "HEAD", "--", *files)
    return [line.split() for line in log.stdout.decode().splitlines()]


def _is_at_recorded_commit(submodule: Path) -> bool:
    recorded = run_git(submodule.parent, "rev-parse", f"HEAD:./{submodule.name}").stdout
    return run_git(submodule, "rev-parse", "HEAD").stdout == recorded


def _flatten(settings: Settings) -> dict[Setting, object]:
    """Return a state: the value of each key, and True for each entry and list item that exists."""
    state: dict[Setting, object] = {}
    for table, entries in settings.items():
        for name, values in entries.items():
            # A table of options, such as "datacenter" or "node[pve1].kernel", always exists.
            if "/" in name or name.endswith("]"):
                state[Setting(table, name)] = True
            for key, value in values.items():
                if isinstance(value, list):
                    state |= {Setting(table, name, key, item): True for item in value}
                else:
                    state[Setting(table, name, key)] = value
    return state
