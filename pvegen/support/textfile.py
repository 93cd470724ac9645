"""Reads the files that users write or copy, also if Notepad or PowerShell has saved them."""

import errno
import os

import webencodings

MAX_SIZE = 64 << 20
"""No file of a build is nearly this large, in bytes."""
MAX_KEY_SIZE = 1 << 20
"""The limit for a file with keys or passwords, in bytes."""


def decode_text(data: bytes) -> str:
    """Decodes UTF-8, or UTF-16 with a byte order mark, and converts CRLF to LF. Raises UnicodeDecodeError."""
    text: str = webencodings.decode(data, "utf-8", "strict")[0]
    return text.replace("\r\n", "\n")


def normalize_text_bytes(data: bytes) -> bytes:
    """Converts a file that stays bytes, such as a plan, to UTF-8 with LF. Other bytes than text are left unchanged."""
    try:
        return decode_text(data).encode()
    except UnicodeDecodeError:
        return data


def read_limited(path: str | os.PathLike[str], limit: int = MAX_SIZE) -> bytes:
    """Reads a file. Raises OSError, also if it has more than `limit` bytes."""
    with open(path, "rb") as stream:
        data = stream.read(limit + 1)
    if len(data) > limit:
        raise OSError(errno.EFBIG, os.strerror(errno.EFBIG), os.fspath(path))
    return data


def read_text_file(path: str, limit: int = MAX_SIZE) -> str:
    """Reads a user's text file. Raises OSError, or ValueError if the file is not text."""
    return decode_text(read_limited(path, limit))


def encode_like(original: bytes, text: str) -> bytes:
    """Encodes an edited result of `decode_text` as UTF-8, with the first line ending of the original."""
    first_line = webencodings.decode(original, "utf-8", "strict")[0].partition("\n")[0]
    return (text.replace("\n", "\r\n") if first_line.endswith("\r") else text).encode()
