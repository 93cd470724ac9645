"""A persistent lab: one process runs the nodes, and others send it requests through a socket in the lab's folder."""

import contextlib
import json
import os
import select
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

from sandbox import workdir
from scripts import support

from . import leftovers, states
from .adapt import adapt_description
from .cluster import Lab
from .node import Node
from .rehearsal import prepare_rehearsal

_STARTING = 1800  # seconds: the root file system may have to be created, or a real cluster formed, first


class NoLab(Exception):
    """No lab is running, or it has refused a request. The message says which."""


def _get_socket_path() -> Path:
    return workdir.get_folder("run") / "socket"


def _get_log_path() -> Path:
    return workdir.get_folder("run") / "log"


# Server -----------------------------------------------------------------------------------------------------------


def serve(file: Path, *, formed: bool) -> None:
    """Runs the nodes of the description in FILE, and returns only after a `down` request."""
    file = file.absolute()
    text = load_description_file(file)
    leftovers.clean()
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(0))
    path = _get_socket_path()
    path.unlink(missing_ok=True)
    with Lab(text, state=states.state(text) if formed else None, password_login=True) as lab:
        if formed and lab.view.is_cluster:
            lab.until_whole()
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as listener:
            # A socket's name may have 107 bytes at most, and the folder's path may be longer.
            os.chdir(path.parent)
            listener.bind(path.name)
            listener.listen()
            try:
                while _handle_connection(lab, file, listener):
                    pass
            finally:
                path.unlink(missing_ok=True)


def load_description_file(file: Path) -> str:
    """Returns the description that the nodes' scripts are built from, and makes its source files available."""
    support.use_source_folder(file.parent)
    return adapt_description(file.read_text("utf-8"))[0]


def _wait_for_connection(lab: Lab, listener: socket.socket) -> socket.socket:
    """Returns the next connection. Meanwhile it attends to the nodes that power off or reboot."""
    while True:
        readable, _, _ = select.select([listener], [], [], 0.5)
        for node in lab.node.values():
            node.detect_shutdown()
        if readable:
            return listener.accept()[0]


def _handle_connection(lab: Lab, file: Path, listener: socket.socket) -> bool:
    """Handles the next request, and returns whether to keep serving."""
    connection = _wait_for_connection(lab, listener)
    with connection, contextlib.suppress(OSError, ValueError):
        asked = json.loads(connection.makefile().readline())
        try:
            reply = _execute_request(lab, file, **asked) | {"folder": str(file.parent)}
        except Exception as error:
            reply = {"error": f"{error}"}
        connection.sendall(json.dumps(reply).encode() + b"\n")
        return asked["what"] != "down"
    return True


def _execute_request(lab: Lab, file: Path, what: str, node: str = "", nic: str = "eth0") -> dict[str, Any]:
    if what == "list":
        return {"nodes": [_describe_node(one) for one in lab.node.values()]}
    if what == "down":
        return {}
    if what == "shell":
        # No host name has an underscore, so this is not the folder of a node.
        return {"words": lab.connect_workstation(), "home": str(lab.folder / "workstation_home")}
    if what == "rehearse":
        prepare_rehearsal(lab)
        return {}
    if what == "install":
        lab.reinstall(node, load_description_file(file))
        return {}
    if node not in lab.node:
        raise NoLab(f"there is no node {node}: {', '.join(lab.node)}")
    one = lab.node[node]
    if what in ("plug", "unplug") and nic not in one.nics:
        raise NoLab(f"{node} has no {nic}: {', '.join(one.nics)}")
    if what in ("stop", "reboot", "cut", "enter", "plug", "unplug") and not one.on:
        raise NoLab(f"{node} is off: start it first")
    if what == "start" and one.on:
        raise NoLab(f"{node} is on already")
    if what == "enter":
        return {"words": one.enter()}
    acts: dict[str, Callable[[], None]] = {
        "start": lambda: one.start(wait=False),
        "stop": one.stop,
        "reboot": lambda: one.reboot(wait=False),
        "cut": one.cut_power,
        "plug": lambda: one.plug(nic),
        "unplug": lambda: one.unplug(nic),
    }
    acts[what]()
    if what in ("start", "reboot"):
        one.until_usable()
    return {}


def _describe_node(node: Node) -> dict[str, Any]:
    return {"name": node.name, "on": node.on, "pid": node.pid, "boots": node.boots, "nics": list(node.nics)}


# Client -----------------------------------------------------------------------------------------------------------


def start(file: Path, *, formed: bool) -> None:
    """Starts a process that serves the description in FILE, and waits until its nodes are up."""
    if is_running():
        raise NoLab("a lab is up already; `down` ends it")
    words = [sys.executable, "-m", "lab", "serve", str(file.absolute()), *(["--formed"] if formed else [])]
    folders = [str(workdir.PROJECT / "tests"), str(workdir.PROJECT)]
    with open(_get_log_path(), "wb") as log:
        process = subprocess.Popen(
            words,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
            env={**os.environ, "PYTHONPATH": os.pathsep.join(folders)},
        )
    end = time.monotonic() + _STARTING
    with _terminate_on_error(process):
        while not is_running():
            if process.poll() is not None or time.monotonic() > end:
                raise NoLab(f"the lab did not come up:\n{_get_log_path().read_text()}")
            time.sleep(0.2)


@contextlib.contextmanager
def _terminate_on_error(process: subprocess.Popen[bytes]) -> Iterator[None]:
    """Terminates the process if the caller is interrupted before the lab is up."""
    try:
        yield
    except BaseException:
        process.terminate()
        process.wait()
        raise


def is_running() -> bool:
    """Returns whether a lab is up."""
    with contextlib.suppress(NoLab):
        return bool(send_request("list"))
    return False


def send_request(what: str, **more: str) -> dict[str, Any]:
    """Sends a request to the lab and returns its reply. Raises NoLab if the lab refuses it or is not running."""
    here = os.getcwd()
    try:
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as connection:
            os.chdir(_get_socket_path().parent)
            connection.connect(_get_socket_path().name)
            connection.sendall(json.dumps({"what": what, **more}).encode() + b"\n")
            answer: dict[str, Any] = json.loads(connection.makefile().readline() or "{}")
    except OSError:
        raise NoLab("no lab is up: start one with `up`") from None
    finally:
        os.chdir(here)
    if "error" in answer:
        raise NoLab(answer["error"])
    return answer
