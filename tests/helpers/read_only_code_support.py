"""Finds the commands that modify a node in the syntax tree of shell code."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache

import tree_sitter_bash
from tree_sitter import Language, Node, Parser

from helpers import workstation
from pvegen.shell.call_graph import split_functions

PARSER = Parser(Language(tree_sitter_bash.language()))
# Commands that change something, regardless of their arguments.
MODIFYING_COMMANDS = {
    "apt",
    "brctl",
    "chattr",
    "chgrp",
    "chmod",
    "chown",
    "cp",
    "dd",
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
# The read-only subcommands and options of these commands. Any other use counts as a change.
READ_ONLY_ARGUMENTS = {
    "apt-get": {"indextargets"},
    "dpkg": {"--print-architecture"},
    "ip": {"show", "list", "get"},
    "modprobe": {"-n"},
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
    "ssh-keygen": {"-l", "-F", "-y", "-Q"},
}
# Commands that run the command given as their argument.
WRAPPER_COMMANDS = {"command", "env", "nice", "nohup", "setsid", "timeout", "time"}
# Writing to these devices changes nothing.
HARMLESS_DEVICES = ("/dev/null", "/dev/tty", "/dev/stderr", "/dev/stdout")
# State-changing functions that may be called directly. All others must be passed to `differs` as its command.
DIRECTLY_CALLABLE = {
    "accepts_writes", "download_with_apt",
    "open_apt_lists", "limit_apt_sources", "update_apt_lists", "query_apt", "close_apt_lists",
    "begin_changes", "cannot_write", "copy_cluster", "end_earlier_network_change", "roll_back", "take_lock",
    "adopt_entry", "run", "save_plan", "stage_file", "take_over",
    "record_host_file", "note_boot_changes", "print_udev_trace",
    "begin_sharing", "save_findings", "save_watch_receipt", "mail_root", "need_place_for_token", "wait_for_other_runs",
    "confirm_switch", "forget_receipts", "restore_output", "switch_part", "tidy", "write_receipt",
    "open_journal", "close_journal", "add_to_journal", "add_trees_to_journal", "with_preview", "consult",
    "record_cluster_build", "note_running_kernel", "try_update_grub", "record_entry", "record_follow_up",
    "end_batch_helpers", "finish_restoring", "forget_entry", "forget_pending", "release_path", "roll_back_edited_path",
    "forget_lines",
}  # fmt: skip
# Parameter expansions that the parser cannot read. They contain no commands.
EXPANSION = re.compile(r"\$\{\w+(?::?[-+=?]|##?|%%?)[^{}$`]*(?:\$\w+[^{}$`]*)*\}")


def walk(node: Node) -> Iterator[Node]:
    yield node
    for child in node.children:
        yield from walk(child)


def get_text(node: Node | None) -> str:
    return (node.text or b"").decode() if node else ""


def list_command_words(command: Node) -> list[str]:
    """Returns the words of a command, without leading wrapper commands such as `timeout`."""
    found = [
        get_text(child).strip("'\"")
        for child in command.named_children
        if child.type not in ("variable_assignment", "file_redirect")
    ]
    while found and found[0] in WRAPPER_COMMANDS:
        found = found[1:]
        while found and (found[0].startswith("-") or found[0][:1].isdigit() or "=" in found[0]):
            found = found[1:]
    return found


@cache
def list_state_changing_functions() -> frozenset[str]:
    """Returns the names of the functions that modify a node."""
    files = (workstation.ROOT / "snippets").rglob("*.change.sh")
    return frozenset(name for path in files for name, _ in split_functions(path.read_text("utf-8")) if name)


def find_modification(node: Node) -> str:
    """Returns the source text of a syntax node if it modifies anything, otherwise "". Unparsable code counts as a
    change.
    """
    if node.type == "ERROR" and node.start_point[0] != node.end_point[0]:
        return f"the parser stumbles: {get_text(node)}"
    if node.type == "file_redirect":
        operator = next((get_text(child) for child in node.children if get_text(child)[:1] in "<>&"), "")
        where = get_text(node.child_by_field_name("destination")).strip("'\"")
        if ">" in operator and operator not in (">&", "<&", ">&-", "<&-") and where not in HARMLESS_DEVICES:
            return get_text(node)
    if node.type == "command":
        name, *rest = list_command_words(node) or [""]
        if name in READ_ONLY_ARGUMENTS and rest and not READ_ONLY_ARGUMENTS[name] & {*rest, " ".join(rest[:2])}:
            return get_text(node)
        if name == "dd" and not any(word.startswith("of=") for word in rest):
            return ""
        if name in MODIFYING_COMMANDS | list_state_changing_functions() - DIRECTLY_CALLABLE or (
            name == "sed" and any(word.startswith("-i") for word in rest)
        ):
            # "exec" alone only redirects file descriptors.
            return "" if name == "exec" and not rest else get_text(node)
    return ""


def find_modifications(shell: str) -> dict[str, list[str]]:
    """Returns the modifying commands of each function in the shell code. The key "" is for code outside functions."""
    found: dict[str, list[str]] = {}
    for name, function in split_functions(shell):
        tree = PARSER.parse(EXPANSION.sub("$x", function).encode())
        if here := [what for node in walk(tree.root_node) if (what := find_modification(node))]:
            found.setdefault(name, []).extend(here)
    return found
