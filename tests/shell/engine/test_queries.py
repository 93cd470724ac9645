"""A query has three results. The runtime shows the message of a failed one, which then permits nothing."""

from __future__ import annotations

import re
import shlex
from pathlib import Path

import pytest
from helpers import workstation
from helpers.shell_runner import ShellResult, ShellRunner

pytestmark = pytest.mark.not_quick

# A step that takes an empty answer for "absent", as careless code would.
STEP = """
if run_query lvs | grep -q data; then same exists; else differs data create '' run data touch /root/created; fi
same later
subtest_end
echo "failures: $bad"
"""


def run_step(folder: Path, lvs: str, commands: str = STEP) -> tuple[ShellRunner, ShellResult]:
    shell = ShellRunner(folder)
    shell.mock("lvs", lvs)
    return shell, shell.run(f"text='' quiet=''; watch_queries; begin_guard() {{ :; }}; {commands}")


def list_query_logs(shell: ShellRunner) -> list[Path]:
    return list(shell.get_path("/run").glob("pvegen-queries.*"))


@pytest.mark.parametrize(("call", "status"), [("apply", 1), ("check", 78), ("verify", 0)])
def test_a_failed_query_ends_its_step_with_the_message_of_the_program(tmp_path: Path, call: str, status: int) -> None:
    shell, result = run_step(tmp_path, "echo 'lvs: no library' >&2; exit 127", f"call={call}; {STEP}")
    assert result.status == status and shell.read("/root/created") is None
    assert result.stdout.index("lvs: no library") < result.stdout.index("help:")
    assert re.findall(r"^    (ok|not ok) \d", result.stdout, re.MULTILINE) == ["not ok"]
    assert list_query_logs(shell) == []


def test_a_negative_answer_permits_the_change(tmp_path: Path) -> None:
    shell, result = run_step(tmp_path, """echo '  Volume group "data" not found' >&2; exit 5""")
    assert shell.read("/root/created") == "" and "failures: 0" in result.stdout


# A command, its exit status, and its error output.
NEGATIVE_ANSWERS = [
    ("vgs data", 5, '  Volume group "data" not found\n  Cannot process volume group data'),
    ("pvs /dev/example", 5, "  Cannot use /dev/example: device not found"),
    ("ceph mds ok-to-stop pve1", 16, "Error EBUSY: one or more filesystems is currently degraded"),
    ("systemctl is-enabled example", 4, ""),
    ("ip link show dev example", 1, 'Device "example" does not exist.'),
    ("ping pve2", 2, "ping: connect: Network is unreachable"),
    ("ping pve2", 2, "ping: connect: No route to host"),
    ("ping pve2", 2, "ping: pve2: No address associated with hostname"),
    ("ssh-keyscan pve2", 1, ""),
    ("ssh-keyscan pve2", 1, "getaddrinfo pve2: Name or service not known"),
    ("rpm -q a b", 2, "package a is not installed\npackage b is not installed"),
    ("rpm -q -f /etc/example", 1, "file /etc/example is not owned by any package"),
    ("rpm -q -f /etc/example", 1, "error: file /etc/example: No such file or directory"),
    ("zdb -l /dev/example", 2, ""),
    ("zpool import", 1, "no pools available to import"),
    ("zfs list", 1, "The ZFS modules cannot be auto-loaded.\nTry running 'modprobe zfs' as root."),
]
FAILURES = [
    ("vgs data", 4, "  /proc/devices: fopen failed: No such file or directory"),
    ("ip address show to x", 1, 'Error: any valid prefix is expected rather than "x".'),
    ("ceph osd tree", 11, "Error EAGAIN: try again"),
    ("pvecm status", 1, "Cannot initialize CMAP service"),
    ("rpm -q a", 1, "error: cannot open Packages database in /var/lib/rpm\npackage a is not installed"),
    ("zfs list", 1, "Failed to initialize the libzfs library."),
]


@pytest.mark.parametrize("answer", NEGATIVE_ANSWERS + FAILURES)
def test_a_negative_answer_is_distinguished_from_a_failure(tmp_path: Path, answer: tuple[str, int, str]) -> None:
    command, status, message = answer
    shell = ShellRunner(tmp_path)
    shell.mock(command.split()[0], f"printf %s {shlex.quote(message)} >&2; exit {status}")
    result = shell.run(f"watch_queries; run_query {command}; has_failed_query && echo failed || echo answered")
    assert result.output == ("failed\n" if answer in FAILURES else "answered\n")


@pytest.mark.parametrize(
    ("query", "verdict"),
    [("run_query zpool list", "answered"), ("try_query ping pve2", "answered"), ("run_query ping pve2", "failed")],
)
def test_a_missing_program_answers_only_questions_about_its_own_objects(
    tmp_path: Path, query: str, verdict: str
) -> None:
    _, result = run_step(
        tmp_path, ":", f"(PATH=/nonexistent; {query}); has_failed_query && echo failed || echo answered"
    )
    assert result.output == f"{verdict}\n"


def test_a_missing_file_is_empty_but_an_unreadable_one_is_a_failed_query(tmp_path: Path) -> None:
    commands = (
        "for path in /root/missing /root/; do query_file $path; has_failed_query && echo failed || echo answered; done"
    )
    _, result = run_step(tmp_path, ":", commands)
    assert result.output == "answered\nfailed\n"


def test_a_healthy_query_passes_its_output_on_and_writes_nothing(tmp_path: Path) -> None:
    shell, result = run_step(tmp_path, "echo data; echo warning >&2", "run_query lvs")
    assert (result.status, result.output, list_query_logs(shell)) == (0, "data\n", [])


@pytest.mark.parametrize("report", ["same fine", "subtest_end", "step_names=next only='' from=''; step next title"])
def test_a_failed_query_never_counts_as_done(tmp_path: Path, report: str) -> None:
    _, result = run_step(tmp_path, "echo broken >&2; exit 3", f'call=verify; run_query lvs; {report}; echo "bad $bad"')
    assert "broken" in result.stdout and "bad 1" in result.stdout


def test_the_next_step_is_checked_after_a_failed_query(tmp_path: Path) -> None:
    _, result = run_step(tmp_path, "exit 3", "call=verify; run_query lvs; same one; subtest next; same two")
    assert "ok 1 - two" in result.stdout and "- one" not in result.stdout


def test_an_advisory_step_only_warns_in_apply(tmp_path: Path) -> None:
    commands = 'mark_step_advisory; run_query lvs; same fine; echo "bad $bad"'
    _, result = run_step(tmp_path, "echo broken >&2; exit 3", commands)
    assert "broken" in result.stdout and "bad 0" in result.stdout


def test_accepting_failures_records_none_after_a_healthy_query(tmp_path: Path) -> None:
    shell, result = run_step(tmp_path, ":", "run_query lvs; accept_failed_queries; has_failed_query || echo answered")
    assert (result.output, list_query_logs(shell)) == ("answered\n", [])


def test_a_wait_forgets_the_failures_of_its_earlier_tries(tmp_path: Path) -> None:
    lvs = "[ -e /root/tried ] || { : >/root/tried; exit 3; }"
    _, result = run_step(tmp_path, lvs, "within 500 run_query lvs; same fine")
    assert result.status == 0 and "    ok 1 - fine" in result.stdout


def test_the_message_of_an_optional_query_precedes_the_advice_of_the_next_failure(tmp_path: Path) -> None:
    commands = "try_query lvs; same fine; failed fault found value help advice"
    _, result = run_step(tmp_path, "echo 'broken password=hunter2' >&2; exit 3", commands)
    assert re.search(r"ok 1 - fine.*fault.*broken password=\(hidden\).*value.*advice", result.stdout, re.DOTALL)


@pytest.mark.parametrize("rest", ["detail help advice", "same next"])
def test_a_failure_has_one_block_whoever_adds_its_details(tmp_path: Path, rest: str) -> None:
    _, result = run_step(tmp_path, "echo broken >&2; exit 3", f"try_query lvs; failed fault; {rest}")
    assert result.stdout.count("      ---\n") == 1
    assert re.search(rf"fault.*broken.*{rest.split()[-1]}", result.stdout, re.DOTALL)


def test_a_program_with_a_secret_shows_only_its_command_and_status(tmp_path: Path) -> None:
    _, result = run_step(tmp_path, "echo hunter2 >&2; exit 3", "run_query hide_messages lvs -a; same fine")
    assert "lvs -a (exit status 3)" in result.stdout and "hunter2" not in result.output


@pytest.mark.parametrize("status", [0, 3])
def test_a_command_with_hidden_output_shows_how_to_repeat_it_after_a_failure(tmp_path: Path, status: int) -> None:
    _, result = run_step(tmp_path, f"echo hunter2; echo hunter2 >&2; exit {status}", "with_hidden_output lvs 'a b'")
    line = "Exit status 3. The output is hidden, because it may quote a secret. To see it, run: lvs 'a b'\n"
    assert (result.status, result.output) == (status, line if status else "")


def test_no_script_discards_the_errors_of_a_program_that_judges_disks_guests_or_packages() -> None:
    programs = "ceph|dpkg-query|lsblk|lvs|pct|pvesh|pvesm|pvs|qm|vgs|zdb|zfs|zpool"
    discarded = re.compile(rf"(^ *|[(|&!] *|then |if |timeout \d+ )({programs}) [^|]*(2>/dev/null|>/dev/null 2>&1)")
    files = [*workstation.ROOT.glob("snippets/**/*.sh"), *workstation.ROOT.glob("pvegen/runbook/**/*.sh")]
    found = [path.name for path in files for line in path.read_text("utf-8").splitlines() if discarded.search(line)]
    # The member's query is a text for another node, which has no run_query.
    assert found == ["joining.sh"], "Use run_query or try_query."
