"""The terminal output of scripts fits into 79 columns, whatever its content."""

from __future__ import annotations

import random
import re
import shlex
import subprocess

from helpers import workstation

from pvegen.shell.library import link_library
from pvegen.shell.runtime import split_functions

LOCAL = workstation.ROOT / "examples/local.toml"
SEED = 20261220
WIDTH = 79
# Messages that are passed to other functions, written to a plan, or meant to be copied unchanged.
UNWRAPPED_MESSAGES = {
    "acme.order_info",
    "acme.remains",
    "api.option",
    "cluster.login_first",
    "cluster.names_first",
    "disks.formats",
    "disks.guests_unknown_do",
    "disks.in_use_do",
    "disks.unreadable_do",
    "lock.holder",
    "plan.firewall_trial",
    "plan.join_finish",
    "plan.join_replaces",
    "plan.private_file",
    "plan.qdevice_members",
    "switch.answer",
    "switch.edited",
    "switch.file_not_back",
    "switch.nothing_seen",
    "switch.seen",
    "unit.skip_missing",
    "watch.gone",
}


def test_no_message_bypasses_line_wrapping() -> None:
    printed = [
        (path.name, message)
        for folder in ("runtime", "chapters")
        for path in sorted((workstation.ROOT / "snippets" / folder).rglob("*.sh"))
        for message in re.findall(
            r"""\b(?:printf '(?!TAP|# )[^']*\\n'|echo) \{\{ m\("([\w.]+)""", path.read_text("utf-8")
        )
    ]
    assert [(name, message) for name, message in printed if message not in UNWRAPPED_MESSAGES] == []


def test_output_is_wrapped_to_79_columns_without_losing_text() -> None:
    """Covers long words and commands, non-ASCII letters and terminal escape codes, with margins of different widths."""
    runtime = "".join(
        piece.text for piece in workstation.render_scripts(workstation.load_view(LOCAL))[0].runtime.pieces
    )
    ours = next(text for name, text in split_functions(runtime) if name == "people")
    ours += link_library(ours)
    dice = random.Random(SEED)
    letters = ["a", "b", "/", "-", ".", ":", "é", "Ж", "\x1b", "'", "\\", "%"]
    cases = []
    for _ in range(150):
        words = [
            "".join(dice.choices(letters, k=dice.choice([1, 3, 8, 30, 120]))) for _ in range(dice.randrange(1, 25))
        ]
        if dice.random() < 0.3:
            words.insert(dice.randrange(len(words)), "again: sh /root/pve1.sh apply")
        cases.append((dice.choice([("# ", ""), ("    # ... ", "  ...     create        ")]), " ".join(words)))
    calls = "".join(
        f"printf '%s\\n' '# Subtest: create' {shlex.quote(how + text)} | people\necho =\n" for (how, _), text in cases
    )
    begin = f"LC_ALL=C again=x.sh call=apply quiet='' text=all\n{ours}\n"
    done = subprocess.run(["sh"], input=(begin + calls).encode(), capture_output=True, check=True)
    assert done.stderr == b""
    for ((_, first), text), shown in zip(cases, done.stdout.decode().split("=\n"), strict=False):
        assert shown.startswith(first), (SEED, text, shown)
        margin = " " * len(first)
        lines = (margin + shown[len(first) :]).splitlines()
        assert max(map(len, lines)) <= WIDTH, (SEED, text, shown)
        assert all(line.startswith(margin) and line == line.rstrip() and line.isprintable() for line in lines), shown
        wanted = text.replace("\x1b", "?")
        assert "".join("".join(lines).split()) == wanted.replace(" ", ""), (SEED, text, shown)
