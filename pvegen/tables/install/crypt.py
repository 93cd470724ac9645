"""Computes sha512crypt password hashes (see crypt(5)). Python 3.13 removed its `crypt` module."""

import re
import secrets
from hashlib import sha512

_DIGITS = "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
_ROUNDS = 5000
# The hash types that Debian 12 and later accept: yescrypt, bcrypt, sha512crypt and sha256crypt.
_HASH = re.compile(r"\$(?:y|gy|7|2[aby]|6|5)\$[./A-Za-z0-9$=,]{20,}")


def is_password_hash(text: str) -> bool:
    """Returns whether a string is a password hash in a format that the nodes accept."""
    return _HASH.fullmatch(text) is not None


def hash_password(password: str, salt: str = "") -> str:
    """Hashes a password as specified in "Unix crypt using SHA-256 and SHA-512". The default salt is random."""
    salt = salt or "".join(secrets.choice(_DIGITS) for _ in range(16))
    key, salt_bytes = password.encode(), salt.encode()

    # The specification's digests B and A. Each bit of the key's length adds one of two inputs.
    alternate = sha512(key + salt_bytes + key).digest()
    first = sha512(key + salt_bytes + _repeat_to_length(alternate, len(key)))
    length = len(key)
    while length:
        first.update(alternate if length & 1 else key)
        length >>= 1
    digest = first.digest()

    # Its byte sequences P and S.
    key_sequence = _repeat_to_length(sha512(key * len(key)).digest(), len(key))
    salt_sequence = _repeat_to_length(sha512(salt_bytes * (16 + digest[0])).digest(), len(salt_bytes))

    for number in range(_ROUNDS):
        odd = number % 2
        parts = [
            key_sequence if odd else digest,
            salt_sequence if number % 3 else b"",
            key_sequence if number % 7 else b"",
            digest if odd else key_sequence,
        ]
        digest = sha512(b"".join(parts)).digest()
    return f"$6${salt}${_encode_digest(digest)}"


def _repeat_to_length(digest: bytes, length: int) -> bytes:
    return (digest * (length // len(digest) + 1))[:length]


def _encode_digest(digest: bytes) -> str:
    """Encodes a 64-byte digest as 86 characters. Every three bytes that are 21 apart become four characters."""
    text = ""
    high, middle, low = 0, 21, 42
    for _ in range(21):
        text += _encode_base64_digits(digest[high] << 16 | digest[middle] << 8 | digest[low], count=4)
        high, middle, low = middle + 1, low + 1, high + 1
    return text + _encode_base64_digits(digest[63], count=2)


def _encode_base64_digits(value: int, *, count: int) -> str:
    return "".join(_DIGITS[(value >> (6 * place)) & 63] for place in range(count))
