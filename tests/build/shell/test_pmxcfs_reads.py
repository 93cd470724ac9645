"""Tests that the shell's `read` gets no file below /etc/pve as its input.

`read` takes one byte at a time, and pmxcfs is mounted with direct_io, so each byte would be one request.
"""

from __future__ import annotations

import re

import pytest
from helpers.workstation import ROOT

FUNCTION = re.compile(r"(?ms)^(\w+)\(\) [{(]\n(.*?)^[})]")
# A `read` at the start of a line, and so not after a pipe.
UNPIPED_READ = re.compile(r"(?m)(?<!\|\n)^    (while |if )?(IFS=\S* )?read\b[^<\n]*$")


def find_slow_reads(code: str) -> list[str]:
    """Return the redirections from /etc/pve to `read`, to a loop or group, or to a function that reads its input."""
    code = re.sub(r"(?m)^\s*#.*", "", code)
    readers = ["read", "done", "exec"]
    for name, body in FUNCTION.findall(code):
        if UNPIPED_READ.search(body) and "done <" not in body:
            readers.append(name)
    variables = set(re.findall(r"""\b(\w+)=["']?/etc/pve/""", code))
    paths = ["/etc/pve/", *(rf"\$\{{?{name}\b" for name in variables)]
    command = rf"(\b({'|'.join(readers)})\b[^|;&<\n]*|\s\}} )"
    redirection = rf'<"?(\$\(existing "?)?({"|".join(paths)}).*'
    return [found[0] for found in re.finditer(command + redirection, code)]


@pytest.mark.parametrize(
    "code",
    [
        "read -r owner 2>/dev/null </etc/pve/priv/lock",
        'while read -r line; do :; done <"$(existing /etc/pve/user.cfg)"',
        'load() {\n    while read -r line; do :; done\n}\nconf=/etc/pve/corosync.conf\nload <"$conf"',
    ],
    ids=["command", "loop", "function and variable"],
)
def test_a_slow_read_is_found(code: str) -> None:
    assert len(find_slow_reads(code)) == 1


@pytest.mark.not_quick
def test_no_shell_code_reads_from_pmxcfs_byte_by_byte() -> None:
    files = [*ROOT.glob("snippets/**/*.sh"), *ROOT.glob("pvegen/**/*.sh")]
    assert find_slow_reads("\n".join(path.read_text("utf-8") for path in files)) == []
