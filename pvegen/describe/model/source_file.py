"""The value type of keys that name a file beside the description, such as `source` in [[file]]."""

import base64
import hashlib
import re
from dataclasses import dataclass, field
from typing import Any

from pvegen.describe.model.kinds import InvalidValue, make_regex_value_type

MAX_SIZE = 1024 * 1024
MAX_TOTAL_SIZE = 4 * MAX_SIZE
"""The limit for all source files of a description, in bytes. Each node's script may contain all of them."""

# PEM and OpenPGP armour followed by data (so that a script may search for the header), PuTTY, age and WireGuard.
_PRIVATE_KEY = re.compile(
    rb"BEGIN [A-Z0-9 ]{0,30}PRIVATE KEY(?: BLOCK)? ?-{4,5}(?s:.{0,300}?)[A-Za-z0-9+/]{40}"
    rb"|PuTTY-User-Key-File-[0-9]+: "
    rb"|AGE-SECRET-KEY-1[0-9A-Z]{58}"
    rb"|(?i:PrivateKey)[ \t]{0,20}=[ \t]{0,20}[A-Za-z0-9+/]{43}="
)


@dataclass(frozen=True)
class SourceFile:
    """A file beside the description: its path relative to the description's folder, and its content."""

    path: str
    data: bytes = field(default=b"", repr=False)

    def __str__(self) -> str:
        return self.path

    @property
    def sha256(self) -> str:
        """The checksum of the content."""
        return hashlib.sha256(self.data).hexdigest()

    @property
    def label(self) -> str:
        """The path and a short checksum, which distinguish two versions of the file in a report."""
        return f"{self.path} (sha256 {self.sha256[:12]})"

    def to_record(self) -> dict[str, str]:
        """Return the file as a TOML table, from which a build can be repeated without the description's folder."""
        return {"path": self.path, "base64": base64.b64encode(self.data).decode()}

    @classmethod
    def from_record(cls, record: Any) -> SourceFile:
        """Return the file that `to_record` has stored. Raises InvalidValue if the record is damaged."""
        try:
            return cls(SOURCE_FILE.parse(record["path"]).path, base64.b64decode(record["base64"], validate=True))
        except KeyError, TypeError, ValueError:
            raise InvalidValue("invalid_source_path", value="") from None


def reject_private_key(data: bytes) -> None:
    """Raise InvalidValue if the content of a file includes a private key."""
    if _PRIVATE_KEY.search(data):
        raise InvalidValue("private_key_in_file")


# One component of a path, other than "..".
_NAME = r"(?!\.\.(?:/|$))[A-Za-z0-9_@+=,.-]{1,100}"
SOURCE_FILE = make_regex_value_type(
    "path of a file in the description's folder",
    f"{_NAME}(?:/{_NAME})*",
    error_name="invalid_source_path",
    max_length=255,
    make=lambda found: SourceFile(found[0]),
)
"""Parses only the path. The converter then reads the content."""
