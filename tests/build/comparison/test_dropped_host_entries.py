"""`build` and `diff` report what happens to the deleted entries of the host tables."""

from __future__ import annotations

import pytest
from helpers.diff_support import compare_views
from helpers.removal_descriptions import load_view

from pvegen.comparison.dropped_host import list_dropped_host_entries
from pvegen.comparison.dropped_report import format_dropped_objects_as_text
from pvegen.tables.accounts.model import LOGIN_KEY_EXAMPLE

FAN = '[[service]]\nname = "fan"\n'
OWN_FAN = FAN + 'state = "masked"\nnodes = ["pve2"]\n'


def list_dropped(old: str, new: str) -> list[tuple[str, str, tuple[str, ...]]]:
    return [(one.name, one.fate, one.nodes) for one in list_dropped_host_entries(load_view(old), load_view(new))]


def test_a_deleted_entry_is_undone_on_the_nodes_that_have_no_other_one() -> None:
    assert list_dropped(FAN, "") == [("service[fan]", "undone", ("pve1", "pve2"))]
    assert list_dropped(FAN + OWN_FAN, OWN_FAN) == [("service[fan]", "undone", ("pve1",))]
    assert list_dropped(FAN + OWN_FAN, FAN) == []
    notice = format_dropped_objects_as_text(list_dropped_host_entries(load_view(FAN), load_view("")))
    assert notice.endswith("\n  service[fan] on pve1, pve2")


def test_deleting_an_entry_requires_a_run_on_its_nodes() -> None:
    for new, key, nodes in ((OWN_FAN, "service[fan]", ["pve1"]), (FAN, "service[fan on pve2]", ["pve2"])):
        compared = compare_views(load_view(FAN + OWN_FAN), load_view(new))
        (change,) = compared.changes
        assert (change.kind, change.key, change.risk, compared.run) == ("removed", key, "unit_state", nodes)


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("tables", "name", "fate"),
    [
        ('[[account]]\nname = "anna"\n', "account[anna]", "undone"),
        (f"[ssh]\nroot_keys = {LOGIN_KEY_EXAMPLE}\n", "ssh.root_keys[anna@laptop]", "undone"),
        ('[kernel]\nparameters = ["iommu=pt"]\n', "kernel.parameters[iommu=pt]", "undone"),
        ('[node.kernel]\nmodules = ["vfio"]\n', "kernel.modules[vfio]", "undone"),
        ('[sysctl]\n"vm.swappiness" = 10\n', "sysctl[vm.swappiness]", "undone"),
        ('[packages]\ninstall = ["sudo"]\n', "packages.install[sudo]", "installed"),
    ],
)
def test_the_notice_and_the_scripts_to_run_agree_on_a_deleted_table(tables: str, name: str, fate: str) -> None:
    assert [one[:2] for one in list_dropped(tables, "")] == [(name, fate)]
    compared = compare_views(load_view(tables), load_view(""))
    if fate == "undone":
        assert compared.run and "left" not in {change.risk for change in compared.changes}


def test_a_package_that_is_now_removed_does_not_stay() -> None:
    assert list_dropped('[packages]\ninstall = ["sudo"]\n', '[packages]\nremove = ["sudo"]\n') == []
