"""Generates the pages in docs/reference/: description keys, diagnostics, script messages and shell functions.

Run `python -m pvegen.reference` to update them. A test fails if they are out of date.
"""

import string
import tomllib
from pathlib import Path

from pvegen.error_report import json as json_format
from pvegen.messages import catalogue
from pvegen.messages.catalogue import Catalogue
from pvegen.messages.markdown import escape_markdown, format_code_span
from pvegen.reference.tables import TABLE_PAGES, render_deleted_keys_page, render_description_pages
from pvegen.runbook.messages import ScriptMessages
from pvegen.shell import layout
from pvegen.shell.call_comments import parse_function_comment
from pvegen.shell.documented_functions import load_documented_functions
from pvegen.shell.render import Renderer
from pvegen.shell.snippets import DO, FAILED

FOLDER = Path("docs", "reference")
# The text above this line of a page is written manually, and the text below it is generated.
_MARKER = "<!-- Made by `python -m pvegen.reference`. -->\n"
# A page can end with manually written text, which starts with this line.
_END_MARKER = "\n<!-- The text below is written manually. -->\n"


def render_errors_page(texts: Catalogue) -> str:
    """Returns the generated part of docs/reference/errors.md, which explains every diagnostic code."""
    lines = [
        "```text",
        (json_format.__doc__ or "").strip(),
        "```",
        "",
    ]
    for code in texts.codes:
        entry = texts.get_diagnostic_texts(code)
        lines += [f"## {code}: {entry.title}", "", "```text", entry.explain.strip(), "```", ""]
        lines += _render_general_advice(entry.do)
    lines += [
        "## Retired codes",
        "",
        "These codes are no longer reported. They may stay in `accepted_warnings`.",
        "",
    ]
    lines += [f"- {code}: {reason}" for code, reason in texts.retired_codes.items()]
    return "\n".join([*lines, ""])


def _render_general_advice(template: str) -> list[str]:
    """Returns the lines of an error's advice, or none if it makes sense only with the values of a description."""
    if any(field is not None for _, field, _, _ in string.Formatter().parse(template)):
        return []
    return [*(f"> {line}" for line in template.format().strip().splitlines()), ""]


# These messages have advice, but only name a feature in the failure text of `need_version`.
_NOT_FAULTS = {
    "access.case_version",
    "access.version",
    "backup.version",
    "cluster.coefficient",
    "cluster.many_links",
    "storage.version",
}
# The headings of the snippet folders whose names do not say enough.
_SUBJECTS = {
    "access": "Users and permissions",
    "accounts": "Linux accounts and SSH keys",
    "acme": "ACME",
    "collections": "HA, SDN, notifications and other objects",
    "copies": "Scheduled copies",
    "engine": "General",
    "exclusive": "Removals",
    "guard": "Protection against harmful changes",
    "membership": "Cluster membership",
    "qdevice": "Quorum device",
    "site_steps": "Custom steps",
    "units": "Services",
    "watch": "Drift detection",
    "web": "Web interface",
}


def render_messages_page() -> str:
    """Returns the generated part of docs/reference/messages.md: each script failure with its fix, by subject."""
    renderer = Renderer()
    format_text = ScriptMessages(renderer, {"again": "NODE.sh"})
    all_keys = renderer.messages.fields.keys()
    lines = []
    for subject, keys in sorted(_group_messages_by_subject().items()):
        rows = []
        # For a condition KEY, the failure text is KEY_failed or else KEY itself, and the advice is KEY_do.
        for advice_key in sorted(key for key in keys if key.endswith(DO)):
            key = advice_key.removesuffix(DO)
            if key not in all_keys or key in _NOT_FAULTS:
                continue
            failure_key = key + FAILED if key + FAILED in all_keys else key
            rows.append(f"| {escape_markdown(format_text(failure_key))} | {escape_markdown(format_text(advice_key))} |")
        if rows:
            lines += [f"## {subject}", "", "| Message | What to do |", "|---|---|", *rows, ""]
    return "\n".join(lines)


def _group_messages_by_subject() -> dict[str, list[str]]:
    subjects: dict[str, list[str]] = {}
    for path in layout.list_files("messages.toml"):
        folder = path.partition("/")[0]
        messages = tomllib.loads(Path(layout.find_snippets_folder(), path).read_text("utf-8"))
        subjects.setdefault(_SUBJECTS.get(folder, folder.capitalize()), []).extend(messages)
    return subjects


def render_functions_page() -> str:
    """Returns the generated part of docs/reference/words.md: the functions that a [[step]] may call."""
    rows = []
    for name, text in load_documented_functions().items():
        call, summary = parse_function_comment(name, text)
        rows.append(f"| {format_code_span(call)} | {escape_markdown(summary)} |")
    return "\n".join(["| Function | What it does |", "|---|---|", *rows, ""])


def render_terms(texts: Catalogue) -> str:
    """Returns the generated part of docs/how-it-works.md: the table of terms."""
    rows = [f"| {term} | {meaning} |" for term, meaning in texts.get_message_section("terms").items()]
    return "\n".join(["| Term | Meaning |", "|---|---|", *rows, ""])


def render_reference_pages(project: Path) -> dict[str, str]:
    """Returns {path in docs/reference/: generated text} for all reference pages."""
    return {
        **render_description_pages(project),
        "removal.md": render_deleted_keys_page(),
        "../how-it-works.md": render_terms(catalogue.load_catalogue("en")),
        "errors.md": render_errors_page(catalogue.load_catalogue("en")),
        "messages.md": render_messages_page(),
        "words.md": render_functions_page(),
    }


def replace_generated_part(page: Path, generated: str) -> str:
    """Returns the text of a page with a new generated part. The manually written text around it is kept."""
    introduction, _, rest = (page.read_text("utf-8") if page.exists() else "").partition(_MARKER)
    _, end_marker, details = rest.partition(_END_MARKER)
    return introduction + _MARKER + "\n" + generated + end_marker + details


def find_obsolete_pages(docs: Path, pages: dict[str, str]) -> list[Path]:
    """Returns the generated pages in docs/reference/description/ whose tables no longer exist."""
    others = [page for page in (docs / TABLE_PAGES).glob("*.md") if f"{TABLE_PAGES}/{page.name}" not in pages]
    return [page for page in others if _MARKER in page.read_text("utf-8")]


def main() -> None:
    """Updates all reference pages in the working directory, and removes those of tables that no longer exist."""
    pages = render_reference_pages(Path())
    for page in find_obsolete_pages(FOLDER, pages):
        page.unlink()
    for name, generated in pages.items():
        page = FOLDER / name
        page.write_text(replace_generated_part(page, generated), encoding="utf-8")
