"""The guard saves a step's files before they change, and puts them back if the step breaks a condition."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from helpers.messages import has_failure, has_script_message
from helpers.shell_runner import ShellResult, ShellRunner

pytestmark = pytest.mark.not_quick

STORE = "/var/lib/pvegen/small"
FILE, NEW_FILE = "/etc/app/conf", "/etc/app/new"
RECORDS = f"packages app - {FILE}\n"
# The only condition is broken while a file in /etc/app says so.
CONDITION = """
step=packages subtest=packages step_names=packages from=packages other_nodes='' condition_names=app disproved_causes=''
list_app_inputs() { echo /etc/app; }
judge_app() { if grep -q -r broken /etc/app; then echo 'broken|app|typo'; else echo 'works|app'; fi; }
print_app_repair() { echo repair app; }
reload_condition_app() { : >/root/reloaded; }
print_sshd_settings() { echo "listenaddress 0.0.0.0:$(wc -c </etc/app/conf)"; }
list_login_traces() { :; }
begin_foreign_code() { :; }
edit() { guard_path "$1"; echo "$2" >"$1"; }
"""
BREAK = f"edit {FILE} broken"
SITE_BREAK = f"step=site-x; guard_site_code; echo broken | tee {FILE} >{NEW_FILE}"
CHANGE = f"begin_guard file write '' edit; edit {FILE} changed"
WORKSTATION = 'try_workstation_login() {{ workstation_error=$(grep -e "{}" /etc/app/conf); true; }}'


@pytest.fixture
def shell(tmp_path: Path) -> ShellRunner:
    shell = ShellRunner(tmp_path)
    shell.write(FILE, "old\n")
    shell.write(f"{STORE}/paths", RECORDS)
    shell.write(f"{STORE}/entries")
    shell.mock("systemctl")
    shell.mock("chown")
    return shell


def run(shell: ShellRunner, commands: str) -> ShellResult:
    return shell.run(f'{CONDITION}{commands}\nshow\nexit "$bad"')


def test_a_file_in_two_trees_is_saved_without_a_warning(shell: ShellRunner) -> None:
    result = run(shell, f"list_app_inputs() {{ echo /etc/app; echo {FILE}; }}; guard_site_code")
    assert (result.status, result.stderr) == (0, "")
    assert [path.read_text() for path in shell.get_path(f"{STORE}/journal/saved").rglob("conf")] == ["old\n"]


@pytest.mark.parametrize(
    "commands",
    [
        f"edit {NEW_FILE} first; edit {NEW_FILE} second; edit {FILE} first; {BREAK}; end_guard",
        f"{BREAK}; guard_before_command",
        f"{SITE_BREAK}; guard_site_code; guard_path {NEW_FILE}; end_guard",
        f"{SITE_BREAK}; guard_before_command",
        f"edit {FILE} first; {SITE_BREAK}; end_guard",
        f"({BREAK}); subtest=''; guard_killed_step",
        f"{WORKSTATION.format('changed')}; {CHANGE}; end_guard",
        f"{WORKSTATION.format('changed')}; guard_site_code; echo changed >{FILE}; end_guard",
        f"find_lost_node_login() {{ lost_login=$(sed -n 's/^changed/app|denied/p' {FILE}); }}; {CHANGE}; end_guard",
    ],
)
def test_a_harmful_step_is_reverted(shell: ShellRunner, commands: str) -> None:
    result = run(shell, commands)
    assert (result.status, re.findall(r"# id: (\S+)", result.output)) == (1, ["condition.reverted"]), result.output
    assert (shell.read(FILE), shell.read(NEW_FILE), shell.read(f"{STORE}/paths")) == ("old\n", None, RECORDS)
    assert "# guard: reverted" in result.output and not shell.get_path(f"{STORE}/journal").exists()
    assert has_script_message(result.output, "condition.put_back_list")
    for message in ("condition.not_put_back", "condition.packages_do", "login.sudo_removed"):
        assert not has_script_message(result.output, message)
    is_lockout = "workstation" in commands
    assert has_script_message(result.output, "login.port_do") == is_lockout == (shell.read("/root/reloaded") is None)
    assert "systemctl reload-or-try-restart app" in shell.list_calls("systemctl")


@pytest.mark.parametrize(
    "commands",
    [
        f"guard_killed_step; {CHANGE}",
        f"{WORKSTATION.format('never')}; {CHANGE}",
        f"echo broken >{FILE}; {CHANGE}",
        f"step=storage; guard_site_code; {CHANGE}; {BREAK}; guard_conditions",
        f"call=check; {BREAK}",
        f"is_reverting=yes; {BREAK}",
    ],
)
def test_a_harmless_or_unguarded_step_stays(shell: ShellRunner, commands: str) -> None:
    result = run(shell, f"{commands}; end_guard")
    assert (result.status, result.output.strip()) == (0, "# guard: login" * ("workstation" in commands))
    assert shell.read(FILE) != "old\n" and not shell.get_path(f"{STORE}/journal").exists()


@pytest.mark.parametrize(
    ("program", "arguments", "commands"),
    [
        ("mkdir", "*/saved", BREAK),
        ("touch", "*", BREAK),
        ("cp", "*/entries", BREAK),
        ("mv", "*/journal/step", BREAK),
        ("mv", "*/verdicts", BREAK),
        ("cp", "*/app/conf", BREAK),
        ("sync", "-f *", BREAK),
        ("mv", "*/files", BREAK),
        ("mv", "*/logins", CHANGE),
        ("find", "*/app -xdev *", SITE_BREAK),
        ("grep", "*-f */files", SITE_BREAK),
        ("cp", "*/app/conf", SITE_BREAK),
        ("mv", "*/trees", SITE_BREAK),
    ],
)
def test_no_file_changes_unless_it_is_saved(shell: ShellRunner, program: str, arguments: str, commands: str) -> None:
    shell.fail(program, arguments, status=2)
    result = run(shell, f"{commands}; end_guard")
    assert (result.status, shell.read(FILE)) == (1, "old\n")
    assert has_script_message(result.output, "file.failed") and not has_failure(result.output, "condition.reverted")


@pytest.mark.parametrize(
    ("program", "arguments", "file"),
    [("mkdir", "*/app/", FILE), ("cp", "-aT *", FILE), ("mv", "*/app/conf", FILE), ("rm", "*/app/new", NEW_FILE)],
)
def test_a_failed_revert_is_reported_and_recorded(shell: ShellRunner, program: str, arguments: str, file: str) -> None:
    shell.fail(program, arguments)
    result = run(shell, f"edit {file} broken; end_guard")
    assert (result.status, shell.read(file)) == (1, "broken\n")
    assert has_failure(result.output, "file.failed") and has_failure(result.output, "condition.lost")
    assert has_script_message(result.output, "condition.put_back_none") and "guard: reverted" not in result.output
    assert shell.read(f"{STORE}/damage/packages/verdicts") == "app|works|app\n"


@pytest.mark.parametrize(
    ("program", "arguments"), [("awk", "-v mode=except *"), ("cp", "-aT */written/*"), ("mkdir", "*/damage/*")]
)
def test_the_journal_and_the_records_stay_if_the_store_fails(shell: ShellRunner, program: str, arguments: str) -> None:
    shell.fail(program, arguments)
    record = f'mkdir -p {STORE}/written"$(dirname {FILE})"; : >{STORE}/written"{FILE}"'
    assert run(shell, f"{record}; {BREAK}; echo broken >{NEW_FILE}; end_guard").status == 1
    assert shell.read(f"{STORE}/paths") == RECORDS and shell.read(f"{STORE}/journal/verdicts")


@pytest.mark.parametrize("can_restore", [True, False])
def test_the_mode_of_a_directory_is_restored_or_reported(shell: ShellRunner, can_restore: bool) -> None:
    shell.get_path("/etc/app").chmod(0o750)
    if not can_restore:
        shell.fail("chmod", "*750 .")
    result = run(shell, f"guard_path /root; guard_path /etc/app; chmod 700 /etc/app; {BREAK}; end_guard")
    assert (result.status, shell.get_path("/etc/app").stat().st_mode & 0o777) == (1, 0o750 if can_restore else 0o700)
    assert has_failure(result.output, "file.failed") != can_restore
    assert len(shell.list_calls("chown")) == 1


@pytest.mark.parametrize(
    ("function", "is_lasting"), [("add_user", True), ("reload_unit", False), ("write_record", False)]
)
def test_a_change_that_is_no_file_is_named(shell: ShellRunner, function: str, is_lasting: bool) -> None:
    result = run(shell, f"begin_guard anna add '' {function}; {CHANGE}; {BREAK}; end_guard")
    assert has_script_message(result.output, "condition.not_put_back", changes="anna: add") == is_lasting
    assert ("guard: reverted" in result.output) != is_lasting


def test_a_lasting_lockout_does_not_restore_revoked_access(shell: ShellRunner) -> None:
    shell.write("/etc/group", "sudo:x:27:anna\n")
    result = run(
        shell, f"{WORKSTATION.format('.')}; other_nodes=pve2=10.0.0.2; {CHANGE}; edit /etc/group sudo:x:27:; end_guard"
    )
    assert (result.status, shell.read(FILE), shell.read("/etc/group")) == (1, "old\n", "sudo:x:27:\n")
    assert has_failure(result.output, "login.workstation_lost") and "guard: reverted" not in result.output
    assert has_script_message(result.output, "login.member_port_do")


@pytest.mark.parametrize(
    ("text", "setup", "status"),
    [("broken", "record_damage", 1), ("fixed", "", 0), ("broken", "call=check", 0), ("broken", "phase=need", 0)],
)
def test_earlier_damage_fails_apply_until_it_is_repaired(
    shell: ShellRunner, text: str, setup: str, status: int
) -> None:
    shell.write(FILE, text)
    record = shell.write(f"{STORE}/damage/packages/verdicts", "app|works|app\n")
    result = run(shell, f"{setup}\nend_guard")
    assert result.status == status == has_failure(result.output, "condition.still_lost")
    assert record.exists() == (text == "broken")


@pytest.mark.parametrize(
    ("service", "call"),
    [
        ("-", ""),
        ("pending", ""),
        ("stopped", ""),
        ("initramfs", "boot"),
        ("daemon-reload", "units"),
        ("daemon-reload+app", "units app"),
    ],
)
def test_only_a_service_that_loaded_the_new_files_is_reloaded(shell: ShellRunner, service: str, call: str) -> None:
    shell.write(f"{STORE}/pending/pending")
    shell.mock("systemctl", '[ "$3" != stopped ]')
    mocks = 'run() { echo "$*"; }; reload_condition_boot() { echo boot; }; load_unit_files() { echo units ${2:-}; }'
    assert run(shell, f"{mocks}; reload_reverted_service {service}").output.strip() == call


@pytest.mark.parametrize(
    ("commands", "fault"),
    [
        (f"remember_candidate {FILE} echo broken", "condition.foreseen"),
        (f"remember_candidate {FILE} echo fine", ""),
        ("remember_candidate /etc/apple echo broken", ""),
        (f"step=storage; remember_candidate {FILE} echo broken", ""),
        (f"phase=want; remember_candidate {FILE} echo broken", ""),
        (f"bad=1; remember_candidate {FILE} echo broken", ""),
        (f"only=storage; remember_candidate {FILE} echo broken", ""),
        (
            f'echo broken | install -D /dev/stdin {STORE}/first"{FILE}"; remember_restored_candidate {FILE}',
            "condition.foreseen",
        ),
        (f"call=verify; echo broken >{FILE}", "condition.broken"),
        ("call=verify", ""),
        ("call=verify; judge_app() { echo 'unsure|app|odd'; }", ""),
    ],
)
def test_a_broken_condition_fails_the_requirements(shell: ShellRunner, commands: str, fault: str) -> None:
    preview = f'with_preview() {{ echo "${{1##*|}}" | base64 -d >{NEW_FILE}; "$2"; }}'
    result = run(shell, f"{preview}; phase=need; {commands}; need_conditions")
    assert re.findall(r"# id: ([\w.]+)", result.output) == fault.split()
    assert result.status == bool(fault or "bad=1" in commands)


def test_a_revert_restores_the_entries_and_skips_unchanged_files(shell: ShellRunner) -> None:
    shell.write(f"{STORE}/entries", "packages hold vim\n")
    shell.write("/etc/app/unchanged")
    changes = f"guard_path /etc/app/unchanged; guard_path {NEW_FILE}; mkdir {NEW_FILE}; : >{STORE}/entries"
    result = run(shell, f"{changes}; {BREAK}; end_guard")
    assert (result.status, shell.read(f"{STORE}/entries"), shell.read(NEW_FILE)) == (1, "packages hold vim\n", None)
    assert not has_script_message(result.output, "condition.put_back", path="/etc/app/unchanged")


@pytest.mark.parametrize(("change", "logins"), [(":", "tried\n"), (f"echo changed >{FILE}", "assumed\n")])
def test_logins_are_tried_only_before_the_first_change(shell: ShellRunner, change: str, logins: str) -> None:
    mocks = "print_assumed_logins() { echo assumed; }; find_working_logins() { working_logins=tried; }"
    run(shell, f"{mocks}; guard_site_code; {change}; record_working_logins; {BREAK}; record_working_logins")
    assert shell.read(f"{STORE}/journal/logins") == logins


@pytest.mark.parametrize(
    ("step", "packages", "is_named"), [("install", "vim", True), ("install", "", False), ("units", "vim", False)]
)
def test_only_the_install_step_names_its_packages(shell: ShellRunner, step: str, packages: str, is_named: bool) -> None:
    assert bool(run(shell, f"step={step} changing_packages={packages}; print_package_repair").output) == is_named
