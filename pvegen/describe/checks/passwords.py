"""Checks that no text of a description has a literal password, because scripts and reviews would publish it."""

from collections.abc import Collection, Iterator, Mapping
from typing import Any, NamedTuple

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.description import Description
from pvegen.describe.model.source_file import SourceFile
from pvegen.document.source import Path
from pvegen.support.passwords import find_password_references, find_passwords

# The included files count through their settings. The name of a secret is followed only by its version.
_EXEMPT_PATHS = (("include",), ("cluster", "harmless_values"), ("secret_versions",))
# How many words of a command can introduce a password, as in "sshpass -p".
_INTRODUCING_WORDS = 3


class Text(NamedTuple):
    """A text of a description.

    - `path`: its key, followed by its index in a list or its name in a map. A map of lines counts as one text.
    - `lead`: the text in front of it that can make it a password, such as "--password " in a command.
    - `file`: the source file that has it, or "".
    """

    path: Path
    text: str
    lead: str = ""
    file: str = ""


def check_passwords(context: CheckContext) -> None:
    """Report each text with a password. The error never has the password among its values."""
    harmless = context.description.cluster.harmless_values
    for text, lines in find_texts_with_passwords(context.description, harmless):
        key = [part for part in text.path if isinstance(part, str)][-1]
        context.report(
            "literal_password",
            text.path,
            underline="value" if text.file else "key",
            name=text.file or key,
            numbers=lines,
            is_in_source=bool(text.file),
        )


def find_texts_with_passwords(description: Description, harmless: Collection[str]) -> list[tuple[Text, list[int]]]:
    """Return each text that has a password, with the numbers of those lines."""
    texts = list(list_texts(description))
    references = {*find_password_references(text.lead + text.text) for text in texts}

    found = []
    for text in texts:
        leads = [text.lead]
        if text.path[-2:-1] == ("values",):
            leads += [f"{kind} = " for name, kind in references if name == text.path[-1]]
        lines = {*_list_password_lines(lead, text.text, harmless) for lead in leads}
        if lines:
            found.append((text, sorted(lines)))
    return found


def _list_password_lines(lead: str, text: str, harmless: Collection[str]) -> list[int]:
    return [password.line for password in find_passwords(lead + text, harmless) if password.start >= len(lead)]


def list_texts(table: Table, path: Path = ()) -> Iterator[Text]:
    """Yield the texts of a table, and those of its nested tables and source files."""
    for name, key in table.KEYS.items():
        value = getattr(table, name)
        here = (*path, name)
        if not value or here in _EXEMPT_PATHS:
            continue
        if isinstance(value, Mapping):
            yield from _list_map_texts(value, here, are_lines=getattr(key.kind, "is_ordered", False))
        elif isinstance(value, tuple):
            yield from _list_item_texts(value, here, is_command=getattr(key.kind, "may_repeat", False))
        else:
            yield from _list_value_texts(value, here)


def _list_map_texts(entries: Mapping[str, Any], path: Path, *, are_lines: bool) -> Iterator[Text]:
    if are_lines:
        yield Text(path, "\n".join(entries.values()))
        yield Text(path, "\n".join(entries))
    else:
        yield from (Text((*path, name), str(value), lead=f"{name} = ") for name, value in entries.items())


def _list_item_texts(items: tuple[Any, ...], path: Path, *, is_command: bool) -> Iterator[Text]:
    for index, item in enumerate(items):
        if is_command:
            earlier = [items[0], *items[max(index - _INTRODUCING_WORDS, 1) : index]] if index else []
            yield Text((*path, index), str(item), lead="".join(f"{word} " for word in earlier))
        else:
            yield from _list_value_texts(item, (*path, index))


def _list_value_texts(value: object, path: Path) -> Iterator[Text]:
    if isinstance(value, Table):
        yield from list_texts(value, path)
    elif isinstance(value, str):
        yield Text(path, value)
    elif isinstance(value, SourceFile) and b"\0" not in value.data:
        yield Text(path, value.data.decode(errors="surrogateescape"), file=value.path)
