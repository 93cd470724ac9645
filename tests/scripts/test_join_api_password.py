"""Root's password of the member, of a join through the API: read once, told to nobody, and the terminal left whole."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping

import pytest
from sandbox import Saved

from . import support
from .join_api_support import BY_API, adds, fingerprint, join
from .nodes import Nodes, bail, description, members
from .support import Run

pytestmark = pytest.mark.sandbox

TEXT = description("alt-p11", 2, cluster=BY_API)
PROMPT = "Root's password on pve1: "
SECRET = "Tell nobody, 41%"
ENCODED = "".join(f"%{byte:02x}" for byte in SECRET.encode())
NAMES = ("password",)
"""The variable that holds the secret."""


@pytest.fixture(scope="module")
def before() -> Mapping[str, Saved]:
    """pve1 with its cluster; pve2 with all that comes before the join."""
    with Nodes(TEXT, root_password=SECRET) as nodes:
        nodes.apply("pve1").expect(0)
        stopped = join(nodes, "pve2", password="wrong")
        assert stopped.status == 1 and "rejected the root password" in bail(stopped), str(stopped)
        return nodes.save()


@pytest.fixture
def nodes(before: Mapping[str, Saved]) -> Iterator[Nodes]:
    """A pair that the test may join."""
    with Nodes(TEXT, root_password=SECRET, saved=before) as pair:
        pair["pve2"].forget_calls()
        yield pair


@pytest.fixture(scope="module")
def kept(before: Mapping[str, Saved]) -> Iterator[Nodes]:
    """A pair that no test joins."""
    with Nodes(TEXT, root_password=SECRET, saved=before) as pair:
        yield pair


@pytest.fixture
def unjoined(kept: Nodes) -> Iterator[Nodes]:
    """The pair, seen to be unjoined after the test too."""
    kept["pve2"].forget_calls()
    yield kept
    assert adds(kept["pve2"]) == []
    assert members(kept["pve1"]) == {"pve1": True}


# Where it goes --------------------------------------------------------------------------------------------------------


def traced(*words: str) -> list[str]:
    """WORDS under strace: all that is executed, with words and environment, and all that is written, with where to.

    strace lives as long as the services that the run starts, and must not be waited for (-D).
    """
    calls = "trace=execve,execveat,write,pwrite64,writev,sendto,sendmsg"
    return ["strace", "-f", "-D", "-qq", "-y", "-v", "-s", "100000", "-e", calls, "-o", "/dev/shm/trace", *words]


def tells(text: str) -> bool:
    """Whether TEXT has the password in it, as it is or encoded, or a ticket."""
    return SECRET in text or ENCODED in text or "PVEAuthCookie=PVE" in text


def holds_nothing(nodes: Nodes) -> None:
    """Nothing holds the password on either node's disk, in /run, /dev/shm and the log; the trace is taken away first."""
    for name in ("pve1", "pve2"):
        found = nodes[name].changes() | nodes[name].tree("/run", "/dev/shm", "/tmp", "/var/log", "/var/lib/pvegen")
        for path, entry in found.items():
            if entry.kind == "file" and isinstance(entry.content, bytes):
                assert not tells(entry.content.decode(errors="replace")), f"{name}: {path}"


def passed_by_pipes(nodes: Nodes) -> None:
    """Of all that was executed and written, only what went into a pipe, named or not, told the password."""
    lines = nodes["pve2"].read("/dev/shm/trace").splitlines()
    nodes["pve2"].remove("/dev/shm/trace")
    assert any("execve" in line and '"pvecm"' in line for line in lines)
    telling = [line for line in lines if tells(line)]
    # From the reader, to perl each time, and to pvecm, at least: the trace has seen it.
    assert len(telling) >= 4
    allowed = r"^\d+ +write\(\d+<(pipe:|socket:)"
    assert [line[:200] for line in telling if not re.search(allowed, line)] == []


@pytest.mark.ci
@pytest.mark.trap("B22")
def test_no_word_of_a_command_no_variable_and_no_file_holds_it(nodes: Nodes) -> None:
    """Where the caller exports our names, and starts the shell so that it traces, and exports all that is set."""
    words = traced("sh", "-a", "-x", "/root/pve2.sh", "apply", "--fingerprint", fingerprint(nodes))
    words += ["--receipt", "/root/pve2.receipt"]
    given = f"exec 3<<END\n{SECRET}\nEND\n{shlex.join([*words, '--password-fd', '3'])}"
    done = nodes["pve2"].run(given, env=dict.fromkeys(NAMES, "mine"), timeout=180)
    assert done.status == 0, done
    nodes.agree()
    passed_by_pipes(nodes)
    holds_nothing(nodes)
    assert not tells(done.stdout + done.stderr)
    receipt = nodes["pve2"].read("/root/pve2.receipt")
    assert "\nstatus 0\n" in receipt and not tells(receipt)


@pytest.mark.trap("B22")
def test_nor_where_it_was_typed(nodes: Nodes) -> None:
    words = traced("sh", "/root/pve2.sh", "apply", "--fingerprint", fingerprint(nodes))
    done = nodes["pve2"].run(f"stty echo; {shlex.join(words)}", answers={PROMPT: SECRET}, timeout=180)
    assert done.status == 0, done
    nodes.agree()
    passed_by_pipes(nodes)
    holds_nothing(nodes)
    assert not tells(done.stdout)


@pytest.mark.trap("B22")
def test_a_shell_that_knows_it_leaves_no_core_file(unjoined: Nodes) -> None:
    """perl is started with the password in the memory of the shell."""
    box = unjoined["pve2"]
    box.put("/usr/sbin/perl", '#!/bin/sh\nulimit -c >/tmp/core-limit\nexec /usr/bin/perl "$@"\n', 0o755)
    words = shlex.join(["sh", "/root/pve2.sh", "apply", "--fingerprint", fingerprint(unjoined), "--password-fd", "0"])
    try:
        assert box.run(f"ulimit -c 1024 && {words}", stdin="wrong\n", timeout=90).status == 1
    finally:
        box.remove("/usr/sbin/perl")
    assert box.read("/tmp/core-limit") == "0\n"


# How it comes ---------------------------------------------------------------------------------------------------------


def refused(nodes: Nodes, *words: str, **more: object) -> Run:
    """A refusal with nothing changed but the log."""
    before = support.picture(nodes["pve2"], skip=[support.LOG])
    done = nodes.apply("pve2", *words, tap=False, **more)
    assert done.status == 78, str(done)
    assert support.untouched(before, support.picture(nodes["pve2"], skip=[support.LOG])) == []
    return done


def test_a_descriptor_that_gives_nothing(unjoined: Nodes) -> None:
    done = refused(unjoined, "--fingerprint", fingerprint(unjoined), "--password-fd", "7")
    assert "no password arrived on descriptor 7" in done.stdout


def test_an_empty_line_is_no_password(unjoined: Nodes) -> None:
    done = refused(unjoined, "--fingerprint", fingerprint(unjoined), "--password-fd", "0", stdin="\nsecond\n")
    assert "no password arrived on descriptor 0" in done.stdout


@pytest.mark.trap("B22")
def test_a_descriptor_that_is_a_terminal_would_show_it(unjoined: Nodes) -> None:
    words = ("--fingerprint", fingerprint(unjoined), "--password-fd", "0")
    done = refused(unjoined, *words, answers={"": SECRET})
    assert "descriptor 0 is a terminal" in done.stdout
    assert SECRET not in done.stdout


@pytest.mark.trap("K4")
def test_without_a_terminal_and_without_a_descriptor(unjoined: Nodes) -> None:
    done = refused(unjoined, "--fingerprint", fingerprint(unjoined))
    assert "cannot ask for the password: there is no terminal" in done.stdout


# The terminal ---------------------------------------------------------------------------------------------------------

# Ended by a key or by the end of its terminal, which go to all that runs there, once it has asked and waits.
KILLED = """
rm -f /tmp/asking
stty echo
{ until stty -a </dev/tty | grep -q -w -e -echo && pgrep -x head >/dev/null &&
    grep -q 'State:.S' "/proc/$(cat /tmp/asking)/status"; do sleep 0.05; done
kill -%s "$(cat /tmp/asking)" "$(pgrep -x head)"; } 2>/dev/null &
sh -c 'echo $$ >/tmp/asking; exec "$@"' sh %s
echo "status $?"
stty -a | grep -o -w -e '-*echo'
"""
STATUS = {"HUP": 129, "INT": 130, "TERM": 143}


@pytest.mark.ci("TERM")
@pytest.mark.trap("B24")
@pytest.mark.parametrize("signal", ["TERM", "HUP"])
def test_killed_while_it_is_asked_for_the_terminal_shows_again(unjoined: Nodes, signal: str) -> None:
    box = unjoined["pve2"]
    words = ["sh", "/root/pve2.sh", "apply", "--fingerprint", fingerprint(unjoined)]
    done = box.run(KILLED % (signal, shlex.join(words)), answers={PROMPT: None}, timeout=60)
    assert PROMPT in done.stdout
    assert f"status {STATUS[signal]}\necho\n" in done.stdout, done.stdout
    support.until_free(box)


@pytest.mark.trap("B24")
@pytest.mark.parametrize(
    ("typed", "said"),
    [
        ({PROMPT: ""}, "no password was entered"),
        ({"none of these": ""}, "no password was entered"),
        ({PROMPT: "wrong"}, "pve1 rejected the root password"),
    ],
    ids=["empty", "end", "wrong"],
)
def test_after_a_slip_the_terminal_shows_again(unjoined: Nodes, typed: dict[str, str], said: str) -> None:
    words = shlex.join(["sh", "/root/pve2.sh", "apply", "--fingerprint", fingerprint(unjoined)])
    script = f"stty echo; {words}; echo status $?; stty -a | grep -o -w -e '-*echo'"
    done = unjoined["pve2"].run(script, answers=typed, timeout=60)
    assert said in done.stdout and "status 1\necho\n" in done.stdout, done.stdout
    assert "wrong" not in done.stdout


def with_limit(nodes: Nodes, seconds: int) -> str:
    """Another copy of pve2's script, which waits for a password for so long; its place."""
    place = "/root/other/pve2.sh"
    # Shorter than a description may state.
    support.edit(nodes["pve2"], ("limit_password:=300", f"limit_password:={seconds}"), path="/root/pve2.sh", to=place)
    return place


def test_a_terminal_on_which_nobody_types(unjoined: Nodes) -> None:
    words = ["sh", with_limit(unjoined, 2), "apply", "--fingerprint", fingerprint(unjoined)]
    script = f"stty echo; {shlex.join(words)}; echo status $?; stty -a | grep -o -w -e '-*echo'"
    done = unjoined["pve2"].run(script, answers={PROMPT: None}, timeout=60)
    assert "no password was entered within 2 s" in done.stdout and "status 1\necho\n" in done.stdout, done.stdout
    support.until_free(unjoined["pve2"])


def test_a_descriptor_that_stays_silent(unjoined: Nodes) -> None:
    words = ["sh", with_limit(unjoined, 2), "apply", "--fingerprint", fingerprint(unjoined)]
    script = f"mkfifo /tmp/silent; {shlex.join([*words, '--password-fd', '3'])} 3<>/tmp/silent"
    done = unjoined["pve2"].run(f"rm -f /tmp/silent; {script}", timeout=60)
    assert done.status == 78 and "no password arrived on descriptor 3 (--password-fd) within 2 s" in done.stdout, done
    support.until_free(unjoined["pve2"])


def test_no_asking_where_the_terminal_cannot_be_kept_from_showing_it(unjoined: Nodes) -> None:
    box = unjoined["pve2"]
    box.put("/usr/sbin/stty", '#!/bin/sh\n[ "$1" != -echo ] || exit 1\nexec /usr/bin/stty "$@"\n', 0o755)
    try:
        # Other tests have run other builds on this node since.
        done = unjoined.apply("pve2", "--take-back", "--fingerprint", fingerprint(unjoined), answers={PROMPT: SECRET})
    finally:
        box.remove("/usr/sbin/stty")
    assert done.status == 1 and "cannot ask for the password: there is no terminal" in done.stdout, str(done)
    assert PROMPT not in done.stdout
