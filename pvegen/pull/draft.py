"""Writes the edits of `pvegen pull` into the TOML text of a description and of the files that it includes.

- An entry is one object or table of options, such as "user/anna@pve" or "datacenter".
- A path, such as ("user", 2, "enable"), locates a value in the merged data of all files. The `written` path locates the
  same value within its own file, where the index may differ.
- In an ordered array, such as firewall rules, the order of the tables matters.
- In a grouped array, one TOML table holds several entries: one [[acl]] can give roles to several users.

The files are parsed once for each kind of change, and not for each change, so that the time grows linearly.
"""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from pvegen.describe.model.spelling import spell_key
from pvegen.document.editor import TomlEditor
from pvegen.document.source import Path
from pvegen.pull.changes import Change
from pvegen.pull.entries import list_entries, list_toml_tables, load_rules, parse_covered_tables
from pvegen.pull.files import DescriptionFiles, Texts
from pvegen.tables.pull_rules import Entry, Values

_Locator = Callable[[Path], tuple[TomlEditor, Path]]
"""Returns the editor of the text that has a path of the merged description, and the path in that text."""


def edit_texts(files: DescriptionFiles, texts: Texts, changes: Sequence[Change]) -> Texts:
    """Return the texts with these changes."""
    draft = _Draft(files, texts)
    grouped: dict[str, list[Change]] = defaultdict(list)
    by_kind: dict[str, list[Change]] = defaultdict(list)
    for change in changes:
        table = change.entry.table
        if table in load_rules()[table].GROUPED:
            grouped[table].append(change)
        else:
            by_kind[change.kind].append(change)

    for change in by_kind["reorder"]:
        draft.reorder(change.order)
    for batch in _group_by_depth(by_kind["set"]):
        draft.set_values(batch)
    for batch in _group_by_depth(by_kind["add"]):
        draft.add(batch)
    # Deletions come last, so that a renamed object is inserted beside the others of its kind.
    if by_kind["delete"]:
        draft.delete(by_kind["delete"])
    for table, batch in grouped.items():
        draft.regroup(table, batch)
    return draft.texts


def _group_by_depth(changes: Sequence[Change]) -> Iterator[list[Change]]:
    """Yield the changes of outer entries first. No entry of a group contains another one."""
    for depth in sorted({len(change.entry.path) for change in changes}):
        yield [change for change in changes if len(change.entry.path) == depth]


class _Draft:
    """The files during their editing. Paths are those of the merged description, as of the last `_reload`."""

    def __init__(self, files: DescriptionFiles, texts: Texts) -> None:
        self._files = files
        self._editors = {name: TomlEditor(text) for name, text in texts.items()}

    @property
    def texts(self) -> Texts:
        return {name: editor.text for name, editor in self._editors.items()}

    def reorder(self, names: Sequence[str]) -> None:
        """Move the named entries of an ordered array into this order."""
        entries = self._reload()
        places = [self._locate(entries[name].path) for name in names if name in entries]
        wanted = [written for _, written in places]
        moves = {place: path for place, path in zip(sorted(wanted), wanted, strict=True) if place != path}
        # An ordered array is in one file.
        for editor in dict(places):
            editor.move_items(moves)

    def set_values(self, changes: Iterable[Change]) -> None:
        entries = self._reload()
        edits: dict[str, list[Values]] = defaultdict(list)
        for change in changes:
            edits[change.entry.name].append(change.values)
        self._edit_tables((entries[name], entry_edits) for name, entry_edits in edits.items() if name in entries)

    def add(self, changes: Sequence[Change]) -> None:
        entries = self._reload()
        arrays: dict[Path, list[Change]] = defaultdict(list)
        for change in changes:
            entry = change.entry
            if isinstance(entry.path[-1], str):  # a single table, such as [datacenter]
                _set_values(self._locate, entry._replace(values={}), [entry.values])
            elif not entry.parent:
                arrays[entry.path[:-1]].append(change)
            elif entry.parent in entries:
                arrays[(*entries[entry.parent].path, entry.path[-2])].append(change)
            else:
                raise MissingParent(entry.parent)

        lengths = {}
        for entry in entries.values():
            array, index = entry.path[:-1], entry.path[-1]
            if isinstance(index, int):
                lengths[array] = index + 1

        items: dict[Path, list[Values]] = {}
        for array, additions in arrays.items():
            if additions[0].order:
                items |= _place_in_order(array, additions, entries)
            else:
                items[(*array, lengths.get(array, 0))] = [change.entry.values for change in additions]
        _insert(self._locate, items)

    def delete(self, changes: Iterable[Change]) -> None:
        entries = self._reload()
        _delete(self._locate, [entries[change.entry.name].path for change in changes if change.entry.name in entries])

    def regroup(self, table: str, changes: Sequence[Change]) -> None:
        """Edit a grouped array. Each of its tables is replaced by none, one or several."""
        self._reload()
        array = changes[0].entry.path[:-1]
        wanted = {}
        for change in changes:
            wanted[change.entry.name] = {} if change.kind == "delete" else change.entry.values | change.values
        present = [entry for entry in list_toml_tables(self._description) if entry.table == table]
        # The result has a list of replacements for each present table, followed by the list of new tables.
        *replacements, added = load_rules()[table].regroup([entry.values for entry in present], wanted)

        edits = []
        insertions = []
        emptied_indexes = []
        for index, (entry, tables) in enumerate(zip(present, replacements, strict=True)):
            if not tables:
                emptied_indexes.append(index)
                continue
            first, *further = tables
            if first != entry.values:
                edits.append((entry, [dict.fromkeys(entry.values) | first]))  # None deletes a key
            insertions += [(index + 1, values) for values in further]
        insertions += [(len(present), values) for values in added]

        self._edit_tables(edits)
        items: dict[Path, list[Values]] = defaultdict(list)
        for index, values in insertions:
            items[(*array, index)].append(values)
        _insert(self._locate, items)

        # Each insertion before an emptied table has moved it by one.
        self._reload()
        inserted_indexes = [index for index, _ in insertions]
        _delete(self._locate, [(*array, index + bisect_right(inserted_indexes, index)) for index in emptied_indexes])

    def _reload(self) -> dict[str, Entry]:
        self._source, data, _ = self._files.parse(self.texts)
        self._description = parse_covered_tables(data)
        return list_entries(self._description)

    def _locate(self, path: Path) -> tuple[TomlEditor, Path]:
        source, written = self._source.find_origin(path)
        return self._editors[source.name], written

    def _edit_tables(self, edits: Iterable[tuple[Entry, Sequence[Values]]]) -> None:
        """A table of an array is edited on its own. Any other table may be spread over several files."""
        in_arrays: dict[TomlEditor, dict[Path, Callable[[TomlEditor, Path], None]]] = defaultdict(dict)
        for entry, entry_edits in edits:
            if isinstance(entry.path[-1], int):
                editor, written = self._locate(entry.path)
                in_arrays[editor][written] = partial(_edit_table, entry, entry_edits)
            else:
                _set_values(self._locate, entry, entry_edits)
        for editor, functions in in_arrays.items():
            editor.edit_tables(functions)


def _place_in_order(array: Path, changes: Sequence[Change], entries: Mapping[str, Entry]) -> dict[Path, list[Values]]:
    """Return the new tables of an ordered array by their index: after all that precede them in the cluster."""
    added = {change.entry.name: change.entry.values for change in changes}
    items: dict[Path, list[Values]] = defaultdict(list)
    index = 0
    for name in changes[0].order:
        if name in added:
            items[(*array, index)].append(added[name])
        elif name in entries:
            index = max(index, int(entries[name].path[-1]) + 1)
    return items


def _edit_table(entry: Entry, edits: Sequence[Values], editor: TomlEditor, path: Path) -> None:
    _set_values(lambda inner: (editor, inner), entry._replace(path=path), edits)


def _set_values(locate: _Locator, entry: Entry, edits: Sequence[Values]) -> None:
    """Change the keys of a table. Each edit has the keys of one setting."""
    present = dict(entry.values)
    for values in edits:
        # A key that gets a value leaves `unset`.
        if unset := present.get("unset"):
            set_keys = {spell_key(key) for key, value in values.items() if value is not None}
            values = values | {"unset": [key for key in unset if key not in set_keys] or None}
        deleted = [key for key in values if values[key] is None and present.get(key) is not None]
        for key, value in values.items():
            path, old = (*entry.path, key), present.get(key)
            if value is None or value == old:
                continue
            if old and isinstance(old, list):
                _edit_list(locate, path, old, value)
                continue
            editor, written = locate(path)
            if deleted and not editor.has_value(written):
                # If one key replaces another, such as `pool` for `guests`, it gets that line and its comment.
                editor.rename_key((*written[:-1], deleted.pop(0)), key)
            editor.set_value(written, value)

        for key in deleted:
            _delete_key(locate, (*entry.path, key), present[key])
        present |= values


def _delete_key(locate: _Locator, path: Path, value: Any) -> None:
    """Delete a key in each file that has it. Several files may add to one list, so each item is located."""
    count = len(value) if value and isinstance(value, list) else 1
    item_by_editor = dict(locate((*path, index)) for index in range(count))
    for editor, item_path in item_by_editor.items():
        editor.delete(item_path[:-1])


def _edit_list(locate: _Locator, path: Path, old: list[Any], new: list[Any]) -> None:
    old_items, new_items = set(old), set(new)
    if added := [item for item in new if item not in old_items]:
        _insert(locate, {(*path, len(old)): added})
    _delete(locate, [(*path, index) for index, item in enumerate(old) if item not in new_items])


def _insert(locate: _Locator, items: Mapping[Path, Sequence[Any]]) -> None:
    """Insert items at the index that ends their path, into the file that has the preceding item."""
    by_editor: dict[TomlEditor, dict[Path, Sequence[Any]]] = defaultdict(dict)
    for path, values in items.items():
        index = int(path[-1])
        editor, written = locate((*path[:-1], max(index - 1, 0)))
        written_index = int(written[-1]) + 1 if index else 0
        by_editor[editor][(*written[:-1], written_index)] = values
    for editor, insertions in by_editor.items():
        editor.insert_items(insertions)


def _delete(locate: _Locator, paths: Iterable[Path]) -> None:
    by_editor: dict[TomlEditor, list[Path]] = defaultdict(list)
    for editor, written in map(locate, paths):
        by_editor[editor].append(written)
    for editor, written_paths in by_editor.items():
        editor.delete(*written_paths)


class MissingParent(Exception):
    """An entry cannot be added, because the description lacks the entry in which it is nested."""
