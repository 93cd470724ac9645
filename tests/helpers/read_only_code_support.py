"""Helpers that test_read_only_code.py shares with other tests."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache

import tree_sitter_bash
from tree_sitter import Language, Node, Parser

from helpers import workstation
from pvegen.shell.call_graph import split_functions
from pvegen.shell.runtime import CHANGE_FOLDER, CHAPTERS

PARSER = Parser(Language(tree_sitter_bash.language()))
# Commands that change something, whatever they are called with.
CHANGES = {
    "apt",
    "apt-get",
    "brctl",
    "chattr",
    "chgrp",
    "chmod",
    "chown",
    "cp",
    "dd",
    "dpkg",
    "eval",
    "exec",
    "ifdown",
    "ifreload",
    "ifup",
    "install",
    "kill",
    "ln",
    "mkdir",
    "mkfifo",
    "mknod",
    "mktemp",
    "modprobe",
    "mount",
    "mv",
    "network",
    "patch",
    "pkill",
    "reboot",
    "rm",
    "rmdir",
    "scp",
    "service",
    "setfacl",
    "shutdown",
    "systemd-run",
    "tee",
    "touch",
    "truncate",
    "umount",
    "unlink",
    "xargs",
}
# Of these, what looks; all else that they do is a change.
LOOKS = {
    "ip": {"show", "list", "get"},
    "pveceph": {"status"},
    "pvecm": {"status", "nodes", "expected-votes"},
    "pvesh": {"get", "ls", "usage"},
    "pvesm": {"status", "list", "path", "scan"},
    "pveum": {"user list", "role list", "group list"},
    "pveversion": set(),
    "rsync": {"--version"},
    "systemctl": {
        "show",
        "cat",
        "status",
        "is-active",
        "is-enabled",
        "is-failed",
        "is-system-running",
        "list-units",
        "list-jobs",
    },
    "wipefs": {"-n"},
    "ssh-keygen": {"-l", "-F", "-y"},
}
# What runs the command that follows it.
RUNS = {"command", "env", "nice", "nohup", "setsid", "timeout", "time"}
# To write there changes nothing.
NOWHERE = ("/dev/null", "/dev/tty", "/dev/stderr", "/dev/stdout")
# Hands that may be called as they are; all others only by "differs WHAT HOW DIFFERENCE HAND...".
DOORS = {
    "accepts_writes", "does_apt_accept",
    "begin_changes", "cannot_write", "copy_cluster", "end_earlier_network_change", "roll_back", "take_lock",
    "run", "save_plan", "stage_file", "take_over",
    "begin_sharing", "save_findings", "save_watch_receipt", "mail_root", "need_place_for_token", "wait_for_other_runs",
    "confirm_switch", "forget_receipts", "switch_part", "tidy", "write_receipt",
}  # fmt: skip
# What the parser stumbles over; it holds no command.
EXPANSION = re.compile(r"\$\{\w+(?::?[-+=?]|##?|%%?)[^{}$`]*(?:\$\w+[^{}$`]*)*\}")


def walk(node: Node) -> Iterator[Node]:
    yield node
    for child in node.children:
        yield from walk(child)


def text(node: Node | None) -> str:
    return (node.text or b"").decode() if node else ""


def words(command: Node) -> list[str]:
    """A command's words, from the one that it runs in the end."""
    found = [
        text(child).strip("'\"")
        for child in command.named_children
        if child.type not in ("variable_assignment", "file_redirect")
    ]
    while found and found[0] in RUNS:
        found = found[1:]
        while found and (found[0].startswith("-") or found[0][:1].isdigit() or "=" in found[0]):
            found = found[1:]
    return found


@cache
def hands() -> frozenset[str]:
    """The functions that change a node."""
    files = [
        *(workstation.ROOT / "snippets" / CHANGE_FOLDER).rglob("*.sh"),
        *(workstation.ROOT / "snippets" / CHAPTERS).glob("*/*-change.sh"),
    ]
    return frozenset(name for path in files for name, _ in split_functions(path.read_text("utf-8")) if name)


def change(node: Node) -> str:
    """What a piece of the tree changes, as it stands there; "" for nothing. What cannot be read may change anything."""
    if node.type == "ERROR" and node.start_point[0] != node.end_point[0]:
        return f"the parser stumbles: {text(node)}"
    if node.type == "file_redirect":
        operator = next((text(child) for child in node.children if text(child)[:1] in "<>&"), "")
        where = text(node.child_by_field_name("destination")).strip("'\"")
        if ">" in operator and operator not in (">&", "<&", ">&-", "<&-") and where not in NOWHERE:
            return text(node)
    if node.type == "command":
        name, *rest = words(node) or [""]
        if name in LOOKS and rest and not LOOKS[name] & {*rest, " ".join(rest[:2])}:
            return text(node)
        if name == "dd" and not any(word.startswith("of=") for word in rest):
            return ""
        if name in CHANGES | hands() - DOORS or (name == "sed" and any(word.startswith("-i") for word in rest)):
            # "exec" alone only turns descriptors around.
            return "" if name == "exec" and not rest else text(node)
    return ""


def changes(shell: str) -> dict[str, list[str]]:
    """What each function of a text changes; "" for what is in none."""
    found: dict[str, list[str]] = {}
    for name, function in split_functions(shell):
        tree = PARSER.parse(EXPANSION.sub("$x", function).encode())
        if here := [what for node in walk(tree.root_node) if (what := change(node))]:
            found.setdefault(name, []).extend(here)
    return found
