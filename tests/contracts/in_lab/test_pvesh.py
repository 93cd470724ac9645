"""pvesh: cluster resources, tasks and errors (PVE::API2::Cluster, PVE::API2::Tasks, PVE::CLI::pvesh)."""

from typing import Any

from lab.cluster import Lab
from lab.guest_support import guest, hold_migrations

from .support import ON_CLUSTER, pvesh_get

pytestmark = ON_CLUSTER


def test_cluster_resources_report_memory_and_state(cluster: Lab) -> None:
    """The state of a guest is as old as the last report of pvestatd, which reports every 10 s."""
    guest(cluster, "pve1", 100, memory=256)
    guest(cluster, "pve2", 101, memory=128)
    guest(cluster, "pve2", 102, start=False)
    cluster["pve2"].run("qm suspend 101").check()
    rows: dict[str, dict[str, Any]] = {}

    def is_current() -> bool:
        rows.update({row["id"]: row for row in pvesh_get(cluster["pve3"], "/cluster/resources")})
        ids = ("qemu/100", "qemu/101", "qemu/102", "node/pve1")
        return [rows[one]["status"] for one in ids] == ["running", "paused", "stopped", "online"]

    cluster.until(is_current, "the states have been broadcast", 120)
    assert {
        "type": "qemu",
        "node": "pve1",
        "vmid": 100,
        "name": "g100",
        "maxmem": 256 << 20,
        "template": 0,
    }.items() <= rows["qemu/100"].items()
    assert (rows["qemu/102"]["mem"], rows["qemu/102"]["maxmem"]) == (0, 1024 << 20)
    node = rows["node/pve1"]
    assert (node["type"], node["node"]) == ("node", "pve1") and 0 < node["mem"] < node["maxmem"]
    assert {row["type"] for row in pvesh_get(cluster["pve3"], "/cluster/resources", "--type", "vm")} == {"qemu"}


def test_json_is_one_line_without_spaces(cluster: Lab) -> None:
    text = cluster["pve1"].run("pvesh get /cluster/resources --type node --output-format json").check().stdout
    assert text.startswith('[{"') and text.endswith("}]\n") and text.count("\n") == 1 and " " not in text


def test_active_tasks_are_listed_while_they_run(cluster: Lab) -> None:
    pve1 = cluster["pve1"]
    guest(cluster, "pve1", 100)

    def list_tasks() -> list[tuple[str, str]]:
        found = pvesh_get(pve1, "/nodes/pve1/tasks", "--source", "active")
        return [(task["type"], task["id"]) for task in found if task["status"] == "RUNNING" and task["id"] == "100"]

    assert list_tasks() == []
    with hold_migrations(cluster):
        pve1.run("setsid -f qm migrate 100 pve2 --online").check()
        cluster.until(lambda: list_tasks() == [("qmigrate", "100")], "the migration is listed")
    cluster.until(lambda: list_tasks() == [], "the migration has ended", 120)


def test_an_error_leaves_standard_output_empty(cluster: Lab) -> None:
    for path, fault in (
        ("/nodes/pve1/qemu/999/migrate", "does not exist"),
        ("/cluster/unknown", "No 'get' handler defined"),
    ):
        refused = cluster["pve1"].run(["pvesh", "get", path, "--output-format", "json"])
        assert refused.status != 0 and refused.stdout == "" and fault in refused.stderr
