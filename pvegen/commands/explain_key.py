"""`pvegen explain KEY`: prints the reference of a key or table, generated from the description model."""

import re
import textwrap
from collections.abc import Mapping, Sequence
from functools import partial
from typing import NamedTuple

from pvegen.describe.diagnostics.related_keys import list_basic_synonyms
from pvegen.describe.model.declarations import Key, Table
from pvegen.describe.model.lookup import list_tables
from pvegen.describe.model.spelling import spell_key
from pvegen.messages import catalogue, errors
from pvegen.reference.tables import describe_default, describe_type
from pvegen.support.spelling import find_closest_match

_format = partial(catalogue.format_message, "call")
_WIDTH = 80
_MIN_SEARCH_LENGTH = 3
_ENTRY_SELECTOR = r"(?<=\w)\[[^\]]*\]"  # as in node[pve2] or node[0], which messages use
_BRACKET_OR_SPACE = r"[\]\[ ]"
_SELECTORS = re.compile(f"{_ENTRY_SELECTOR}|{_BRACKET_OR_SPACE}")


class _KeyTopic(NamedTuple):
    """A key's name, the header of its table, such as [[node]], and its declaration."""

    name: str
    header: str
    key: Key


def explain_key(stated: str) -> int:
    """Prints the documentation of a TOML key or table of the cluster description. Returns 2 for an unknown name.

    The name may be written as in a file or a message: node.vlan, [[node.vlan]] or node[pve2].address. A key without a
    table is searched for in all tables.
    """
    name = spell_key(_SELECTORS.sub("", stated))
    headers = {header.strip("[]"): (header, kind, doc) for header, kind, doc in list_tables()}
    if name in headers and name:
        print("\n".join(_format_toml_table_help(*headers[name])))
        return 0

    topics = _index_keys()
    matches = [name] if name in topics else [dotted for dotted in topics if dotted.endswith(f".{name}")]
    if not matches:
        table_docs = {table: (doc,) for table, (_, _, doc) in headers.items() if table}
        key_docs = {dotted: (topic.key.doc, topic.key.applied_to) for dotted, topic in topics.items()}
        return _report_unknown_toml_key(stated, name, {**table_docs, **key_docs})

    lines = []
    for dotted in matches:
        lines += _format_toml_key_help(*topics[dotted])
    print("\n".join(lines).strip())
    if synonyms := list_basic_synonyms(name):
        print("", _format("synonym", keys=", ".join(synonyms)), sep="\n")
    return 0


def _index_keys() -> dict[str, _KeyTopic]:
    """Returns all keys by their dotted names."""
    topics = {}
    for header, kind, _ in list_tables():
        for name, key in _collect_value_keys(kind).items():
            dotted = f"{header.strip('[]')}.{name}".lstrip(".")
            topics[dotted] = _KeyTopic(name, header, key)
    return topics


def list_key_names() -> list[str]:
    """Returns the dotted names of all tables and keys that `pvegen explain` accepts."""
    names = []
    for header, kind, _ in list_tables():
        table = header.strip("[]")
        if table:  # the top level has no name
            names.append(table)
        names += [f"{table}.{key}".lstrip(".") for key in _collect_value_keys(kind)]
    return names


def _collect_value_keys(kind: type[Table]) -> dict[str, Key]:
    """Returns the keys of a TOML table that hold plain values rather than subtables."""
    return {spell_key(name): key for name, key in kind.KEYS.items() if not isinstance(key.kind, type)}


def _format_toml_table_help(header: str, kind: type[Table], doc: str) -> list[str]:
    """Formats the documentation of a TOML table: its purpose, its subtables and all its keys."""
    lines = [header, *wrap_paragraph(doc), ""]
    subtables = [name for name, key in kind.KEYS.items() if isinstance(key.kind, type)]
    if subtables:
        names = ", ".join(f"{header.strip('[]')}.{name}" for name in subtables)
        lines += [*wrap_paragraph(_format("tables_in_it", tables=names)), ""]
    for name, key in _collect_value_keys(kind).items():
        lines += _format_toml_key_help(name, header="", key=key)
    return lines[:-1]


def _format_toml_key_help(name: str, header: str, key: Key) -> list[str]:
    """Formats the documentation of a TOML key: its meaning, type, default, example and effect."""
    assert not isinstance(key.kind, type)
    lines = [_format("key_in", key=name, table=header) if header else name, *wrap_paragraph(key.doc)]
    for part, text in (("type", describe_type(key.kind)), ("default", describe_default(key))):
        lines += wrap_paragraph(f"{_format(part)}: {text}", further="      ")
    # The example is not wrapped, so that it can be copied.
    lines.append(f"  {_format('example')}: {name} = {key.example}")
    return [*lines, *wrap_paragraph(f"{_format('lands')}: {key.applied_to}", further="      "), ""]


def wrap_paragraph(text: str, *, further: str = "  ") -> list[str]:
    """Wraps and indents a paragraph for the terminal, and removes its Markdown backticks."""
    plain = text.replace("`", "")
    return textwrap.wrap(
        plain, _WIDTH, initial_indent="  ", subsequent_indent=further, break_long_words=False, break_on_hyphens=False
    )


def _report_unknown_toml_key(stated: str, name: str, docs: Mapping[str, Sequence[str]]) -> int:
    """Reports that `pvegen explain` does not know a name, and suggests TOML keys and error codes that mention it.

    `docs` maps each TOML key to its documentation texts.
    """
    texts = catalogue.load_catalogue()
    entries = [texts.get_diagnostic_texts(code) for code in texts.codes]
    keys = _search_help_topics(stated, docs)
    codes = _search_help_topics(
        stated, {entry.code: (entry.title, entry.what, entry.do, entry.explain) for entry in entries}
    )

    # A word from the documentation is probably no typo, so only a very similar key is suggested.
    likeness = 0.85 if keys or codes else 0.6
    by_last_part = {full.rpartition(".")[2]: full for full in docs}
    near = find_closest_match(name, list(docs), likeness)
    near = near or by_last_part.get(find_closest_match(name, sorted(by_last_part), likeness) or "")
    hint = _format("hint", nearest=near) if near else ""

    if not keys and not codes:
        tables = ", ".join(header.strip("[]") for header, _, _ in list_tables() if header and "." not in header)
        errors.print_error(_format("unknown_key", name=stated, hint=hint, tables=tables))
        return errors.EXIT_USAGE

    errors.print_error(_format("only_mentioned", name=stated, hint=hint))
    for heading, summaries in (("mentioned_by_keys", keys), ("mentioned_by_codes", codes)):
        if summaries:
            print(f"\n{_format(heading)}")
            width = max(map(len, summaries))
            for topic, summary in summaries.items():
                print(f"  {topic:<{width}}  {textwrap.shorten(summary, max(_WIDTH - width, 40), placeholder=' ...')}")
    return errors.EXIT_USAGE


def _search_help_topics(word: str, topics: Mapping[str, Sequence[str]]) -> dict[str, str]:
    """Searches the names and texts of help topics for words that start with `word`.

    Returns a dict that maps each matching topic to its first text.
    """
    if len(word.strip()) < _MIN_SEARCH_LENGTH:
        return {}
    pattern = re.compile(rf"(?<![a-z0-9]){re.escape(word)}", re.IGNORECASE)
    return {
        name: texts[0].replace("`", "") for name, texts in topics.items() if any(map(pattern.search, (name, *texts)))
    }
