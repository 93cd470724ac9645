"""Runs install_pve.sh on one node over ssh: the plan, the installation, the reboot and the confirmation.

The reboot is a trial: the node returns to Debian's kernel unless a login confirms the new one.
The script reports to pvegen in lines "pvegen-NAME VALUE", called markers:

- output: the text for the user starts here.
- next: the action that is due, such as apply or confirm.
- plan: the checksum of the plan.
- rename: the present host name, if the installation changes it.
- trial: the reboot has been requested. The value is the trial's time limit in minutes.
"""

import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial

from pvegen.compose.installation import INSTALL
from pvegen.messages import catalogue
from pvegen.remote import run_error
from pvegen.remote.boot import query_boot_state
from pvegen.remote.node_printer import print_node_line
from pvegen.remote.nodes import Node, format_checksums
from pvegen.remote.shell import OTHER_RUN, build_remote_command
from pvegen.remote.ssh import LOST

installation_message = partial(catalogue.format_message, "installation")
PENDING = 2
"""The exit status with which the script reports that work is left."""
BOOT_TIMEOUT = 2100.0
"""Seconds to wait for a node. That is enough for a failed trial and the return to Debian's kernel."""
PAUSE = 5.0
"""Seconds between two attempts to reach a node."""
PROGRESS_INTERVAL = 60.0
"""Seconds between two lines that say how long the installation or the reboot has been running."""
_ATTEMPTS = 5
_SCRIPT_PATH = f"/root/{INSTALL}"
_MARKERS = ("pvegen-output", "pvegen-plan", "pvegen-rename", "pvegen-next", "pvegen-trial")


@dataclass
class ScriptResult:
    """The exit status of one action, its text for the user, and the values of its print_marker lines by name."""

    status: int = LOST
    lines: list[str] = field(default_factory=list)
    markers: dict[str, str] = field(default_factory=dict)


class Installer:
    """The installation on one node. Its methods raise UserError if the upload fails, or the node stays unreachable."""

    def __init__(self, node: Node, script: bytes) -> None:
        self._node, self._script = node, script
        self._print_lock = threading.Lock()

    def plan(self) -> ScriptResult:
        """Upload the script and return its plan. The status is PENDING unless it refuses or has nothing to do."""
        self._node.upload(_SCRIPT_PATH, self._script)
        return self._run("plan", prints=False)

    def install(self, plan: ScriptResult) -> int:
        """Do what the approved plan says, and return the script's last exit status. With PENDING, the user reboots."""
        due = plan.markers["next"]
        if due == "apply":
            options = ["--plan", plan.markers["plan"]] if "plan" in plan.markers else []
            if "rename" in plan.markers:
                options.append("--rename")
            with self._report_duration("still_installing"):
                status = self._run_with_retries("apply", *options)
            if status:
                return status

        if due != "confirm":
            status = self._reboot()
            if status:
                return status
        return self._run_with_retries("confirm")

    def get_web_login_advice(self) -> list[str]:
        """Return the lines that say that nobody can log in to the web interface, if that is so."""
        result = self._run("web-login", prints=False)
        return [] if result.status else result.lines

    def _run_with_retries(self, *arguments: str) -> int:
        for _ in range(_ATTEMPTS):
            status = self._run(*arguments).status
            if status != LOST:
                break
            self._print(installation_message("reconnects"))
            self._wait_for_boot()
            self._node.upload(_SCRIPT_PATH, self._script)  # a power cut may have lost it
        return status

    def _reboot(self) -> int:
        """Start the trial, and wait for a login in a later boot. The shutdown may end the script with any status."""
        before = self._wait_for_boot()
        result = self._run("reboot")
        if "trial" not in result.markers or result.status == 1:
            return result.status
        self._print(installation_message("reboots", minutes=result.markers["trial"]))
        with self._report_duration("still_rebooting"):
            self._wait_for_boot(other_than=before)
        return 0

    @contextmanager
    def _report_duration(self, message: str) -> Iterator[None]:
        """Print the message with the elapsed minutes at intervals, until the block ends."""
        start, ended = time.monotonic(), threading.Event()

        def report() -> None:
            while not ended.wait(PROGRESS_INTERVAL):
                self._print(installation_message(message, minutes=round((time.monotonic() - start) / 60)))

        reporter = threading.Thread(target=report, daemon=True)
        reporter.start()
        try:
            yield
        finally:
            ended.set()
            reporter.join()

    def _print(self, line: str) -> None:
        with self._print_lock:
            print_node_line(self._node.name, line)

    def _wait_for_boot(self, other_than: str = "") -> str:
        """Wait until the node answers, and return its boot ID."""
        deadline = time.monotonic() + BOOT_TIMEOUT
        while (boot := query_boot_state(self._node)) is None or boot.id == other_than:
            if time.monotonic() >= deadline:
                key = "not_rebooted" if boot else "unreachable"
                minutes = round(BOOT_TIMEOUT / 60)
                raise catalogue.make_user_error("installation", key, node=self._node.name, minutes=minutes)
            time.sleep(PAUSE)
        return boot.id

    def _run(self, *arguments: str, prints: bool = True) -> ScriptResult:
        node, result = self._node, ScriptResult()

        def add_line(line: str) -> None:
            result.lines.append(catalogue.escape_unprintable(line.expandtabs()))
            if prints:
                self._print(result.lines[-1])

        words, checksums = [_SCRIPT_PATH, *arguments, "--node", node.name], {_SCRIPT_PATH: self._script}
        command = build_remote_command("uploads", "install", arguments=words, checksums=format_checksums(checksums))
        process = node.ssh.start(command)
        assert process.stdout and process.stderr

        try:
            for data in process.stdout:
                line = data.decode("utf-8", "replace").rstrip()
                word, _, value = line.partition(" ")
                if word in _MARKERS:
                    result.markers[word.removeprefix("pvegen-")] = value
                elif "output" in result.markers:
                    add_line(line)
            ssh_error = process.stderr.read().decode("utf-8", "replace").strip().rpartition("\n")[2]
            result.status = process.wait()
        finally:
            node.ssh.close_process(process)

        if result.status == OTHER_RUN:
            raise run_error("other_run", node=node.name)
        has_ssh_failed = result.status == LOST or not result.markers
        is_rebooting = "trial" in result.markers
        if ssh_error and has_ssh_failed and not is_rebooting:
            add_line(ssh_error)
        return result
