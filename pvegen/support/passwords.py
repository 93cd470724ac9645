"""Finds literal passwords and tokens in configuration files, scripts and notes.

This is a heuristic: a password is recognized by the text in front of it. Where that text can also be prose or code, the
value must be random-looking too. password_forms.py has the patterns.
"""

import re
from collections.abc import Collection, Iterator
from functools import cache
from typing import Any, NamedTuple

from pvegen.support.password_forms import FORMS, HINT, NO_PASSWORD, RANDOM, TOKEN_LENGTH

MASK = "***"
# "{{ name }}" in a template, and "$site_name" in a site's step.
_REFERENCE = r"\{\{\s*(?P<name>\w+)\s*\}\}|\$\{?site_(?P<variable>\w+)"


class Password(NamedTuple):
    """The place of a password in a text: its line, counted from 1, and the range of its characters in the text."""

    line: int
    start: int
    end: int


def find_passwords(text: str, harmless: Collection[str] = ()) -> list[Password]:
    """Return the passwords of a text in their order, except the values and lines that are `harmless`."""
    found: dict[int, Password] = {}
    for place, random_length in _list_candidates(text):
        value = text[place.start : place.end]
        if re.match(NO_PASSWORD, value, re.IGNORECASE) or not _is_random(value, random_length):
            continue
        if not _is_declared(text, place, harmless):
            found.setdefault(place.start, place)
    return sorted(found.values())


def find_password_references(text: str) -> set[tuple[str, str]]:
    """Return each value's name that a template or a site's step uses as a "password" or "token", with that word."""
    references = set()
    for place, random_length in _list_candidates(text):
        if reference := re.compile(_REFERENCE).match(text, place.start):
            kind = "token" if random_length >= TOKEN_LENGTH else "password"
            references.add((reference["name"] or reference["variable"], kind))
    return references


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
    lines = [NO_PASSWORD, RANDOM, *(f"{form.random_length} {form.pattern}" for form in FORMS)]
    return re.sub(r"[^\0-\x7f]", lambda found: f"\\x{{{ord(found[0]):x}}}", "\n".join(lines))


def _list_candidates(text: str) -> Iterator[tuple[Password, int]]:
    """Yield each value in the place of a password, with the `random_length` that it needs."""
    if not re.search(HINT, text):
        return
    offset = 0
    for number, line in enumerate(text.split("\n"), start=1):
        for start, end, random_length in _list_candidates_in_line(line.removesuffix("\r")):
            yield Password(number, offset + start, offset + end), random_length
        offset += len(line) + 1


def _list_candidates_in_line(line: str) -> Iterator[tuple[int, int, int]]:
    if not re.search(HINT, line):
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
    return [(re.compile(form.pattern, re.IGNORECASE), form.random_length) for form in FORMS]


def _is_random(value: str, length: int) -> bool:
    return length == 0 or (len(value) >= length and re.match(RANDOM, value) is not None)


def _is_declared(text: str, place: Password, harmless: Collection[str]) -> bool:
    """Return whether `harmless` has the value, or its line. A setting's name in front of the line does not count."""
    if not harmless:
        return False
    line_end = text.find("\n", place.start)
    before = text[text.rfind("\n", 0, place.start) + 1 : place.start]
    rest = text[place.start : line_end if line_end >= 0 else None].rstrip()
    for known in harmless:
        is_line = len(known.strip()) >= len(rest) and f" {before.lstrip()}{rest}".endswith(f" {known.strip()}")
        if is_line or _is_value_at(text, place.start, known):
            return True
    return False


def _is_value_at(text: str, start: int, value: str) -> bool:
    """Return whether the text has this value at `start`, and not just a longer one that begins with it."""
    end = start + len(value)
    return text.startswith(value, start) and re.match(r"""$|[\s"',;&@<]""", text[end : end + 1]) is not None
