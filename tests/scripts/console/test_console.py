"""The output must be unambiguous on a console of 80 columns and 24 lines."""

from __future__ import annotations

import re

import pytest

from scripts.nodes import Nodes, describe_nodes
from scripts.text_output_support import PROMPT, SCREEN, run_on_console

pytestmark = pytest.mark.sandbox


@pytest.mark.weekly
def test_skipped_items_are_reported_with_the_reason() -> None:
    with Nodes(describe_nodes("pve-9"), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.run("systemctl mask ksmtuned lxcfs").check()
        expected = "\n  skipped services      ksmtuned: masked"
        assert expected in run_on_console(box, "check").stdout
        done = run_on_console(box, "apply")
        assert done.status == 0 and expected in done.stdout and done.stdout.count("\n") + PROMPT <= SCREEN, done.stdout
        assert "sh /root/pve1.sh close" in run_on_console(box, "admit").stdout
        done = run_on_console(box, "rollback --yes")
        assert len(re.findall(r"^  kept ", done.stdout, re.M)) > 1, done.stdout


def test_a_long_diff_does_not_push_the_result_off_the_screen() -> None:
    with Nodes(describe_nodes("pve-8", nodes=1), ["pve1"]) as nodes:
        box = nodes["pve1"]
        run_on_console(box, "apply")
        box.put("/etc/timezone", "Europe\n" * 100)
        for call in ("check", "apply"):
            done = run_on_console(box, call)
            assert done.status == 78 and done.stdout.count("\n") + PROMPT <= SCREEN, done.stdout
            assert "\nFull details:  sh /root/pve1.sh check --text | more\n" in done.stdout
            assert done.stdout.count("+Europe\n") in (5, 6), done.stdout
        assert run_on_console(box, "check --text").stdout.count("+Europe\n") == 100


def test_the_message_of_a_damaged_script_fits_the_screen_width() -> None:
    with Nodes(describe_nodes("pve-9", nodes=1), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.run("sed -i s/UTC/ABC/ /root/pve1.sh").check()
        done = box.run("sh /root/pve1.sh apply", tty=True)
        assert done.status == 78 and max(map(len, done.stdout.splitlines())) < 80, done.stdout
        assert done.stdout.startswith("This script is damaged, ")


def test_check_suggests_unmasking_a_masked_time_service() -> None:
    with Nodes(describe_nodes("pve-9", nodes=1), ["pve1"]) as nodes:
        box = nodes["pve1"]
        box.run("systemctl mask chrony").check()
        done = run_on_console(box, "check")
        assert done.status == 78 and "systemctl unmask" in done.stdout, done


def test_usage_errors_and_admit_failures_are_human_readable() -> None:
    """A usage error appears below the usage text, and a failed command shows how to run it again."""
    with Nodes(describe_nodes("pve-9"), ["pve1"]) as nodes:
        box = nodes["pve1"]
        done = run_on_console(box, "--only nothing")
        assert done.status == 64 and "This script has no step nothing." in done.stdout.rstrip().split("\n\n")[-1], done
        run_on_console(box, "apply")
        box.run("echo AllowUsers bob >>/etc/ssh/sshd_config").check()
        done = run_on_console(box, "admit")
        assert done.status == 1 and "\n  FAILED  admission     " in f"\n{done.stdout}", done
        assert done.stdout.endswith(": sh /root/pve1.sh admit\n") and "RUNBOOK" not in done.stdout, done
        assert "again: sh /root/pve1.sh admit\n" in box.run("sh /root/pve1.sh admit").stdout
