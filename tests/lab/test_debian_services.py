"""`reload` and `restart` of [[file]] on real systemd, with Debian's Postfix and prometheus-node-exporter."""

import pytest
from scripts.plan_support import apply_plan, make_plan
from scripts.support import Run

from lab import addons, real, rootfs
from lab.cluster import Lab
from lab.conftest import MakeLab
from lab.descriptions import description
from lab.node import Node
from lab.updating import offer_packages

pytestmark = pytest.mark.lab

EXPORTER = "prometheus-node-exporter"
ONLY_FILES = ("--only", "files")
TABLES = """
[[file]]
path = "/etc/default/prometheus-node-exporter"
content = "ARGS=--web.listen-address=127.0.0.1:{port}\\n"
{key} = "prometheus-node-exporter"
[[file]]
path = "/etc/postfix/main.cf"
content = "compatibility_level = 3.6\\ninet_interfaces = 127.0.0.1\\n"
restart = "postfix"
"""


def apply_tables(nodes: Lab, tables: str) -> Run:
    nodes.rebuild(description(real.get_target(), 1, tables=tables))
    nodes.carry("pve1")
    make_plan(nodes["pve1"], *ONLY_FILES)
    return apply_plan(nodes["pve1"], *ONLY_FILES)


def wait_for_listeners(node: Node, *addresses: str) -> None:
    for address in addresses:
        node.run(f"until ss -H -l -t -n | grep -q -F ' {address} '; do sleep 0.2; done").check()


def test_a_restart_applies_startup_settings_and_a_reload_that_stops_the_unit_fails(lab: MakeLab) -> None:
    root = real.find_root()
    files = addons.download_packages(root.path if root else rootfs.root(), [EXPORTER, "postfix"])
    nodes = lab(description(real.get_target(), 1))
    node = nodes["pve1"]
    offer_packages(node, *files)
    install = f"DEBIAN_FRONTEND=noninteractive apt-get -y --no-install-recommends install {EXPORTER} postfix"
    node.run(f"apt-get update && {install}", timeout=300).check()

    apply_tables(nodes, TABLES.format(port=9101, key="restart")).expect(0)
    wait_for_listeners(node, "127.0.0.1:9101", "127.0.0.1:25")
    apply_tables(nodes, "").expect(0)
    wait_for_listeners(node, "*:9100", "0.0.0.0:25")

    failed = apply_tables(nodes, TABLES.format(port=9102, key="reload")).expect(1)
    assert failed.failure_ids == [f"files.reload_stopped|unit={EXPORTER}"]
    node.run(f"systemctl start {EXPORTER}").check()
    wait_for_listeners(node, "127.0.0.1:9102")
    nodes.call("pve1", "verify", *ONLY_FILES).expect(0)
