"""The shell and the probe read their facts from the script that each release has left on a node."""

from __future__ import annotations

import re
import subprocess
import tomllib
from pathlib import Path
from typing import Any

import pytest
import tomli_w
from helpers.import_facts_support import extend_facts, import_as_toml
from helpers.library_support import run_library, write_files
from history import RELEASED_VERSIONS, RELEASES, build_with_release
from scripts import support

import pvegen
from pvegen.describe.model.description import Description
from pvegen.probe.script import build_probe_script

pytestmark = [pytest.mark.not_quick, pytest.mark.slow]

NEWEST = "var/lib/pvegen/alone/newest.sh"
NODE = """format = 3
cluster = { name = "alone", target = "pve-9", domain = "example.org" }
node = [{ name = "pve1", address = "10.0.0.251/24" }]
"""
NETWORK = '[network]\nnic = "eth0"\ngateway = "10.0.0.1"\n'
# The minor version that has introduced each table, and the facts that the probe reads from its script.
TABLES = [
    (6, '[ssh]\nroot_login = "prohibit-password"\n', ["applied-root-login prohibit-password"]),
    (3, '[[user]]\nname = "anna@pve"\n', []),
    (3, '[watch]\nevery = "daily"\npatience = 7\ntextfiles = "/srv/m"\n',
     ["watch every daily", "watch patience 7", "watch textfiles /srv/m"]),
    (9, '[copies]\nstorage = "nas"\nevery = "daily"\nkeep = 3\n', ["copies every daily", "copies keep 3", "copies storage nas"]),
    (12, '[kernel]\npin = "6.14"\n', ["kernel-pin 6.14"]),
]  # fmt: skip
# Earlier scripts have left no copy on the node.
RELEASES_WITH_COPY = RELEASES[RELEASES.index("9929fbd0") :]
VERSIONS = {commit: int(RELEASED_VERSIONS[commit].split(".")[1]) for commit in RELEASES_WITH_COPY}
VERSIONS["current"] = max(VERSIONS.values()) + 1


def build_script(release: str, description: str) -> str:
    return (support.build(description) if release == "current" else build_with_release(release, description))["pve1"]


def run_probe(root: Path, commands: str) -> list[str]:
    probe = build_probe_script().removesuffix("main\n").replace("/var/lib/pvegen/", f"{root}/var/lib/pvegen/")
    done = subprocess.run(["sh", "-s"], input=probe + commands, capture_output=True, text=True, check=True)
    return done.stdout.splitlines()


@pytest.mark.ci("current", "0b56c44a")
@pytest.mark.parametrize("release", VERSIONS)
def test_the_facts_are_read_from_the_script_of_each_release(tmp_path: Path, release: str) -> None:
    version = VERSIONS[release]
    tables = [(text, facts) for first, text, facts in TABLES if first <= version]
    text = build_script(release, NODE + NETWORK + "".join(text for text, _ in tables))
    script = write_files(tmp_path, {NEWEST: text}) / NEWEST

    def answers(command: str) -> bool:
        return run_library(f"if {command}; then echo yes; fi") == ["yes"]

    expected = sorted(fact for _, facts in tables for fact in facts)
    keywords = "applied-root-login kernel-pin watch copies"
    assert sorted(run_probe(tmp_path, f'for one in {keywords}; do print_applied_settings "$one"; done')) == expected

    objects = run_library(f"list_script_objects {script}")
    assert ("user/anna@pve" in objects) == (version >= 6)
    assert run_probe(tmp_path, "list_applied_objects; :") == objects
    assert run_library(f"get_script_copy_limit {script}") == (["3"] if version >= 9 else [])
    assert answers(f"has_realm_user_record {script}") == (version >= 8)
    assert answers(f"has_format_3_mark {script}") == (9 <= version <= 14)
    assert answers(f"has_network_code {script}")
    assert answers(f'eval "$(format_chapter_test {script} watch)"')
    assert answers(f'eval "$(format_chapter_test {script} copy)"') == (version >= 9)
    [digest] = re.findall(r"(?m)^digest='?(\w+)", text)
    assert answers(f"has_script_digest {script} {digest}")
    assert not answers(f"has_script_digest {script} {digest[:-1]}")


def list_tables_read_from_the_script() -> list[str]:
    sources = (path.read_text("utf-8") for path in Path(pvegen.__file__).parent.glob("tables/*/probe*.py"))
    return sorted(name for text in sources for name in re.findall(r'import_script_settings\(\s*\w+,\s*"(\w+)"', text))


def test_every_key_of_a_table_that_only_the_script_stores_is_imported(tmp_path: Path) -> None:
    """A new key needs a pattern in applied_script.sh. Otherwise an import silently returns it to its default."""
    names = list_tables_read_from_the_script()
    assert {"copies", "watch"} <= set(names)
    described = {}
    for name in names:
        table: Any = Description.KEYS[name].kind
        described[name] = {key: declared.parse_example() for key, declared in table.KEYS.items()}

    write_files(tmp_path, {NEWEST: build_script("current", NODE + tomli_w.dumps(described))})
    facts = run_probe(tmp_path, "".join(f"print_{name}\n" for name in names))
    storage = ["storage nfs: nas", "storage server 10.0.0.9", "storage export /srv", "storage content backup"]
    imported = tomllib.loads(import_as_toml(extend_facts(*storage, *facts)))
    assert {name: imported.get(name) for name in names} == described


@pytest.mark.ci("current")
@pytest.mark.parametrize("release", [release for release, version in VERSIONS.items() if version >= 6])
def test_a_script_without_interfaces_has_no_network_code(tmp_path: Path, release: str) -> None:
    script = write_files(tmp_path, {NEWEST: build_script(release, NODE)}) / NEWEST
    assert run_library(f"has_network_code {script} || echo no") == ["no"]
