"""classify_apt_sources recognizes repositories by their suite and address."""

from __future__ import annotations

import random

import pytest
from helpers.awk_support import AWKS
from helpers.library_support import run_library

# Each entry of sources.list is followed by its kind, release and age on a node with Debian 13.
DEBIAN = {
    "http://10.0.0.9/any/path/ trixie main local": "system trixie same",
    "http://10.0.0.9/any/path trixie-updates main": "system trixie same",
    "http://10.0.0.9/any/path bookworm contrib": "system bookworm older",
    "http://10.0.0.9/any/path stable main": "system",
    "http://10.0.0.9/backports forky-backports main": "system forky newer",
    "http://ftp.debian.example/debian trixie main": "system trixie same",
    "http://10.0.0.9/fixes trixie-security main": "security trixie same",
    "http://10.0.0.9/fixes buster/updates main": "security buster older",
    "http://10.0.0.9/pve bookworm pve-no-subscription": "proxmox bookworm older",
    "http://10.0.0.9/ceph-squid trixie enterprise": "ceph trixie same",
    "file:///media/ceph-umbrella/2027-01-01 trixie enterprise": "ceph trixie same",
    "file:///media/ceph-squid/2026-12-01 trixie enterprise": "ceph trixie same",
    "http://ceph-mirror trixie main": "trixie same",
    "https://vendor.example.org/debian stable main": "",
    "https://vendor.example.org/debian trixie main": "trixie same",
    "https://other.example.org/debian tool-updates main": "",
    "https://other.example.org/flat ./": "",
}
WITHOUT_UPDATES = {
    "http://mirror.example.org/debian trixie main contrib": "system trixie same",
    "https://vendor.example.org/debian stable main": "",
    "https://other.example.org/debian trixie main extras": "trixie same",
    "https://other.example.org/linux/debian trixie main": "trixie same",
}
SNAPSHOTS = {
    "file:///media/debian_trixie_main/2026-12-01T08:00:00Z trixie main contrib": "system trixie same",
    "file:///media/debian_trixie_security/2026-12-01T08:00:00Z trixie-security main": "security trixie same",
    "https://vendor.example.org/debian trixie main": "trixie same",
}
ALT = {
    "http://10.0.0.9/alt p10/branch/x86_64 classic": "system p10 same",
    "http://10.0.0.9/alt/p9/branch noarch classic": "system p9 older",
    "http://10.0.0.9/alt Sisyphus/noarch classic": "Sisyphus newer",
    "http://vendor.example.org/p11/branch x86_64 vendor": "p11 newer",
    "file:/media/alt x86_64 classic": "",
}


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("release", "entries"), [("trixie", DEBIAN), ("trixie", WITHOUT_UPDATES), ("trixie", SNAPSHOTS), ("p10", ALT)]
)
def test_entries_are_classified_in_any_order(release: str, entries: dict[str, str], awk: str) -> None:
    for seed in range(3):
        lines = random.Random(seed).sample(list(entries), len(entries))
        text = "".join(f"deb {line}\n" for line in lines)
        records = run_library(f"list_apt_entries a.list | classify_apt_sources {release}", text, awk=awk)
        found = [" ".join(filter(None, record.split("\t")[7:])) for record in records]
        assert dict(zip(lines, found, strict=True)) == entries


def test_a_stanza_has_a_record_for_each_uri_and_suite() -> None:
    stanza = "Types: deb\nURIs: http://a/ http://b\nSuites: new new-updates\nComponents: main\n"
    assert run_library("list_apt_entries a.sources | classify_apt_sources new", stanza) == [
        f"a.sources\t1\t4\tdeb\t{uri}\t{suite}\tmain\tsystem\tnew\tsame"
        for uri in ("http://a", "http://b")
        for suite in ("new", "new-updates")
    ]
