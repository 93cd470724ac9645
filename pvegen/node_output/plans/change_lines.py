"""Writes a planned change as the commands and diffs that an administrator would use for it.

Apart from its diff, a change has details of the form "WORD TEXT" (docs/reference/formats.md):

- run, may-run, call: a command, a conditional command, or a function of the script;
- link, mode, owner: the attributes of a file;
- down, activate, state: the interfaces that a network change interrupts, when it takes effect, and its result;
- info, and the _EXPLAINED_WORDS: remarks.

Its marks are labels that warn of an effect, such as "irreversible". Its `kind` says what is changed, such as a "file"
or a Proxmox VE "object", and its field `object` is the name, such as "/etc/hosts". The `checksums` of a file are
"before CHECKSUM" and "after CHECKSUM", with "none" for a file that does not exist.
"""

import re
import shlex
from collections.abc import Iterator, Sequence
from itertools import dropwhile, pairwise
from typing import NamedTuple

from pvegen.node_output.plans import plan_message
from pvegen.node_output.plans.diffs import HIDDEN, HUNK, DiffLine, parse_diff
from pvegen.node_output.plans.parser import Change

COMMAND, COMMENT = "$", "#"
CALLS = (
    "add_bundle_signer",
    "add_node_to_storage",
    "close_account",
    "edit_kernel_cmdline",
    "remove_empty_directory",
    "remove_pool_record",
    "restore_sysctl",
    "retire_bundle_signer",
    "set_arc_max",
    "set_directory_attributes",
    "set_sysctl",
)
"""The script's functions that a plan names in place of a command. Each has a message call_NAME."""
_COMMAND_WORDS = ("run", "may-run", "call")
_EXPLAINED_WORDS = ("disk", "grants", "member", "with")
_EXPLAINED_MARKS = ("conditional", "irreversible", "unknown", "grants-access", "stops-guest", "needs-secret")
# These marks are for the summary below the changes, or for the console.
_SILENT_MARKS = (
    "can-lock-out",
    "changes-access",
    "changes-logins",
    "interrupts",
    "keeps-address",
    "needs-console",
    "needs-reboot",
    "on-trial",
    "removes",
)
# These details are shown together with the commands.
_HEADING_WORDS = ("link", "mode", "owner", "down", "activate")
# A remark about a file's changed attributes: "\ mode ..." or "\ owner ...", optionally after "info ".
_ATTRIBUTE_CHANGE = re.compile(r"(?:info )?\\ ((?:mode|owner) .*)")
_PRUNING = re.compile(r"(?P<owner>(?:job|cron|storage)/[^/]+)/backups")


class Line(NamedTuple):
    """One displayed line. `kind` is COMMAND, COMMENT, or the sign of a diff line. `remarks` follow as a comment."""

    kind: str
    text: str
    remarks: tuple[str, ...] = ()


def list_change_lines(change: Change, *, verbose: bool) -> tuple[Line, ...]:
    """Return the lines that show a change. Only `verbose` adds the content of a removed file and a network's state.

    A change's title is shown only if there is nothing else, because the node does not check it when it applies a plan.
    """
    diff, details = parse_diff(change)
    commands = list_commands(change)
    if _writes_file(change):
        commands = [*map(_explain_validator, commands), _format_file_command(change, details)]
    elif not commands:
        commands = [Line(COMMAND, _format_action(change, has_diff=bool(diff)))]
    if is_file_removal(change) and not verbose:
        diff = []

    explained_marks = _explain_marks(change)
    lines = []
    for command in commands:
        distinct_remarks = dict.fromkeys([*command.remarks, *explained_marks])
        lines.append(command._replace(remarks=tuple(distinct_remarks)))
    if interrupted := ", ".join(list_values(change, "down")):
        lines.append(Line(COMMENT, plan_message("detail_down", names=interrupted)))

    if change.kind == "object":
        lines += _list_value_lines(diff, commands)
    else:
        lines += _list_diff_lines(diff)

    shows_state = verbose or not list_values(change, "run")
    for detail in details:
        lines += _explain_detail(detail, shows_state=shows_state)
    return tuple(lines)


def list_commands(change: Change) -> list[Line]:
    """Return the commands that a change runs. Enabling and starting a unit become one command."""
    unit = shlex.quote(change.object)
    if list_values(change, "run") == [f"systemctl enable {unit}", f"systemctl start {unit}"]:
        return [Line(COMMAND, f"systemctl enable --now {unit}")]

    commands = []
    for detail in change.details:
        word, _, text = detail.partition(" ")
        if word == "run":
            commands.append(Line(COMMAND, text))
        elif word == "may-run":
            commands.append(Line(COMMAND, text, (plan_message("mark_conditional"),)))
        elif word == "call":
            commands.append(Line(COMMAND, _format_call(text)))
    return commands


def list_values(change: Change, word: str) -> list[str]:
    """Return the rest of each detail that starts with the word."""
    return [line.removeprefix(f"{word} ") for line in change.details if line.startswith(f"{word} ")]


def _writes_file(change: Change) -> bool:
    """Return whether the script itself writes or removes the file, and not a command that it runs."""
    has_diff = any(line.startswith(("-", "+")) for line in change.details)
    return change.kind == "file" and bool(change.checksums or has_diff or not list_values(change, "run"))


def _explain_validator(command: Line) -> Line:
    """Add a remark to a command that validates a new file. A file's only other commands copy or download it."""
    if command.text.startswith(("cp ", "curl ")):
        return command
    return command._replace(remarks=(plan_message("remark_validator"),))


def is_file_removal(change: Change) -> bool:
    """Return whether the change removes a file or a link."""
    return change.kind == "file" and "after none" in change.checksums


def _creates_file(change: Change) -> bool:
    """Return whether the change writes a missing file. "unknown" means that an earlier step may bring one first."""
    has_content = any(line.startswith("after ") for line in change.checksums)
    return change.kind == "file" and ("before none" in change.checksums or (has_content and "unknown" in change.marks))


def _format_file_command(change: Change, details: Sequence[str]) -> Line:
    # The shell expands "~USER", which starts the path of an account's keys.
    path = change.object if re.fullmatch(r"~[\w./-]+", change.object) else shlex.quote(change.object)
    if is_file_removal(change):
        return Line(COMMAND, f"rm {path}")
    if targets := list_values(change, "link"):
        return Line(COMMAND, f"ln -sf {shlex.quote(targets[0])} {path}")

    text = plan_message("create" if _creates_file(change) else "edit", name=path)
    if any(map(_ATTRIBUTE_CHANGE.fullmatch, details)):
        return Line(COMMAND, text)  # that detail becomes a comment of its own
    attributes = tuple(line for line in details if line.startswith(("mode ", "owner ")))
    return Line(COMMAND, text, attributes)


def _format_action(change: Change, *, has_diff: bool) -> str:
    """Return the first line of a change that has no command."""
    if change.kind == "removal":
        return plan_message("remove", name=change.object)
    if change.kind == "network":
        return plan_message("network_at_boot" if "activate reboot" in change.details else "network_now")
    if has_diff or not change.title:
        return plan_message("edit", name=change.object)
    return change.title if change.title.startswith(f"{change.object}:") else f"{change.object}: {change.title}"


def format_removal(name: str) -> str:
    """Return the text that precedes the effect of a removal. That of a pruning says itself what happens."""
    pruning = _PRUNING.fullmatch(name)
    return pruning["owner"] if pruning else plan_message("remove", name=name)


def name_removal(name: str) -> str:
    """Return the name of a removal for a reader. "job/ID/backups" is a consent to pruning, and not an object."""
    pruning = _PRUNING.fullmatch(name)
    return plan_message("pruning", name=pruning["owner"]) if pruning else name


def _format_call(call: str) -> str:
    """Return what a function of the script does. A site's own function is shown like a command."""
    function, *arguments = _split_words(call) or [""]
    if function not in CALLS:
        return call
    first, second, third = [*map(shlex.quote, arguments), "", "", ""][:3]
    return plan_message(f"call_{function}", first=first, second=second, third=third)


def _split_words(command: str) -> list[str]:
    """Return the words of a shell command, or none if its quotes are unbalanced, as after a hidden part."""
    try:
        return shlex.split(command)
    except ValueError:
        return []


def _explain_marks(change: Change) -> list[str]:
    """Return the remarks for each command of a change. An unknown mark is shown as it is."""
    omitted = set(_SILENT_MARKS)
    if _creates_file(change):
        omitted.add("unknown")
    if "needs-secret" in change.marks:
        omitted.add("conditional")  # the secret is the condition
    marks = [mark for mark in change.mark_names if mark not in omitted]
    return [plan_message(f"mark_{mark}") if mark in _EXPLAINED_MARKS else mark for mark in marks]


def _explain_detail(detail: str, *, shows_state: bool) -> Iterator[Line]:
    """Yield the comment for a detail, unless another line shows it. An unknown detail is shown as it is."""
    word, _, text = detail.partition(" ")
    if word in ("info", "\\"):
        yield Line(COMMENT, text.removeprefix("\\ "))
    elif word in _EXPLAINED_WORDS or (word == "state" and shows_state):
        yield Line(COMMENT, plan_message(f"detail_{word}", text=text))
    elif word not in (*_COMMAND_WORDS, *_HEADING_WORDS, "state"):
        yield Line(COMMENT, detail)


def _list_value_lines(diff: Sequence[DiffLine], commands: Sequence[Line]) -> list[Line]:
    """Return an object's old and new values, without the new ones that its commands show as options.

    Each line of the diff is KEY=VALUE. If a command has --KEY VALUE, the old value becomes a comment.
    """
    words = [*_split_words(command.text) for command in commands]
    options = {f"{name[2:]}={value}" for name, value in pairwise(words) if name.startswith("--")}
    keys_in_commands = {line.text.partition("=")[0] for line in diff if line.sign == "+" and line.text in options}

    lines = []
    for line in diff:
        if line.sign == "-" and line.text.partition("=")[0] in keys_in_commands:
            lines.append(Line(COMMENT, plan_message("detail_was", text=line.text)))
        elif line.sign != "+" or line.text not in options:
            lines.append(Line(line.sign, line.text))
    return lines


def _list_diff_lines(diff: Sequence[DiffLine]) -> list[Line]:
    """Return the hunks of a diff, separated by "...", with the number of each hidden line."""
    hunks: list[list[DiffLine]] = [[]]
    for line in diff:
        if line.sign == HUNK:
            hunks.append([])
        else:
            hunks[-1].append(line)

    lines = []
    for hunk in filter(None, map(_trim_context, hunks)):
        lines.append(Line(kind=" ", text="..."))
        for line in hunk:
            remarks = (plan_message("remark_line", number=line.number),) if line.number and HIDDEN in line.text else ()
            lines.append(Line(line.sign, line.text.expandtabs(4), remarks))
    return lines[1:]  # no separator precedes the first hunk


def _trim_context(hunk: list[DiffLine]) -> list[DiffLine]:
    """Remove the context lines at both ends of a hunk that are empty or completely hidden."""

    def is_useless(line: DiffLine) -> bool:
        return line.sign == " " and line.text.strip("# \t") in ("", HIDDEN)

    trimmed = list(dropwhile(is_useless, hunk))
    while trimmed and is_useless(trimmed[-1]):
        trimmed.pop()
    return trimmed
