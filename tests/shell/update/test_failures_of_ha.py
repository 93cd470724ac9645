"""update.sh stops if HA rejects a command or does not carry it out."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.update_cases import (
    DONE,
    FAILED,
    REFUSED,
    Case,
    answer,
    create_node,
    deny,
    for_cases,
    note,
    succeed,
    trace,
)
from helpers.update_support import LOCK

pytestmark = pytest.mark.not_quick

INACTIVE = deny("has_running_lrm")


@for_cases(
    Case("healthy", DONE),
    Case("no manager", REFUSED, state=deny("read_ha_status"), text="no manager"),
    Case("unreadable services", REFUSED, state=deny("read_ha_services")),
    Case("busy", REFUSED, state=answer(read_ha_services="vm:100 pve1 migrate pve2 uid"), text="vm:100 (migrate)"),
    Case("disarmed", REFUSED, state=answer(get_disarm_mode="freeze"), text="arm-ha"),
    Case("not running", REFUSED, state=INACTIVE, text="systemctl start"),
    Case("not running, no HA guest", DONE, state=INACTIVE + deny("is_ha_guest")),
)
def test_ha_guests_need_a_working_ha(tmp_path: Path, case: Case) -> None:
    healthy = succeed("has_ha", "get_disarm_mode", "read_ha_status", "read_ha_services", "is_ha_guest")
    case.check(create_node(tmp_path), "require_working_ha", healthy + answer(list_running_guests="qm 100 512"))


HA_WAITS = ("is_ha_queue_empty", "has_new_ha_status", "has_ha_settled")
DEPARTURE = ["qm migrate 100 pve2", "node-maintenance enable", "shut_down_in_order"]
FAILBACK = succeed("is_blocked_by_failback")


@for_cases(
    Case("healthy", DONE, DEPARTURE),
    Case("already in maintenance", DONE, ["qm migrate", "shut_down_in_order"], succeed("is_in_maintenance")),
    Case("no maintenance mode", DONE, ["shut_down_in_order"], deny("can_use_maintenance")),
    Case("rejected", FAILED, DEPARTURE[:2], failing="ha-manager"),
    Case("ignored", FAILED, DEPARTURE[:2], deny("is_in_maintenance")),
    *(Case(wait, FAILED, DEPARTURE[:2], deny(wait)) for wait in HA_WAITS),
    Case("guest stays", FAILED, DEPARTURE[:2], deny("have_guests_left")),
    Case("failback", DONE, ["--failback 0", *DEPARTURE[1:]], FAILBACK, "ha-manager set *"),
    Case("failback not noted", FAILED, state=FAILBACK + 'rm -r "$lock_dir"'),
    Case("HA shutdown", FAILED, ["shut_down_in_order"], "plan='qm 100 ha-shutdown - text'", "step"),
)
def test_guests_are_shut_down_only_after_ha_has_moved_its_own(tmp_path: Path, case: Case) -> None:
    healthy = succeed("can_use_maintenance", "is_ha_active", "get_ha_status", "have_guests_left", *HA_WAITS)
    healthy += deny("is_blocked_by_failback", "can_migrate_conntrack") + trace("shut_down_in_order")
    healthy += "is_in_maintenance() { has_note 'changed maintenance'; }; plan='qm 100 ha-request pve2 text'"
    case.check(create_node(tmp_path), 'move_guests_away "$plan"', healthy)


SERVICE_STOPS = [f"{node} systemctl stop pve-ha-{unit}" for unit in ("lrm", "crm") for node in ("pve1", "pve2")]
ONE_LRM = deny("is_ha_disarmed") + answer(list_lrm_nodes="pve1")
OLD_HA = deny("can_disarm_ha", "is_ha_disarmed")
DISARM_WAITS = ("has_disarm_mode", "has_new_ha_status", "are_lrms_idle")


@for_cases(
    Case("healthy", DONE, ["disarm-ha freeze"], files={LOCK: "format 2\nchanged disarm\n"}),
    Case("already disarmed", DONE, state=answer(get_disarm_mode="ignore"), files={LOCK: "format 2\n"}),
    Case("rejected", FAILED, ["disarm-ha"], failing="ha-manager"),
    Case("ignored", FAILED, ["disarm-ha"], deny("is_ha_disarmed")),
    Case("stopped LRM", DONE, ["disarm-ha", *SERVICE_STOPS], ONE_LRM),
    *(Case(wait, FAILED, ["disarm-ha"], ONE_LRM + deny(wait)) for wait in DISARM_WAITS),
    Case("no SSH", FAILED, state=OLD_HA + 'on_node() { ssh "$@"; return 255; }'),
    Case("LRM keeps running", FAILED, SERVICE_STOPS[:2], OLD_HA, "ssh pve2 * stop pve-ha-lrm"),
    Case("no quorum", DONE, SERVICE_STOPS, OLD_HA + deny("is_quorate"), files={LOCK: "format 2\n"}),
)
def test_ha_is_suspended_completely_or_the_suspension_fails(tmp_path: Path, case: Case) -> None:
    healthy = succeed("has_ha", "can_disarm_ha", "get_disarm_mode", "is_ha_disarmed", "get_ha_status", *DISARM_WAITS)
    # `run` would execute the commands for this node without SSH.
    case.check(create_node(tmp_path), "here=other; suspend_ha", healthy)


RESUMPTION = ["pve2 systemctl start pve-ha-lrm", "arm-ha", "--failback 1", "node-maintenance disable"]


@for_cases(
    Case("healthy", DONE, RESUMPTION),
    Case("nothing noted", DONE, state='say "format 2" >"$lock"'),
    Case("service", FAILED, RESUMPTION[:1], failing="ssh * start *"),
    Case("arming", FAILED, RESUMPTION[:2], failing="ha-manager *arm-ha"),
    Case("failback", FAILED, RESUMPTION[:3], failing="ha-manager set *"),
    Case("maintenance", FAILED, RESUMPTION, failing="ha-manager *disable*"),
    Case("ignored", FAILED, RESUMPTION, deny("is_online_for_ha")),
    Case("HA is off", DONE, RESUMPTION, deny("is_online_for_ha", "is_ha_active")),
)
def test_ha_is_restored_step_by_step(tmp_path: Path, case: Case) -> None:
    healthy = note("changed ha-services", "service pve2 pve-ha-lrm", "changed disarm")
    healthy += note("failback vm:100", "changed maintenance")
    healthy += succeed("is_ha_active", "is_online_for_ha") + deny("has_failback")
    case.check(create_node(tmp_path), "resume_ha; restore_failback; leave_maintenance", healthy)


@for_cases(
    Case("healthy", DONE, ["pve2 qm migrate 100 pve1", "report_guests_elsewhere"]),
    Case("offline host", DONE, ["report_guests_elsewhere"], deny("is_node_online")),
    Case("already here", DONE, ["report_guests_elsewhere"], answer(find_guest_node="pve1")),
    Case("silent HA", FAILED, state="migrate_guest() { fail_on_silent_ha; }"),
)
def test_a_guest_returns_from_an_online_node(tmp_path: Path, case: Case) -> None:
    healthy = note("qm 100") + answer(find_guest_node="pve2", get_startup_setting="1") + succeed("start_in_order")
    healthy += deny("is_ha_guest", "can_migrate_conntrack") + trace("report_guests_elsewhere")
    case.check(create_node(tmp_path), "bring_guests_back", healthy)
