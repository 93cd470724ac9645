"""A script that differs from its build does nothing, and its message states the fault."""

from __future__ import annotations

import json
import random
from collections.abc import Sequence

import pytest
from faults.sample import EVERY
from sandbox import KINDS, SHELLS, Sandbox

from scripts import support
from scripts.conftest import Make
from scripts.support import PLACE

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
SEED = 20261124
ALONE = support.ONE.format(target="alt-p8")

# Runs "apply" on damaged copies of a script, each derived from the intact one by a list
# [offset, number of bytes to remove, bytes to insert]; prints [exit status, stdout, stderr] of each.
RUNNER = """
import json, subprocess, sys
shell, damages = json.load(sys.stdin)
whole = open("/root/pve1.sh", "rb").read()
results = []
for offset, taken, put in damages:
    with open("/root/bad.sh", "wb") as copy:
        copy.write(whole[:offset] + bytes(put) + whole[offset + taken:])
    null = subprocess.DEVNULL
    done = subprocess.run([*shell, "bad.sh", "apply"], stdin=null, capture_output=True, cwd="/root", timeout=20)
    results.append([done.returncode, done.stdout.decode("latin-1"), done.stderr.decode("latin-1")])
print(json.dumps(results))
"""
AFTER_INTEGRITY_CHECK = b"\n# Every step runs twice. "
"""The first text after the integrity check."""
Damage = tuple[int, int, list[int]]


def run_damaged_copies(box: Sandbox, shell: str, damages: Sequence[Damage]) -> list[tuple[Damage, int, str]]:
    """Runs the damaged copies and returns (damage, exit status, output) for each. Asserts that the node is
    unchanged.
    """
    before = support.take_snapshot(box)
    box.forget_calls()
    given = json.dumps([SHELLS[shell], damages])
    done = box.run(["/usr/bin/python3", "-c", RUNNER], stdin=given, timeout=600).check()
    box.remove("/root/bad.sh")
    found = []
    for damage, (status, out, err) in zip(damages, json.loads(done.stdout), strict=True):
        assert "TAP version" not in out and "Bail out!" not in out, (damage, status, out, err)
        found.append((damage, status, out + err))
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []
    assert box.calls() == []
    return found


def make_bit_flips(text: bytes, places: Sequence[int], dice: random.Random) -> list[Damage]:
    """Returns damages that flip one bit of the byte at each offset."""
    return [(at, 1, [text[at] ^ 1 << dice.randrange(8)]) for at in places]


@pytest.mark.core
@pytest.mark.trap("B13")
@pytest.mark.parametrize("shell", ["dash", "busybox"])
def test_a_script_with_one_flipped_bit_is_refused(make: Make, shell: str) -> None:
    """The damage may be anywhere after the integrity check. Inserted NUL bytes are tested too."""
    box = make(ALONE, held=HELD)
    text = box.read(PLACE).encode()
    last = text.index(AFTER_INTEGRITY_CHECK)
    dice = random.Random(f"{SEED} {shell}")
    damages = make_bit_flips(text, sorted(dice.sample(range(last, len(text)), 600 if EVERY else 60)), dice)
    damages += [(at, 0, [0]) for at in dice.sample(range(last, len(text)), 20)]
    for (at, *damage), status, err in run_damaged_copies(box, shell, damages):
        line = text.count(b"\n", 0, at) + 1
        where = f"seed {SEED}: byte {at} in line {line}, {damage}: {status} {err}"
        assert status == 78 and "This script is damaged" in err, where


@pytest.mark.core
@pytest.mark.trap("B13")
@pytest.mark.parametrize("shell", ["dash", "bash-posix"])
def test_a_truncated_script_is_refused(make: Make, shell: str) -> None:
    box = make(ALONE, held=HELD)
    text = box.read(PLACE).encode()
    # A full disk truncates files at a block boundary.
    lengths = [4096, *(len(text) * part // 50 for part in range(2, 50)), len(text) - 1, len(text) - 2]
    assert text.index(AFTER_INTEGRITY_CHECK) < 4000
    for (length, _, _), status, err in run_damaged_copies(box, shell, [(length, len(text), []) for length in lengths]):
        assert status == 78 and "Copy it again" in err, (length, status, err)


CALLS = {"a file": "{shell} pve1.sh check", "a pipe": "cat pve1.sh | {shell} -s check", "input": "{shell} <pve1.sh"}


@pytest.mark.weekly
@pytest.mark.parametrize("shell", KINDS)
def test_an_intact_script_runs_from_a_file_a_pipe_and_standard_input(make: Make, shell: str) -> None:
    """Files in the working directory that are named like the shell have no effect."""
    box = make(ALONE, held=HELD)
    words = " ".join(SHELLS[shell])
    for name in ("sh", "-s", "check", *(word.rpartition("/")[2] for word in SHELLS[shell])):
        box.put(f"/root/{name}", "touch /root/canary\n", 0o755)
    for way, call in CALLS.items():
        done = box.run(call.format(shell=words), cwd="/root")
        assert (done.status, done.stderr) == (2, ""), (way, done)
        assert "# Pending changes: " in done.stdout
        assert not box.exists("/root/canary")


@pytest.mark.parametrize("shell", ["dash", "busybox"])
def test_a_damaged_script_is_detected_if_standard_input_is_a_file(make: Make, shell: str) -> None:
    box = make(ALONE, held=HELD)
    box.put(PLACE, support.replace_each(box.read(PLACE), ("Europe/Moscow", "Europe/Moskow")))
    done = box.run(f"{' '.join(SHELLS[shell])} -s apply </root/pve1.sh")
    assert (done.status, done.stdout) == (78, "") and "This script is damaged" in done.stderr, done


def test_an_edited_script_is_detected_by_its_checksum(make: Make) -> None:
    box = make(ALONE, held=HELD)
    built = box.read(PLACE).split("\n")[1].removeprefix("digest=").strip("'")
    assert box.run("sed 2d /root/pve1.sh | sha256sum").stdout.split()[0] == built
    box.run("sed -i s/Europe/Asia/ /root/pve1.sh").check()
    done = support.apply(box, tap=False)
    assert (done.status, done.stdout) == (78, "")
    assert "Copy it again" in done.stderr and "change the description and build again" in done.stderr


def test_a_script_refuses_to_run_without_sha256sum(make: Make) -> None:
    box = make(ALONE, held=HELD)
    box.run("mv /usr/bin/sha256sum /usr/bin/sha256sum.away").check()
    done = support.apply(box, tap=False)
    assert (done.status, done.stdout) == (78, "") and "This script is damaged" in done.stderr, done
