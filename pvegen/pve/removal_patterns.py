"""The patterns of `except` in `[exclusive]`: object names from plans, in which only `*` is special.

A pattern such as "user/*@pve" protects the matching objects from removal. A "host kind" is a Linux account or one of
root's SSH keys, such as "account/anna". The node's shell matches those names, which restricts their patterns.
"""

import re
from collections.abc import Iterable

from pvegen.pve.removal import MEMBERSHIP, RemovalKind, load_removal_kinds
from pvegen.pve.text import escape_non_ascii

# The characters that the placeholders of a kind's form cannot contain. All other placeholders exclude ":" and "/".
_EXCLUDED_CHARACTERS = {"PATH": ":", "POOL": ":", "NETWORK": "/", "JOB": "/", "KEY": ""}


def matches_any_pattern(name: str, patterns: Iterable[str]) -> bool:
    """Return whether one of the patterns matches an object's name. `*` matches any text, including "/" and ":"."""
    for pattern in patterns:
        literals = escape_non_ascii(pattern).split("*")
        if re.fullmatch(".*".join(map(re.escape, literals)), name):
            return True
    return False


def list_kinds_for_pattern(pattern: str) -> list[RemovalKind]:
    """Return the kinds of objects whose names the pattern can match."""
    return [kind for kind in (*load_removal_kinds().values(), MEMBERSHIP) if _can_match(pattern, kind)]


def can_match_host_kind(pattern: str, kind: RemovalKind) -> bool:
    """Return whether the pattern can match an account or a key, and is safe as a pattern of the shell."""
    return pattern == make_host_pattern(pattern) and _can_match(pattern, kind)


def make_host_pattern(name: str) -> str:
    """Return a pattern that matches this account or key. `*` replaces what is not safe in a pattern of the shell."""
    return re.sub(r"[^\w.@+:,/*-]+", "*", name, flags=re.ASCII)


def make_object_pattern(name: str) -> str:
    """Return a pattern that matches this object. `*` replaces the characters that a description cannot contain."""
    return re.sub(r"[^\w.@+:,/*!%=-]+", "*", name, flags=re.ASCII)


def _can_match(pattern: str, kind: RemovalKind) -> bool:
    """Return whether some name of this kind matches the pattern.

    A name consists of the kind's prefix and form, such as "member/" and "GROUP:USER@REALM".
    """
    # Each part is one literal character, or a placeholder in capitals.
    parts = [*kind.prefix, *re.findall("[A-Z]+|.", kind.form)]
    # The pairs (position in the pattern, position in the form) up to which both can match the same text.
    reached = {(0, 0)}
    for at in range(len(pattern) + 1):
        character = pattern[at : at + 1]
        for index, part in enumerate([*parts, ""]):
            if (at, index) not in reached:
                continue
            if character == "*":
                reached.add((at + 1, index))  # the star ends
                reached.add((at, index + 1))  # the star covers the part
            if part.isupper():
                reached.add((at, index + 1))  # the placeholder ends
                if character not in _EXCLUDED_CHARACTERS.get(part, ":/"):
                    reached.add((at + 1, index))  # the placeholder covers the character
            elif character == part:
                reached.add((at + 1, index + 1))
    return (len(pattern), len(parts)) in reached
