"""A plan is bound to the machine, its disks, the options of the run, and every value that it replaces.

The tests run in order on one node, and each uses its own objects.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

import pytest
from sandbox import Sandbox

from pvegen.node_output.plans.parser import parse_plan
from scripts import support
from scripts.disks_support import format_pool_table, get_disk_path, install_mock_disks, read_mock_disk
from scripts.plan_support import PLAN, apply_exactly, apply_plan, make_plan
from scripts.support import Run

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("plan-binding")]

NODE = support.ONE.format(target="pve-9").replace('nic = "eth0"\n', "").replace('gateway = "10.0.0.1"\n', "")
TABLES = """
[[storage]]
id = "data"
type = "dir"
path = "/srv/data"
[[storage]]
id = "local"
type = "dir"
content = ["iso"]
[[realm]]
name = "pam"
type = "pam"
comment = "Local accounts"
[[group]]
name = "office"
comment = "Admins"
[[metrics.server]]
id = "influx"
type = "influxdb"
server = "10.0.0.9"
port = 8089
[[mapping.dir]]
id = "films"
map = ["node=pve1,path=/srv"]
"""


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", hostname="pve1") as node:
        install_mock_disks(node, "ab")
        node.put("/etc/hosts", "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n")
        node.run("systemctl start pve-cluster").check()
        node.put(support.PLACE, support.build(NODE + format_pool_table("lvmthin", "thin", "a") + TABLES)["pve1"])
        yield node


def list_failure_ids(refused: Run) -> list[str]:
    return re.findall(r"# id: (plan\.\w+)", refused.expect(78).stdout)


def test_a_built_in_storage_is_compared_with_its_default_values(box: Sandbox) -> None:
    """The file lacks `local` until the run adds another storage, which is no reason to refuse the plan."""
    assert not box.exists("/etc/pve/storage.cfg")
    plan = make_plan(box, "--only", "storage")
    assert "mark unknown" not in plan and "\n-content=backup,images,iso,rootdir,snippets,vztmpl\n" in plan
    box.run("pvesm set local --content iso,backup,snippets").check()
    [failure] = apply_plan(box, "--only", "storage").expect(78).failures
    assert "storage/local" in failure
    box.run("rm /etc/pve/storage.cfg").check()
    apply_exactly(box, "--only", "storage")


def test_edits_of_a_built_in_realm_and_of_hidden_text_are_refused(box: Sandbox) -> None:
    comment = "Office key holders: Anna%0Aand Ben"
    box.put("/etc/pve/user.cfg", f"group:office::{comment.replace(':', '%3A')}:\n")
    make_plan(box, "--only", "access")
    box.run("pvesh set /access/domains/pam --comment Edited && sed -i s/Ben/Carl/ /etc/pve/user.cfg").check()
    realm, group = apply_plan(box, "--only", "access").expect(78).failures
    assert "realm/pam" in realm and "group/office" in group
    box.run("pvesh set /access/domains/pam --comment 'Linux PAM standard authentication'").check()
    box.run("sed -i s/Carl/Ben/ /etc/pve/user.cfg").check()
    apply_exactly(box, "--only", "access")


def test_an_option_that_is_not_harmless_is_kept_but_never_shown(box: Sandbox) -> None:
    box.put("/etc/pve/status.cfg", "influxdb: influx\n\tserver a:hunter2@b\n\tport 8089\n\tbucket b&p=hunter2\n")
    (advice,) = support.run(box, "verify", "--only", "metrics").expect(1).failures
    assert advice.endswith("apply --only metrics")
    plan = make_plan(box, "--only", "metrics")
    box.run("sed -i s/hunter2@/hunter3@/ /etc/pve/status.cfg").check()
    refused = apply_plan(box, "--only", "metrics").expect(78)
    box.run("sed -i s/hunter3@/hunter2@/ /etc/pve/status.cfg").check()
    done = apply_plan(box, "--only", "metrics").expect(0)
    assert "hunter" not in plan + refused.stdout + done.stdout + box.run(f"cat {support.LOG}/*").stdout
    assert "\tbucket b&p=hunter2\n" in box.read("/etc/pve/status.cfg")


def test_updating_a_mapping_keeps_a_percent_sign_in_its_description(box: Sandbox) -> None:
    description = "\tdescription see http://wiki/a%20b, 100%25 %C3\n"
    box.put("/etc/pve/mapping/directory.cfg", f"films\n\tmap node=pve1,path=/tmp\n{description}")
    assert support.apply(box, "--only", "mapping").expect(0).changes == 1
    assert description in box.read("/etc/pve/mapping/directory.cfg")


def test_another_disk_under_the_same_name_is_refused(box: Sandbox) -> None:
    plan = make_plan(box, "--only", "disks")
    assert f"\ndisk {get_disk_path('a')}: model QEMU HARDDISK, serial number sda, size {100 << 30} bytes\n" in plan
    box.run(f"ln -sf ../../sdb {get_disk_path('a')}").check()
    [failure] = apply_plan(box, "--only", "disks").expect(78).tap.failures()
    assert "serial number sdb" in failure.yaml["diff"] and read_mock_disk(box, "b") == {}


def test_options_that_override_a_refusal_must_be_in_the_plan(box: Sandbox) -> None:
    make_plan(box, "--only", "disks", "--take-back")
    assert list_failure_ids(apply_plan(box, "--only", "disks", "--overwrite", "--take-back")) == ["plan.other_option"]


def test_a_plan_is_bound_to_its_machine_without_showing_the_id(box: Sandbox) -> None:
    machine_id = box.read("/etc/machine-id").strip()
    step = f"""[ "$phase" = need ] || differs x create '' run x touch /srv/{machine_id}"""
    support.edit(box, ("\nstep_disks() {\n", f"\nstep_disks() {{\n{step}\n"))
    plan = make_plan(box, "--only", "disks")
    assert machine_id not in plan and parse_plan("plan", plan.encode()).node == "pve1"
    box.put("/etc/machine-id", f"{1:032x}\n")
    assert list_failure_ids(apply_plan(box, "--only", "disks")) == ["plan.other_machine"]
    box.put("/etc/machine-id", "uninitialized\n")
    assert "systemd-machine-id-setup" in support.run(box, "plan", PLAN).expect(78).stdout
