"""Parses a receipt. The input is untrusted: it may be truncated, modified, or not a receipt at all.

A receipt is the result file of one run of a node script, with lines "KEY VALUE" (docs/reference/formats.md):

    id MESSAGE_ID                       belongs to the next line
    point not ok - TEXT [# TODO TASK]   one check, as in TAP; or "point ok - TEXT"
    guard login|reverted                a new login has followed the changes above, or they were put back
    step NAME STATE                     follows the points of that step
    name ADDRESS NAME...
    reach NODE ADDRESS answers
    clock NODE MILLISECONDS
    cut                                 points were omitted, because the receipt was too long
    digest CHECKSUM                     of all earlier lines
"""

import ipaddress
import json
import re
from collections.abc import Iterable, Sized
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from pvegen.describe.load import MOST_NODES
from pvegen.node_output.digest import compute_short_digest
from pvegen.pve.removal import ACCESS_KINDS
from pvegen.support import textfile

# In bytes. A real receipt has at most about 70,000.
MAX_SIZE = 1 << 20
_HEAD = "pvegen-receipt 1"
_WORD = re.compile(r"[A-Za-z0-9][A-Za-z0-9._:-]{0,127}")
_OFFSET = re.compile(r"-?[0-9]{1,8}")
_STATES = ("ok", "waits", "failed", "accepted")
# It follows "# TODO" in a test point.
_REMOVAL_MARKER = "by plan"
_CHANGE_MARKER = "ok - changed: "
# A task can have commands with several node names of 63 characters, which must not be cut off.
_MAX_VALUE_LENGTH = 800
# The limit for each kind of repeated line. A cluster has at most about 32 nodes.
_MAX_ENTRIES = 100
WARNED_KINDS = ("health", "jobs")
"""The kinds of faults that check and apply only warn of. Up to pvegen 0.16.0, so did the verify that followed apply."""


class BrokenReceipt(Exception):
    """A node's result file (receipt) is invalid. `reason` names the error message in the [receipts] table."""

    def __init__(self, reason: str) -> None:
        super().__init__(reason)
        self.reason = reason


@dataclass
class Receipt:
    """The results of one run of a node script.

    - `source`: the file that they were read from.
    - `call`, `status`: the script's action and exit status. `part` is its option --only or --from, if any.
    - `script`, `digest`: the checksums of the script and of this receipt.
    - `bail`: why the script has stopped early, or "".
    - `planned`: the names of the script's steps.
    - `began`, `ended`: Unix timestamps.
    - `every`: the interval of the node's scheduled check in seconds, or 0.
    - `steps`: "ok", "waits", "failed" or "accepted" for each step.
    - `failures`: the text of each failed check.
    - `manual`: actions left to the administrator, such as entering a password.
    - `removals`: the undescribed objects that only a plan can remove.
    - `blocked_removals`: those that no plan can remove, for example because they are in use. Since pvegen 0.10.0.
    - `waits_for_join`: whether the run has skipped an object that names a node which had yet to join.
    - `remaining_access`: the accounts and keys that are not described, but still work.
    - `deleted_access`: the objects that an earlier script described, and that still give access.
    - `leftovers`: the other objects that only the previous script described, and that stay.
    - `missing_secrets`: the names of the secrets that the manual actions ask for. Since pvegen 0.6.0.
    - `warned_kinds`: the kinds of faults that the run has only warned about; see WARNED_KINDS.
    - `changed_steps`: the steps in which the run has changed something, unless all of that was put back.
    - `needs_new_login`: whether the run may have changed something since the workstation's last new login.
    - `message_ids`: the message ID of each failure or manual action that has one, by its text. Since pvegen 0.5.0.
    - `names`: the address to which each other node's name resolves.
    - `reach`: whether each other node answered.
    - `clocks`: the seconds by which each other node's clock is ahead.
    - `members`: which cluster members were online, or None outside a cluster.
    """

    source: str
    cluster: str
    node: str
    call: str
    status: int
    script: str
    digest: str
    pvegen: str = ""
    target: str = ""
    pve: str = ""
    kernel: str = ""
    part: str = ""
    bail: str = ""
    began: int = 0
    ended: int = 0
    every: int = 0
    planned: list[str] = field(default_factory=list)
    steps: dict[str, str] = field(default_factory=dict)
    failures: list[str] = field(default_factory=list)
    manual: list[str] = field(default_factory=list)
    removals: list[str] = field(default_factory=list)
    blocked_removals: list[str] = field(default_factory=list)
    remaining_access: list[str] = field(default_factory=list)
    deleted_access: list[str] = field(default_factory=list)
    leftovers: list[str] = field(default_factory=list)
    missing_secrets: list[str] = field(default_factory=list)
    changed_steps: set[str] = field(default_factory=set)
    needs_new_login: bool = False
    waits_for_join: bool = False
    message_ids: dict[str, str] = field(default_factory=dict)
    names: dict[str, str] = field(default_factory=dict)
    reach: dict[str, bool] = field(default_factory=dict)
    clocks: dict[str, float] = field(default_factory=dict)
    members: dict[str, bool] | None = None
    member_of: str = ""
    quorate: bool = False
    warned_kinds: list[str] = field(default_factory=list)

    @property
    def has_failed(self) -> bool:
        """Whether the run has failed. An apply or verify that ends with 2 has finished, but work or access remains."""
        return self.status != 0 and (self.status != 2 or self.call == "check")

    @property
    def complete(self) -> bool:
        """Whether all steps of the script have run and passed."""
        steps = [step for step in self.planned if step != "host"]
        return not self.part and bool(self.planned) and self.steps.keys() >= set(steps) and self.has_passed()

    def has_passed(self) -> bool:
        """Return whether the steps that ran have found no fault, and left nothing to do. Access is not judged."""
        are_steps_done = all(state in ("ok", "accepted") for state in self.steps.values())
        return are_steps_done and not self.has_failed and not self.warned_kinds


def load_receipt(path: Path) -> Receipt:
    """Read and parse a receipt file. Raises BrokenReceipt, or OSError if the file cannot be read."""
    with path.open("rb") as stream:
        data = stream.read(MAX_SIZE + 1)
    if len(data) > MAX_SIZE:
        raise BrokenReceipt("too_large")
    return parse_receipt(str(path), data)


def parse_receipt(source: str, data: bytes) -> Receipt:
    """Parse the bytes of a receipt. For any invalid input, it raises only BrokenReceipt."""
    # An editor may have changed the line endings.
    raw_lines = textfile.normalize_text_bytes(data).strip().split(b"\n")
    data = b"".join(line.rstrip(b" \t\r") + b"\n" for line in raw_lines)
    if not data.startswith(b"pvegen-receipt "):
        raise BrokenReceipt("foreign")
    if not data.startswith(_HEAD.encode() + b"\n"):
        raise BrokenReceipt("newer")

    body, _, last = data[:-1].rpartition(b"\n")
    digest = compute_short_digest(body + b"\n")
    if not last.startswith(b"digest "):
        raise BrokenReceipt("cut")
    if last != f"digest {digest}".encode():
        raise BrokenReceipt("changed")

    lines = []
    for line in body.decode("utf-8", "replace").split("\n")[1:]:
        key, _, value = line.partition(" ")
        lines.append((key, value))
    receipt = _parse_header(source, digest, lines)
    _add_results(receipt, lines)
    _find_changes(receipt, lines)
    return receipt


def _parse_header(source: str, digest: str, lines: list[tuple[str, str]]) -> Receipt:
    """Return a receipt with the fields that occur once. If one is repeated, its first value counts."""
    header: dict[str, str] = {}
    for key, value in lines:
        header.setdefault(key, value[:_MAX_VALUE_LENGTH])
    for key in ("cluster", "node", "call", "script"):
        if not _WORD.fullmatch(header.get(key, "")):
            raise BrokenReceipt("incomplete")
    if header["call"] not in ("check", "apply", "verify") or not re.fullmatch(r"[0-9]{1,3}", header.get("status", "")):
        raise BrokenReceipt("incomplete")

    receipt = Receipt(
        source,
        header["cluster"],
        header["node"],
        header["call"],
        int(header["status"]),
        header["script"],
        digest,
        began=_parse_seconds(header.get("began", "")),
        ended=_parse_seconds(header.get("ended", "")),
        every=_parse_seconds(header.get("watch", "")),
        warned_kinds=[kind for kind in WARNED_KINDS if header.get(kind) == "failed"],
        planned=[step for step in header.get("steps", "").split() if _WORD.fullmatch(step)],
    )
    for key in ("pvegen", "target", "pve", "kernel", "part", "bail"):
        setattr(receipt, key, header.get(key, "").strip())
    return receipt


def _add_results(receipt: Receipt, lines: Iterable[tuple[str, str]]) -> None:
    """Store the test points, and the other lines that may be repeated."""
    failures_of_earlier_steps = 0
    message_id = ""
    for key, value in lines:
        if key == "point":
            _parse_test_point(receipt, value, message_id)
        else:
            _parse_repeatable_receipt_field(receipt, key, value)
        message_id = value if key == "id" and _WORD.fullmatch(value) else ""
        if key == "step":
            # Findings that the administrator has accepted are not failures.
            if value.endswith(" accepted"):
                del receipt.failures[failures_of_earlier_steps:]
            failures_of_earlier_steps = len(receipt.failures)


def _find_changes(receipt: Receipt, lines: Iterable[tuple[str, str]]) -> None:
    """Store which steps have made changes, and whether a new login has followed the last change."""
    has_changed = False
    for key, value in lines:
        if key == "cut" or (key == "point" and value.startswith(_CHANGE_MARKER)):
            has_changed = receipt.needs_new_login = True
        elif (key, value) == ("guard", "login"):
            receipt.needs_new_login = False
        elif (key, value) == ("guard", "reverted"):
            has_changed = False
        elif key == "step":
            if has_changed and (step := value.partition(" ")[0]) in receipt.steps:
                receipt.changed_steps.add(step)
            has_changed = False


def _parse_seconds(text: str) -> int:
    number = re.match(r"(?P<digits>[0-9]{1,11})( |$)", text)
    return int(number["digits"]) if number else 0


def _parse_test_point(receipt: Receipt, value: str, message_id: str) -> None:
    """Store a "point" line that is a failure, a manual action or a removal. `message_id` is from the line before it."""
    if not value.startswith("not ok") or len(receipt.failures) + len(receipt.manual) >= _MAX_ENTRIES:
        return
    subject, _, todo = value.removeprefix("not ok - ")[:_MAX_VALUE_LENGTH].partition(" # TODO ")
    subject = re.sub(r"\\([\\#])", r"\1", subject)  # TAP's escapes
    if todo.startswith(_REMOVAL_MARKER):
        if len(receipt.removals) < _MAX_ENTRIES:
            receipt.removals.append(subject)
        return

    if todo:
        text = f"{subject}: {todo}"
        receipt.manual.append(text)
    else:
        text = subject
        receipt.failures.append(text)
    if message_id:
        receipt.message_ids[text] = message_id


def _parse_repeatable_receipt_field(receipt: Receipt, key: str, value: str) -> None:
    """Store a key-value line whose key may occur many times in a receipt. Unknown and malformed lines are ignored."""
    words = value.split(maxsplit=20)
    access = receipt.deleted_access if value.partition("/")[0] in ACCESS_KINDS else receipt.remaining_access
    entries_by_key: dict[str, Sized] = {
        "step": receipt.steps, "name": receipt.names, "reach": receipt.reach, "clock": receipt.clocks,
        "access": access, "secret": receipt.missing_secrets, "stays": receipt.leftovers,
        "blocked": receipt.blocked_removals,
    }  # fmt: skip
    if len(entries_by_key.get(key, ())) >= _MAX_ENTRIES:
        return

    match [key, *words]:
        case ["step", step, state] if _WORD.fullmatch(step) and state in _STATES:
            receipt.steps[step] = state
        case ["name", address, *names] if names and _is_ip_address(address):
            receipt.names.update((name, address) for name in names if _WORD.fullmatch(name) and "." not in name)
        case ["reach", node, _, result] if _WORD.fullmatch(node):
            receipt.reach[node] = result == "answers"
        case ["clock", node, milliseconds] if _WORD.fullmatch(node) and _OFFSET.fullmatch(milliseconds):
            receipt.clocks[node] = int(milliseconds) / 1000
        case ["access", *_] if words:
            access.append(value[:_MAX_VALUE_LENGTH])
        case ["stays", *_] if words:
            receipt.leftovers.append(value[:_MAX_VALUE_LENGTH])
        case ["blocked", *_] if words:
            receipt.blocked_removals.append(value[:_MAX_VALUE_LENGTH])
        case ["unjoined", *_]:
            receipt.waits_for_join = True
        case ["secret", *_] if words:
            receipt.missing_secrets.append(value[:_MAX_VALUE_LENGTH])
        case ["members", *_]:
            _parse_cluster_members(receipt, value)


def _is_ip_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def _parse_cluster_members(receipt: Receipt, text: str) -> None:
    """Parse the JSON of /etc/pve/.members, and store the cluster members in the receipt. Malformed JSON is ignored."""
    try:
        document: Any = json.loads(text)
        cluster = document.get("cluster")
        nodes = document.get("nodelist") or {}
        if not isinstance(cluster, dict):
            return
        online = {str(name)[:128]: node.get("online") == 1 for name, node in nodes.items()}
        receipt.member_of = str(cluster.get("name", ""))[:128]
        receipt.quorate = cluster.get("quorate") == 1
        valid_names = [name for name in online if _WORD.fullmatch(name)]
        receipt.members = {name: online[name] for name in valid_names[:MOST_NODES]}
    except ValueError, AttributeError, TypeError, RecursionError:
        return
