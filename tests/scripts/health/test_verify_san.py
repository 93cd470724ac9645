"""The script's verify notices a lost path to a SAN. tests/shell/health/test_san_paths.py has the verdicts."""

from __future__ import annotations

import pytest
from helpers.san_support import NQN, describe_san

from scripts import support
from scripts.applied_nodes import make_applied_node
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

ADD_STORAGE = """set -e
mkdir /mnt/san && mount -t tmpfs /dev/nvme1n1 /mnt/san
printf '\\ndir: san\\n\\tpath /mnt/san\\n' >>/etc/pve/storage.cfg
"""


def test_verify_fails_while_a_controller_of_a_storage_is_lost(make: Make) -> None:
    box = make_applied_node(make, support.ONE.format(target="pve-9"))
    box.run("mount -t tmpfs sys /sys").check()
    files = describe_san()
    for path, text in files.items():
        if path.startswith("sys/") and "nvme" in path:
            box.put(f"/{path}", text)
    box.put("/usr/sbin/lsblk", files["bin/lsblk"], 0o755)
    box.run(ADD_STORAGE).check()
    support.run(box, "verify", "--only", "health").expect(0)

    box.put("/sys/class/nvme/nvme2/state", "connecting\n")
    assert support.run(box, "verify", "--only", "health").expect(1).failure_ids == [f"health.san|device={NQN}"]
