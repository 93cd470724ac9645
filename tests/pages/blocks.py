"""Parses pages that a test runs: their commands, the output of each, and the preparations that they need.

A `console` block has commands after prompts (`$ ` on the workstation, `pve1# ` on a node), each followed by its
output. A line `[...]` replaces omitted lines. A failing command is followed by `echo $?`. `pvegen apply`, alone
or with `--take-back`, runs on a terminal, and gets the answers that the page shows. Between blocks, hidden comments
describe the manual steps:

    <!-- test: file NAME -->            the next block is the text of this file
    <!-- test: append -->               the next block is added to cluster.toml, with YOUR_PUBLIC_KEY filled in
    <!-- test: delete -->               the next block is deleted from cluster.toml
    <!-- test: apply -->                `pvegen apply` is confirmed and succeeds, but its output is not shown
    <!-- test: ssh -->                  the workstation can reach the nodes over SSH from here on
    <!-- test: carry FILE... to HOST... -->     copies files from the workstation to /root on these nodes; bundles to /usb
    <!-- test: fetch FILE... from HOST... -->   copies files from these nodes to the workstation

Pages show real checksums, keys, times, digests and change counts. `normalize_page` masks them for the comparison.
"""

from __future__ import annotations

import re
from dataclasses import dataclass, field

CUT = "[...]"
_EVENT = re.compile(
    r"^<!-- test: (?P<words>.+?) -->\n|^```(?P<kind>\w*)\n(?P<text>.*?)^```$",
    re.MULTILINE | re.DOTALL,
)
_PROMPT = re.compile(r"^(?:\$|(?P<node>[a-z][a-z0-9-]*)#) (?P<command>.+)$")
_MASKS = {
    "KEY": r"AAAA[0-9A-Za-z+/]{20,}={0,2}",
    "FINGERPRINT": r"SHA256:[0-9A-Za-z+/]{43}",
    "SUM": r"\b[0-9a-f]{64}\b",
    "PREFIX": r"(?<=grep \^)[0-9a-f]{32}\b",
    "DIGEST": r"\b(?:[2-9ACFHJKPRX]{5}-){4}[2-9ACFHJKPRX]\b",
    "BEGINNING": r"\b[2-9ACFHJKPRX]{5}-[2-9ACFHJKPRX]{5}\.\.\.",
    "TIME": r"\b\d{4}-\d\d-\d\d[ T]\d\d:\d\d(?::\d\d)?(?:Z| UTC)?",
    "BYTES": r"(?<=head -c )\d+",
    # A service that is still starting on a busy machine is started once more. A count of zero is not masked.
    "CHANGES": r"(?<=Changes: )[1-9]\d*|(?<=: )[1-9]\d* changes?(?= made$)",
    # Script lengths and line numbers change with every snippet.
    "LINES": r"(?<=the first )\d+(?= lines of )|(?<= The other )\d+(?= are\b)|(?<=\.sh:)\d+|^\d+(?=:\t)",
}
_UNNUMBERED = ("TIME", "BYTES", "CHANGES", "LINES")
_MASK = re.compile("|".join(f"(?P<{name}>{pattern})" for name, pattern in _MASKS.items()), re.MULTILINE)


def mask_values(text: str) -> str:
    """Masks the values in TEXT that differ between runs."""
    return _MASK.sub(lambda found: str(found.lastgroup), text)


def normalize_page(page: str) -> str:
    """Replaces each key, checksum and digest with a number, in order of appearance. Equal values get the same
    number.

    If two results are equal, both pages show the signer's key in the same places. Times and counts get no number.
    """
    known: dict[str, str] = {}

    def name(found: re.Match[str]) -> str:
        kind = str(found.lastgroup)
        return kind if kind in _UNNUMBERED else known.setdefault(found[0], f"{kind} {len(known)}")

    return _MASK.sub(name, page)


@dataclass
class Command:
    """One command of a block: its node (empty for the workstation), its command line, and the output on the page."""

    node: str
    line: str
    prompt: str
    shown: list[str] = field(default_factory=list)


@dataclass
class Event:
    """One action (a block of commands, a file to write, or files to copy) and its position in the page."""

    commands: list[Command]
    words: list[str]
    text: str
    start: int
    end: int


def parse_events(page: str) -> list[Event]:
    """Returns the actions of a page in order. Raises AssertionError for invalid syntax."""
    found: list[Event] = []
    for match in _EVENT.finditer(page):
        waiting = found and found[-1].words[:1] in (["file"], ["append"], ["delete"]) and not found[-1].text
        if match["words"]:
            found.append(Event([], match["words"].split(), "", match.start(), match.end()))
        elif waiting:
            found[-1].text = match["text"]
        elif match["kind"] == "console":
            found.append(Event(parse_commands(match["text"]), [], "", match.start("text"), match.end("text")))
    return found


def parse_commands(text: str) -> list[Command]:
    """Returns the commands of a block."""
    found: list[Command] = []
    for line in text.splitlines():
        prompt = _PROMPT.match(line)
        if prompt:
            found.append(Command(prompt["node"] or "", prompt["command"], line))
        else:
            assert found, f"a block begins with {line!r}, which is no command"
            found[-1].shown.append(line)
    return found


def cut(shown: list[str], now: list[str]) -> list[str]:
    """Returns the current output NOW, abridged in the same way as the earlier output SHOWN.

    Without cuts, all lines are returned. With cuts, each part keeps its length: the first is the start of NOW, the
    last is its end, and a middle part is found by its first line. Raises AssertionError if that line is no longer
    printed.
    """
    if CUT not in shown:
        return now
    first, *between, last = _split_at_cuts(shown)
    out, at = now[: len(first)], len(first)
    for part in between:
        starts = [i for i in range(at, len(now)) if mask_values(now[i]) == mask_values(part[0])]
        assert starts, f"not printed any more, cut it by hand: {part[0]}\n" + "\n".join(now)
        at = starts[0] + len(part)
        out += [CUT, *now[starts[0] : at]]
    end = len(now) - len(last)
    assert at <= end, "the cuts overlap now, cut it by hand:\n" + "\n".join(now)
    return [*out, CUT, *now[end:]]


def _split_at_cuts(shown: list[str]) -> list[list[str]]:
    """Returns the parts between the cuts."""
    parts: list[list[str]] = [[]]
    for line in shown:
        if line == CUT:
            parts.append([])
        else:
            parts[-1].append(line)
    return parts
