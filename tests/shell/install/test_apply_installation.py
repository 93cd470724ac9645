"""`pvegen plan` and `apply` on plain Debian, with a mock ssh and a mock install_pve.sh."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
from helpers.installation_support import KEY, PACKAGES, STATE
from helpers.run_plan_support import FOLDER
from helpers.workflow_support import User, make_user
from helpers.workstation import describe_small_cluster

from pvegen.remote import installer
from pvegen.remote.boot import Boot

pytestmark = pytest.mark.not_quick

SCRIPT = f"""
cd "${{0%/root/*}}"
echo "$*" >>../installer-calls
[ ! -e "on-$1" ] || . "./on-$1"
case $1 in
    plan) printf '%s\\n' 'One reboot.' 'pvegen-plan abc' 'pvegen-next apply'; exit 2 ;;
    reboot) echo pvegen-trial 15; touch rebooted; exit 255 ;;
    confirm) rmdir {STATE} ;;
esac
"""


@pytest.fixture
def user(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> User:
    """pve1 has Proxmox VE; pve2 and pve3 need the installation."""
    user = make_user(tmp_path, monkeypatch, capsys)
    shutil.copy(KEY, tmp_path)
    (tmp_path / "cluster.toml").write_text(describe_small_cluster("mypve", target="pve-9") + PACKAGES)
    (tmp_path / "dist/mypve/install_pve.sh").write_text(SCRIPT)
    user.host.install_program("pveversion", "#!/bin/sh\n")
    folder = user.host.get_node_folder
    for node in ("pve2", "pve3"):
        (folder(node) / STATE).mkdir(parents=True)
    monkeypatch.setattr(
        installer, "query_boot_state", lambda node: Boot(str((folder(node.name) / "rebooted").exists()), False)
    )
    return user


def set_action(user: User, action: str, shell: str) -> None:
    (user.host.get_node_folder("pve2") / f"on-{action}").write_text(shell)


def list_changing_calls(user: User) -> list[str]:
    calls = (user.host.folder / "installer-calls").read_text().replace("--node ", "").splitlines()
    return [call for call in calls if not call.startswith(("plan", "web-login"))]


def test_apply_installs_one_node_at_a_time_and_then_asks_again(user: User) -> None:
    set_action(user, "web-login", "echo Nobody can log in.")
    result = user.type("apply", "yes", "yes")
    assert (result.status, result.questions, result.lines[-2]) == (0, 2, "pve2: Nobody can log in.")
    actions = ("apply --plan abc", "reboot", "confirm")
    assert list_changing_calls(user) == [f"{action} {node}" for node in ("pve2", "pve3") for action in actions]
    assert not (user.host.get_node_folder("pve1") / "root/install_pve.sh").exists()


def test_a_declined_plan_or_a_refusal_installs_no_node(user: User) -> None:
    assert user.type("apply", "no").status == 4
    set_action(user, "plan", "echo Secure Boot >&2; exit 78")
    result = user.type("apply --yes")
    assert result.status == 1 and "pve2  Secure Boot" in result.lines and list_changing_calls(user) == []


def test_a_cloud_image_that_rejects_root_names_the_option_for_its_user(user: User) -> None:
    user.host.install_program("ssh", """#!/bin/sh\necho 'Please login as the user "debian" rather'; exit 142\n""")
    assert any("--user debian" in line for line in user.type("plan").lines)


def test_only_an_answer_renames_a_host(user: User) -> None:
    set_action(user, "plan", "echo pvegen-rename debian")
    result = user.type("apply --yes")
    assert result.status == 1 and "named debian" in result.lines[-1] and list_changing_calls(user) == []
    result = user.type("apply --node pve2", "yes", "no")
    assert list_changing_calls(user)[0] == "apply --plan abc --rename pve2"
    assert any("debian is renamed to pve2" in line for line in result.lines)
    assert result.status == 4 and "Nothing was changed" not in result.lines[-1]


@pytest.mark.parametrize(("action", "status", "expected"), [("confirm", 78, 1), ("apply", 1, 1), ("reboot", 2, 4)])
def test_an_unconfirmed_node_stops_the_command(user: User, action: str, status: int, expected: int) -> None:
    set_action(user, action, f"exit {status}")
    assert user.type("apply --yes").status == expected
    last = list_changing_calls(user)[-1].split()
    assert (last[0], last[-1]) == (action, "pve2")


def test_a_node_that_does_not_reboot_is_not_confirmed(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(installer, "BOOT_TIMEOUT", 0)
    set_action(user, "reboot", "echo pvegen-trial 15; exit")
    assert "has not rebooted" in user.type("apply --yes").lines[-1]
    assert list_changing_calls(user)[-1] == "reboot pve2"


def test_a_long_installation_and_reboot_report_their_duration(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    folder, print_line = user.host.get_node_folder("pve2"), installer.print_node_line

    def end_reported_wait(node: str, line: str) -> None:
        print_line(node, line)
        if line.startswith("Still"):
            (folder / ("installed" if "installing" in line else "rebooted")).touch()

    monkeypatch.setattr(installer, "print_node_line", end_reported_wait)
    monkeypatch.setattr(installer, "PROGRESS_INTERVAL", 0.01)
    monkeypatch.setattr(installer, "PAUSE", 0.01)
    monkeypatch.setattr(installer, "BOOT_TIMEOUT", 60)
    set_action(user, "apply", "timeout 60 sh -c 'until [ -e installed ]; do sleep 0.01; done'")
    set_action(user, "reboot", "echo pvegen-trial 15; exit")
    lines = user.type("apply --node pve2", "yes", "no").lines
    assert {"pve2  Still installing after 0 min ...", "pve2  Still rebooting after 0 min ..."} <= set(lines)


def test_ctrl_c_says_that_the_installation_continues(user: User, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupt(*_: object) -> int:
        raise KeyboardInterrupt

    monkeypatch.setattr(installer.Installer, "install", interrupt)
    result = user.type("apply --yes")
    assert result.status == 130 and "keeps running on pve2" in result.lines[-2]


def test_a_node_on_trial_is_only_confirmed_even_after_a_lost_connection(user: User) -> None:
    set_action(user, "plan", "echo pvegen-next confirm; exit 2")
    set_action(user, "confirm", "rm on-confirm; exit 255")
    user.type("apply --node pve2", "yes", "no")
    assert list_changing_calls(user) == ["confirm pve2"] * 2


def test_saved_plans_approve_the_same_installation_and_nothing_more(user: User) -> None:
    assert user.type("plan").status == 4
    set_action(user, "plan", "rm on-plan; echo Remove vlan")
    assert user.type(f"apply --plan {FOLDER}").status == 1 and list_changing_calls(user) == []
    result = user.type(f"apply --plan {FOLDER}")
    assert result.status == 4 and "pvegen plan" in result.lines[-1] and list_changing_calls(user)[-1] == "confirm pve3"
    user.type("plan")
    assert not user.list_applies("pve2") and not list(Path(FOLDER).glob("*.install"))
