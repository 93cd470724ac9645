"""Tests the Ansible inventory script for a build, which needs only Python."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest
from helpers import workstation

INVENTORY = workstation.ROOT / "examples" / "ansible" / "inventory.py"
BY_API = workstation.describe_small_cluster("api").replace(
    'domain = "example.org"', 'domain = "example.org"\njoin = "api"'
)
WITH_KEPT_ADDRESS = workstation.describe_small_cluster("kept").replace(
    'address = "10.0.0.2/24"', 'address = "keep"\nhosts_address = "10.0.0.9"'
)


@pytest.mark.not_quick
@pytest.mark.parametrize("dist", ["dist", "elsewhere"])
def test_the_inventory_lists_each_clusters_nodes_and_the_member_that_each_joins(tmp_path: Path, dist: str) -> None:
    for number, text in enumerate((BY_API, WITH_KEPT_ADDRESS)):
        (tmp_path / f"{number}.toml").write_text(text, "utf-8")
    built = workstation.run_pvegen("build", "--no-lint", "-o", dist, "0.toml", "1.toml", cwd=tmp_path)
    assert built.returncode == 0, built.stderr
    (tmp_path / dist / "api/pve1.sh").unlink()
    (tmp_path / dist / "api/pve2.sh").write_text("stale")
    words = [sys.executable, INVENTORY, "--list"]
    done = subprocess.run(words, cwd=tmp_path, env={"DIST": dist}, capture_output=True, text=True, check=True)
    found = json.loads(done.stdout)
    assert found["clusters"]["hosts"] == ["api", "kept"] and len(found["nodes"]["hosts"]) == 6
    hosts = found["_meta"]["hostvars"]
    assert hosts["kept"]["nodes"] == ["pve1.kept", "pve2.kept", "pve3.kept"]
    assert [hosts[f"pve{number}.kept"]["member"] for number in (1, 2, 3)] == ["", "pve1.kept", "pve1.kept"]
    assert [hosts[f"pve{number}.kept"]["ansible_host"] for number in (1, 2, 3)] == ["10.0.0.1", "10.0.0.9", "10.0.0.3"]
    assert Path(hosts["pve2.kept"]["script"]).read_bytes() == (tmp_path / dist / "kept" / "pve2.sh").read_bytes()
    assert [hosts[f"pve{number}.api"]["script_is_current"] for number in (1, 2, 3)] == [False, False, True]
    # A join through the API prompts for root's password, so an SSH key does not help.
    assert hosts["pve2.api"]["member"] == ""
    by_password = [name for name in hosts if hosts[name].get("joins_by_password")]
    assert by_password == ["pve2.api", "pve3.api"]
