"""Tests that the output of `pvegen show` is itself a description and builds the same scripts."""

from __future__ import annotations

import tomllib
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.describe import load as description
from pvegen.describe.derivation.views import View
from pvegen.describe.writing import commented_toml
from pvegen.describe.writing.expanded import expand_description
from pvegen.messages.diagnostic import Diagnostic

DESCRIPTIONS = [*workstation.EXAMPLES, *workstation.FIXTURES]


def _format_expanded(view: View) -> str:
    made = expand_description(view)
    return commented_toml.dump_commented_toml(made.data, made.notes)


def _collect_codes(diagnostics: list[Diagnostic]) -> set[str]:
    return {diagnostic.code for diagnostic in diagnostics}


@pytest.mark.not_quick
@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_the_shown_description_builds_the_same_scripts(path: Path, tmp_path: Path) -> None:
    view = workstation.load_view(path)
    assert workstation.render_scripts(
        workstation.load_view_from_text(_format_expanded(view), tmp_path)
    ) == workstation.render_scripts(view)


@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_the_shown_description_has_the_same_diagnostics_as_the_original(path: Path, tmp_path: Path) -> None:
    loaded = description.load_description(path)
    assert loaded.view is not None
    copy = tmp_path / "copy.toml"
    copy.write_text(_format_expanded(loaded.view), "utf-8")
    assert _collect_codes(description.load_description(copy).diagnostics) == _collect_codes(loaded.diagnostics)


@pytest.mark.parametrize("path", DESCRIPTIONS, ids=lambda path: path.stem)
def test_show_is_idempotent(path: Path, tmp_path: Path) -> None:
    text = _format_expanded(workstation.load_view(path))
    assert _format_expanded(workstation.load_view_from_text(text, tmp_path)) == text


def test_derived_values_are_shown_as_keys() -> None:
    second = tomllib.loads(_format_expanded(workstation.load_view(workstation.ROOT / "examples" / "trio.toml")))[
        "node"
    ][1]
    wanted = {"joins": "pve1", "bridge_name": "vmbr0", "gateway": "10.20.0.1", "hosts_address": "10.20.0.12"}
    assert {key: second[key] for key in wanted} == wanted
    # Unspecified bond settings are left unchanged.
    assert "miimon" not in second["bond"][0]
    assert [nic["name"] for nic in second["interface"]] == ["eno3", "eno1", "eno2"]


def test_unspecified_cluster_wide_settings_are_not_shown(tmp_path: Path) -> None:
    """If they were shown, the scripts would compare and change them."""
    text = (workstation.ROOT / "examples" / "company.toml").read_text("utf-8")
    made = expand_description(workstation.load_view_from_text(text, tmp_path)).data
    stated = tomllib.loads(text)
    assert made["datacenter"] == stated["datacenter"]
    assert [storage.keys() for storage in made["storage"]] == [storage.keys() for storage in stated["storage"]]
    assert "compress" not in made["backup"][0]


def test_unspecified_time_settings_are_not_filled_in(tmp_path: Path) -> None:
    """Other programs rely on [time] always being present, but an unspecified time zone is omitted."""
    text = (workstation.ROOT / "examples" / "mypve.toml").read_text("utf-8")
    view = workstation.load_view_from_text(text.replace('timezone = "Europe/Moscow"', ""), tmp_path)
    made = expand_description(view).data
    assert made["time"] == {} and "timezone" not in made["cluster"]
    assert _format_expanded(view).startswith("# Settings that are not listed here are left unchanged")


def test_mtu_and_link_numbers_are_filled_in() -> None:
    fixtures = workstation.ROOT / "tests" / "fixtures" / "descriptions"
    jumbo = expand_description(workstation.load_view(fixtures / "mtu.toml")).data["node"][0]
    assert {nic["name"]: nic["mtu"] for nic in jumbo["interface"]} == {"eno1": 9000, "eno2": 9000, "eno3": 9000}
    assert jumbo["vlan"][0]["name"] == "vmbr0.7"
    links = expand_description(workstation.load_view(fixtures / "links.toml")).data["link"]
    assert [link["number"] for link in links] == [0, 1, 5]


def test_derived_values_without_a_key_are_shown_as_comments() -> None:
    lines = _format_expanded(workstation.load_view(workstation.ROOT / "examples" / "mypve.toml")).split("\n")
    for line in (
        "# alt-p8: ALT p8, Proxmox VE 4.4, corosync 2, etcnet",
        "# Run order: pve1.sh, pve2.sh",
        "#     10.0.0.252 pve2.localdomain pve2",
        "# pve2.sh: joins through pve1.",
        "# Corosync link 0: 10.0.0.252",
        "# eth0 is used by vmbr0.",
    ):
        assert line in lines
