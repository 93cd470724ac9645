"""Reads a report in memory, as untrusted input. This tar archive carries the results of air-gapped nodes.

all_nodes.sh writes it after running a command on all nodes from one console. Its first member, "report", has lines "KEY
VALUE" about the run. The extension of each other member says what it contains: a script's result (.receipt), its
pending changes (.plan), a node's configuration (.facts) or its APT state (.packages).
"""

import re
import tarfile
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Literal, NamedTuple

from pvegen.messages import catalogue
from pvegen.output.manifest import NAME

FileKind = Literal["receipt", "plan", "facts", "packages"]

MAX_SIZE = 64 << 20
_HEADER_FILE = "report"
# A tar archive starts with the name of its first member, and ends with two empty blocks.
_START = f"{_HEADER_FILE}\0".encode()
_END = bytes(2 * tarfile.BLOCKSIZE)
_COMMIT_ID = re.compile("[0-9a-f]{40,64}")

_make_error = partial(catalogue.make_user_error, "cluster_report")


class ClusterReport(NamedTuple):
    """One run of all_nodes.sh.

    - `source`: the report's file name.
    - `call`: the command, such as "update".
    - `node`, `ended`: the node on which the command was started, and the end of the run by that node's clock.
    - `commit`: the git commit that the signature of the scripts' bundle names, or "".
    - `lacks_launcher`: whether that node is known to lack the command pvegen-bundle, as before its first apply.
    """

    source: str
    call: str
    node: str
    ended: datetime
    files: dict[str, bytes]
    commit: str = ""
    lacks_launcher: bool = False

    def format_heading(self) -> str:
        """Returns the line that says where and when the report was written."""
        time = self.ended.strftime("%Y-%m-%d %H:%M UTC")
        key = "heading_with_commit" if self.commit else "heading"
        return catalogue.format_message(
            "cluster_report", key, path=self.source, call=self.call, node=self.node, time=time, commit=self.commit[:12]
        )

    def list_files(self, kind: FileKind) -> list[tuple[str, bytes]]:
        """Returns the files of one kind, each with its name for messages. Raises UserError if there is none."""
        files = [(f"{self.source}:{name}", data) for name, data in self.files.items() if name.endswith(f".{kind}")]
        if not files and self.call == "update" and kind in ("receipt", "plan"):
            raise _make_error("only_for_medium", path=self.source)
        if not files:
            raise _make_error(f"no_{kind}", path=self.source)
        return files


def load_report(path: Path) -> ClusterReport | None:
    """Returns the report in a file, or None for any other file, which its own reader then opens.

    Raises UserError if it is a report that cannot be used.
    """
    try:
        # A pipe could not be read a second time.
        if not path.is_file():
            return None
        with path.open("rb") as stream:
            data = stream.read(MAX_SIZE + 1)
    except OSError:
        return None
    if not data.startswith(_START):
        return None
    return parse_report(str(path), data)


def parse_report(source: str, data: bytes) -> ClusterReport:
    """Parses the bytes of a report. Any invalid input raises UserError."""
    if len(data) > MAX_SIZE:
        raise _make_error("too_large", path=source, size=MAX_SIZE >> 20)
    try:
        files = _unpack(data)
        header_text = files.pop(_HEADER_FILE).decode("ascii")
        header = dict(re.findall(rf"(?m)^(?P<key>\S+) (?P<value>{NAME.pattern})", header_text))
        if int(header["pvegen-report"]) > 1:
            raise _make_error("newer", path=source)
        ended = datetime.fromtimestamp(int(header["ended"]), UTC)
        commit = header["commit"] if _COMMIT_ID.fullmatch(header.get("commit", "")) else ""
        lacks_launcher = header.get("launcher") == "missing"
        return ClusterReport(source, header["call"], header["node"], ended, files, commit, lacks_launcher)
    except tarfile.TarError, KeyError, ValueError, OverflowError, OSError:
        raise _make_error("damaged", path=source) from None


def _unpack(data: bytes) -> dict[str, bytes]:
    """Returns the members of a flat archive. `tarfile.open` would silently stop at a damaged or missing header."""
    files: dict[str, bytes] = {}
    offset = 0
    while not data.startswith(_END, offset):
        start = offset + tarfile.BLOCKSIZE
        member = tarfile.TarInfo.frombuf(data[offset:start], "ascii", "strict")
        is_plain_file = member.type == tarfile.REGTYPE and member.size >= 0
        if not is_plain_file or not NAME.fullmatch(member.name) or member.name in files:
            raise ValueError(member.name)
        files[member.name] = data[start : start + member.size]
        padding = -member.size % tarfile.BLOCKSIZE
        offset = start + member.size + padding
    return files
