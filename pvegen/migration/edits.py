"""Edits the files of a description, so that it has format 3 and keeps as much of its meaning as the files can say."""

import os
import pathlib
from collections import defaultdict
from collections.abc import Iterator
from typing import NamedTuple

from pvegen.describe.load import list_included_files
from pvegen.describe.model.description import FORMAT, Description
from pvegen.describe.parsing.reader import UnreadableDescription, read_description_file
from pvegen.document.editor import TomlEditor
from pvegen.document.source import Path, Source
from pvegen.migration import migration_message
from pvegen.migration.open_ports import BlockedPort, list_blocked_ports
from pvegen.pull.files import DescriptionFiles, Texts


class Edits(NamedTuple):
    """The new text of each file, and a message for each edit other than that of the format."""

    texts: Texts
    messages: list[str]


def convert_files(files: DescriptionFiles, description: Description) -> Edits:
    """Returns the files of a valid description in format 3. Nothing is written."""
    source, _, _ = files.parse(files.texts)
    editors = {name: TomlEditor(text) for name, text in files.texts.items()}
    names = dict(zip(source.list_files(), files.texts, strict=True))
    editors[files.main].set_value(("format",), FORMAT)
    messages = []

    for path, job_id in _list_empty_guest_lists(description, source):
        file, written = source.find_origin(path)
        editors[names[file]].delete_keeping_comments(written)
        messages.append(migration_message("deleted_guests", file=files.folder / names[file], id=job_id))

    new_rules: dict[str, dict[Path, list[dict[str, str]]]] = defaultdict(lambda: defaultdict(list))
    for blocked in list_blocked_ports(description):
        file, written = source.find_origin(blocked.rule)
        name = names[file]
        if blocked.has_equal_rule or (name != files.main and _affects_other_clusters(blocked, name, files)):
            continue
        new_rules[name][written].append(blocked.port.rule)
        messages.append(migration_message("added_rule", file=files.folder / name, port=blocked.port.name))
    for name, rules in new_rules.items():
        editors[name].insert_items(rules)
    return Edits({name: editor.text for name, editor in editors.items()}, list(dict.fromkeys(messages)))


def _list_empty_guest_lists(description: Description, source: Source) -> Iterator[tuple[Path, str]]:
    """Yields the path and the job of each `guests = []`, which formats 1 and 2 ignore."""
    for number, job in enumerate(description.backup):
        path = ("backup", number, "guests")
        if not job.guests and source.has_path(path):
            yield path, job.id


def _affects_other_clusters(blocked: BlockedPort, included: str, files: DescriptionFiles) -> bool:
    """Returns whether a rule in an included file could open a port that is closed in another cluster."""
    if blocked.port.is_for_acme:
        return True
    with_ports = [name for name, text in files.texts.items() if TomlEditor(text).has_value(("firewall", "allow"))]
    if with_ports != [included]:
        return True
    shared = (files.folder / included).resolve()
    suffixes = {".toml", pathlib.PurePath(files.main).suffix.lower()}
    # A description includes only files below its own folder, also through symbolic links.
    for folder in shared.parents:
        candidates = [path for path in folder.glob("*") if path.suffix.lower() in suffixes and os.path.isfile(path)]
        if any(_may_include_in_format_3(path, shared) for path in candidates):
            return True
    return False


def _may_include_in_format_3(path: pathlib.Path, shared: pathlib.Path) -> bool:
    """Returns False if a file is known not to include the shared one, or to have an old format."""
    try:
        _, data, syntax_errors = read_description_file(os.fspath(path))
    except UnreadableDescription as unreadable:
        return unreadable.source.text is None or "include" in unreadable.source.text
    if syntax_errors:
        return True
    included = [os.path.realpath(path.parent / name) for name in list_included_files(path)]
    return os.fspath(shared) in included and data.get("format") not in (1, 2)
