"""Forwards tests to the virtual machine. One machine serves the entire pytest session."""

from __future__ import annotations

import json
import tempfile
from pathlib import Path
from typing import Any

import pytest
from sandbox.requirements import missing_requirement, require_sandbox, require_system
from sandbox.systems import load_system

from .image import ensure_image
from .machine import BOOT, MachineEnded, VirtualMachine
from .requirements import require_vm
from .share import write_share

LIMIT = 1800
"""The seconds within which a test in the machine must finish."""

KERNEL = "Debian's kernel with bonds, VLANs and bridges that filter them"
REAL = {
    "etcnet": KERNEL,
    "ifupdown2": f"{KERNEL}; ifupdown2",
    "ifupdown": f"{KERNEL}; ifupdown, ifenslave, vlan, bridge-utils",
}
MOCKS = {
    "etcnet": "virtual machine: etcnet, systemd",
    "ifupdown2": "virtual machine: systemd",
    "ifupdown": "virtual machine: systemd",
}


class Forwarder:
    """Sends tests to the machine and passes their reports to pytest. The first test starts the machine."""

    def __init__(self) -> None:
        self._machine: VirtualMachine | None = None
        self._folder: tempfile.TemporaryDirectory[str] | None = None
        self._broken = ""

    def close(self) -> None:
        """Ends the machine."""
        if self._machine is not None:
            self._machine.close()
        if self._folder is not None:
            self._folder.cleanup()

    def run(self, item: pytest.Item, following: pytest.Item | None) -> None:
        """Runs one test. FOLLOWING is the next test; the machine keeps the fixtures that both share."""
        item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
        try:
            require_vm()
            target, _ = _get_case(item)
            if target:
                require_system(target)
            if _needs_formed_cluster(item):
                require_sandbox()
            for answer in self._run_in_machine(item, following):
                _report(item, **answer)
        except pytest.skip.Exception as skipped:
            path, line, _ = item.location
            _report(item, "setup", "skipped", (path, line, f"Skipped: {skipped.msg}"))
            _report(item, "teardown", "passed")
        except (MachineEnded, RuntimeError, pytest.fail.Exception) as failed:
            _report(item, "call", "failed", str(failed))
        item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)

    def _run_in_machine(self, item: pytest.Item, following: pytest.Item | None) -> list[dict[str, Any]]:
        """Runs a test in the machine and returns its reports."""
        machine = self._start(
            formed=missing_requirement() is None and any(map(_needs_formed_cluster, item.session.items))
        )
        reports = []
        try:
            machine.send_request({"run": _get_test_id(item), "next": _get_test_id(following) if following else None})
            for answer in machine.read_replies(LIMIT):
                if "done" in answer:
                    break
                reports.append(answer)
        except MachineEnded as ended:
            self._broken = str(ended)
            raise
        if any(report["outcome"] == "failed" for report in reports):
            reports[-1]["sections"] = [*reports[-1]["sections"], ("The console of the machine", machine.log()[-4000:])]
        return reports

    def _start(self, *, formed: bool) -> VirtualMachine:
        """Returns the machine once it is ready. After a failure, it stays unavailable for all further tests."""
        if self._broken:
            raise MachineEnded(self._broken)
        if self._machine is None:
            self._broken = "the virtual machine did not start"
            self._folder = tempfile.TemporaryDirectory(prefix="pvegen-share-")
            share = Path(self._folder.name, "share.tar")
            write_share(share, formed=formed)
            self._machine = VirtualMachine(ensure_image(), share)
            ready = next(self._machine.read_replies(BOOT))
            if ready["errors"]:
                raise MachineEnded(f"the tests cannot be read in the machine:\n{self._machine.log()}")
            self._broken = ""
        return self._machine


def _needs_formed_cluster(item: pytest.Item) -> bool:
    """Returns whether a test starts from nodes that were formed in sandboxes on the host."""
    return item.path.name == "test_nfs.py"


def _get_test_id(item: pytest.Item) -> str:
    """Returns the test's ID in the machine, without the group suffix that xdist adds on the host."""
    return item.nodeid.removesuffix("@vm")


def _report(
    item: pytest.Item,
    when: Any,
    outcome: Any,
    text: Any = "",
    seconds: float = 0,
    sections: Any = (),
) -> None:
    """Reports one phase of a test to pytest."""
    item.ihook.pytest_runtest_logreport(
        report=pytest.TestReport(
            nodeid=item.nodeid,
            location=item.location,
            keywords=dict.fromkeys(item.keywords, 1),
            outcome=outcome,
            longrepr=text or None,
            when=when,
            sections=[tuple(section) for section in sections],
            duration=seconds,
            user_properties=[("lab", json.dumps(_build_record_row(item)))] if when == "call" else [],
        )
    )


def _get_case(item: pytest.Item) -> tuple[str, str]:
    """Returns a test's target and its other distinguishing parameter. Both are empty if it has no target."""
    from lab.inside.networks import NETWORKS

    params = getattr(getattr(item, "callspec", None), "params", {})
    if "cluster" in params:
        target = NETWORKS[params["cluster"]].target
        return target, params["cluster"].removesuffix(f"-{target}")
    target, shell = params.get("formed", ("", ""))
    return target, shell


def _build_record_row(item: pytest.Item) -> dict[str, str]:
    """Returns a test's row in the lab record."""
    assert isinstance(item, pytest.Function)
    target, case = _get_case(item)
    manager = load_system(target).network if target else ""
    return {
        "scenario": (item.function.__doc__ or item.name).strip().rstrip("."),
        "case": case,
        "target": target,
        "real": REAL.get(manager, "Debian's kernel"),
        "standins": MOCKS.get(manager, ""),
    }
