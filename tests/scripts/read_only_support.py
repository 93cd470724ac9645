"""Runs a node script where the kernel forbids changes, and returns every change that it attempted.

All mounts are read-only except the script's log directory and /dev, where clients of corosync and pmxcfs keep shared
memory. The script has no capability but reading any file and pinging, so it cannot change the network, mounts, the
clock or kernel settings. strace records the system calls, so a denied change is noticed even if its error is ignored.
Signals to other processes and requests to systemd cannot be forbidden to root in this way, and are found in the trace.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass

from sandbox.machine import Machine

from . import support

TRACE = f"{support.LOG}/system-calls"
# The script tests with "find -writable" whether apply could write, and would refuse to go on without this wrapper.
FIND = """#!/bin/sh
for word; do shift; [ "$word" = -writable ] && set -- "$@" -true || set -- "$@" "$word"; done
exec /usr/bin/find "$@"
"""
CONFINE = r"""
set -e
writable=$1
shift
mkdir -p "${writable%% *}"
for path in $writable; do [ -e "$path" ] || touch "$path"; mount --bind "$path" "$path"; done
for path in $(findmnt -rn -o TARGET | sort -u); do
    case " $writable /dev /dev/pts /dev/shm /proc " in *" $path "*) ;; *) mount -o remount,bind,ro "$path" ;; esac
done
mount --bind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
exec strace -f -qq --seccomp-bpf -s 300 -e signal=none -e trace=%file,%network,%clock,%process,ioctl -o {trace} \
    setpriv --inh-caps=-all --bounding-set=-all,+dac_override,+dac_read_search,+net_raw,+setuid,+setgid "$@"
""".replace("{trace}", TRACE)
_DENIED = re.compile(r"(= -1 |error=-)(EROFS|EPERM)\b|(Start|Stop|[Rr]estart|Reload|Kill)Unit|(able|[Mm]ask)UnitFiles")
# These only ask whether something would be allowed, or try a larger socket buffer.
_QUERY = re.compile(r"^\d+ +(<\.\.\. )?(access|faccessat2?|setsockopt)\b")
# "ip link" starts with an empty request, to detect what the kernel supports (iplink_have_newlink in iproute2).
_EMPTY_REQUEST = "msg=[{nlmsg_len=32, nlmsg_type=RTM_NEWLINK,"
# The kernel shows the firewall's rules only to a process that may also change them.
_RULE_READER = re.compile(r'^(\d+) +execve\("[^"]*", \[("ip6?tables(?:-legacy|-nft)?-save"|"nft", "list", "ruleset")\]')
# chronyc receives its answers on a socket of its own, and uses UDP if it cannot create one (open_io in client.c).
_CHRONYC_SOCKET = re.compile(r'"/run/chrony/chronyc\.\w+\.sock"')
_SIGNAL = re.compile(r"^\d+ +(?:kill|tgkill)\(-?([1-9]\d*), (?:\d+, )?SIG")


@dataclass(frozen=True)
class ConfinedRun:
    """The exit status and output of a confined run, and the system calls that the kernel has refused."""

    status: int
    output: str
    denied_calls: list[str]


def run_confined(node: Machine, *command: str, writable: Sequence[str] = ()) -> ConfinedRun:
    """Runs a command on the node under these restrictions. WRITABLE lists further files that stay writable."""
    node.put("/usr/sbin/find", FIND, 0o755)
    paths = " ".join([support.LOG, *writable])
    unshare = ["unshare", "--mount", "--propagation", "private"]
    done = node.run([*unshare, "sh", "-c", CONFINE, "confine", paths, *command], timeout=300)
    node.remove("/usr/sbin/find")
    calls = node.read(TRACE).splitlines()
    own_processes = {line.split()[0] for line in calls}
    denied = [line for line in calls if _DENIED.search(line) and not _QUERY.match(line)]
    denied = [line for line in denied if not _CHRONYC_SOCKET.search(line)]
    rule_readers = {started[1] for started in map(_RULE_READER.match, calls) if started}
    denied = [line for line in denied if _EMPTY_REQUEST not in line and line.split()[0] not in rule_readers]
    denied += [line for line in calls if (signal := _SIGNAL.match(line)) and signal[1] not in own_processes]
    return ConfinedRun(done.status, done.stdout + done.stderr, denied)


def assert_read_only(node: Machine, script: str, command: str, writable: Sequence[str] = ()) -> None:
    """Asserts that check, plan or verify runs all of its steps under these restrictions, and attempts no change."""
    arguments = [f"{support.LOG}/confined.plan"] if command == "plan" else []
    done = run_confined(node, "sh", script, command, *arguments, writable=writable)
    assert done.denied_calls == [], "\n".join([command, *done.denied_calls])
    assert re.search(r"(?m)^1\.\.\d+$", done.output) and "Bail out!" not in done.output, done.output
