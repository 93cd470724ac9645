"""The record of a lab run: a table of scenarios as JSON and Markdown, and the logs of failed scenarios."""

import contextlib
import json
import re
import shutil
from collections.abc import Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest
from sandbox import workdir

from . import real

if TYPE_CHECKING:
    from .cluster import Lab

# The mocked and the real programs on the nodes of each target; see docs/development/lab.md.
MOCKS = {
    "alt-p8": "etcnet, pmxcfs, pvecm, pveproxy, pvedaemon; placeholders for the other daemons",
    "alt-p11": "pmxcfs, pvecm, pveproxy, pvedaemon; placeholders for the other daemons",
    "pve-9": "pmxcfs, pvecm, pveproxy, pvedaemon; placeholders for the other daemons",
}
REAL = {
    "alt-p8": "systemd, sshd, corosync, rrdcached, rpcbind, cron, Linux bridge",
    "alt-p11": "systemd, sshd, corosync, rrdcached, rpcbind, cron, Linux bridge, ifupdown2",
    "pve-9": "systemd, sshd, corosync, rrdcached, rpcbind, cron, Linux bridge, ifupdown2",
}
LOGS = "journalctl --no-pager -b; echo; systemctl --failed --no-pager; ip address; ip route; cat /etc/pve/.members"


def build_properties(item: pytest.Item) -> list[tuple[str, object]]:
    """Returns a scenario's row of the record, as user properties of its report.

    The scenario's name is the first paragraph of the test's docstring. Its target is the parameter `target`, or else
    the argument of @pytest.mark.target. @pytest.mark.standin adds a mock that is specific to the test.
    """
    parameters: dict[str, Any] = getattr(getattr(item, "callspec", None), "params", {})
    target = real.get_scenario_target(item)
    more = [f"{name} {value}" for name, value in parameters.items() if name != "target"]
    own = [word for mark in item.iter_markers("standin") for word in mark.args]
    row = {
        "scenario": extract_scenario_name(item.function.__doc__ or item.name),  # type: ignore[attr-defined]
        "case": ", ".join(more),
        "target": target,
        "real": REAL.get(target, ""),
        "standins": "; ".join([*([MOCKS[target]] if target in MOCKS else []), *own]),
    }
    if item.get_closest_marker("debian"):
        row |= {"real": "Debian 13, Proxmox VE's packages", "standins": "boot loader, kernel, udev, watchdog"}
    elif root := real.find_root():
        row |= {"target": root.target, "real": f"Proxmox VE {root.version}", "standins": "; ".join(["watchdog", *own])}
    return [("lab", json.dumps(row))]


def extract_scenario_name(docstring: str) -> str:
    """Returns a scenario's name: the first paragraph of its test's docstring."""
    return re.sub(r"\s+", " ", docstring.strip().split("\n\n")[0]).rstrip(".")


def keep_logs(name: str, labs: "Sequence[Lab]") -> Path:
    """Saves the console output and logs of the nodes of LABS, and returns the folder."""
    folder = workdir.get_folder("logs") / re.sub(r"[^\w.-]+", "_", name)
    shutil.rmtree(folder, ignore_errors=True)
    for lab in labs:
        for node in lab.node.values():
            own = folder / node.name
            own.mkdir(parents=True, exist_ok=True)
            shutil.copy(node.folder / "console", own)
            with contextlib.suppress(Exception):
                (own / "journal").write_text(node.run(LOGS, timeout=20).stdout)
            with contextlib.suppress(Exception):
                (own / "scripts.log").write_text(node.run("cat /var/log/pvegen/*", timeout=20).stdout)
    return folder


class Collector:
    """Assembles the record. It runs only on the xdist controller."""

    def __init__(self) -> None:
        self.rows: list[dict[str, Any]] = []
        self.messages: list[str] = []

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        for name, value in report.user_properties:
            if name == "lab" and report.when == "call":
                row = json.loads(str(value))
                self.rows.append({**row, "result": report.outcome, "seconds": round(report.duration, 1)})

    def pytest_sessionfinish(self, session: pytest.Session) -> None:
        if not self.rows:
            return
        self.rows.sort(key=lambda row: (row["scenario"], row["target"], row["case"]))
        folder = workdir.get_folder("record")
        (folder / "lab.json").write_text(json.dumps(self.rows, indent=1, ensure_ascii=False) + "\n")
        (folder / "lab.md").write_text(format_table(self.rows))

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        if self.rows:
            terminalreporter.section("lab")
            terminalreporter.write_line(format_table(self.rows))
            terminalreporter.write_line(f"also in {workdir.get_folder('record')}")


def format_table(rows: Sequence[dict[str, Any]]) -> str:
    """Returns the record as a Markdown table."""
    lines = ["| Scenario | Target | Result | Seconds | Real | Stand-ins |", "|---|---|---|---|---|---|"]
    for row in rows:
        scenario = f"{row['scenario']} ({row['case']})" if row["case"] else row["scenario"]
        cells = [scenario, row["target"], row["result"], f"{row['seconds']:.0f}", row["real"], row["standins"]]
        lines.append("| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |")
    return "\n".join(lines) + "\n"
