"""Characters that no name, address or other text of a description can hold.

Every text lands in shell, in configuration files and in DNS, where only plain
ASCII is safe. What looks right and is not (a Cyrillic letter in a Latin name)
is told letter by letter.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

# No blank or hyphen first, no blank last, no quotes, dollar, back-tick or backslash, ASCII only.
_PLAIN = re.compile(r"(?![ -])[ !#%&(-\[\]^_a-~]*(?<! )")

# What is wrong in text for people, too.
_OF_ANY_TEXT = frozenset({"PVE120", "PVE121", "PVE126", "PVE127", "PVE128", "PVE131", "PVE132"})

# Letters that look like Latin ones. Cyrillic, then Greek.
_LOOK_ALIKE = dict(
    zip(
        "акмтсԁеԍһіјӏорԛѕԝхуАВСЕНІЈКМОРЅТХУаοναрτΑΒΕΖΗΙΚΜΝΟΡΤΥΧ",
        "akmtcdeghijlopqswxyABCEHIJKMOPSTXYaovaptABEZHIKMNOPTYX",
        strict=True,
    )
)
# Patterns that only a text with something wrong is looked through for are compiled then.
_INVISIBLE = (
    "[\u00a0\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180e\u2000-\u200f\u202a-\u202f"
    "\u205f-\u206f\u3000\u3164\ufe00-\ufe0f\ufeff\uffa0\ufff9-\ufffb\U000e0000-\U000e0fff]"
)
_LINE_BREAK = "[\n\r\v\f\x85\u2028\u2029]"
# Line breaks are told as such.
_CONTROL = "[\x00-\x09\x0e-\x1f\x7f-\x84\x86-\x9f]"


class Fault(NamedTuple):
    """What is wrong with a text: code, facts for its message, and which characters, None for all of them."""

    code: str
    facts: dict[str, Any]
    inside: tuple[int, int] | None = None


def find_character_faults(text: str) -> list[Fault]:
    """What is wrong with a text's characters, the first of each kind; the empty text is a fault too."""
    if text and _PLAIN.fullmatch(text) and "PRIVATE KEY" not in text:
        return []
    if not text:
        return [Fault("PVE132", {}, (0, 0))]
    if "PRIVATE KEY" in text:
        return [Fault("PVE131", {}, (0, len(text)))]
    found: list[Fault] = []
    for code, pattern in (("PVE121", _LINE_BREAK), ("PVE120", _CONTROL), ("PVE128", _INVISIBLE)):
        if match := re.search(pattern, text):
            found.append(Fault(code, _describe_character(match[0]) | {"place": match.start() + 1}, match.span()))
    return [*found, *_find_non_ascii_letters(text), *_find_shell_metacharacters(text)]


def find_latin1_text_faults(text: str) -> list[Fault]:
    """What is wrong with text that may have the letters of Western Europe, each of which is one byte in Latin 1."""
    return find_character_faults(re.sub("[À-ÖØ-öø-ÿ]", "a", text))


def find_free_text_faults(text: str) -> list[Fault]:
    """What is wrong with text for people, which may be in any alphabet: what cannot be seen, blanks at its ends."""
    if text and text.isprintable() and text == text.strip(" ") and not text.startswith("-"):
        return []
    found = [fault for fault in find_character_faults(text) if fault.code in _OF_ANY_TEXT]
    strange = next((i for i, c in enumerate(text) if not c.isprintable()), None)
    if strange is not None and not found:
        found.append(
            Fault("PVE128", _describe_character(text[strange]) | {"place": strange + 1}, (strange, strange + 1))
        )
    return found


def find_comment_faults(text: str) -> list[Fault]:
    """Return the faults of a comment or a person's name: free text in which no-break spaces count as spaces."""
    return find_free_text_faults(re.sub("[\u00a0\u2007\u202f]", " ", text))


def _find_shell_metacharacters(text: str) -> Iterator[Fault]:
    """What means something to a shell or a program: quotes, $, back-ticks, backslashes, blanks, a hyphen first."""
    for code, characters in (("PVE123", "$"), ("PVE124", "`"), ("PVE125", "\\"), ("PVE122", "\"'")):
        place = next((place for place, character in enumerate(text) if character in characters), None)
        if place is not None:
            yield Fault(code, {"character": text[place], "place": place + 1}, (place, place + 1))
    if text.startswith("-"):
        yield Fault("PVE126", {"value": text}, (0, 1))
    bare = text.strip(" ")
    if bare != text:
        start = 0 if text.startswith(" ") else len(text.rstrip(" "))
        end = len(text) - len(text.lstrip(" ")) if start == 0 else len(text)
        yield Fault("PVE127", {"bare": bare}, (start, end))


def _find_non_ascii_letters(text: str) -> Iterator[Fault]:
    """Letters that are not ASCII: a name with look-alikes put right, or the first that has no likeness."""
    foreign = [
        place
        for place, character in enumerate(text)
        if not character.isascii() and not _is_reported_separately(character)
    ]
    if not foreign:
        return
    strange = [place for place in foreign if text[place] not in _LOOK_ALIKE]
    place = (strange or foreign)[0]
    facts = _describe_character(text[place]) | {"place": place + 1}
    if strange:
        yield Fault("PVE130", facts, (place, place + 1))
        return
    facts |= {"latin": _LOOK_ALIKE[text[place]], "right": replace_lookalike_letters(text), "count": len(foreign)}
    yield Fault("PVE129", facts, (place, place + 1))


def _is_reported_separately(character: str) -> bool:
    """Whether it is one of those that are told as what they do rather than as letters."""
    return any(re.match(pattern, character) for pattern in (_LINE_BREAK, _CONTROL, _INVISIBLE))


def replace_lookalike_letters(text: str) -> str:
    """The text with every letter that looks like a Latin one made that."""
    return "".join(_LOOK_ALIKE.get(character, character) for character in text)


def _describe_character(character: str) -> dict[str, Any]:
    """A character for a message: itself, its number and its Unicode name."""
    import unicodedata

    point = f"U+{ord(character):04X}"
    return {"character": character, "point": point, "name": unicodedata.name(character, point)}
