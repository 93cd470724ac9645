"""The lists of docs/: keys from the model, mistakes and messages from the catalogues, words of steps from the snippets.

`python -m pvegen.reference` writes them anew; a test tells when they are stale.
"""

from __future__ import annotations

import json
import os
import re
from collections import Counter
from pathlib import Path

from pvegen import catalogue
from pvegen.catalogue import Catalogue
from pvegen.describe.model.declarations import REQUIRED, Key, Table
from pvegen.describe.model.kinds import Kind, ListOf
from pvegen.describe.model.lookup import list_tables
from pvegen.markdown import escape_markdown, format_code_span
from pvegen.report import json as json_format
from pvegen.runbook.messages import ScriptMessages
from pvegen.shell.call_comments import parse_function_comment
from pvegen.shell.call_graph import split_functions
from pvegen.shell.legacy import find_command_words
from pvegen.shell.render import Renderer
from pvegen.shell.snippets import DO, FAILED, find_snippets_folder, list_snippet_files, read_normalized_bytes

# What is above this line of a page is written by hand, what is below it made here.
_MADE = "<!-- Made by `python -m pvegen.reference`. -->\n"


def render_description_page() -> str:
    """docs/description.md."""
    sections = "\n".join(_render_table_section(header, kind, doc) for header, kind, doc in list_tables())
    return f"{_render_table_of_contents(sections)}\n{sections}"


def _render_table_of_contents(sections: str) -> str:
    """All tables, with links to their sections. Anchors of headings that are alike have a number from the second on."""
    links: dict[str, str] = {}
    alike: Counter[str] = Counter()
    for heading in re.findall(r"^###? `(.+)`$", sections, re.MULTILINE):
        anchor = re.sub(r"[^\w-]", "", heading.lower())
        links[heading] = f"[`{heading}`](#{anchor}{f'-{alike[anchor]}' if alike[anchor] else ''})"
        alike[anchor] += 1
    rows = ["## All tables", "", "| Table | For | Tables in it |", "|---|---|---|"]
    found = [(header, doc) for header, _, doc in list_tables() if header]
    for header, doc in found:
        if "." not in header:
            inner = [links[other] for other, _ in found if other.strip("[]").startswith(f"{header.strip('[]')}.")]
            rows.append(f"| {links[header]} | {doc} | {' '.join(inner)} |")
    return "\n".join([*rows, ""])


def _render_table_section(header: str, kind: type[Table], doc: str) -> str:
    title = f"`{header}`" if header else "Top of the file"
    lines = [f"## {title}", "", doc, ""]
    values = {name: key for name, key in kind.KEYS.items() if not isinstance(key.kind, type)}
    for name, key in values.items():
        lines += _render_key_section(name, key)
    return "\n".join(lines)


def _render_key_section(name: str, key: Key) -> list[str]:
    assert not isinstance(key.kind, type)
    return [
        f"### `{name}`",
        "",
        key.doc,
        "",
        f"- Type: {describe_type(key.kind)}",
        f"- Default: {describe_default(key)}",
        f"- Example: `{name} = {key.example}`",
        f"- Ends up in: {key.lands}",
        "",
    ]


def describe_type(kind: Kind | ListOf) -> str:
    """What a key's values are, in words."""
    if isinstance(kind, ListOf):
        least = f", at least {kind.at_least}" if kind.at_least else ""
        return f"list{least}, of: {kind.item.name}"
    return kind.name


def describe_default(key: Key) -> str:
    """What holds where a key is left out, in words."""
    if key.default is REQUIRED:
        return "none, the key is required"
    if key.default not in (None, ()):
        return f"`{json.dumps(key.default)}`"
    empty = "none" if key.default is None else "`[]`"
    return f"{empty}; {key.derived}" if key.derived else empty


def render_errors_page(texts: Catalogue) -> str:
    """docs/errors.md."""
    lines = [
        "```text",
        (json_format.__doc__ or "").strip(),
        "```",
        "",
    ]
    for code in texts.codes:
        entry = texts.get_entry(code)
        lines += [f"## {code}: {entry.title}", "", f"> {entry.what}", ">"]
        lines += [f"> {line}".rstrip() for line in entry.do.strip().splitlines()]
        lines += ["", "```text", entry.explain.strip(), "```", ""]
    return "\n".join(lines)


# These messages have advice, but only name a feature in the failure text of `need_version`.
_NOT_FAULTS = {"access.version", "backup.version", "cluster.coefficient", "cluster.many_links", "storage.version"}


def render_messages_page() -> str:
    """docs/messages.md."""
    renderer = Renderer()
    said, known = ScriptMessages(renderer, {}), renderer.messages.fields
    rows = [
        f"| {escape_markdown(said(message + FAILED if message + FAILED in known else message))} "
        f"| {escape_markdown(said(name))} |"
        for name in known
        if name.endswith(DO) and (message := name.removesuffix(DO)) in known and message not in _NOT_FAULTS
    ]
    return "\n".join(["| Message | What to do |", "|---|---|", *rows, ""])


def render_functions_page() -> str:
    """docs/words.md."""
    ours = {
        name: read_normalized_bytes(os.path.join(find_snippets_folder(), name)).decode()
        for name in sorted(list_snippet_files(find_snippets_folder()))
        if name.endswith(".sh")
    }
    shared = [text for name, text in ours.items() if name.startswith(("runtime/", "chapters/"))]
    # Some are there for steps of others alone.
    of_steps = ("steps/", "chapters/custom-steps/")
    steps = {word for name, text in ours.items() if name.startswith(of_steps) for word in find_command_words(text)}
    rows = []
    for name, function in sorted(split_functions("\n".join(shared))):
        if name in steps:
            call, told = parse_function_comment(name, function)
            rows.append(f"| {format_code_span(call)} | {escape_markdown(_strip_reasons(told))} |")
    return "\n".join(["| Function | What it does |", "|---|---|", *rows, ""])


def _strip_reasons(told: str) -> str:
    """What a word is for, without the reasons: `pvegen runtime --function` shows them."""
    return re.split(r": |, (?:as|so|for|since|because|without which) ", re.sub(r" \([^)]*\)", "", told))[0]


def render_reference_pages() -> dict[str, str]:
    """What is made of each page: name in docs/ -> text."""
    return {
        "description.md": render_description_page(),
        "errors.md": render_errors_page(catalogue.load_catalogue("en")),
        "messages.md": render_messages_page(),
        "words.md": render_functions_page(),
    }


def replace_generated_part(page: Path, made: str) -> str:
    """A page, as it should be."""
    return page.read_text("utf-8").partition(_MADE)[0] + _MADE + "\n" + made


def main() -> None:
    """Write all pages of a checkout."""
    for name, made in render_reference_pages().items():
        page = Path("docs", name)
        page.write_text(replace_generated_part(page, made), encoding="utf-8")


if __name__ == "__main__":
    main()
