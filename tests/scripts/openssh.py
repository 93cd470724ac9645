"""Installs other OpenSSH releases in a sandbox, so that they evaluate the node's sshd and ssh configuration.

.ci/install unpacks the packages of other Debian suites into .debian. They only answer queries (-T, -t, -G, -V). The
running daemon remains the machine's own, because it matches the machine's libraries.
"""

from __future__ import annotations

import functools
import re
import subprocess
from pathlib import Path

from sandbox import Sandbox
from sandbox.requirements import require
from sandbox.systems import UNPACKED

HOME = "/usr/lib/openssh-other"
VERSIONS = {"bullseye": "OpenSSH_8.4p1", "bookworm": "OpenSSH_9.2p1", "trixie": "OpenSSH_10."}
"""{suite: the start of its `ssh -V` output}. bookworm is the machine's own suite."""
_WRAPPER = """#!/bin/sh
for word in "$@"; do
    case $word in
        -T | -t | -G | -V) exec {home}/ld.so --library-path {home} {home}/{name} "$@" ;;
    esac
done
exec {home}/own-{name} "$@"
"""
_BEFORE_8_2 = r"""#!/usr/bin/python3
# Debian's sshd with the rules of OpenSSH before 8.2 that matter here: it knows no Include, and (7.9, in Debian 10)
# where there is a Match block -T says nothing without a connection to say it for.
import os, re, sys

words = sys.argv[1:]
path = words[words.index("-f") + 1] if "-f" in words else "{folder}/sshd_config"
with open(path, errors="replace") as file:
    bad = [n for n, line in enumerate(file, 1) if re.match(r"[ \t]*include([ \t=\"]|$)", line, re.I)]
for number in bad:
    print(f"{{path}}: line {{number}}: Bad configuration option: Include", file=sys.stderr)
if bad:
    print(f"{{path}}: terminating, {{len(bad)}} bad configuration options", file=sys.stderr)
    sys.exit(255)
with open(path, errors="replace") as file:
    asked = [word for word in re.findall(r"^[ \t]*match[ \t]+(\w+)", file.read(), re.I | re.M) if word.lower() != "all"]
if "-T" in words and "-C" not in words and asked:
    print(f"'Match {{asked[0]}}' in configuration but '{{asked[0].lower()}}' not in connection test specification.", file=sys.stderr)
    sys.exit(255)
os.execv("{home}/own-sshd", ["{home}/own-sshd", *words])
"""


BEFORE_8_2 = ("alt-p8", "alt-p8-pve5", "alt-p9", "pve-6")
"""The targets whose OpenSSH is older than 8.2 (Debian 10 has 7.9; ALT's branch p9 dates from 2019)."""
NEAREST = {"alt-p10": "bullseye", "alt-p11": "bookworm", "pve-7": "bullseye", "pve-8": "bookworm", "pve-9": "trixie"}
"""{target: the suite with the same OpenSSH (for Proxmox VE) or the closest one (for ALT)}."""
ONE_TARGET_PER_SUITE = ("alt-p10", "alt-p11", "pve-9")
"""One target for each of those suites."""


def install_nearest(box: Sandbox, target: str, folder: str) -> None:
    """Installs the OpenSSH release that is closest to the target's. folder is its configuration directory."""
    if target in NEAREST:
        install_suite(box, NEAREST[target])
    else:
        install_mock_before_8_2(box, folder)


def install_suite(box: Sandbox, suite: str) -> None:
    """Installs sshd and ssh of a Debian suite on a node. Skips the test if the suite is not unpacked."""
    if suite != "bookworm":
        root = UNPACKED / f"openssh-{suite}"
        reason = f"OpenSSH of {suite} has to be unpacked, as .ci/install does it: there is no {root}"
        require(f"tests of OpenSSH of {suite}", None if root.exists() else reason)
        for name, content in _read_files(root).items():
            box.put(f"{HOME}/{name}", content, 0o755)
        for name, path in _find_programs(box).items():
            _replace(box, path, f"{HOME}/own-{name}", _WRAPPER.format(home=HOME, name=name))
    assert VERSIONS[suite] in box.run("ssh -V").stderr


def install_mock_before_8_2(box: Sandbox, folder: str) -> None:
    """Makes sshd reject Include, which is new in the release notes of OpenSSH 8.2, and require -C with -T, as 7.9
    does.

    This is a mock, because no such sshd is available here. folder is the directory of sshd_config.
    """
    path = _find_programs(box)["sshd"]
    _replace(box, path, f"{HOME}/own-sshd", _BEFORE_8_2.format(home=HOME, folder=folder))


def _replace(box: Sandbox, path: str, own: str, wrapper: str) -> None:
    """Replaces a program with a wrapper and keeps the original at OWN. A running program cannot be overwritten."""
    box.put(own, box.root.read(path), 0o755)
    box.put(f"{path}.new", wrapper, 0o755)
    box.run(["mv", "-f", f"{path}.new", path]).check()


def _find_programs(box: Sandbox) -> dict[str, str]:
    return {name: box.run(f"readlink -f $(command -v {name})").check().stdout.strip() for name in ("sshd", "ssh")}


@functools.cache
def _read_files(root: Path) -> dict[str, bytes]:
    """Returns {name: content} of a suite's sshd and ssh, their libraries and the dynamic loader."""
    places = [root / "lib/x86_64-linux-gnu", root / "usr/lib/x86_64-linux-gnu"]
    loader = next(place / "ld-linux-x86-64.so.2" for place in places if (place / "ld-linux-x86-64.so.2").exists())
    path = ":".join(map(str, places))
    found = {"ld.so": loader.read_bytes()}
    for name in ("usr/sbin/sshd", "usr/bin/ssh"):
        found[Path(name).name] = (root / name).read_bytes()
        listed = subprocess.run(
            [str(loader), "--library-path", path, "--list", str(root / name)],
            capture_output=True,
            text=True,
            check=True,
        ).stdout
        found |= {
            library: Path(file).read_bytes() for library, file in re.findall(r"^\s*(\S+\.so\S*) => (\S+)", listed, re.M)
        }
    # The C library of bullseye loads this module at run time to look up the user and the home directory.
    for file in (file for place in places for file in place.glob("libnss_files.so.2")):
        found[file.name] = file.read_bytes()
    return found
