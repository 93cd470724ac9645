"""The member's root password in an API join: it is read once, never leaked, and the terminal settings are restored."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator, Mapping

import pytest
from sandbox import Saved

from scripts import support
from scripts.join_api_support import BY_API, apply_up_to_join, list_join_calls, read_fingerprint
from scripts.nodes import Nodes, describe_plain_nodes, read_members
from scripts.support import Run

pytestmark = pytest.mark.sandbox

TEXT = describe_plain_nodes("alt-p11", 2, cluster=BY_API)
PROMPT = "Root's password on pve1: "
SECRET = "Tell nobody, 41%"
ENCODED = "".join(f"%{byte:02x}" for byte in SECRET.encode())
NAMES = ("password",)
"""The variable that holds the secret."""


@pytest.fixture(scope="module")
def saved_nodes() -> Mapping[str, Saved]:
    """Returns pve1 with its cluster, and pve2 with all steps before the join applied."""
    with Nodes(TEXT, root_password=SECRET) as nodes:
        nodes.apply("pve1").expect(0)
        apply_up_to_join(nodes, "pve2", password=SECRET)
        return nodes.save()


@pytest.fixture
def nodes(saved_nodes: Mapping[str, Saved]) -> Iterator[Nodes]:
    """Yields a pair that the test may join."""
    with Nodes(TEXT, root_password=SECRET, saved=saved_nodes) as pair:
        pair["pve2"].forget_calls()
        yield pair


@pytest.fixture(scope="module")
def shared_pair(saved_nodes: Mapping[str, Saved]) -> Iterator[Nodes]:
    """Yields a pair that no test joins."""
    with Nodes(TEXT, root_password=SECRET, saved=saved_nodes) as pair:
        yield pair


@pytest.fixture
def unjoined_pair(shared_pair: Nodes) -> Iterator[Nodes]:
    """Yields the shared pair, and asserts afterwards that it is still unjoined."""
    shared_pair["pve2"].forget_calls()
    yield shared_pair
    assert list_join_calls(shared_pair["pve2"]) == []
    assert read_members(shared_pair["pve1"]) == {"pve1": True}


# Leaks ----------------------------------------------------------------------------------------------------------------


def wrap_in_strace(*words: str) -> list[str]:
    """Returns the command under strace, which records each exec with its arguments and environment, and each write
    with its target.

    strace lives as long as the services that the run starts, and must not be waited for (-D).
    """
    calls = "trace=execve,execveat,write,pwrite64,writev,sendto,sendmsg"
    return ["strace", "-f", "-D", "-qq", "-y", "-v", "-s", "100000", "-e", calls, "-o", "/dev/shm/trace", *words]


def contains_secret(text: str) -> bool:
    """Returns whether the text contains the password, plain or encoded, or a ticket."""
    return SECRET in text or ENCODED in text or "PVEAuthCookie=PVE" in text


def assert_no_file_has_secret(nodes: Nodes) -> None:
    """Asserts that the password is not on either node's disk, in /run, in /dev/shm or in the log. Remove the trace
    first.
    """
    for name in ("pve1", "pve2"):
        found = nodes[name].changes() | nodes[name].tree("/run", "/dev/shm", "/tmp", "/var/log", "/var/lib/pvegen")
        for path, entry in found.items():
            if entry.kind == "file" and isinstance(entry.content, bytes):
                assert not contains_secret(entry.content.decode(errors="replace")), f"{name}: {path}"


def assert_secret_only_in_pipes(nodes: Nodes) -> None:
    """Asserts that the trace shows the password only in writes to pipes, named or not."""
    lines = nodes["pve2"].read("/dev/shm/trace").splitlines()
    nodes["pve2"].remove("/dev/shm/trace")
    assert any("execve" in line and '"pvecm"' in line for line in lines)
    lines_with_secret = [line for line in lines if contains_secret(line)]
    # The trace must show at least the write from the reader, each write to perl, and the write to pvecm.
    assert len(lines_with_secret) >= 4
    allowed = r"^\d+ +write\(\d+<(pipe:|socket:)"
    assert [line[:200] for line in lines_with_secret if not re.search(allowed, line)] == []


@pytest.mark.core
@pytest.mark.trap("B22")
def test_the_password_is_in_no_argument_environment_variable_or_file(nodes: Nodes) -> None:
    """This holds even if the caller exports the script's variable names and starts the shell with -a and -x."""
    words = wrap_in_strace("sh", "-a", "-x", "/root/pve2.sh", "apply", "--fingerprint", read_fingerprint(nodes))
    words += ["--receipt", "/root/pve2.receipt"]
    given = f"exec 3<<END\n{SECRET}\nEND\n{shlex.join([*words, '--password-fd', '3'])}"
    done = nodes["pve2"].run(given, env=dict.fromkeys(NAMES, "mine"), timeout=180)
    assert done.status == 0, done
    nodes.agree()
    assert_secret_only_in_pipes(nodes)
    assert_no_file_has_secret(nodes)
    assert not contains_secret(done.stdout + done.stderr)
    receipt = nodes["pve2"].read("/root/pve2.receipt")
    assert "\nstatus 0\n" in receipt and not contains_secret(receipt)


@pytest.mark.weekly
@pytest.mark.trap("B22")
def test_a_typed_password_is_not_leaked(nodes: Nodes) -> None:
    words = wrap_in_strace("sh", "/root/pve2.sh", "apply", "--fingerprint", read_fingerprint(nodes))
    done = nodes["pve2"].run(f"stty echo; {shlex.join(words)}", answers={PROMPT: SECRET}, timeout=180)
    assert done.status == 0, done
    nodes.agree()
    assert_secret_only_in_pipes(nodes)
    assert_no_file_has_secret(nodes)
    assert not contains_secret(done.stdout)


@pytest.mark.weekly
@pytest.mark.trap("B22")
def test_core_dumps_are_disabled_while_the_shell_holds_the_password(unjoined_pair: Nodes) -> None:
    """perl is started with the password in the memory of the shell."""
    box = unjoined_pair["pve2"]
    box.put("/usr/sbin/perl", '#!/bin/sh\nulimit -c >/tmp/core-limit\nexec /usr/bin/perl "$@"\n', 0o755)
    words = shlex.join(
        ["sh", "/root/pve2.sh", "apply", "--fingerprint", read_fingerprint(unjoined_pair), "--password-fd", "0"]
    )
    try:
        assert box.run(f"ulimit -c 1024 && {words}", stdin="wrong\n", timeout=90).status == 78
    finally:
        box.remove("/usr/sbin/perl")
    assert box.read("/tmp/core-limit") == "0\n"


# Password input -------------------------------------------------------------------------------------------------------


def assert_refused(nodes: Nodes, *words: str, **more: object) -> Run:
    """Runs apply, and asserts that it is refused and changes nothing but the log."""
    before = support.take_snapshot(nodes["pve2"], skip=[support.LOG])
    done = nodes.apply("pve2", *words, tap=False, **more)
    assert done.status == 78, str(done)
    assert support.diff_snapshots(before, support.take_snapshot(nodes["pve2"], skip=[support.LOG])) == []
    return done


def test_a_closed_password_descriptor_is_refused(unjoined_pair: Nodes) -> None:
    done = assert_refused(unjoined_pair, "--fingerprint", read_fingerprint(unjoined_pair), "--password-fd", "7")
    assert "no password arrived on descriptor 7" in done.stdout


def test_an_empty_password_line_is_refused(unjoined_pair: Nodes) -> None:
    done = assert_refused(
        unjoined_pair, "--fingerprint", read_fingerprint(unjoined_pair), "--password-fd", "0", stdin="\nsecond\n"
    )
    assert "no password arrived on descriptor 0" in done.stdout


@pytest.mark.trap("B22")
def test_a_password_descriptor_that_is_a_terminal_is_refused(unjoined_pair: Nodes) -> None:
    words = ("--fingerprint", read_fingerprint(unjoined_pair), "--password-fd", "0")
    done = assert_refused(unjoined_pair, *words, answers={"": SECRET})
    assert "descriptor 0 is a terminal" in done.stdout
    assert SECRET not in done.stdout


@pytest.mark.trap("K4")
def test_a_join_is_refused_without_a_terminal_or_a_password_descriptor(unjoined_pair: Nodes) -> None:
    done = assert_refused(unjoined_pair, "--fingerprint", read_fingerprint(unjoined_pair))
    assert "cannot ask for the password: there is no terminal" in done.stdout


# The terminal ---------------------------------------------------------------------------------------------------------

# Once the script waits at the prompt, this signals it and its reader, as a key press or a terminal hangup would.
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


@pytest.mark.core("TERM")
@pytest.mark.trap("B24")
@pytest.mark.parametrize("signal", ["TERM", "HUP"])
def test_terminal_echo_is_restored_after_a_signal_at_the_prompt(unjoined_pair: Nodes, signal: str) -> None:
    box = unjoined_pair["pve2"]
    words = ["sh", "/root/pve2.sh", "apply", "--fingerprint", read_fingerprint(unjoined_pair)]
    done = box.run(KILLED % (signal, shlex.join(words)), answers={PROMPT: None}, timeout=60)
    assert PROMPT in done.stdout
    assert f"status {STATUS[signal]}\necho\n" in done.stdout, done.stdout
    support.wait_for_lock_release(box)


@pytest.mark.trap("B24")
@pytest.mark.parametrize(
    ("typed", "message"),
    [
        ({PROMPT: ""}, "no password was entered"),
        ({"none of these": ""}, "no password was entered"),
        ({PROMPT: "wrong"}, "pve1 rejected the root password"),
    ],
    ids=["empty", "end", "wrong"],
)
def test_terminal_echo_is_restored_after_an_empty_or_wrong_password(
    unjoined_pair: Nodes, typed: dict[str, str], message: str
) -> None:
    words = shlex.join(["sh", "/root/pve2.sh", "apply", "--fingerprint", read_fingerprint(unjoined_pair)])
    script = f"stty echo; {words}; echo status $?; stty -a | grep -o -w -e '-*echo'"
    done = unjoined_pair["pve2"].run(script, answers=typed, timeout=60)
    assert message in done.stdout and "status 78\necho\n" in done.stdout, done.stdout
    assert "wrong" not in done.stdout


def copy_script_with_timeout(nodes: Nodes, seconds: int) -> str:
    """Copies pve2's script with this password timeout, and returns the path of the copy."""
    place = "/root/other/pve2.sh"
    # Shorter than a description may state.
    support.edit(nodes["pve2"], ("limit_password:=300", f"limit_password:={seconds}"), path="/root/pve2.sh", to=place)
    return place


def test_the_password_prompt_times_out_and_restores_terminal_echo(unjoined_pair: Nodes) -> None:
    words = [
        "sh",
        copy_script_with_timeout(unjoined_pair, 2),
        "apply",
        "--fingerprint",
        read_fingerprint(unjoined_pair),
    ]
    script = f"stty echo; {shlex.join(words)}; echo status $?; stty -a | grep -o -w -e '-*echo'"
    done = unjoined_pair["pve2"].run(script, answers={PROMPT: None}, timeout=60)
    assert "no password was entered within 2 s" in done.stdout and "status 78\necho\n" in done.stdout, done.stdout
    support.wait_for_lock_release(unjoined_pair["pve2"])


def test_a_silent_password_descriptor_times_out(unjoined_pair: Nodes) -> None:
    words = [
        "sh",
        copy_script_with_timeout(unjoined_pair, 2),
        "apply",
        "--fingerprint",
        read_fingerprint(unjoined_pair),
    ]
    script = f"mkfifo /tmp/silent; {shlex.join([*words, '--password-fd', '3'])} 3<>/tmp/silent"
    done = unjoined_pair["pve2"].run(f"rm -f /tmp/silent; {script}", timeout=60)
    assert done.status == 78 and "no password arrived on descriptor 3 (--password-fd) within 2 s" in done.stdout, done
    support.wait_for_lock_release(unjoined_pair["pve2"])


def test_there_is_no_prompt_if_terminal_echo_cannot_be_disabled(unjoined_pair: Nodes) -> None:
    box = unjoined_pair["pve2"]
    box.put("/usr/sbin/stty", '#!/bin/sh\n[ "$1" != -echo ] || exit 1\nexec /usr/bin/stty "$@"\n', 0o755)
    try:
        # Other tests have run other builds on this node since.
        done = unjoined_pair.apply(
            "pve2", "--take-back", "--fingerprint", read_fingerprint(unjoined_pair), answers={PROMPT: SECRET}
        )
    finally:
        box.remove("/usr/sbin/stty")
    assert done.status == 78 and "cannot ask for the password: there is no terminal" in done.stdout, str(done)
    assert PROMPT not in done.stdout
