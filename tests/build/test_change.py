"""`pvegen diff --runbook`: what people type to bring a running cluster to another description."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers import workstation
from helpers.change_support import DEVICE, SECOND, TABLES, change, described

from pvegen.plan.update import UPDATE, plan_update_script
from pvegen.runbook.change import HTML, MARKDOWN, SCRIPT
from pvegen.targets import Targets


@pytest.mark.parametrize(
    ("old", "new", "wanted"),
    [
        (described(1, 2, 3), described(1, 2), ["leaves pve3"]),
        (described(1, 2), described(1, 2, 3), ["comes pve3"]),
        (described(1, 2, 3), described(1, 2, 3).replace('"10.0.0.3/24"', '"10.0.0.33/24"'), ["leaves pve3", "comes pve3"]),
        (described(1, 2), described(1, 2, more=SECOND), ["links"]),
        (described(1, 2, more=SECOND), described(1, 2), ["links"]),
        (described(1, 2, more=SECOND), described(1, 2, second="10.2.0", more=SECOND.replace("10.1", "10.2")), ["links"]),
        (described(1, 2), described(1, 2, more=DEVICE), ["qdevice"]),
        (described(1, 2, more=DEVICE), described(1, 2), ["qdevice"]),
        (described(1, 2, more=DEVICE), described(1, 2, 3, more=DEVICE), ["comes pve3", "qdevice"]),
        (described(1, 2, target="pve-8"), described(1, 2), ["upgrade"]),
        (described(1, 2, more=TABLES), described(1, 2), ["things"]),
        (described(1, 2), described(1, 2, own="10.9.0"), ["none_stays"]),
        (described(1, 2), described(1, 2).replace("eth0", "eth3"), []),
    ],
)  # fmt: skip
def test_a_change_has_its_parts(tmp_path: Path, old: str, new: str, wanted: list[str]) -> None:
    kinds, files = change(tmp_path, old, new)
    assert kinds == wanted
    assert "None" not in files[MARKDOWN] and "<h1>Change runbook for <code>mypve</code></h1>" in files[HTML]
    assert (SCRIPT in files) == (wanted not in ([], ["none_stays"], ["upgrade"]))


@pytest.mark.parametrize(
    ("old", "new", "by_update"),
    [
        ("pve-8", "pve-9", True),
        ("pve-7", "pve-8", True),
        ("pve-7", "pve-9", False),
        ("pve-6", "pve-7", True),
        ("alt-p9", "alt-p10", True),
        ("alt-p10", "alt-p11", True),
        ("alt-p9", "alt-p11", False),
    ],
)
def test_to_the_next_release_leads_the_script_that_knows_the_way(
    tmp_path: Path, old: str, new: str, by_update: bool
) -> None:
    _, files = change(tmp_path, described(1, 2, target=old), described(1, 2, target=new))
    assert ("sh update.sh" in files[MARKDOWN]) == by_update
    assert ("following the vendor's upgrade guide" in files[MARKDOWN]) != by_update
    assert ("does not read etcnet" in files[MARKDOWN]) == (new == "alt-p11")
    built = plan_update_script(workstation.view_of(described(1, 2, target=new), tmp_path), Targets(None))
    assert UPDATE in built or not by_update


def test_the_command_writes_the_files_and_says_when_there_is_something_to_type(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(described(1, 2, 3))
    (tmp_path / "new.toml").write_text(described(1, 2))
    plain = workstation.pvegen("diff", "new.toml", "--against", "old.toml", cwd=tmp_path)
    assert "`pvegen diff --against old.toml --runbook change new.toml` writes the procedure." in plain.stdout
    done = workstation.pvegen("diff", "new.toml", "--against", "old.toml", "--runbook", "change", cwd=tmp_path)
    assert (done.returncode, done.stderr) == (0, "change: CHANGE.md, change.html, change.sh\n")
    assert "pvecm delnode pve3" in (tmp_path / "change" / "CHANGE.md").read_text()
    wrong = workstation.pvegen(
        "diff", "new.toml", "--against", "old.toml", "--runbook", "x", "--replaced", "pve3", cwd=tmp_path
    )
    assert (
        wrong.returncode == 1
        and "--replaced pve3: the node must be in both the old and the new description." in wrong.stderr
    )


def test_a_runbook_outlives_the_build_of_its_change(tmp_path: Path) -> None:
    """Whoever asks for it once more after the build is told how, and keeps the one that there is."""
    (tmp_path / "cluster.toml").write_text(described(1, 2), "utf-8")
    workstation.pvegen("build", cwd=tmp_path)
    (tmp_path / "old.toml").write_text(described(1, 2), "utf-8")
    (tmp_path / "cluster.toml").write_text(described(1, 2, 3), "utf-8")
    call = ("diff", "--runbook", "change")
    workstation.pvegen(*call, cwd=tmp_path)
    written = {path.name: path.read_bytes() for path in (tmp_path / "change").iterdir()}
    assert SCRIPT in written
    workstation.pvegen("build", cwd=tmp_path)
    again = workstation.pvegen(*call, cwd=tmp_path)
    assert again.returncode == 0 and "--against FILE" in again.stdout
    assert {path.name: path.read_bytes() for path in (tmp_path / "change").iterdir()} == written
    assert "pve3: new" in workstation.pvegen(*call, "--against", "old.toml", cwd=tmp_path).stdout
    # A change without steps leaves no script of another change beside its pages.
    (tmp_path / "cluster.toml").write_text(described(1, 2, 3).replace("eth0", "eth3"), "utf-8")
    workstation.pvegen(*call, cwd=tmp_path)
    assert sorted(path.name for path in (tmp_path / "change").iterdir()) == [MARKDOWN, HTML]


def test_a_cluster_that_gets_another_name_has_one_answer(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(described(1, 2, 3, more=TABLES))
    (tmp_path / "new.toml").write_text(described(1, 2).replace("mypve", "other"))
    answer = 'Proxmox VE cannot rename a cluster, so its nodes will refuse these scripts. Keep cluster.name = "mypve"'
    told = workstation.pvegen("diff", "new.toml", "--against", "old.toml", cwd=tmp_path)
    assert answer in told.stdout and "Scripts to run" not in told.stdout and "--runbook" not in told.stdout
    refused = workstation.pvegen("diff", "new.toml", "--against", "old.toml", "--runbook", "change", cwd=tmp_path)
    assert refused.returncode == 1 and answer in refused.stderr and not (tmp_path / "change").exists()


def test_all_that_is_carried_stands_before_the_first_line(tmp_path: Path) -> None:
    (tmp_path / "old.toml").write_text(described(1, 2, 3))
    (tmp_path / "new.toml").write_text(described(1, 2, 3, more=SECOND).replace("10.0.0.3/24", "10.0.0.33/24"))
    workstation.pvegen("diff", "new.toml", "--against", "old.toml", "--runbook", "change", cwd=tmp_path)
    before, _, rest = (tmp_path / "change/CHANGE.md").read_text().partition("sh pve")
    assert "with `pvegen build`, and copied each to its node: `pve1.sh`, `pve2.sh`, `pve3.sh`" in before
    assert "Build the new scripts" not in rest
    # What only people can do is a line to tick, too.
    assert "- [ ] **pve3**: reinstall the system with this host name and the address `10.0.0.33`" in rest
