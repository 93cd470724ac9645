"""Helpers that test_import_facts.py shares with other tests."""

from __future__ import annotations

from pvegen.describe.writing import commented_toml
from pvegen.probe.cluster import import_cluster
from pvegen.probe.facts import parse_facts
from pvegen.targets import get_builtin_targets

FACTS = """\
pvegen-facts 1
user 0
node pve1
release /etc/debian_version 13.1
pve 9.0.10
timezone Europe/Moscow
domain example.org
link eno1 kind nic
link eno1 mac 52:54:00:00:00:01
link eno1 driver e1000e
link eno1 carrier 1
link eno1 master vmbr0
link vmbr0 kind bridge
link vmbr0 vlan-aware 0
address vmbr0 10.0.0.11/24 static
address vmbr0 2001:db8::5/64 dynamic
route default 10.0.0.1 vmbr0
configured vmbr0 method static
host 10.0.0.11 pve1.example.org pve1
end
"""


def import_as_toml(*texts: str) -> str:
    return commented_toml.dump_commented_toml(
        *import_cluster([parse_facts("x", text.encode()) for text in texts], get_builtin_targets())
    )


def extend_facts(*lines: str) -> str:
    return FACTS.replace("end\n", "".join(f"{line}\n" for line in lines) + "end\n")
