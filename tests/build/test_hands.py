"""Only the hands can write: in the syntax tree of all other shared code nothing changes the node."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cache

import desk
import pytest
import tree_sitter_bash
from tree_sitter import Language, Node, Parser

from pvegen.shell.reach import functions
from pvegen.shell.runtime import CHANGE_FOLDER, CHAPTERS, INSPECT_FOLDER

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
    "accepts_writes", "apt_reads",
    "begin_changes", "cannot_write", "copy_cluster", "end_earlier_switch", "roll_back", "take_lock",
    "run", "stage_file", "take_over",
    "begin_sharing", "keep_found", "keep_receipt", "mail_root", "need_place_for_token", "wait_for_turn",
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
        *(desk.ROOT / "snippets" / CHANGE_FOLDER).rglob("*.sh"),
        *(desk.ROOT / "snippets" / CHAPTERS).glob("*/*-change.sh"),
    ]
    return frozenset(name for path in files for name, _ in functions(path.read_text("utf-8")) if name)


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
    for name, function in functions(shell):
        tree = PARSER.parse(EXPANSION.sub("$x", function).encode())
        if here := [what for node in walk(tree.root_node) if (what := change(node))]:
            found.setdefault(name, []).extend(here)
    return found


@pytest.mark.parametrize(
    ("shell", "is_change"),
    [
        ("f() { echo x >/etc/x; }", True),
        ('f() { : >>"$path"; }', True),
        ("f() { x=$(rm -f y); }", True),
        ("f() { [ -e x ] || { true && systemctl restart ssh; }; }", True),
        ("f() { timeout -k 10 5 systemctl start ssh; }", True),
        ("f() { LC_ALL=C sed -i s/a/b/ x; }", True),
        ("f() { ip link set eth0 down; }", True),
        ("f() { ip -o address show; }", False),
        ("f() { systemctl is-active ssh >/dev/null 2>&1; }", False),
        ("f() { printf x >&2; sed -n 1p <x | cat 2>/dev/null; }", False),
        ("f() { say 'rm -rf /'; }", False),
        ("# rm x\nf() { cat <<END\nrm x >y\nEND\n}", False),
    ],
)
def test_a_change_is_seen(shell: str, is_change: bool) -> None:
    assert bool(changes(shell)) == is_change


@pytest.mark.parametrize("example", ["local", "office"])
def test_only_hands_write(example: str) -> None:
    """Whatever changes a node is in snippets/runtime/change/, or in the hands of a chapter. All else says what it wants done."""
    script = desk.rendered(desk.view(desk.ROOT / f"examples/{example}.toml"))[0]
    runtime = script.runtime
    texts = {"steps": "\n".join(text for name, text in functions(script.head) if name.startswith("step_"))}
    texts |= {piece.name: piece.text for piece in runtime.pieces if piece.name.startswith(INSPECT_FOLDER)}
    pieces = [piece for chapter in runtime.chapters for piece in chapter.pieces]
    texts |= {piece.name: piece.text for piece in pieces if not piece.name.endswith("-change.sh")}
    found = {(name, function): what for name, shell in texts.items() for function, what in changes(shell).items()}
    assert found == {}
    assert any(changes(piece.text) for piece in runtime.pieces if piece.name.startswith(CHANGE_FOLDER))
