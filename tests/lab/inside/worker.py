"""A pytest plugin for the virtual machine: it runs the tests that the host requests, one at a time, and reports.

A request is a line of JSON: {"run": the test, "next": the following test or null}. The reply is one line for each
phase of the test, then {"done": the test}.
"""

from __future__ import annotations

import glob
import io
import json
from typing import Any

import pytest


class Worker:
    """Reads and writes the channel to the host."""

    def __init__(self, channel: io.FileIO) -> None:
        self.channel = channel

    def send(self, answer: dict[str, Any]) -> None:
        data = json.dumps(answer).encode() + b"\n"
        while data:
            data = data[self.channel.write(data) :]

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtestloop(self, session: pytest.Session) -> bool:
        """Replaces pytest's main loop: runs the tests that the host requests, until the host closes the channel."""
        items = {item.nodeid: item for item in session.items}
        self.send({"ready": sorted(items), "errors": session.testsfailed})
        while line := self.channel.readline():
            question = json.loads(line)
            item, after = items[question["run"]], items.get(question["next"])
            item.config.hook.pytest_runtest_protocol(item=item, nextitem=after)
            self.send({"done": item.nodeid})
        return True

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self.send(
            {
                "when": report.when,
                "outcome": report.outcome,
                "text": report.longreprtext,
                "seconds": report.duration,
                "sections": report.sections,
            }
        )


def pytest_configure(config: pytest.Config) -> None:
    """Opens the channel, which is the one port of the machine's virtio-serial."""
    (path,) = glob.glob("/dev/vport*p1")
    config.pluginmanager.register(Worker(io.FileIO(path, "r+")), "worker")
