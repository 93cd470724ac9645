"""manifest.toml: manifests of released versions are read correctly, and ones that no build could write are refused."""

from __future__ import annotations

import random
import tomllib
from pathlib import Path
from typing import Any

import pytest
import tomli_w

from pvegen.compat.output.recorded_defaults import RECORDED_DEFAULTS
from pvegen.describe.derivation.views import derive_cluster_settings
from pvegen.describe.load import load_description_text
from pvegen.describe.model import kinds
from pvegen.describe.model.declarations import Table, declare_table, declare_toml_key
from pvegen.describe.model.lookup import list_tables
from pvegen.describe.parsing.converter import convert_to_description
from pvegen.document.source import Source
from pvegen.output.manifest import (
    MANIFEST,
    SUMS,
    Script,
    convert_to_plain_data,
    hash_description,
    list_built_files,
    parse_manifest,
    render_manifest,
)

FIXTURES = Path(__file__).parents[2] / "fixtures"
FIRST = (FIXTURES / "manifest-0.1.0.toml").read_text("utf-8")


@pytest.mark.parametrize("version", ["0.1.0", "0.2.0"])
def test_manifests_of_released_versions_are_read(version: str) -> None:
    text = (FIXTURES / f"manifest-{version}.toml").read_text("utf-8")
    found = parse_manifest(text)
    assert (found.cluster, found.version, found.join, found.trust) == ("trio", version, "ssh", "password")
    assert found.order == ["pve1.sh", "pve2.sh", "pve3.sh"]
    assert [(script.node, script.joins) for script in found.scripts] == [
        ("pve1", ""),
        ("pve2", "pve1"),
        ("pve3", "pve2"),
    ]
    assert list(found.digests) == ["pve1.sh", "pve2.sh", "pve3.sh", "RUNBOOK.md", "runbook.html"]
    assert all(len(digest) == 64 for digest in (found.digest, *found.digests.values()))
    assert list_built_files(text) == {MANIFEST, SUMS, *found.digests}


def test_manifest_survives_a_round_trip() -> None:
    """The description in the first release's manifest is unchanged after the current code writes and reads it."""
    first = parse_manifest(FIRST)
    assert first.stated is not None
    converted = convert_to_description(Source("x", ""), first.stated)
    assert converted.diagnostics == []
    again = parse_manifest(
        render_manifest(derive_cluster_settings(converted.description), first.digests, list(first.runbook))
    )
    assert again._replace(version=first.version, digest=first.digest, stated=None) == first._replace(stated=None)
    assert again.stated is not None and again.stated["node"] == first.stated["node"]


@pytest.mark.parametrize(
    ("old", "new", "why"),
    [
        ("format = 1\n", "format = 2\n", "format 2, expected 1"),
        ("format = 1\n", "", "it lacks format"),
        ('cluster = "trio"', 'cluster = "../trio"', "'../trio' is not a valid name"),
        ('file = "pve2.sh"', 'file = "pve1.sh"', "its file lists are inconsistent"),
        ('file = "RUNBOOK.md"', 'file = "README.md"', "its file lists are inconsistent"),
        ('node = "pve2"', 'node = "pve4"', "a script is not named after its node"),
    ],
)
def test_inconsistent_manifest_is_refused(old: str, new: str, why: str) -> None:
    assert old in FIRST
    with pytest.raises(ValueError) as refused:
        parse_manifest(FIRST.replace(old, new, 1))
    assert str(refused.value) == why


@pytest.mark.not_quick
def test_damaged_manifest_never_causes_a_crash() -> None:
    """With any value removed or replaced, parsing returns a manifest with valid names or raises ValueError."""
    chance = random.Random(1)
    refused = 0
    for _ in range(400):
        data = tomllib.loads(FIRST)
        damage_random_value(data, chance)
        text = tomli_w.dumps(data)
        list_built_files(text)
        try:
            found = parse_manifest(text)
        except ValueError:
            refused += 1
            continue
        assert all(isinstance(script, Script) and script.file == f"{script.node}.sh" for script in found.scripts)
        assert sorted(found.order) == sorted(script.file for script in found.scripts)
    assert 100 < refused < 400


def damage_random_value(data: Any, chance: random.Random) -> None:
    """Changes or removes one random value in a document."""
    while True:
        key = chance.choice(list(data) if isinstance(data, dict) else range(len(data)))
        if isinstance(data[key], dict | list) and data[key] and chance.random() < 0.6:
            data = data[key]
            continue
        if chance.random() < 0.3:
            del data[key]
        else:
            data[key] = chance.choice([0, -1, True, "", "..", "a/b", "x" * 200, [], {}, [[]], [{}], {"a": {}}])
        return


def test_new_keys_do_not_change_the_checksum_of_a_released_description() -> None:
    """pvegen finds the description of a built folder by this checksum."""
    text = 'format = 1\n[cluster]\nname = "one"\ntarget = "pve-9"\n[[node]]\nname = "pve1"\naddress = "10.0.0.1/24"\n'
    view = load_description_text("cluster.toml", text, as_baseline=True).view
    assert (
        view and hash_description(view) == "c93bc32c97309a23929ed5de85604ea9bfac2ff37e67a984441a877a7ba5d7bb"
    )  # 0.4.0


@pytest.mark.parametrize(("default", "other"), [(False, True), (14, 0), ("daily", "weekly")])
def test_a_new_key_is_recorded_only_if_it_differs_from_its_default(default: object, other: object) -> None:
    class Inner(Table):
        key = declare_toml_key(kinds.ANY_TEXT, "", applied_to="", example="", default=default)

    class Outer(Table):
        inner = declare_table(Inner, "")

    assert convert_to_plain_data(Outer(inner=Inner())) == {}
    assert convert_to_plain_data(Outer(inner=Inner(key=other))) == {"inner": {"key": other}}


def test_each_recorded_default_names_an_existing_class_and_key() -> None:
    """Renaming a class without its entry would change the checksums of existing descriptions."""
    keys = {(table.__name__, name) for _, table, _ in list_tables() for name in table.KEYS}
    recorded = {(table, name) for table, names in RECORDED_DEFAULTS.items() for name in names}
    assert recorded <= keys and len(recorded) == 28
