"""Encrypts a cluster's secrets in memory, for the file CLUSTER.sealed that all_nodes.sh opens.

The first line is an index of the names and versions, in clear. The rest has the construction of the copies of /etc/pve
(docs/reference/formats.md), so the nodes open both with `decrypt_copy`.
snippets/all_nodes/sealed.sh reads the text inside, and tests the key's check digit.
"""

import base64
import hashlib
import hmac
import re
import secrets
from collections.abc import Mapping
from types import ModuleType

from pvegen.messages.catalogue import make_user_error

INDEX_FORMAT = "pvegen-sealed 2"
KEY_ALPHABET = "23456789ABCDEFGHJKMNPQRSTUVWXYZ"
"""It lacks 0, 1, I, L and O, which look alike. Its size must be a prime above the key's length."""

_TEXT_FORMAT = "pvegen-secrets 1"
_KEY_LENGTH = 25  # 118 random bits, and the check digit
_GROUP_LENGTH = 5
_ROUNDS = 200_000
_BLOCK_SIZE = 16


def get_sealed_name(cluster: str) -> str:
    """Returns the name of a cluster's sealed file, which is beside its archive."""
    return f"{cluster}.sealed"


def create_key() -> str:
    """Returns a new random key."""
    return append_check_digit("".join(secrets.choice(KEY_ALPHABET) for _ in range(_KEY_LENGTH - 1)))


def append_check_digit(characters: str) -> str:
    """Completes a key, so that the sum of each character's value times its position is a multiple of 31.

    That detects any one wrong character, and any two that are swapped.
    """
    modulus = len(KEY_ALPHABET)
    total = sum(position * KEY_ALPHABET.index(character) for position, character in enumerate(characters, 1))
    return characters + KEY_ALPHABET[-total * pow(_KEY_LENGTH, -1, modulus) % modulus]


def format_key(key: str) -> str:
    """Returns the key in groups, for writing it down."""
    return "-".join(key[start : start + _GROUP_LENGTH] for start in range(0, len(key), _GROUP_LENGTH))


def seal_secrets(cluster: str, values: Mapping[str, bytes], key: str, versions: Mapping[str, int] = {}) -> bytes:
    """Returns the content of the sealed file. `values` and `versions` have a secret by its name, or by NAME/NODE."""
    index, lines = [INDEX_FORMAT], [f"{_TEXT_FORMAT} {cluster}\n"]
    for entry, value in values.items():
        version = versions.get(entry, 1)
        index.append(f"{entry}={version}")
        lines.append(f"{entry} {base64.b64encode(value).decode()} {version}\n")

    salt = secrets.token_hex(16)
    master_key = hashlib.pbkdf2_hmac("sha256", key.encode(), salt.encode(), _ROUNDS)
    cipher_key, mac_key, check = (hmac.digest(master_key, use, "sha256") for use in (b"cipher", b"mac", b"check"))
    header = f"pvegen-copy 1 {salt} {check.hex()[:16]}\n".encode()
    signed = header + _encrypt_like_openssl("".join(lines).encode(), cipher_key.hex().encode())
    return f"{' '.join(index)}\n".encode() + signed + hmac.digest(mac_key, signed, "sha256")


def read_index(data: bytes) -> dict[str, int] | None:
    """Returns the version of each entry of a sealed file, or None if it has no index, like those of 0.16.0."""
    line = data.partition(b"\n")[0].decode(errors="replace")
    if not line.startswith(INDEX_FORMAT):
        return None
    return {entry: int(version) for entry, version in re.findall(r"(\S+)=([0-9]{1,9})(?!\S)", line)}


def _encrypt_like_openssl(text: bytes, password: bytes) -> bytes:
    """Returns the output of `openssl enc -aes-256-cbc -md sha256`, which derives key and IV with EVP_BytesToKey."""
    ciphers = import_ciphers()
    salt = secrets.token_bytes(8)
    key = hashlib.sha256(password + salt).digest()
    vector = hashlib.sha256(key + password + salt).digest()[:_BLOCK_SIZE]
    padding = _BLOCK_SIZE - len(text) % _BLOCK_SIZE
    encryptor = ciphers.Cipher(ciphers.algorithms.AES(key), ciphers.modes.CBC(vector)).encryptor()
    ciphertext: bytes = encryptor.update(text + bytes([padding]) * padding) + encryptor.finalize()
    return b"Salted__" + salt + ciphertext


def import_ciphers() -> ModuleType:
    """Returns the ciphers of the optional package cryptography. Raises UserError if it is not installed."""
    try:
        from cryptography.hazmat.primitives import ciphers
    except ImportError as error:
        raise make_user_error("seal", "no_cryptography") from error
    return ciphers
