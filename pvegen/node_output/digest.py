"""The short checksum that ends a node's result file (receipt). A user can read it from a console and type it in."""

import hashlib
import re

# Sixteen characters that are hard to confuse. snippets/engine/output/receipt.runtime.sh uses the same.
ALPHABET = "2345679ACFHJKPRX"
_DIGITS = 20


def compute_short_digest(data: bytes) -> str:
    """Return the first 80 bits of the data's SHA-256 in groups of five characters, followed by a check character."""
    digits = [int(digit, 16) for digit in hashlib.sha256(data).hexdigest()[:_DIGITS]]
    letters = "".join(ALPHABET[digit] for digit in digits)
    fives = [letters[i : i + 5] for i in range(0, _DIGITS, 5)]
    return "-".join([*fives, ALPHABET[-_compute_luhn_sum(digits) % 16]])


def _compute_luhn_sum(digits: list[int]) -> int:
    """Return the Luhn sum in base 16. Every second digit is doubled, starting with the last."""
    total = 0
    for place, digit in enumerate(reversed(digits)):
        value = digit * (2 - place % 2)
        total += value // 16 + value % 16
    return total


def normalize_user_entered_checksum(text: str) -> str | None:
    """Return a typed digest in its canonical form, or None if it is mistyped. Case, spaces and hyphens are ignored."""
    letters = re.sub(r"[\s-]", "", text).upper()
    if len(letters) != _DIGITS + 1 or set(letters) - set(ALPHABET):
        return None
    digits = [ALPHABET.index(letter) for letter in letters]
    if (_compute_luhn_sum(digits[:-1]) + digits[-1]) % 16:
        return None
    return "-".join([letters[i : i + 5] for i in range(0, _DIGITS, 5)] + [letters[-1]])
