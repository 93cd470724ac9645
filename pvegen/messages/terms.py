"""Looks up the terms of the manual, which `messages/<language>/terms.toml` defines."""

import re

from pvegen.messages import catalogue


def load_terms() -> dict[str, str]:
    """Returns the definition of each term, in the user's language."""
    return catalogue.load_catalogue().get_message_section("terms")


def find_term(stated: str) -> str | None:
    """Returns the term that a word names, or None. Case, a plural s, and - or _ in place of a space are ignored."""
    name = re.sub("[-_]", " ", stated.lower()).removesuffix("s")
    return name if name in load_terms() else None
