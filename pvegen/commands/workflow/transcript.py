"""Reads the TAP output of a node script while it arrives. snippets/engine/output/tap.runtime.sh writes that output.

Each step is a subtest. A marker line, "# progress" or "# warning", applies to the line after it.

    # Subtest: STEP
        # + COMMAND
        # ... ANNOUNCEMENT
        # also: NOTE
        ok 1 - changed: TEXT
        not ok 2 - TEXT
          ---
          help: |2
            DETAIL
          ...
        1..2
    not ok 1 - STEP
"""

import re
from dataclasses import dataclass, field

# A test point, the result of one check: "    ok 1 - TEXT" or "    not ok 2 - TEXT # TODO REASON".
_POINT = re.compile(r"    (?P<failure>not )?ok \d+ - (?P<text>.*?)(?: # (?P<directive>TODO|SKIP)(?: .*)?)?")
_DETAIL_KEY = re.compile(r"      (?P<key>[a-z]+): \|2")
_DETAIL_MARGIN = " " * 8
_STEP_RESULT = r"(?:not )?ok \d+ - .*"
_RESULT_COUNT = r"    1\.\.\d+"
_DETAILS_DELIMITER = r"      (?:---|\.\.\.)"
_STRUCTURE = re.compile(f"{_STEP_RESULT}|{_RESULT_COUNT}|{_DETAILS_DELIMITER}")
_PROGRESS_MARKER = "    # progress"
_WARNING_MARKER = "    # warning"
_STEPS_END = re.compile(r"1\.\.\d+")


@dataclass
class Finding:
    """A failed check, with the lines of its details by key: found, help or diff."""

    step: str
    text: str
    details: dict[str, list[str]] = field(default_factory=dict)


class Transcript:
    """The results of one node's script so far.

    - `step`, `activity`: what is running now. The activity is a command or a wait, or "" if there is none.
    - `change_count`: the number of changes made. `changed_steps` are their steps.
    - `notes`: the notes of the steps, as "STEP: TEXT", which is their form in a plan.
    - `warnings`: those of them that are always shown.
    - `closing_notes`: the sentences that precede the verdict, such as what was tested.
    - `stop_reason`: why the script has ended early, or "".
    """

    def __init__(self) -> None:
        self.step = self.activity = self.stop_reason = ""
        self.change_count = 0
        self.changed_steps: set[str] = set()
        self.findings: list[Finding] = []
        self.notes: list[str] = []
        self.warnings: list[str] = []
        self.closing_notes: list[str] = []
        self._is_in_steps = False
        self._previous_line = ""
        # These are parts of the latest finding, which thus gets the details that follow it.
        self._details: dict[str, list[str]] = {}
        self._detail_lines: list[str] = []

    def read_line(self, line: str) -> str:
        """Take one line, and return its text if the user must see it now: an announcement, or anything but TAP."""
        previous, self._previous_line = self._previous_line, line
        if previous == _PROGRESS_MARKER:
            self.activity = line.lstrip("# ").removeprefix("... ")
        elif line.startswith(_DETAIL_MARGIN):
            self._detail_lines.append(line.removeprefix(_DETAIL_MARGIN))
        elif heading := _DETAIL_KEY.fullmatch(line):
            self._detail_lines = self._details.setdefault(heading["key"], [])
        elif point := _POINT.fullmatch(line):
            self._read_point(point)
        elif line.startswith("    # "):
            return self._read_note(line.removeprefix("    # "), is_warning=previous == _WARNING_MARKER)
        elif line.startswith("# Subtest: "):
            self.step = line.removeprefix("# Subtest: ")
            self.activity = ""
            self._is_in_steps = True
        elif line.startswith("#"):
            # The remarks before and after the steps are a heading and advice for the node's console. Indented ones
            # repeat the failures.
            return line[2:] if self._is_in_steps and not line.startswith("#  ") else ""
        elif line.startswith("Bail out! "):
            self.stop_reason = line.removeprefix("Bail out! ")
            self._is_in_steps = False
        elif line.startswith("TAP version ") or _STEPS_END.fullmatch(line):
            self._is_in_steps = False
        elif not _STRUCTURE.fullmatch(line):
            return line
        return ""

    def _read_point(self, point: re.Match[str]) -> None:
        self.activity, self._details = "", {}
        if point["failure"] and not point["directive"]:
            unescaped_text = re.sub(r"\\([\\#])", r"\1", point["text"])
            self.findings.append(Finding(self.step, unescaped_text, self._details))
        elif not point["failure"] and point["text"].startswith("changed: "):
            self.change_count += 1
            self.changed_steps.add(self.step)

    def _read_note(self, note: str, *, is_warning: bool) -> str:
        marker, _, text = note.partition(" ")
        if marker == "+":
            self.activity = text
        elif note == "guard: reverted":
            self.changed_steps.discard(self.step)
        elif marker == "closing:":
            self.closing_notes.append(text)
        elif marker == "also:":
            self.notes.append(f"{self.step}: {text}")
            if is_warning:
                self.warnings.append(self.notes[-1])
        return text if marker == "..." else ""
