"""The `ceph` command, as the node scripts, update.sh, change.sh and the probe interpret it.

Each test runs against the mock, and against real Ceph in the lab: that of the root file system, or else Debian's. Both
have a monitor and an OSD on each of pve1, pve2 and pve3, a manager on pve1, and the pool `guests` with three copies.
"""

import json
import re
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from helpers.library_support import read_ceph_answer
from lab.ceph import CEPH, CephLab, are_all_in_state, describe_ceph, start_ceph_cluster
from lab.requirements import require_lab
from sandbox.machine import Result
from sandbox.waiting import wait_until
from scripts.ceph_support import MockCeph

pytestmark = pytest.mark.xdist_group("ceph-contracts")
EBUSY, EINVAL = 16, 22


class Cluster:
    """A mock or real Ceph cluster. `undo` collects the commands that restore its state."""

    def __init__(self, run: Callable[..., Result], stop: Callable[[str, str], object]) -> None:
        self.run, self.stop = run, stop
        self.undo: list[str] = []

    def change(self, command: str, undo: str) -> None:
        self.undo.insert(0, undo)
        self.run(command).check()

    def read(self, command: str) -> Any:
        return json.loads(self.run(f"{command} --format json").check().stdout)

    def read_pg_states(self) -> set[str]:
        return {row["state_name"] for row in self.read("status")["pgmap"]["pgs_by_state"]}

    def wait_for_check(self, code: str) -> str:
        """Returns the message of a health check, once it is raised."""
        wait_until(lambda: code in self.read("status")["health"]["checks"], code, 180, every=2)
        return str(self.read("status")["health"]["checks"][code]["summary"]["message"])


@pytest.fixture(scope="module")
def start_lab() -> Iterator[Callable[[], CephLab]]:
    with ExitStack() as stack:
        labs: list[CephLab] = []

        def start() -> CephLab:
            require_lab()
            if not labs:
                labs.append(stack.enter_context(start_ceph_cluster(describe_ceph())))
            return labs[0]

        yield start


@pytest.fixture(params=["mock", pytest.param("real", marks=pytest.mark.lab)])
def ceph(request: pytest.FixtureRequest, start_lab: Callable[[], CephLab], tmp_path: Path) -> Iterator[Cluster]:
    if request.param == "mock":
        mock = MockCeph(tmp_path / "ceph")
        yield Cluster(
            mock.run,
            lambda kind, node: mock.run(f"mock stop {kind}.{int(node[3]) - 1 if kind == 'osd' else node}").check(),
        )
        return
    lab = start_lab()
    lab.wait_until_healthy()

    def run(command: str, *, with_conf: bool = True) -> Result:
        program = CEPH if with_conf else ("env", "CEPH_CONF=/etc/ceph/absent.conf", "ceph")
        return lab["pve1"].run([*program, *command.split()], timeout=120)

    cluster = Cluster(run, lab.stop_daemon)
    yield cluster
    lab.start_daemons()
    wait_until(lambda: lab.read_status(), "Ceph answers", 120)
    for command in cluster.undo:
        run(command).check()


def test_ceph_fails_without_a_configuration_file(ceph: Cluster) -> None:
    done = ceph.run("status", with_conf=False)
    assert (done.status, done.stdout) == (1, "") and "conf_read_file" in done.stderr


def test_a_healthy_cluster_reports_a_manager_and_clean_placement_groups(ceph: Cluster) -> None:
    status = ceph.read("status")
    assert status["health"]["status"] in ("HEALTH_OK", "HEALTH_WARN") and status["mgrmap"]["available"] is True
    assert list(status["pgmap"]["pgs_by_state"][0]) == ["state_name", "count"]
    assert ceph.read_pg_states() == {"active+clean"}


def test_json_maps_list_monitors_osds_and_pools(ceph: Cluster) -> None:
    assert [monitor["name"] for monitor in ceph.read("mon dump")["mons"]] == ["pve1", "pve2", "pve3"]
    assert ceph.read("osd ls-tree pve2") == [1]
    assert {node["name"]: node["children"] for node in ceph.read("osd tree")["nodes"] if node["type"] == "host"}[
        "pve2"
    ] == [1]
    assert {pool["pool_name"]: (pool["size"], pool["min_size"]) for pool in ceph.read("osd dump")["pools"]}[
        "guests"
    ] == (3, 2)
    nodes = json.loads(ceph.run("node ls").check().stdout)
    assert (nodes["osd"]["pve2"], nodes["mon"]["pve2"], nodes["mgr"]) == ([1], ["pve2"], {"pve1": ["pve1"]})
    unknown = ceph.run("osd ls-tree pve9 --format json")
    assert (unknown.status, unknown.stdout.strip()) == (2, "")


def test_the_shared_readers_understand_the_maps(ceph: Cluster) -> None:
    wanted = {
        ("list_ceph_status", "status --format json"): (r"health HEALTH_\w+", "manager true", r"pgs clean \d+ active\+clean"),
        ("list_osd_map", "osd dump"): (
            r"flags \S*sortbitwise\S*", "release [a-z]+", r"osd 1 up in started \S+",
            r"pool \d+ replicated 3 2 0 on rbd - guests",
        ),
        ("list_osd_tree", "osd tree --format json"): (r"1 pve2 \w+ up in default - -",),
        ("list_osd_tree df", "osd df tree --format json"): (r"1 pve2 \w+ up in default [1-9]\d* \d+",),
        ("list_host_osds pve2", "osd ls-tree pve2"): ("1",),
        ("list_crush_rules", "osd crush rule dump --format json"): (
            "0 replicated_rule standard - take default chooseleaf_firstn 0 host emit",
        ),
        ("list_pool_usage", "df --format json"): ("0 0 guests",),
        ("list_ceph_daemons", "node ls --format json"): ("osd pve2 1", "mon pve2 pve2", "mgr pve1 pve1"),
        ("list_ceph_monitors", "mon dump"): (r"pve2 10\.0\.0\.12",),
    }  # fmt: skip
    for (reader, command), patterns in wanted.items():
        records = read_ceph_answer(reader, ceph.run(f"{command} --connect-timeout 10").check().stdout)
        assert all(any(re.fullmatch(pattern, line) for line in records) for pattern in patterns), records


def test_changing_the_pool_size_resets_min_size(ceph: Cluster) -> None:
    ceph.change("osd pool set guests min_size 3", "osd pool set guests min_size 2")
    ceph.change("osd pool set guests size 4", "osd pool set guests size 3")
    assert re.search(
        r"'guests' replicated size 4 min_size 2 .* autoscale_mode on ", ceph.run("osd dump").check().stdout
    )


def test_a_new_crush_rule_selects_its_device_class_and_an_existing_rule_is_unchanged(ceph: Cluster) -> None:
    def read_steps(name: str) -> list[Any]:
        (rule,) = (rule for rule in ceph.read("osd crush rule dump") if rule["rule_name"] == name)
        return [value for step in rule["steps"] for key, value in step.items() if key != "item"]

    assert ceph.run("osd crush rule create-replicated flash default host absent").status == EINVAL
    (device_class,) = {node["device_class"] for node in ceph.read("osd tree")["nodes"] if node["type"] == "osd"}
    for name, root in (("by_class", f"default~{device_class}"), ("replicated_rule", "default")):
        ceph.run(f"osd crush rule create-replicated {name} default host {device_class}").check()
        assert read_steps(name) == ["take", root, "chooseleaf_firstn", 0, "host", "emit"]


def test_df_reports_osd_capacity_and_pool_usage(ceph: Cluster) -> None:
    osds = [node for node in ceph.read("osd df tree")["nodes"] if node["type"] == "osd"]
    assert len(osds) == 3 and all(
        osd["kb"] > osd["kb_used"] and osd["crush_weight"] * osd["reweight"] > 0 for osd in osds
    )
    (stats,) = (pool["stats"] for pool in ceph.read("df")["pools"] if pool["name"] == "guests")
    assert (stats["stored"], stats["objects"]) == (0, 0)
    assert ceph.read("osd pool application get guests") == {"rbd": {}}


def test_osd_flags_appear_in_the_dump_and_raise_a_warning(ceph: Cluster) -> None:
    assert "noout" not in ceph.read("osd dump")["flags"]
    ceph.change("osd set noout", "osd unset noout")
    assert "noout" in ceph.read("osd dump")["flags"].split(",")
    ceph.change("osd set pause", "osd unset pause")
    assert "pauserd,pausewr" in ceph.wait_for_check("OSDMAP_FLAGS")
    assert ceph.read("status")["health"]["status"] == "HEALTH_WARN"
    ceph.run("osd unset noout").check()
    assert "noout" not in ceph.read("osd dump")["flags"]


def test_a_registered_osd_is_new_and_does_not_count_as_down(ceph: Cluster) -> None:
    name = uuid.uuid4()
    ceph.change(f"osd new {name}", "osd purge 3 --yes-i-really-mean-it")
    assert re.search(rf"(?m)^osd\.3 down .* exists,new {name}$", ceph.run("osd dump").check().stdout)
    assert "OSD_DOWN" not in ceph.read("status")["health"]["checks"]


def test_ok_to_stop_allows_one_of_three_daemons_unless_min_size_forbids_it(ceph: Cluster) -> None:
    assert [
        ceph.run(command).status for command in ("osd ok-to-stop 1", "osd ok-to-stop 1 2", "mon ok-to-stop pve2")
    ] == [0, EBUSY, 0]
    ceph.change("osd pool set guests min_size 3", "osd pool set guests min_size 2")
    wait_until(
        lambda: ceph.run("osd ok-to-stop 1").status == EBUSY, "a pool that needs all its copies forbids it", every=2
    )


def test_full_ratios_out_of_order_cause_health_err(ceph: Cluster) -> None:
    ceph.change("osd set-nearfull-ratio 0.96", "osd set-nearfull-ratio 0.85")
    ceph.wait_for_check("OSD_OUT_OF_ORDER_FULL")
    assert ceph.read("status")["health"]["status"] == "HEALTH_ERR"


def test_one_of_three_hosts_is_never_safe_to_destroy(ceph: Cluster) -> None:
    ceph.change("osd out 2", "osd in 2")
    wait_until(
        lambda: ceph.read_pg_states() == {"active+clean+remapped"}, "Ceph has moved all that it can", 180, every=2
    )
    assert (ceph.run("osd safe-to-destroy osd.2").status, ceph.run("osd ok-to-stop 2").status) == (EBUSY, 0)
    assert re.search(r"(?m) osd\.2 +up +0 +1\.00000 *$", ceph.run("osd tree").check().stdout)
    assert ceph.run("osd purge 2 --yes-i-really-mean-it").status == EBUSY
    assert ceph.run("osd crush remove pve3").status == 39


def test_unreadable_data_is_only_a_warning(ceph: Cluster) -> None:
    def are_all(wanted: str) -> bool:
        return are_all_in_state(ceph.read_pg_states(), wanted)

    ceph.stop("osd", "pve3")
    assert ceph.wait_for_check("OSD_DOWN") == "1 osds down"
    wait_until(lambda: are_all("active+undersized"), "a copy is missing", 180, every=2)
    ceph.stop("osd", "pve2")
    wait_until(lambda: are_all("undersized+peered"), "no placement group is active", 180, every=2)
    ceph.wait_for_check("PG_AVAILABILITY")
    assert (
        ceph.read("status")["health"]["status"] == "HEALTH_WARN"
        and "PG_AVAILABILITY" in ceph.run("health detail").stdout
    )


def test_status_keeps_the_last_placement_group_states_without_a_manager(ceph: Cluster) -> None:
    ceph.stop("mgr", "pve1")
    assert ceph.read("status")["mgrmap"]["available"] is False and ceph.read_pg_states() == {"active+clean"}


def test_unavailable_data_raises_no_check_without_a_manager(ceph: Cluster) -> None:
    ceph.stop("mgr", "pve1")
    ceph.stop("osd", "pve3")
    ceph.stop("osd", "pve2")
    ceph.wait_for_check("OSD_DOWN")
    assert "PG_AVAILABILITY" not in ceph.read("status")["health"]["checks"]


def test_a_stopped_manager_keeps_its_key_but_is_no_longer_listed(ceph: Cluster) -> None:
    ceph.stop("mgr", "pve1")
    wait_until(lambda: ceph.read("node ls")["mgr"] == {}, "the manager is no longer listed", 180, every=2)
    assert [ceph.run(f"auth print-key mgr.{name}").status for name in ("pve1", "pve9")] == [0, 2]


def test_commands_fail_without_monitor_quorum(ceph: Cluster) -> None:
    ceph.stop("mon", "pve3")
    wait_until(lambda: ceph.run("mon ok-to-stop pve2").status == EBUSY, "a second monitor may not stop", 120, every=2)
    assert ceph.wait_for_check("MON_DOWN").startswith("1/3 mons down")
    ceph.stop("mon", "pve2")
    wait_until(lambda: ceph.run("osd dump").status != 0, "Ceph does not respond", 120)
    done = ceph.run("osd dump")
    assert (done.status, done.stdout) == (1, "")


def test_an_erasure_coded_pool_is_listed_with_its_sizes_and_rule(ceph: Cluster) -> None:
    ceph.change("osd pool create bulk 1 1 erasure", "osd pool rm bulk bulk --yes-i-really-really-mean-it")
    assert re.search(
        r"(?m)^pool \d+ 'bulk' erasure .*size \d min_size \d crush_rule \d ",
        ceph.run("osd pool ls detail").check().stdout,
    )
