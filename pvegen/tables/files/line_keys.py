"""Compares a key of `lines` with its own new line, by the rule that line_matches.awk applies on a node.

In `lines = { "UMASK" = "UMASK 027" }` of a [[file]], the key is the start of the line that the value replaces.
"""

import re

# The indentation and an optional "#", ";" or "//", such as the "# " of "# Port 22".
_COMMENT_SIGN = re.compile(r"[ \t]*(?:(?:[#;]+|//)[ \t]*(?=.))?")
_REGEX_SYNTAX = r"\\s|\[\[:\w+:\]\]|[^\w/]"
_NAME_CHARACTER = r"[\w/-]|\\\.|\.(?![*+])"
# The first name in a regular expression such as "^#?\s*net\.ipv4\s*=".
_NAME_IN_PATTERN = re.compile(f"(?:{_REGEX_SYNTAX})*(?P<name>(?:{_NAME_CHARACTER})*)")


def matches_key(line: str, key: str) -> bool:
    """Return whether the key would select the line, or the setting that the line comments out."""
    text, start = _uncomment(line), _uncomment(key)
    if text.startswith(start):
        return True

    prefixes = [_squeeze(start)]
    if start.endswith((" ", "\t")):
        # The key "name " also selects "name=value".
        prefixes.append(_squeeze(f"{start}="))
    return _squeeze(text).startswith(tuple(prefixes))


def correct_entry(key: str, line: str) -> tuple[str, str]:
    """Return the key and the line that were probably meant by a line that does not match its key."""
    # The key may have been meant as a regular expression.
    pattern = _NAME_IN_PATTERN.match(key) if key.startswith("^") else None
    if pattern and pattern["name"]:
        key = pattern["name"].replace("\\", "")
        if matches_key(line, key):
            return key, line

    # The key may include the old value, as in "UMASK 022" = "UMASK 027".
    start = _uncomment(key)
    prefixes = [start[: separator.end()] for separator in re.finditer(r"[ \t=:]", start)]
    shared_prefixes = [prefix for prefix in prefixes if _uncomment(line).startswith(prefix)]
    if shared_prefixes:
        comment_sign = key.removesuffix(start)
        return comment_sign + shared_prefixes[-1].rstrip(), line

    # Otherwise the line is only the value, as in "UMASK" = "027".
    return key, start + _choose_separator(start) + line


def _choose_separator(start: str) -> str:
    """Return the text between a key and a bare value."""
    if start.endswith((" =", ":")):
        return " "
    return "" if start.endswith(("=", " ", "\t")) else " = "


def _uncomment(text: str) -> str:
    return _COMMENT_SIGN.sub("", text, count=1)


def _squeeze(text: str) -> str:
    """Reduce each run of blanks to one space, and remove those around "=" and ":"."""
    return re.sub(" ?([=:]) ?", r"\1", re.sub(r"[ \t]+", " ", text))
