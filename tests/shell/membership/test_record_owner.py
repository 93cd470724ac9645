"""The script of another cluster is refused, and a single node's records can be renamed."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers.runtime_support import run_runtime

pytestmark = pytest.mark.not_quick

PENDING = "object user/anna@pam\nversion 2\n"


def check(folder: Path, cluster: str, steps: str = "host", only: str = "") -> str:
    """Returns the output of the check, which is empty if it passes."""
    commands = f"""
        cluster={cluster} state_dir={folder}/stores/{cluster} step_names='{steps}' call=check line_break='\n'
        only={only}
        refuse() {{ echo REFUSED; }}
        need_same_cluster
    """
    return run_runtime(commands, paths={"/etc/pve": folder, "/etc/corosync": folder / "corosync"})


@pytest.mark.parametrize(("name_line", "has_store"), [("cluster home\n", True), ("cluster home\n", False), ("", True)])
def test_a_single_node_is_refused_until_its_records_are_renamed(
    tmp_path: Path, name_line: str, has_store: bool
) -> None:
    record = tmp_path / "pvegen-described"
    record.write_text(name_line + PENDING)
    if has_store:
        (tmp_path / "stores/home").mkdir(parents=True)
        (tmp_path / "stores/home/index").touch()
    assert check(tmp_path, "home") == check(tmp_path, "office", "host join") == ""
    refusal = check(tmp_path, "office")
    assert check(tmp_path, "office", "host join accounts", only="accounts") == refusal
    assert "# id: store.renamed|other=home" in refusal and refusal.endswith("REFUSED\n")
    subprocess.run(refusal.split("to the new name: ")[1].splitlines()[0], shell=True, check=True)
    assert check(tmp_path, "office") == "" and record.read_text() == name_line.replace("home", "office") + PENDING
    # A timer runs the store's last script, which still has the old name.
    assert (check(tmp_path, "home") == "") == has_store


def test_on_a_member_only_the_name_in_corosync_decides(tmp_path: Path) -> None:
    (tmp_path / "pvegen-described").write_text("cluster staging\n")
    (tmp_path / "corosync.conf").write_text("totem {\n  cluster_name: office\n}\n")
    refusal = check(tmp_path, "staging", "host join")
    assert "# id: cluster.other|" in refusal and refusal.endswith("REFUSED\n") and "sed -i" not in refusal
    assert check(tmp_path, "office") == ""
