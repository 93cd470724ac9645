"""The script reproduces every content of [[file]] byte for byte, and keeps text readable."""

from __future__ import annotations

import subprocess

import pytest
from helpers.runtime_support import read_chapters

from pvegen.shell.quote import format_heredoc, remove_internal_markers
from pvegen.tables.files.content import encode_content

CONTENTS = {
    "text": [b"", b"\n\n", b"END\n| a\n|\n}\n# HANDS x\n", b"$(id) `id` \\x41 \\\n\t trailing \n", "größer\n".encode()],
    "escaped_text": [
        b"a\r\nb\r\n", b"no newline", b"\\", b"\\x41\\\\x\\\r\\\n\\", b"Latin-1 \xe9\n", b"\x1b[1m\x7f\n",
        "\ufeff\u202e\u2028\ue000\ue003001122334455\U0001fae0\n".encode(),
        *(b"a" * length + "\\\r\\x41ö".encode() * 999 + b"\n" for length in range(990, 1001)), b"\\" * 3000,
    ],
    "binary": [b"\0", bytes(range(256)) * 3],
}  # fmt: skip


@pytest.mark.parametrize("kind", CONTENTS)
def test_content_is_reproduced_exactly(kind: str) -> None:
    script = "export LC_ALL=C\n" + read_chapters("host-files")
    for data in CONTENTS[kind]:
        encoded = encode_content(data)
        assert encoded.kind == kind and all(line.startswith("|") for line in encoded.text.splitlines())
        script += f"print() {{ print_{kind} {remove_internal_markers(format_heredoc(encoded.text))}\n}}\n"
        script += "print; print | is_text; printf '<%s>' $?\n"
    done = subprocess.run(["sh", "-s"], input=script.encode(), capture_output=True, check=True)
    assert done.stdout == b"".join(data + b"<%d>" % (kind == "binary") for data in CONTENTS[kind])


def test_only_unusual_characters_are_escaped() -> None:
    assert encode_content("größer \\d\r\nlast".encode()).text == "| größer \\d\\x0d\n| last\\\n"


@pytest.mark.parametrize("character", ["a", "\r", "\U0001d11e", "\U0001fae0"])
def test_no_line_is_too_long_for_gitea(character: str) -> None:
    lines = encode_content(f"{character * 20_000}\n".encode()).text.encode().split(b"\n")
    assert max(map(len, lines)) < 5000
