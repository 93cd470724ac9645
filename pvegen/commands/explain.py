"""`pvegen explain`: explains a diagnostic code, a description key or a term of the manual, or lists all codes."""

import re

import click

from pvegen.commands import options
from pvegen.messages import catalogue, errors
from pvegen.messages.catalogue import Catalogue, Entry
from pvegen.messages.diagnostic import is_warning
from pvegen.messages.terms import find_term, load_terms
lazy from pvegen.commands.explain_key import explain_key, list_key_names, wrap_paragraph

_CODE = re.compile(r"(?:PVE.*|\d*)", re.IGNORECASE)


def _list_explain_topics(_: click.Context) -> list[tuple[str, str]]:
    """Returns all terms, description keys and error codes, for shell completion of `pvegen explain`."""
    texts = catalogue.load_catalogue()
    terms = [term.replace(" ", "-") for term in load_terms()]
    return [
        *((name, "") for name in dict.fromkeys([*list_key_names(), *terms])),
        *((code, texts.get_diagnostic_texts(code).title) for code in texts.codes),
    ]


@click.command("explain")
@click.argument("name", type=options.CompletedName(_list_explain_topics), metavar="[CODE|KEY|TERM]", required=False)
def command(name: str | None) -> int:
    """Explain an error code, a description key or a term.

    CODE is an error or warning code, such as PVE104. KEY is a key, such as node.address, or a table, such as
    node.vlan. TERM is a term of the manual, such as plan or first-node. For any other word, such as corosync, the keys
    and codes that mention it are listed. Without an argument, all codes are listed.
    """
    return explain_topic(name)


def explain_topic(name: str | None) -> int:
    """Prints the help for an error code, TOML key or term, or lists all error codes. Returns 2 for an unknown name."""
    texts = catalogue.load_catalogue()
    if name is None:
        for code in texts.codes:
            print(f"{code}  {texts.get_diagnostic_texts(code).title}")
        return 0

    if term := find_term(name):
        return _explain_term(term)
    if not _CODE.fullmatch(name):
        return explain_key(name)

    code = name.upper()
    code = code if code.startswith("PVE") else f"PVE{code}"
    if code in texts.retired_codes:
        print(catalogue.format_message("call", "retired_code", code=code, reason=texts.retired_codes[code]))
        return 0
    if code not in texts.codes:
        return _report_unknown_code(name, texts)
    print(format_explanation(texts.get_diagnostic_texts(code), texts))
    return 0


def _explain_term(term: str) -> int:
    """Prints the definition of a term, and then any table or key of the same name."""
    print(term, *wrap_paragraph(load_terms()[term]), sep="\n")
    if any(name.rpartition(".")[2] == term for name in list_key_names()):
        print()
        return explain_key(term)
    return 0


def format_explanation(entry: Entry, texts: Catalogue) -> str:
    """Formats the title, severity and long explanation of a diagnostic code."""
    severity = texts.get_message_section("report")["warning" if is_warning(entry.code) else "error"]
    return f"{entry.code} ({severity}): {entry.title}\n\n{entry.explain.strip()}"


def _report_unknown_code(code: str, texts: Catalogue) -> int:
    # The high threshold avoids suggesting an arbitrary code for a bare "PVE".
    hint = catalogue.format_suggestion(code.upper(), texts.codes, likeness=0.8)
    errors.print_error(catalogue.format_message("call", "unknown_code", name=code, hint=hint))
    return errors.EXIT_USAGE
