"""update.sh stops if HA rejects a command or does not carry it out."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.outcome_tables import failing, succeeding
from helpers.update_cases import DONE, FAILED, REFUSED, UpdateCase, answer, create_node, for_cases, note, trace
from helpers.update_support import LOCK

pytestmark = pytest.mark.not_quick

INACTIVE = failing("has_running_lrm")


@for_cases(
    UpdateCase("healthy", DONE),
    UpdateCase("no manager", REFUSED, state=failing("read_ha_status"), text="no manager"),
    UpdateCase("unreadable services", REFUSED, state=failing("read_ha_services")),
    UpdateCase("busy", REFUSED, state=answer(read_ha_services="vm:100 pve1 migrate pve2 uid"), text="vm:100 (migrate)"),
    UpdateCase("disarmed", REFUSED, state=answer(get_disarm_mode="freeze"), text="arm-ha"),
    UpdateCase("not running", REFUSED, state=INACTIVE, text="systemctl start"),
    UpdateCase("not running, no HA guest", DONE, state=INACTIVE + failing("is_ha_guest")),
)
def test_ha_guests_need_a_working_ha(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("has_ha", "get_disarm_mode", "read_ha_status", "read_ha_services", "is_ha_guest")
    case.check(create_node(tmp_path), "require_working_ha", healthy + answer(list_running_guests="qm 100 512"))


HA_WAITS = ("is_ha_queue_empty", "has_new_ha_status", "has_ha_settled")
DEPARTURE = ["qm migrate 100 pve2", "node-maintenance enable", "shut_down_in_order"]
FAILBACK = succeeding("is_blocked_by_failback")


@for_cases(
    UpdateCase("healthy", DONE, DEPARTURE),
    UpdateCase("already in maintenance", DONE, ["qm migrate", "shut_down_in_order"], succeeding("is_in_maintenance")),
    UpdateCase("no maintenance mode", DONE, ["shut_down_in_order"], failing("can_use_maintenance")),
    UpdateCase("rejected", FAILED, DEPARTURE[:2], failing="ha-manager"),
    UpdateCase("ignored", FAILED, DEPARTURE[:2], failing("is_in_maintenance")),
    *(UpdateCase(wait, FAILED, DEPARTURE[:2], failing(wait)) for wait in HA_WAITS),
    UpdateCase("guest stays", FAILED, DEPARTURE[:2], failing("have_guests_left")),
    UpdateCase("failback", DONE, ["--failback 0", *DEPARTURE[1:]], FAILBACK, "ha-manager set *"),
    UpdateCase("failback not noted", FAILED, state=FAILBACK + 'rm -r "$lock_dir"'),
    UpdateCase("HA shutdown", FAILED, ["shut_down_in_order"], "plan='qm 100 ha-shutdown - text'", "step"),
)
def test_guests_are_shut_down_only_after_ha_has_moved_its_own(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("can_use_maintenance", "is_ha_active", "get_ha_status", "have_guests_left", *HA_WAITS)
    healthy += failing("is_blocked_by_failback", "can_migrate_conntrack") + trace("shut_down_in_order")
    healthy += "is_in_maintenance() { has_note 'changed maintenance'; }; plan='qm 100 ha-request pve2 text'"
    case.check(create_node(tmp_path), 'move_guests_away "$plan"', healthy)


SERVICE_STOPS = [f"{node} systemctl stop pve-ha-{unit}" for unit in ("lrm", "crm") for node in ("pve1", "pve2")]
ONE_LRM = failing("is_ha_disarmed") + answer(list_lrm_nodes="pve1")
OLD_HA = failing("can_disarm_ha", "is_ha_disarmed")
DISARM_WAITS = ("has_disarm_mode", "has_new_ha_status", "are_lrms_idle")


@for_cases(
    UpdateCase("healthy", DONE, ["disarm-ha freeze"], files={LOCK: "format 2\nchanged disarm\n"}),
    UpdateCase("already disarmed", DONE, state=answer(get_disarm_mode="ignore"), files={LOCK: "format 2\n"}),
    UpdateCase("rejected", FAILED, ["disarm-ha"], failing="ha-manager"),
    UpdateCase("ignored", FAILED, ["disarm-ha"], failing("is_ha_disarmed")),
    UpdateCase("stopped LRM", DONE, ["disarm-ha", *SERVICE_STOPS], ONE_LRM),
    *(UpdateCase(wait, FAILED, ["disarm-ha"], ONE_LRM + failing(wait)) for wait in DISARM_WAITS),
    UpdateCase("no SSH", FAILED, state=OLD_HA + 'on_node() { ssh "$@"; return 255; }'),
    UpdateCase("LRM keeps running", FAILED, SERVICE_STOPS[:2], OLD_HA, "ssh pve2 * stop pve-ha-lrm"),
    UpdateCase("no quorum", DONE, SERVICE_STOPS, OLD_HA + failing("is_quorate"), files={LOCK: "format 2\n"}),
)
def test_ha_is_suspended_completely_or_the_suspension_fails(tmp_path: Path, case: UpdateCase) -> None:
    healthy = succeeding("has_ha", "can_disarm_ha", "get_disarm_mode", "is_ha_disarmed", "get_ha_status", *DISARM_WAITS)
    # `run` would execute the commands for this node without SSH.
    case.check(create_node(tmp_path), "here=other; suspend_ha", healthy)


RESUMPTION = ["pve2 systemctl start pve-ha-lrm", "arm-ha", "--failback 1", "node-maintenance disable"]


@for_cases(
    UpdateCase("healthy", DONE, RESUMPTION),
    UpdateCase("nothing noted", DONE, state='say "format 2" >"$lock"'),
    UpdateCase("service", FAILED, RESUMPTION[:1], failing="ssh * start *"),
    UpdateCase("arming", FAILED, RESUMPTION[:2], failing="ha-manager *arm-ha"),
    UpdateCase("failback", FAILED, RESUMPTION[:3], failing="ha-manager set *"),
    UpdateCase("maintenance", FAILED, RESUMPTION, failing="ha-manager *disable*"),
    UpdateCase("ignored", FAILED, RESUMPTION, failing("is_online_for_ha")),
    UpdateCase("HA is off", DONE, RESUMPTION, failing("is_online_for_ha", "is_ha_active")),
)
def test_ha_is_restored_step_by_step(tmp_path: Path, case: UpdateCase) -> None:
    healthy = note("changed ha-services", "service pve2 pve-ha-lrm", "changed disarm")
    healthy += note("failback vm:100", "changed maintenance")
    healthy += succeeding("is_ha_active", "is_online_for_ha") + failing("has_failback")
    case.check(create_node(tmp_path), "resume_ha; restore_failback; leave_maintenance", healthy)


@for_cases(
    UpdateCase("healthy", DONE, ["pve2 qm migrate 100 pve1", "report_guests_elsewhere"]),
    UpdateCase("offline host", DONE, ["report_guests_elsewhere"], failing("is_node_online")),
    UpdateCase("already here", DONE, ["report_guests_elsewhere"], answer(find_guest_node="pve1")),
    UpdateCase("silent HA", FAILED, state="migrate_guest() { fail_on_silent_ha; }"),
)
def test_a_guest_returns_from_an_online_node(tmp_path: Path, case: UpdateCase) -> None:
    healthy = note("qm 100") + answer(find_guest_node="pve2", get_startup_setting="1") + succeeding("start_in_order")
    healthy += failing("is_ha_guest", "can_migrate_conntrack") + trace("report_guests_elsewhere")
    case.check(create_node(tmp_path), "bring_guests_back", healthy)
