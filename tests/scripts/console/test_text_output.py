"""Tests the human-readable output on a terminal. Programs, pipes and the log still get TAP."""

from __future__ import annotations

import re

import pytest
from sandbox import SHELLS, Sandbox

from scripts import support
from scripts.nodes import Nodes, describe_nodes
from scripts.tap import parse
from scripts.text_output_support import PROMPT, SCREEN, run_on_console

pytestmark = pytest.mark.sandbox

LOG = "/var/log/pvegen/mypve.log"


def delay_program(box: Sandbox, program: str, seconds: int, then: str = 'exec "$0.real" "$@"') -> None:
    """Wraps a program on the node so that it sleeps before it continues."""
    box.run(f"mv {program} {program}.real").check()
    box.put(
        program, f'#!/bin/sh\ncase $* in *create*|-a) sleep {seconds}; {then} ;; esac\nexec "$0.real" "$@"\n', 0o755
    )


@pytest.mark.core
def test_check_apply_verify_and_rollback_print_readable_text_on_a_terminal() -> None:
    with Nodes(describe_nodes("pve-8"), ["pve1"]) as nodes:
        box = nodes["pve1"]
        done = run_on_console(box, "check")
        assert done.status == 2 and done.stdout.startswith("Node pve1, cluster mypve: check\n")
        assert "\n  CHANGE  time          /etc/timezone\n" in done.stdout
        assert "(irreversible)" in done.stdout and done.stdout.endswith(
            "To apply them:  sh /root/pve1.sh apply --ask\n"
        )
        assert (
            "\n  CHANGE  time          /etc/timezone\n              -Etc/UTC\n              +UTC\n"
            in run_on_console(box, "check --text").stdout
        )
        assert not box.exists(LOG)

        # A slow command is announced. A failure is reported with the changes already made, on one screen.
        delay_program(box, "/usr/bin/pvecm", 3, "echo no space; exit 1")
        done = run_on_console(box, "apply")
        assert done.status == 1 and done.stdout.count("\n") + PROMPT <= SCREEN, done.stdout
        assert re.search(r"\n  \.\.\.     create        running: pvecm create mypve", done.stdout)
        assert "\n  FAILED  create        pvecm create did not create the cluster\n" in done.stdout
        assert len(re.findall(r"^  done .*root-login", done.stdout, re.M)) == 1, done.stdout
        assert "pvecm printed: no space" in done.stdout.replace("\n" + " " * 17, " ")
        assert "\nSTOPPED in step create: pvecm create did not create the cluster\n" in done.stdout
        assert "\nChanges already made: " in done.stdout
        assert "to undo them: sh /root/pve1.sh rollback" in " ".join(done.stdout.split())
        assert re.search(r"\nnot ok \d+ - create: create cluster mypve\nBail out! ", box.read(LOG))
        # From the second apply on, rollback would undo more than this run.
        box.run("echo Etc/UTC >/etc/timezone").check()
        done = run_on_console(box, "apply --overwrite")
        assert done.status == 1 and "\nChanges already made: " in done.stdout and "rollback" not in done.stdout
        assert "Fix the problem or revert the description" in " ".join(done.stdout.split())
        box.run("mv /usr/bin/pvecm.real /usr/bin/pvecm").check()

        done = run_on_console(box, "apply")
        assert done.status == 0 and "\n  done    create        cluster mypve" in done.stdout
        assert "\n  ok      requirements, host, time, bridge, names, " in done.stdout
        done = run_on_console(box, "apply")
        assert (
            done.status == 0
            and ", create, manager, datacenter, health, exclusive\n" in done.stdout
            and "\nDone. Changes: 0. " in done.stdout
        ), done.stdout
        done = run_on_console(box, "verify")
        assert done.status == 0 and "\nThe node is as described, and no fault was found.\n" in done.stdout

        # --tap and --text select the format, wherever the output goes.
        assert parse(box.run("sh /root/pve1.sh verify --tap", tty=True).stdout).bail is None
        assert parse(box.run("sh /root/pve1.sh verify").stdout).bail is None
        assert run_on_console(box, "check --text | cat", tty=False).stdout.startswith("Node pve1, cluster mypve: ")
        asked = box.run("sh /root/pve1.sh rollback", tty=True, stdin="no\n")
        assert asked.status == 78 and re.search(r"\n  time: .*/etc/timezone", asked.stdout), asked.stdout
        assert box.read("/etc/timezone") == "UTC\n"
        done = run_on_console(box, "rollback --yes")
        assert done.status == 0 and "\n  kept    names         /etc/hosts: the cluster needs it" in done.stdout


@pytest.mark.weekly
def test_ctrl_c_reports_that_the_old_network_is_being_restored() -> None:
    with Nodes(describe_nodes("pve-8", nodes=1, network="vlan_aware = true"), ["pve1"]) as nodes:
        box = nodes["pve1"]
        delay_program(box, "/usr/sbin/ifreload", 30)
        # The run is interrupted while the new network is being brought up.
        box.put("/root/first.sh", "echo $$ >/root/pid; exec sh /root/pve1.sh apply\n")
        broken = "until [ -e /etc/pvegen-switch/is-trying ]; do sleep 0.1; done; kill -INT $(cat /root/pid)"
        done = box.run(f"({broken}) >/dev/null 2>&1 & sh /root/first.sh", tty=True)
        assert done.status == 130 and "\nINTERRUPTED in step bridge; no file is partly written\n" in done.stdout, done
        assert "the old network is being restored" in done.stdout
        assert "\nChanges already made: 1. " in done.stdout, done
        assert support.apply(box, "--only", "time").status == 0


def test_a_refusal_says_what_to_do() -> None:
    """The first sentence of the help is shown, however long it is."""
    with Nodes(describe_nodes("pve-9", nodes=1, network='nameservers = ["10.0.0.5"]'), ["pve1"]) as nodes:
        nodes["pve1"].put("/etc/resolv.conf", "# Generated by NetworkManager\n")
        done = run_on_console(nodes["pve1"], "check")
        assert done.status == 78 and "Set the same servers in that program" in " ".join(done.stdout.split()), (
            done.stdout
        )


def test_control_characters_in_file_contents_do_not_reach_the_terminal() -> None:
    """File contents are shown, but the terminal must not interpret them."""
    with Nodes(describe_nodes("pve-8", nodes=1), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.put("/etc/timezone", "Europe \x1b[31mred\x07\n\x1b]0;title\x07\nEurope " + "x" * 200 + "\n")
        shown = box.run("sh /root/pve1.sh check --text", tty=True, timeout=120, env={"TERM": "xterm"}).stdout
        assert "-Europe ?[31mred?" in shown and shown.replace("\n", "").isprintable(), shown
        assert [line for line in shown.split("\n") if len(line) >= 80] == ["x" * 200], shown


@pytest.mark.weekly
def test_text_output_is_the_same_in_every_shell() -> None:
    with Nodes(describe_nodes("alt-p8", nodes=1), ["pve1"]) as nodes:
        box = nodes["pve1"]
        outputs = {name: box.run_file("/root/pve1.sh", "check", "--text", shell=name).stdout for name in SHELLS}
        assert "\n  CHANGE  bridge " in outputs["dash"] and len(set(outputs.values())) == 1, outputs
        # A terminal gets a summary and the command for the full output. A pipe gets the full output.
        paged = "\nFull details:  sh /root/pve1.sh check --text | more\n"
        assert paged in run_on_console(box, "check").stdout and paged not in outputs["dash"]
        assert re.sub(r"\n  \.\.\. .*", "", run_on_console(box, "check --text").stdout) == outputs["dash"]
        for name in SHELLS:
            box.run("rm -f /etc/timezone").check()
            done = box.run_file("/root/pve1.sh", "apply", "--text", "--only", "time", shell=name)
            assert (done.status, done.stderr) == (0, ""), (name, done)
            assert "\n  done    time " in done.stdout, (name, done.stdout)
