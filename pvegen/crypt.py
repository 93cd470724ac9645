"""Hashes of passwords as Linux keeps them: crypt(5), sha512crypt. Python has no module for it any more."""

from __future__ import annotations

import re
import secrets
from hashlib import sha512

_DIGITS = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
_ROUNDS = 5000
# yescrypt, bcrypt, sha512crypt, sha256crypt: what Debian 12 and later let in.
_HASH = re.compile(r"\$(?:y|gy|7|2[aby]|6|5)\$[./A-Za-z0-9$=,]{20,}")


def is_password_hash(text: str) -> bool:
    """Whether a text is a hash that a node can compare a password with."""
    return _HASH.fullmatch(text) is not None


def hash_password(password: str, salt: str = "") -> str:
    """The hash of a password, by the steps of "Unix crypt using SHA-256 and SHA-512"; salt: a new one if ""."""
    salt = salt or "".join(secrets.choice(_DIGITS) for _ in range(16))
    word, grain = password.encode(), salt.encode()
    other = sha512(word + grain + word).digest()
    first = sha512(word + grain + _repeat_to_length(other, len(word)))
    length = len(word)
    while length:
        first.update(other if length & 1 else word)
        length >>= 1
    digest = first.digest()
    words = _repeat_to_length(sha512(word * len(word)).digest(), len(word))
    grains = _repeat_to_length(sha512(grain * (16 + digest[0])).digest(), len(grain))
    for number in range(_ROUNDS):
        odd = number % 2
        parts = [words if odd else digest, grains if number % 3 else b"", words if number % 7 else b""]
        digest = sha512(b"".join([*parts, digest if odd else words])).digest()
    return f"$6${salt}${_encode_digest(digest)}"


def _repeat_to_length(digest: bytes, length: int) -> bytes:
    return (digest * (length // len(digest) + 1))[:length]


def _encode_digest(digest: bytes) -> str:
    """64 bytes as 86 letters: three bytes that are 21 apart are four letters."""
    text, (a, b, c) = "", (0, 21, 42)
    for _ in range(21):
        text += _encode_base64_digits(digest[a] << 16 | digest[b] << 8 | digest[c], 4)
        a, b, c = b + 1, c + 1, a + 1
    return text + _encode_base64_digits(digest[63], 2)


def _encode_base64_digits(value: int, count: int) -> str:
    return "".join(_DIGITS[value >> 6 * place & 63] for place in range(count))
