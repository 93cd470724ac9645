"""Makes changes in the text of a description, each in the file that has the setting."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from pvegen.document.editor import TomlEditor
from pvegen.document.source import Path
from pvegen.pull.changes import Change
from pvegen.pull.entries import list_entries, list_toml_tables, load_rules, parse_covered_tables
from pvegen.pull.files import DescriptionFiles, Texts
from pvegen.tables.pull_rules import Entry, Values


def edit_texts(files: DescriptionFiles, texts: Texts, changes: Sequence[Change]) -> Texts:
    """Return the texts with these changes."""
    draft = _Draft(files, texts)
    grouped: dict[str, list[Change]] = {}
    # Deletions come last, so that a renamed object stays where its kind was.
    for change in sorted(changes, key=lambda one: one.kind == "delete"):
        if (table := change.entry.table) in load_rules()[table].GROUPED:
            grouped.setdefault(table, []).append(change)
        else:
            draft.make_change(change)
    for table, those in grouped.items():
        draft.regroup(table, those)
    return draft.texts


class _Draft:
    """The files during their editing. Paths are those of the merged description, as of the last `_reload`."""

    def __init__(self, files: DescriptionFiles, texts: Texts) -> None:
        self._files = files
        self._editors = {name: TomlEditor(text) for name, text in texts.items()}

    @property
    def texts(self) -> Texts:
        return {name: editor.text for name, editor in self._editors.items()}

    def make_change(self, change: Change) -> None:
        self._reload()
        entries = list_entries(self._description)
        entry = entries.get(change.entry.name)
        if change.kind == "add":
            self._add(change, entries)
        elif entry is None:
            return  # it was deleted with its parent
        elif change.kind == "set":
            self._set_values(entry, change.values)
        elif change.kind == "delete":
            self._delete(entry.path)
        else:
            self._reorder([entries[name].path for name in change.order if name in entries])

    def regroup(self, table: str, changes: Sequence[Change]) -> None:
        self._reload()
        wanted = {one.entry.name: {} if one.kind == "delete" else one.entry.values | one.values for one in changes}
        present = [one for one in list_toml_tables(self._description) if one.table == table]
        *replacements, added = load_rules()[table].regroup([one.values for one in present], wanted)
        for values in reversed(added):
            self._insert(changes[0].entry.path[:-1], len(present), values)
        # From last to first, the paths of the remaining tables stay valid.
        for entry, tables in reversed(list(zip(present, replacements, strict=True))):
            for values in reversed(tables[1:]):
                self._insert(entry.path[:-1], int(entry.path[-1]) + 1, values)
            if tables:
                self._set_values(entry, dict.fromkeys(entry.values) | tables[0])
            else:
                self._delete(entry.path)

    def _reload(self) -> None:
        self._source, data, _ = self._files.parse(self.texts)
        self._description = parse_covered_tables(data)

    def _locate(self, path: Path) -> tuple[TomlEditor, Path]:
        source, written = self._source.find_origin(path)
        return self._editors[source.name], written

    def _add(self, change: Change, entries: dict[str, Entry]) -> None:
        entry = change.entry
        if isinstance(entry.path[-1], str):
            self._set_values(entry._replace(values={}), entry.values)
            return
        if entry.parent and entry.parent not in entries:
            raise MissingParent(entry.parent)
        array = (*entries[entry.parent].path, entry.path[-2]) if entry.parent else entry.path[:-1]
        is_ordered = entry.table in load_rules()[entry.table].ORDERED
        earlier = [entries[name].path for name in (change.order if is_ordered else entries) if name in entries]
        self._insert(array, max((int(path[-1]) + 1 for path in earlier if path[:-1] == array), default=0), entry.values)

    def _set_values(self, entry: Entry, values: Values) -> None:
        deleted = [key for key in values if values[key] is None and key in entry.values]
        for key, value in values.items():
            path, old = (*entry.path, key), entry.values.get(key)
            if value is None or value == old:
                continue
            if old and isinstance(old, list):
                self._edit_list(path, old, value)
                continue
            editor, written = self._locate(path)
            if deleted and not editor.has_value(written):
                # An alternative key takes over the line, with its comment.
                editor.rename_key((*written[:-1], deleted.pop(0)), key)
            editor.set_value(written, value)
        for key in deleted:
            # Several files may add to one list.
            count = len(entry.values[key]) if isinstance(entry.values[key], list) else 0
            places = [self._locate((*entry.path, key, index)) for index in range(count or 1)]
            for editor, written in dict(places).items():
                editor.delete(written[:-1])

    def _edit_list(self, path: Path, old: list[Any], new: list[Any]) -> None:
        for item in reversed([item for item in new if item not in old]):
            self._insert(path, len(old), item)
        for index in reversed([index for index, item in enumerate(old) if item not in new]):
            self._delete((*path, index))

    def _reorder(self, wanted: list[Path]) -> None:
        """Move the tables that are now at these paths into this order."""
        places, present = sorted(wanted), sorted(wanted)
        for index, path in enumerate(wanted):
            if (other := present.index(path)) != index:
                editor, written = self._locate(places[index])
                editor.swap_items(written, self._locate(places[other])[1])
                present[index], present[other] = present[other], present[index]

    def _insert(self, array: Path, index: int, value: Any) -> None:
        """Insert an item into the file that has the preceding one."""
        editor, written = self._locate((*array, max(index - 1, 0)))
        editor.insert_item((*written[:-1], int(written[-1]) + 1 if index else 0), value)

    def _delete(self, path: Path) -> None:
        editor, written = self._locate(path)
        editor.delete(written)


class MissingParent(Exception):
    """An entry cannot be added, because the entry that contains it was not."""
