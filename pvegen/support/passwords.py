"""Finds literal passwords and tokens in configuration files, scripts and notes.

This is a heuristic: a password is recognized by the text in front of it. Where that text can also be prose or code, the
value must be random-looking too, which means that it mixes letters and digits.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from functools import cache
from typing import Any, NamedTuple

MASK = "***"

# The endings of a setting's name, as in `db_password` or `bindpw`.
_NOT_NGINX = r"(?<!proxy)(?<!cgi)(?<!wsgi)(?<!grpc)(?<!cached)"
_PASSWORD = rf"(?:password|passphrase|passwort|kennwort|пароль|(?:require|{_NOT_NGINX}[_-])pass|(?:bind|root|[_-])pw)"
_SHORT_NAME = r"(?:(?<!/)(?<!no)passwd|pwd|(?<![a-z])pass|secret|secret[_-]?(?:access[_-]?)?key|(?<![a-z])psk)"
_NOT_NSSWITCH = r"(?!^(?-i:passwd:))"
_TOKEN = r"(?:token|api[_-]?key)"
# Every text with a password has one of these, which spares most texts the other patterns.
_HINT = r"(?i)pass|pw|kennwort|пароль|secret|psk|token|api.?key|authorization|monitor|://.{1,700}@|-u(?:ser)? |\]:"

_QUOTED = r"""(?P<quote>["'])(?P<value>(?!\s)(?:(?!(?P=quote)).){1,500})(?P=quote)"""
_WORD = r"""["']?(?P<value>[^\s"']{1,500}+)"""
_ASSIGNED = r"""["']?\]?[ \t]{0,40}(?::=|=>|=(?![=~]))[ \t]{0,40}"""
_COLON = r"""["']?[ \t]{0,40}:(?![:=])[ \t]{0,40}"""
_LINE_END = r"""["']?[,;}]?\s{0,40}(?:#|$)"""


class _Form(NamedTuple):
    """A way to write a password. `random_length` is the length from which a random-looking value counts; 0 is any."""

    pattern: str
    random_length: int = 0


_FORMS = (
    _Form(rf"{_PASSWORD}(?:{_ASSIGNED}|{_COLON}){_QUOTED}"),
    _Form(rf"""{_SHORT_NAME}(?:{_ASSIGNED}|{_COLON})["']{_WORD}["']"""),
    _Form(rf"""(?:{_PASSWORD}|{_SHORT_NAME}){_ASSIGNED}(?P<value>[^\s"']{{1,500}})"""),
    _Form(rf"{_NOT_NSSWITCH}(?:{_PASSWORD}|{_SHORT_NAME}){_COLON}{_WORD}{_LINE_END}"),
    _Form(rf"(?:{_PASSWORD}|{_SHORT_NAME}){_COLON}{_WORD}", random_length=6),
    _Form(rf"^\s{{0,40}}(?-i:[a-z_-]{{0,40}}{_PASSWORD})[ \t]{{1,40}}{_WORD}{_LINE_END}"),
    _Form(rf"(?<!\w){_PASSWORD}(?: is| [^:=]{{1,40}}:)?[ \t]{{1,40}}{_WORD}", random_length=6),
    _Form(rf"--[a-z-]{{0,20}}password[ \t]{{1,40}}(?!-){_WORD}"),
    _Form(rf"{_TOKEN}(?:{_ASSIGNED}|{_COLON}){_WORD}", random_length=12),
    _Form(rf"authorization{_COLON}[\"']?(?:bearer|basic|token) {_WORD}", random_length=12),
    _Form(r"<[a-z_-]{0,20}password>(?P<value>[^<\s]{1,500})</"),
    _Form(r"""://[^\s/:@"']{0,200}:(?P<value>\{\{[^}]{1,80}\}\}|[^\s/@"']{1,500})@"""),
    # Commands, upsmon.conf of NUT, and the sasl_passwd of Postfix.
    _Form(rf"sshpass -p ?{_WORD}"),
    _Form(r"""\b(?:curl|wget)\b.{0,200}? (?:-u|--user) ["']?[^\s:]{1,100}:(?P<value>[^\s"']{1,500})"""),
    _Form(r""" ["']?[\w.-]{1,40}:(?P<value>[^\s"']{1,500})["']? ?\| ?chpasswd(?! -e)"""),
    _Form(rf"^(?-i:MONITOR)\s+\S+\s+[0-9]+\s+\S+\s+{_WORD}"),
    _Form(rf"^\[[\w.-]+\]:[0-9]+\s+(?!smtp:|relay:)[^\s:]+:{_WORD}$"),
)

# Values that are no password: they stand for one, say where it is, or switch something on or off.
_NO_PASSWORD = "|".join(
    (
        r"\\?\$[\w{(@*]|`|%[\w({]|\{[{%]|\{\w*\}|<|@\w+@|\\[0-9]",  # variables and placeholders
        r"\.?\*|[0-9]?>|[\[(]|[\w.]+[(\[]|\w+\.\w*(?:password|secret|token)\W*$",  # patterns and code
        r"[.~]{0,2}/|(?:https?|file|env|exec|hash|unix):",
        r"(?:yes|no|true|false|on|off|none|null|nil|all|ask|prompt|required|optional|enabled|disabled|[01x])\W*$",
        r"\W+$",
    )
)
# "{{ name }}" in a template, and "$site_name" in a site's step.
_REFERENCE = r"\{\{\s*(?P<name>\w+)\s*\}\}|\$\{?site_(?P<variable>\w+)"


class Password(NamedTuple):
    """The place of a password in a text: its line, counted from 1, and the range of its characters in the text."""

    line: int
    start: int
    end: int


def find_passwords(text: str, harmless: Collection[str] = ()) -> list[Password]:
    """Return the passwords of a text in their order, except the values that are known to be `harmless`."""
    found: dict[int, Password] = {}
    for place, random_length in _list_candidates(text):
        value = text[place.start : place.end]
        if re.match(_NO_PASSWORD, value, re.IGNORECASE) or not _is_random(value, random_length):
            continue
        if not any(_is_value_at(text, place.start, known) for known in harmless):
            found.setdefault(place.start, place)
    return sorted(found.values())


def find_password_references(text: str) -> set[str]:
    """Return the names of the values that a template or a site's step uses in the place of a password."""
    names = set()
    for place, _ in _list_candidates(text):
        if reference := re.compile(_REFERENCE).match(text, place.start):
            names.add(reference["name"] or reference["variable"])
    return names


def mask_passwords(text: str, harmless: Collection[str] = ()) -> str:
    """Return the text with MASK in place of each password and the rest of its line, which may belong to it."""
    parts, position = [], 0
    for password in find_passwords(text, harmless):
        if password.start < position:
            continue
        parts += [text[position : password.start], MASK]
        line_end = text.find("\n", password.start)
        position = len(text) if line_end < 0 else line_end
    return "".join(parts) + text[position:]


def mask_setting(name: str, value: Any) -> Any:
    """Return a setting's plain value with its passwords masked. Its name can make the whole value a password."""
    if isinstance(value, list):
        return [mask_setting(name, item) for item in value]
    if not isinstance(value, str):
        return value
    lead = f"{name} = "
    return mask_passwords(lead + value).removeprefix(lead)


def format_patterns_for_perl() -> str:
    """Return the patterns in ASCII, one on a line, for withhold_passwords in probe/notes.sh."""
    lines = [_NO_PASSWORD, *(f"{form.random_length} {form.pattern}" for form in _FORMS)]
    return re.sub(r"[^\0-\x7f]", lambda found: f"\\x{{{ord(found[0]):x}}}", "\n".join(lines))


def _list_candidates(text: str) -> Iterator[tuple[Password, int]]:
    """Yield each value in the place of a password, with the `random_length` that it needs."""
    if not re.search(_HINT, text):
        return
    offset = 0
    for number, line in enumerate(text.split("\n"), start=1):
        for start, end, random_length in _list_candidates_in_line(line.removesuffix("\r")):
            yield Password(number, offset + start, offset + end), random_length
        offset += len(line) + 1


def _list_candidates_in_line(line: str) -> Iterator[tuple[int, int, int]]:
    if not re.search(_HINT, line):
        return
    # The comments of a packaged file have examples, such as "# password = mypass".
    least_length = 8 if line.lstrip().startswith(("#", ";", "//")) else 0
    # A placeholder counts as one word.
    line = re.sub(r"\{\{[^{}]{1,80}\}\}", lambda found: found[0].replace(" ", "_"), line)
    for pattern, random_length in _compile_forms():
        for match in pattern.finditer(line):
            is_variable_read = re.search(r"\$\{?\w*$", line[max(match.start() - 40, 0) : match.start()])
            if not is_variable_read:
                yield *match.span("value"), max(random_length, least_length)


@cache
def _compile_forms() -> list[tuple[re.Pattern[str], int]]:
    return [(re.compile(form.pattern, re.IGNORECASE), form.random_length) for form in _FORMS]


def _is_random(value: str, length: int) -> bool:
    if length == 0:
        return True
    if re.search(r"=.|^pam_", value.rstrip("=")):  # another option, or a module of PAM
        return False
    return len(value) >= length and any(map(str.isdigit, value)) and any(map(str.isalpha, value))


def _is_value_at(text: str, start: int, value: str) -> bool:
    """Return whether the text has this value at `start`, and not just a longer one that begins with it."""
    end = start + len(value)
    return text.startswith(value, start) and re.match(r"""$|[\s"',;&@<]""", text[end : end + 1]) is not None
