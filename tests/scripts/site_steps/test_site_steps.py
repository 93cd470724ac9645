"""A [[step]] on a node: planned, applied, verified and rolled back like a built-in step."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.site_step_support import write_description
from sandbox import Sandbox

from pvegen.compose import plan_node_scripts
from pvegen.describe.load import load_description
from pvegen.targets import get_builtin_targets
from scripts import support

pytestmark = [pytest.mark.sandbox, pytest.mark.xdist_group("site-steps")]

ONLY = ("--only", "site-fan-curve")
LABEL = "$(touch /root/executed) `touch /root/executed` ' \" \\"
SCRIPT = """want_file /etc/fan.conf <<END
$site_label
END
site_is_calibrated() { [ -e /root/calibrated ]; }
want_state 'the fan is calibrated' site_is_calibrated touch /root/calibrated
"""


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    with Sandbox("pve-9:iso-lvm", hostname="pve1") as node:
        yield node


def install_script(box: Sandbox, folder: Path, script: str, more: str = "") -> None:
    values = f"values = {{ label = '''{LABEL}''' }}"
    view = load_description(str(write_description(folder, script, values + more))).view
    plan = plan_node_scripts(view, get_builtin_targets().load("pve-9"))[0]
    box.put(support.PLACE, support.get_renderer().render_script(plan).text)


def test_a_step_is_planned_applied_verified_and_rolled_back(box: Sandbox, tmp_path: Path) -> None:
    install_script(box, tmp_path, SCRIPT)
    support.run(box, "plan", "/root/plan", *ONLY).expect(2)
    plan = box.read("/root/plan")
    assert "note site-fan-curve: " in plan
    assert "\nrun touch /root/calibrated\n" in plan
    assert not box.exists("/root/calibrated")
    support.run(box, "verify", *ONLY).expect(1)
    support.apply(box, "--plan", "/root/plan", *ONLY).expect(0)
    assert box.read("/etc/fan.conf") == f"{LABEL}\n"
    assert not box.exists("/root/executed")
    support.run(box, "verify", *ONLY).expect(0)
    support.run(box, "plan", "/root/plan", *ONLY).expect(0)
    assert "note site-fan-curve: " not in box.read("/root/plan")
    support.run(box, "rollback").expect(0)
    assert not box.exists("/etc/fan.conf")


@pytest.mark.ci("")
@pytest.mark.parametrize(
    "line", ["if eval run mark touch /root/marked; then :; fi", "want_state marked site_missing touch /root/marked"]
)
def test_a_command_without_a_test_is_refused(box: Sandbox, tmp_path: Path, line: str) -> None:
    install_script(box, tmp_path, line, '\nread_only = ["eval run mark", "site_missing"]')
    support.run(box, "check", *ONLY).expect(78)
    assert not box.exists("/root/marked")


def test_a_command_that_does_not_satisfy_its_test_stops_apply(box: Sandbox, tmp_path: Path) -> None:
    install_script(box, tmp_path, "want_state impossible false true")
    support.apply(box, *ONLY).expect(1)


@pytest.mark.weekly
def test_commands_get_the_setting_that_keeps_lvm_quiet_about_the_lock(box: Sandbox, tmp_path: Path) -> None:
    script = "site_is_saved() { [ -e /root/env ]; }\nwant_state saved site_is_saved sh -c 'env >/root/env'"
    install_script(box, tmp_path, script)
    support.apply(box, *ONLY).expect(0)
    assert "LVM_SUPPRESS_FD_WARNINGS=1\n" in box.read("/root/env")


INSTALLER = """site_is_installed() { [ -e /etc/systemd/system/fan.service ]; }
want_state 'the fan service' site_is_installed sh -c 'cp /root/fan.service /etc/systemd/system && systemctl daemon-reload'
"""


def test_a_step_before_the_services_can_install_one(box: Sandbox, tmp_path: Path) -> None:
    box.put("/root/fan.service", "[Service]\nExecStart=/bin/sleep 1000\n[Install]\nWantedBy=multi-user.target\n")
    service, part = '\n[[service]]\nname = "fan"\n', ("--from", "site-fan-curve")
    install_script(box, tmp_path, INSTALLER, service)
    assert support.run(box, "check", "--from", "units").expect(78).failure_ids == ["unit.missing|unit=fan"]
    install_script(box, tmp_path, "want_state nothing true true", '\nbefore = "service"' + service)
    assert support.run(box, "check", *part).expect(78).failure_ids == ["unit.missing|unit=fan"]
    install_script(box, tmp_path, INSTALLER, '\nbefore = "service"' + service)
    support.run(box, "plan", "/root/plan", *part).expect(2)
    support.apply(box, "--plan", "/root/plan", *part).expect(0)
    assert box.run("systemctl is-active fan").stdout == "active\n"
    support.run(box, "verify", *part).expect(0)


@pytest.mark.weekly
def test_a_step_before_the_files_can_create_the_file_of_some_lines(box: Sandbox, tmp_path: Path) -> None:
    box.put("/root/vendor/fan.conf", "speed = 1\n")
    script = "site_is_there() { [ -d /etc/vendor ]; }\nwant_state installed site_is_there cp -r /root/vendor /etc\n"
    entry = '\nbefore = "file"\n[[file]]\npath = "/etc/vendor/fan.conf"\nlines.speed = "speed = 2"\n'
    install_script(box, tmp_path, script, entry)
    support.run(box, "plan", "/root/plan", "--from", "site-fan-curve").expect(2)
    support.apply(box, "--plan", "/root/plan", "--from", "site-fan-curve").expect(0)
    assert box.read("/etc/vendor/fan.conf") == "speed = 2\n"
