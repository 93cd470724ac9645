"""`pvegen explain`: a mistake in depth, a key of the description, or the list of all codes."""

from __future__ import annotations

import re

from pvegen import catalogue, errors
from pvegen.catalogue import Catalogue, Entry
from pvegen.diagnostic import is_warning

_CODE = re.compile(r"(?:PVE.*|\d*)", re.IGNORECASE)


def explain_topic(name: str | None) -> int:
    """Print what there is on a code or a key, or every code with its title; 2 for an unknown one."""
    texts = catalogue.load_catalogue()
    if name is None:
        for known in (known for known in texts.codes if known not in catalogue.FORMER):
            print(f"{known}  {texts.get_entry(known).title}")
        return 0
    if not _CODE.fullmatch(name):
        from pvegen.commands.explain_key import explain_key

        return explain_key(name)
    code = name.upper()
    code = code if code.startswith("PVE") else f"PVE{code}"
    if code not in texts.codes:
        return _report_unknown_code(name, texts)
    print(format_explanation(texts.get_entry(code), texts))
    return 0


def format_explanation(entry: Entry, texts: Catalogue) -> str:
    """A code's whole text: title, kind, explanation."""
    severity = texts.get_topic("report")["warning" if is_warning(entry.code) else "error"]
    return f"{entry.code} ({severity}): {entry.title}\n\n{entry.explain.strip()}"


def _report_unknown_code(code: str, texts: Catalogue) -> int:
    # "PVE" alone is as near to one code as to any other.
    hint = catalogue.format_suggestion(code.upper(), texts.codes, 0.8)
    errors.print_error(catalogue.format_message("call", "unknown_code", name=code, hint=hint))
    return errors.EXIT_USAGE
