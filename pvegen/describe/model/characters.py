"""Finds characters that are not allowed in a description's names, addresses and other strings.

Values end up in shell scripts, configuration files and DNS, where only plain ASCII is safe. Characters that look
correct but are not, such as a Cyrillic letter in a Latin name, are reported with their position.
"""

import re
from collections.abc import Iterator
from typing import Any, NamedTuple
lazy import unicodedata

# Printable ASCII without quotes, dollar signs, backticks and backslashes. No leading hyphen, and no space at either
# end.
_PLAIN = re.compile(r"(?![ -])[ !#%&(-\[\]^_a-~]*(?<! )")

# The errors that also apply to free text.
_FREE_TEXT_ERRORS = frozenset(
    {
        "control_character_in_string",
        "line_break_in_string",
        "leading_hyphen",
        "leading_or_trailing_space",
        "invisible_character",
        "private_key_in_string",
        "empty_string",
    }
)

# Letters that look like Latin ones. Cyrillic, then Greek.
_LOOK_ALIKE = dict(
    zip(
        "акмтсԁеԍһіјӏорԛѕԝхуАВСЕНІЈКМОРЅТХУаοναрτΑΒΕΖΗΙΚΜΝΟΡΤΥΧ",
        "akmtcdeghijlopqswxyABCEHIJKMOPSTXYaovaptABEZHIKMNOPTYX",
        strict=True,
    )
)
# These patterns are compiled on first use, because only invalid strings need them.
_INVISIBLE = (
    "[\u00a0\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180e\u2000-\u200f\u202a-\u202f"
    "\u205f-\u206f\u3000\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff9-\ufffb\U000e0000-\U000e0fff]"
)
_LINE_BREAK = "[\n\r\v\f\x85\u2028\u2029]"
# Excludes line breaks, which have their own error.
_CONTROL = "[\x00-\x09\x0e-\x1f\x7f-\x84\x86-\x9f]"


class Fault(NamedTuple):
    """A problem found in a string value.

    It holds the error's name, the values for its message, and the affected characters (None for the whole string).
    """

    error_name: str
    facts: dict[str, Any]
    inside: tuple[int, int] | None = None


def find_invalid_characters(text: str) -> list[Fault]:
    """Return the errors for characters that are not allowed in a string, at most one error of each kind.

    An empty string is also an error.
    """
    if text and _PLAIN.fullmatch(text) and "PRIVATE KEY" not in text:
        return []
    if not text:
        return [Fault("empty_string", {}, (0, 0))]
    if "PRIVATE KEY" in text:
        return [Fault("private_key_in_string", {}, (0, len(text)))]
    faults: list[Fault] = []
    for error_name, pattern in (
        ("line_break_in_string", _LINE_BREAK),
        ("control_character_in_string", _CONTROL),
        ("invisible_character", _INVISIBLE),
    ):
        if match := re.search(pattern, text):
            faults.append(Fault(error_name, _describe_character(match[0]) | {"place": match.start() + 1}, match.span()))
    return [*faults, *_find_non_ascii_letters(text), *_find_shell_metacharacters(text)]


def find_invalid_latin1_text_characters(text: str) -> list[Fault]:
    """Return the errors for disallowed characters in a string that may contain Latin-1 letters."""
    return find_invalid_characters(re.sub("[À-ÖØ-öø-ÿ]", "a", text))


def find_invalid_free_text_characters(text: str) -> list[Fault]:
    """Return the errors in a string that may use any alphabet, such as invisible characters or surrounding spaces."""
    if text and text.isprintable() and text == text.strip(" ") and not text.startswith("-"):
        return []
    faults = [fault for fault in find_invalid_characters(text) if fault.error_name in _FREE_TEXT_ERRORS]
    if faults:
        return faults

    for index, character in enumerate(text):
        if not character.isprintable():
            facts = _describe_character(character) | {"place": index + 1}
            return [Fault("invisible_character", facts, (index, index + 1))]
    return []


def find_invalid_comment_characters(text: str) -> list[Fault]:
    """Return the errors for disallowed characters in a comment or a person's name.

    Any alphabet is allowed, and no-break spaces count as spaces.
    """
    return find_invalid_free_text_characters(re.sub("[\u00a0\u2007\u202f]", " ", text))


def _find_shell_metacharacters(text: str) -> Iterator[Fault]:
    """Yield errors for quotes, $, backticks, backslashes, a leading hyphen, and spaces at either end of a string."""
    for error_name, characters in (
        ("dollar_sign_in_string", "$"),
        ("backtick_in_string", "`"),
        ("backslash_in_string", "\\"),
        ("quote_in_string", "\"'"),
    ):
        place = next((place for place, character in enumerate(text) if character in characters), None)
        if place is not None:
            yield Fault(error_name, {"character": text[place], "place": place + 1}, (place, place + 1))
    if text.startswith("-"):
        yield Fault("leading_hyphen", {"value": text}, (0, 1))

    facts = {"bare": text.strip(" ")}
    if text.startswith(" "):
        yield Fault("leading_or_trailing_space", facts, (0, len(text) - len(text.lstrip(" "))))
    elif text.endswith(" "):
        yield Fault("leading_or_trailing_space", facts, (len(text.rstrip(" ")), len(text)))


def _find_non_ascii_letters(text: str) -> Iterator[Fault]:
    """Yield an error for the first non-ASCII letter in a name.

    If all non-ASCII letters look like Latin letters, the error suggests the name in ASCII.
    """
    non_ascii = [
        place
        for place, character in enumerate(text)
        if not character.isascii() and not _is_control_or_invisible_character(character)
    ]
    if not non_ascii:
        return
    unlike_latin = [place for place in non_ascii if text[place] not in _LOOK_ALIKE]
    place = (unlike_latin or non_ascii)[0]
    facts = _describe_character(text[place]) | {"place": place + 1}
    if unlike_latin:
        yield Fault("non_latin_letter", facts, (place, place + 1))
        return
    facts |= {"latin": _LOOK_ALIKE[text[place]], "right": replace_lookalike_letters(text), "count": len(non_ascii)}
    yield Fault("lookalike_letter", facts, (place, place + 1))


def _is_control_or_invisible_character(character: str) -> bool:
    """Return whether a character is a line break, a control character or invisible. These have their own errors."""
    return any(re.match(pattern, character) for pattern in (_LINE_BREAK, _CONTROL, _INVISIBLE))


def replace_lookalike_letters(text: str) -> str:
    """Replace Cyrillic and Greek letters with the Latin letters that they resemble."""
    return "".join(_LOOK_ALIKE.get(character, character) for character in text)


def _describe_character(character: str) -> dict[str, Any]:
    """Return a character, its code point and its Unicode name, as values for an error message."""
    point = f"U+{ord(character):04X}"
    return {"character": character, "point": point, "name": unicodedata.name(character, point)}
