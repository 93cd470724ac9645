"""Tests the receipts that runs write in every shell, and that they never affect a run's actions or exit status."""

from __future__ import annotations

import re

import pytest
from sandbox import SHELLS

from scripts import support
from scripts.conftest import Make
from scripts.receipt_support import APPLIED, get_receipt_value, read_receipt_lines

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
ALONE = {target: support.ONE.format(target=target) for target in support.TEXTS}
VERIFIED = "/var/log/pvegen/alone.verify.receipt"


@pytest.mark.parametrize(("target", "shell"), [("alt-p8", "dash"), ("alt-p11", "busybox")])
def test_apply_writes_a_receipt_with_its_results(make: Make, target: str, shell: str) -> None:
    box = make(ALONE[target], held=HELD)
    run = support.apply(box, "--only", "names", shell=shell).expect(0)
    found = read_receipt_lines(box)
    assert found[0] == "pvegen-receipt 1"
    wanted = {
        "cluster": "alone",
        "node": "pve1",
        "call": "apply",
        "status": "0",
        "part": "only names",
        "target": target,
    }
    assert {key: get_receipt_value(found, key) for key in wanted} == wanted
    assert get_receipt_value(found, "script") == box.read(support.PLACE).splitlines()[1].removeprefix("digest=").strip(
        "'"
    )
    assert [line for line in found if line.startswith("step ")] == ["step requirements ok", "step names ok"]
    assert any(re.match(r"point ok - changed: /etc/hosts", line) for line in found)
    assert get_receipt_value(found, "name").startswith("10.0.0.251 pve1")
    assert abs(int(get_receipt_value(found, "ended").split()[0]) - int(box.run("date +%s").stdout)) < 300
    assert f"# Receipt: {APPLIED}, digest " in run.stdout
    assert run.stdout.rpartition("digest ")[2].split()[0] == box.read(APPLIED).split()[-1]
    assert box.run(["stat", "-c", "%a %u", APPLIED]).stdout == "600 0\n"


def test_a_failed_verify_and_a_refused_apply_write_receipts(make: Make) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    run = support.verify(box)
    assert run.status == 1
    found = read_receipt_lines(box, "/var/log/pvegen/alone.verify.receipt")
    assert get_receipt_value(found, "status") == "1" and "step names failed" in found
    box.run("mv /etc/hosts /etc/hosts.real; ln -s hosts.real /etc/hosts").check()
    before = support.take_snapshot(box)
    assert support.apply(box, "--only", "names").status == 78
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []
    assert support.apply(box, "--only", "names", "--receipt", "/root/r").status == 78
    found = read_receipt_lines(box, "/root/r")
    assert (
        get_receipt_value(found, "status") == "78"
        and "step requirements failed" in found
        and get_receipt_value(found, "bail")
    )


@pytest.mark.parametrize(
    ("call", "signal", "status", "shell"),
    [
        ("verify", "INT", 130, "dash"),
        ("verify", "HUP", 129, "bash-posix"),
        ("verify", "TERM", 143, "busybox"),
        ("check", "TERM", 0, "dash"),
    ],
)
def test_a_read_only_run_that_receives_a_signal_writes_a_receipt(
    make: Make, call: str, signal: str, status: int, shell: str
) -> None:
    """It replaces an earlier, successful receipt. verify is signalled in a step, check while it writes the receipt."""
    box, place = make(ALONE["alt-p11"], held=HELD), VERIFIED if call == "verify" else "/root/r"
    support.apply(box, "--only", "names").expect(0)
    words = [call, "--only", "names", *(["--receipt", place] if call == "check" else [])]
    support.run(box, *words).expect(0)
    assert get_receipt_value(read_receipt_lines(box, place), "status") == "0"
    # The first of the run's processes is its shell.
    box.put(
        "/usr/sbin/getent",
        f"#!/bin/sh\nkill -{signal} $(pgrep -o -f 'pve1.sh {call}')\nexec /usr/bin/getent \"$@\"\n",
        0o755,
    )
    run = support.run(box, *words, shell=shell, tap=False)
    found = read_receipt_lines(box, place)
    if call == "check":  # the run had finished and printed everything by then
        assert (run.status, get_receipt_value(found, "status")) == (0, "0") and "step names ok" in found, str(run)
    else:
        interrupted = "INTERRUPTED in step names; no file is partly written"
        assert run.status == status and f"Bail out! {interrupted}" in run.stdout, str(run)
        assert (get_receipt_value(found, "status"), get_receipt_value(found, "bail")) == (str(status), interrupted)
    assert [name for name in box.run("ls /root /var/log/pvegen").stdout.split() if ".new" in name] == []


@pytest.mark.parametrize("shell", ["dash", "busybox"])
def test_verify_writes_a_receipt_when_its_pipe_is_closed_or_interrupted(make: Make, shell: str) -> None:
    """After `verify | head`, and after ^C on `verify | tee`, the receipt exists and records how the run ended."""
    box = make(ALONE["alt-p11"], held=HELD)
    support.apply(box, "--only", "names").expect(0)
    words = " ".join([*SHELLS[shell], support.PLACE, "verify", "--only", "names"])
    box.put(VERIFIED, "an earlier one\n")
    box.run(f"{words} | head -n 1").check()
    assert get_receipt_value(read_receipt_lines(box, VERIFIED), "status") == "0"
    run = "'^[^ (]+( [^ (]+)* /root/pve1.sh verify'"
    stop = f"kill -INT $(pgrep -o -f {run}) $(pgrep -x tee)"
    box.put(
        "/usr/sbin/getent",
        f'#!/bin/sh\n{stop}; while pgrep -x tee; do sleep 0.05; done\nexec /usr/bin/getent "$@"\n',
        0o755,
    )
    box.run(f"({words}) 2>/tmp/said | tee /tmp/seen; while pgrep -f {run}; do sleep 0.05; done")
    assert get_receipt_value(read_receipt_lines(box, VERIFIED), "status") == "130"
    assert box.read("/tmp/said") == ""


def test_a_killed_verify_leaves_no_receipt(make: Make) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    support.apply(box, "--only", "names").expect(0)
    support.verify(box)
    assert box.exists(VERIFIED)
    box.put("/usr/sbin/getent", "#!/bin/sh\nkill -KILL $(pgrep -o -f 'pve1.sh verify')\n", 0o755)
    assert support.run(box, "verify", "--only", "names", tap=False).status == 137
    assert not box.exists(VERIFIED)


def test_only_the_latest_receipt_is_kept_and_rollback_removes_it(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    for _ in range(3):
        support.apply(box, "--only", "names").expect(0)
    assert box.run("ls /var/log/pvegen").stdout.split() == ["alone.apply.receipt", "alone.log"]
    support.run(box, "rollback").expect(0)
    assert "receipt" not in box.run("ls /var/log/pvegen").stdout


def test_a_killed_apply_leaves_no_receipts_from_earlier_runs(make: Make) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    support.apply(box, "--only", "names").expect(0)
    support.run(box, "verify", "--only", "names").expect(0)
    # The temporary file of a run that was killed while it wrote its receipt.
    box.run(f"cp {APPLIED} {APPLIED}.new.1").check()
    box.put(
        "/usr/sbin/mv", '#!/bin/sh\ncase $* in */etc/hosts) kill -KILL $PPID ;; esac\nexec /usr/bin/mv "$@"\n', 0o755
    )
    box.put("/etc/hosts", "127.0.0.1 localhost\n")
    assert support.apply(box, "--only", "names", "--overwrite", tap=False).status not in (0, 1, 78)
    assert [name for name in box.run("ls /var/log/pvegen").stdout.split() if "receipt" in name] == []


def test_check_writes_a_receipt_only_to_the_requested_path(make: Make) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    before = support.take_snapshot(box)
    plain = support.check(box).expect(2)
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []
    run = support.run(box, "check", "--receipt", "/root/of pve1").expect(2)
    assert run.stdout.startswith(plain.stdout) and "/root/of pve1" in run.stdout
    found = read_receipt_lines(box, "/root/of pve1")
    assert get_receipt_value(found, "call") == "check" and "step names waits" in found
    # The requested receipt is the only new file.
    assert [str(change.path) for change in support.diff_snapshots(before, support.take_snapshot(box))] == [
        "/root/of pve1"
    ]
    box.run("cd /root && sh pve1.sh check --quiet --receipt here")
    assert get_receipt_value(read_receipt_lines(box, "/root/here"), "call") == "check"


@pytest.mark.parametrize(
    ("call", "plant"),
    [("check", "ln -s /etc/passwd /root/r"), ("verify", "mkfifo /root/r"), ("apply", "chmod 777 /root")],
)
def test_an_unsafe_receipt_path_is_refused_before_any_change(make: Make, call: str, plant: str) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    box.run(plant).check()
    before = support.take_snapshot(box)
    run = support.run(box, call, "--receipt", "/root/r")
    refused = 1 if call == "verify" else 78
    assert run.status == refused and "cannot write a receipt to /root/r" in run.stdout, str(run)
    assert support.diff_snapshots(before, support.take_snapshot(box)) == []


@pytest.mark.parametrize("plant", ["ln -s /root/bait {0}", "mkdir {0}"])
def test_a_link_or_directory_at_the_default_receipt_path_does_not_affect_the_run(make: Make, plant: str) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.run(f"mkdir -p -m 700 /var/log/pvegen; {plant.format(APPLIED)}; {plant.format(VERIFIED)}").check()
    for call, status in (("verify", 1), ("apply", 0)):
        run = support.run(box, call, "--only", "names").expect(status)
        # A link at that path is removed together with the receipts of earlier runs.
        assert ("No receipt" in run.stdout) == plant.startswith("mkdir"), str(run)
    assert "pve1" in box.read("/etc/hosts")
    assert not box.exists("/root/bait")


@pytest.mark.parametrize("broken", ["mv", "awk"])
def test_a_failure_to_write_the_receipt_does_not_fail_the_run(make: Make, broken: str) -> None:
    """Each command that writes the receipt fails after the changes are made, as on a disk that has filled up."""
    box = make(ALONE["alt-p8"], held=HELD)
    support.apply(box, "--only", "names").expect(0)
    real = box.run(f"command -v {broken}").stdout.strip()
    box.run(f"cp $(readlink -f {real}) /root/real.{broken}").check()
    # The mock recognizes arguments that occur only when the receipt is written.
    text = f'#!/bin/sh\ncase "$*" in *receipt*|*2345679ACF*) exit 1;; esac\nexec /root/real.{broken} "$@"\n'
    box.put(f"/usr/sbin/{broken}", text, 0o755)
    run = support.apply(box, "--only", "names").expect(0)
    assert "No receipt" in run.stdout, str(run)
    assert "receipt" not in box.run("ls /var/log/pvegen").stdout


def test_an_existing_receipt_file_is_kept_when_the_disk_is_full(make: Make) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    box.run("mkdir /root/stick && mount -t tmpfs -o size=8k,mode=755 none /root/stick").check()
    box.run("echo kept >/root/stick/r; head -c 64k /dev/zero >/root/stick/fill; true").check()
    for call, status in (("verify", 1), ("check", 2), ("apply", 0)):
        run = support.run(box, call, "--only", "names", "--receipt", "/root/stick/r").expect(status)
        assert "# No receipt: /root/stick/r" in run.stdout, str(run)
        assert box.read("/root/stick/r") == "kept\n"
        assert sorted(box.run("ls /root/stick").stdout.split()) == ["fill", "r"]


def test_an_existing_receipt_file_is_replaced_atomically(make: Make) -> None:
    """The receipt is a new file, so an open descriptor or a hard link to the old one keeps the old content."""
    box = make(ALONE["alt-p11"], held=HELD)
    box.run("echo old >/root/r; ln /root/r /root/kept").check()
    support.run(box, "check", "--receipt", "/root/r").expect(2)
    assert (
        get_receipt_value(read_receipt_lines(box, "/root/r"), "call") == "check" and box.read("/root/kept") == "old\n"
    )


def test_invalid_receipt_options_are_usage_errors(make: Make) -> None:
    box = make(ALONE["alt-p11"], held=HELD)
    for words in (["--receipt"], ["--receipt", ""], ["--receipt", "x/"], ["--receipt", "--quiet"]):
        assert support.run(box, "apply", *words, tap=False).status == 64, words
    assert support.run(box, "rollback", "--receipt", "/root/r", tap=False).status == 64


def test_a_receipt_contains_no_file_contents(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    box.put("/etc/hosts", "127.0.0.1 localhost\n10.9.9.9 private-thing\n")
    support.run(box, "check", "--receipt", "/root/r").expect(2)
    assert "private-thing" not in box.read("/root/r")


SILENT_DNS_SERVER = """
import socket
wire = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
wire.bind(("127.0.0.1", 53))
open("/tmp/asked", "w").close()
while True:
    with open("/tmp/asked", "ab") as asked:
        asked.write(wire.recv(512)[12:] + b"\\n")
"""


def test_verify_does_not_query_an_unresponsive_dns_server(make: Make) -> None:
    """The node names are in /etc/hosts, but "getent hosts" would still ask DNS for their IPv6 addresses and wait."""
    box = make(support.P11, held=HELD)
    support.apply(box, "--only", "names").expect(0)
    box.put("/etc/resolv.conf", "nameserver 127.0.0.1\n")
    box.run(
        [
            "python3",
            "-c",
            f"import os\nif os.fork(): os._exit(0)\nos.setsid(); os.close(1); os.close(2)\n{SILENT_DNS_SERVER}",
        ]
    ).check()
    box.run("until [ -e /tmp/asked ]; do sleep 0.05; done").check()
    support.run(box, "verify", "--only", "names").expect(0)
    assert box.read("/tmp/asked") == ""
    assert [
        line for line in read_receipt_lines(box, "/var/log/pvegen/mypve.verify.receipt") if line.startswith("name ")
    ]
