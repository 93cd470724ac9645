"""A real Gitea in a network namespace that has only loopback, and a runner for its jobs.

The runner fetches each job through Gitea's runner protocol (runner.v1.RunnerService), with the real job token. It lets
act execute the job, which is the engine inside the runners of Gitea and Forgejo. `.ci/install all` installs both.
"""

from __future__ import annotations

import base64
import contextlib
import ctypes
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, NamedTuple

from helpers import workstation

PROGRAMS = workstation.ROOT / ".conda" / "bin"
URL = "http://127.0.0.1:3000"
PASSWORD = "only-for-tests"
_NOBODY = 65534
_CLONE_NEWNET = 0x40000000
_TIMEOUT = 600
_SETTINGS = f"""\
RUN_USER = nobody
[server]
HTTP_ADDR = 127.0.0.1
ROOT_URL = {URL}/
OFFLINE_MODE = true
DISABLE_SSH = true
[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[cron.update_checker]
ENABLED = false
"""


@contextlib.contextmanager
def only_loopback() -> Iterator[None]:
    """Moves this thread, and the processes that it starts, into a new network namespace."""
    libc = ctypes.CDLL(None, use_errno=True)
    with open("/proc/thread-self/ns/net") as original:
        assert libc.unshare(_CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
        try:
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            yield
        finally:
            assert libc.setns(original.fileno(), _CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())


def wait_for(question: Callable[[], Any]) -> Any:
    """Returns the first true answer."""
    deadline = time.monotonic() + _TIMEOUT
    while not (answer := question()):
        assert time.monotonic() < deadline, "Gitea has not got that far"
        time.sleep(0.5)
    return answer


def _send(method: str, path: str, data: object, headers: dict[str, str]) -> Any:
    body = None if data is None else json.dumps(data).encode()
    request = urllib.request.Request(URL + path, body, {"Content-Type": "application/json", **headers}, method=method)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=_TIMEOUT) as answer:
        return json.loads(answer.read() or b"null")


def call_api(user: str, method: str, path: str, data: object = None) -> Any:
    """Calls Gitea's REST API as a user."""
    login = base64.b64encode(f"{user}:{PASSWORD}".encode()).decode()
    return _send(method, f"/api/v1{path}", data, {"Authorization": f"Basic {login}"})


def _is_listening() -> bool:
    try:
        return bool(_send("GET", "/api/v1/version", None, {}))
    except OSError:
        return False


@contextlib.contextmanager
def run_gitea(*users: str) -> Iterator[None]:
    """Runs Gitea with these administrators. Call it inside `only_loopback`."""
    # Gitea does not run as root, and another user may be unable to enter the checkout or pytest's folders.
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        home = Path(name)
        shutil.copy(PROGRAMS / "gitea", home)
        (home / "app.ini").write_text(_SETTINGS)
        for path in (home, home / "app.ini"):
            os.chown(path, _NOBODY, _NOBODY)
        command = [f"{home}/gitea", "--work-path", name, "--config", f"{home}/app.ini"]
        environment = {"PATH": "/usr/bin:/bin", "HOME": name, "USER": "nobody"}
        options: dict[str, Any] = {"user": _NOBODY, "group": _NOBODY, "cwd": home, "env": environment}

        subprocess.run([*command, "migrate"], check=True, stdout=subprocess.DEVNULL, **options)
        for user in users:
            account = ["--username", user, "--password", PASSWORD, "--email", f"{user}@example.org", "--admin"]
            creation = [*command, "admin", "user", "create", *account, "--must-change-password=false"]
            subprocess.run(creation, check=True, stdout=subprocess.DEVNULL, **options)
        with subprocess.Popen([*command, "web"], stdout=subprocess.DEVNULL, **options) as server:
            try:
                wait_for(lambda: server.poll() is not None or _is_listening())
                assert server.poll() is None, "Gitea has not started"
                yield
            finally:
                server.terminate()


class JobResult(NamedTuple):
    has_passed: bool
    log: str


class Runner:
    """A registered runner that keeps its files in `folder`."""

    def __init__(self, administrator: str, folder: Path) -> None:
        self._folder = folder
        self._headers: dict[str, str] = {}
        token = call_api(administrator, "POST", "/admin/actions/runners/registration-token")["token"]
        runner = self._call("Register", name="runner", token=token, labels=["ubuntu-latest"])["runner"]
        self._headers = {"x-runner-uuid": runner["uuid"], "x-runner-token": runner["token"]}

    def _call(self, method: str, **data: object) -> Any:
        return _send("POST", f"/api/actions/runner.v1.RunnerService/{method}", data, self._headers)

    def run_next_job(self) -> JobResult:
        """Waits for a job, runs it, and reports its log and result to Gitea."""
        task = wait_for(lambda: self._call("FetchTask").get("task"))
        result = self._execute(task, Path(tempfile.mkdtemp(dir=self._folder)))
        now = datetime.now(UTC).isoformat()
        rows = [{"time": now, "content": line} for line in result.log.splitlines()]
        self._call("UpdateLog", taskId=task["id"], index=0, rows=rows, noMore=True)
        outcome = "RESULT_SUCCESS" if result.has_passed else "RESULT_FAILURE"
        self._call("UpdateTask", state={"id": task["id"], "result": outcome, "stoppedAt": now})
        return result

    def _execute(self, task: dict[str, Any], folder: Path) -> JobResult:
        context = task["context"]
        (folder / "job.yml").write_bytes(base64.b64decode(task["workflowPayload"]))
        (folder / "event.json").write_text(json.dumps(context["event"]))
        variables = {f"GITHUB_{name.upper()}": context[name] for name in ("server_url", "repository", "ref")}
        variables["SHA_REF"] = context["sha"]  # act's name for GITHUB_SHA
        command = [
            str(PROGRAMS / "act"), context["event_name"], "--workflows", "job.yml", "--eventpath", "event.json",
            "--platform", "ubuntu-latest=-self-hosted", "--container-daemon-socket", "-", "--no-cache-server",
            "--secret", f"GITHUB_TOKEN={context['token']}", *(f"--env={name}={value}" for name, value in variables.items()),
        ]  # fmt: skip
        environment = {
            "PATH": f"{sys.base_prefix}/bin:/usr/bin:/bin",
            "HOME": str(folder),
            "ACT_DISABLE_VERSION_CHECK": "1",
        }
        done = subprocess.run(
            command, cwd=folder, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            stdin=subprocess.DEVNULL, timeout=_TIMEOUT,
        )  # fmt: skip
        return JobResult(done.returncode == 0, done.stdout)
