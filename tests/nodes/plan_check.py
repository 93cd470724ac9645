"""With PLAN=yes, a node is planned first. apply must then make exactly the planned changes, and not be refused."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Callable

from sandbox import Sandbox, Tree
from scripts import support
from scripts.plan_support import PLAN, find_mismatches, parse_changes

from .trial_result import TrialResult, summarize_output

UNRELATED_FILE = "/etc/motd"
SIDE_EFFECTS = re.compile(r"/etc/(resolv\.conf|iproute2/rt_tables\.d/ifupdown2_vrf_map\.conf)")
"""Files that other programs write when the planned network change or service start runs them."""


class PlanCheck:
    """Makes the plan of a node, and edits an unrelated file. `call` runs the script, and returns its status and output."""

    def __init__(self, box: Sandbox, result: TrialResult, call: Callable[..., tuple[int, str]]) -> None:
        self._box, self._result = box, result
        status, self._plan_output = call("plan", PLAN)
        self._plan = box.read(PLAN) if status in (0, 2) else None
        self.apply_options = ["--plan", PLAN] if self._plan else []
        result.log.append(self._plan or "no plan")
        box.put(UNRELATED_FILE, "An edit that no plan depends on.\n")

    def compare_with_apply(self, status: int, output: str, disk_before: Tree) -> None:
        """Adds the violations that the result of apply shows."""
        if self._plan is None:
            if status != 78:
                self._result.add("plan refuses only what apply refuses", summarize_output(self._plan_output))
        elif status == 78 or re.search(r"not ok \d+ - .*\bthe plan\b", output):
            self._result.add("a plan is not refused without cause", summarize_output(output))
        elif status in (0, 2):
            for mismatch in [
                *find_mismatches(self._plan, output),
                *self._find_file_mismatches(self._plan, disk_before),
            ]:
                self._result.add("apply makes exactly the planned changes", mismatch)

    def _find_file_mismatches(self, plan: str, disk_before: Tree) -> list[str]:
        """Compares the plan with the files below /etc, whatever apply has reported."""
        files = {change.name: change for change in parse_changes(plan) if change.kind == "file"}
        mismatches = []
        for change in support.diff_snapshots(disk_before, support.take_snapshot(self._box, skip=[support.LOG])):
            is_file = any(entry and entry.kind == "file" for entry in (change.before, change.after))
            is_expected = change.path in files or SIDE_EFFECTS.fullmatch(change.path)
            if is_file and change.path.startswith("/etc/") and not is_expected:
                mismatches.append(f"written, but not planned: {change.path}")
        for path, planned in files.items():
            wanted = [line for line in planned.lines if line.startswith("after ")]
            if wanted and wanted[0].removeprefix("after ") not in self._list_checksums(path):
                mismatches.append(f"does not have the planned content: {path}")
        return mismatches

    def _list_checksums(self, path: str) -> list[str]:
        """Returns the checksums that a plan may give for the file: the plain one and the salted one."""
        if not self._box.exists(path):
            return ["none"]
        salts = (b"", self._box.read("/etc/machine-id").strip().encode())
        return [hashlib.sha256(salt + self._box.root.read(path)).hexdigest() for salt in salts]
