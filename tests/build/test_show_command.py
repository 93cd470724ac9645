"""What `pvegen show` prints is a description again, and builds the same scripts."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.describe import load as description
from pvegen.describe.derivation.views import View
from pvegen.describe.writing import commented_toml
from pvegen.describe.writing.expanded import expand_description
from pvegen.diagnostic import Diagnostic

ALL = [*workstation.EXAMPLES, *workstation.FIXTURES]


def _text(view: View) -> str:
    made = expand_description(view)
    return commented_toml.dump_commented_toml(made.data, made.notes)


def _codes(mistakes: list[Diagnostic]) -> set[str]:
    return {mistake.code for mistake in mistakes}


@pytest.mark.parametrize("path", ALL, ids=lambda path: path.stem)
def test_it_builds_the_same_scripts(path: Path, tmp_path: Path) -> None:
    view = workstation.view(path)
    assert workstation.rendered(workstation.view_of(_text(view), tmp_path)) == workstation.rendered(view)


@pytest.mark.parametrize("path", ALL, ids=lambda path: path.stem)
def test_it_has_the_mistakes_of_the_original_and_no_others(path: Path, tmp_path: Path) -> None:
    loaded = description.load_description(path)
    assert loaded.view is not None
    copy = tmp_path / "copy.toml"
    copy.write_text(_text(loaded.view), "utf-8")
    assert _codes(description.load_description(copy).mistakes) == _codes(loaded.mistakes)


@pytest.mark.parametrize("path", ALL, ids=lambda path: path.stem)
def test_what_is_shown_of_it_is_the_same(path: Path, tmp_path: Path) -> None:
    text = _text(workstation.view(path))
    assert _text(workstation.view_of(text, tmp_path)) == text


def test_what_is_derived_stands_in_keys() -> None:
    second = tomllib.loads(_text(workstation.view(workstation.ROOT / "examples" / "trio.toml")))["node"][1]
    wanted = {"joins": "pve1", "bridge_name": "vmbr0", "gateway": "10.20.0.1", "hosts_address": "10.20.0.12"}
    assert {key: second[key] for key in wanted} == wanted
    # What nobody states of a bond is left as it is.
    assert "miimon" not in second["bond"][0]
    assert [nic["name"] for nic in second["interface"]] == ["eno3", "eno1", "eno2"]


def test_what_nobody_states_of_the_cluster_is_not_shown(tmp_path: Path) -> None:
    """Stated, it would be compared and changed."""
    text = (workstation.ROOT / "examples" / "company.toml").read_text("utf-8")
    made = expand_description(workstation.view_of(text, tmp_path)).data
    stated = tomllib.loads(text)
    assert made["datacenter"] == stated["datacenter"]
    assert [storage.keys() for storage in made["storage"]] == [storage.keys() for storage in stated["storage"]]
    assert "compress" not in made["backup"][0]


def test_what_is_not_described_is_left_as_it_is(tmp_path: Path) -> None:
    """Programs know [time] as a table that is always there; a time zone that nobody has stated is none."""
    text = (workstation.ROOT / "examples" / "mypve.toml").read_text("utf-8")
    view = workstation.view_of(text.replace('timezone = "Europe/Moscow"', ""), tmp_path)
    made = expand_description(view).data
    assert made["time"] == {} and "timezone" not in made["cluster"]
    assert _text(view).startswith("# Settings that are not listed here are left unchanged")


def test_mtu_and_link_numbers_are_filled_in() -> None:
    fixtures = workstation.ROOT / "tests" / "fixtures" / "descriptions"
    jumbo = expand_description(workstation.view(fixtures / "mtu.toml")).data["node"][0]
    assert {nic["name"]: nic["mtu"] for nic in jumbo["interface"]} == {"eno1": 9000, "eno2": 9000, "eno3": 9000}
    assert jumbo["vlan"][0]["name"] == "vmbr0.7"
    links = expand_description(workstation.view(fixtures / "links.toml")).data["link"]
    assert [link["number"] for link in links] == [0, 1, 5]


def test_what_has_no_key_stands_in_comments() -> None:
    lines = _text(workstation.view(workstation.ROOT / "examples" / "mypve.toml")).split("\n")
    for line in (
        "# alt-p8: ALT p8, Proxmox VE 4.4, corosync 2, etcnet",
        "# Run order: pve1.sh, pve2.sh",
        "#     10.0.0.252 pve2.localdomain pve2",
        "# pve2.sh: joins through pve1.",
        "# Corosync link 0: 10.0.0.252",
        "# eth0 is used by vmbr0.",
    ):
        assert line in lines
