"""Tests the program that reverts a firewall change, in a folder and with a simulated clock."""

from __future__ import annotations

import json
import math
import re
import subprocess
from pathlib import Path

import pytest
from helpers.workstation import ROOT

from pvegen.shell import lint, programs, quote
from pvegen.shell.snippets import read_builtin_file

pytestmark = pytest.mark.not_quick

PROGRAM = read_builtin_file("firewall/guard.program.sh").decode()
# Each sleep advances the clock, and runs the event of that second.
SETUP = """
folder=etc/pve/pvegen-firewall clock=0 quorum=yes
mkdir -p proc $folder etc/pve/firewall
ln -s nodes/pve1 etc/pve/local
echo new >etc/pve/firewall/cluster.fw
echo old >$folder/old.cluster
touch $folder/pending $folder/probe.sh
echo 0.5 >proc/uptime
sleep() {
    clock=$((clock + $1))
    echo $clock.5 >proc/uptime
    case $clock in EVENTS ;; 300) exit 1 ;; esac
}
find() { echo "$quorum"; }
mv() {
    case $2 in */reverting) echo "revert $clock" ;; esac
    command mv "$@"
}
iptables() { if [ "$3" = INPUT ]; then echo "iptables $2 $clock"; fi; }
ip6tables() { :; }
"""


@pytest.mark.parametrize(
    ("events", "actions", "rules"),
    [
        pytest.param("5) :", ["revert 180"], "old", id="never written"),
        pytest.param("5) touch $folder/written", ["revert 115"], "old", id="never ready"),
        pytest.param("5) touch $folder/written ;; 10) touch $folder/ready", ["revert 75"], "old", id="unconfirmed"),
        pytest.param(
            "5) touch $folder/written ;; 10) touch $folder/ready ;; [1-9]5|1?5) echo $clock >$folder/asking",
            ["revert 260"],
            "old",
            id="the script asks, and is then killed",
        ),
        pytest.param("5) mv $folder/pending $folder/kept", [], "new", id="confirmed"),
        pytest.param(
            "5) mv etc/pve/firewall away ;; 185) mv away etc/pve/firewall",
            ["revert 180"],
            "old",
            id="restore fails at first",
        ),
        pytest.param("5) mv etc/pve away ;; 200) mv away etc/pve", ["revert 200"], "old", id="pmxcfs stops"),
        pytest.param(
            "5) quorum= ;; 9) quorum=yes", ["iptables -I 5", "revert 9", "iptables -D 36"], "old", id="quorum lost"
        ),
    ],
)
def test_only_a_confirmed_change_stays(events: str, actions: list[str], rules: str, tmp_path: Path) -> None:
    guard = tmp_path / "guard.sh"
    guard.write_text(SETUP.replace("EVENTS", events) + re.sub(r"/(etc|proc)/", r"\1/", PROGRAM))
    done = subprocess.run(["sh", guard], cwd=tmp_path, capture_output=True, text=True, check=True)
    assert (done.stdout.splitlines(), done.stderr) == (actions, "")
    assert (tmp_path / "etc/pve/firewall/cluster.fw").read_text() == f"{rules}\n"
    assert not guard.exists()


@pytest.mark.parametrize(
    ("was_enabled", "before", "after", "reports"),
    [
        (True, 0, 0, "before 2 loaded 31"),
        (True, 0, 1, "before 2"),
        (True, 1, 1, "before 26 loaded 58"),
        (True, 1, 2, "before 26"),
        (False, 2, 2, "before 2"),
    ],
)
def test_new_rules_are_accepted_if_they_settle_no_worse_than_the_old(
    was_enabled: bool, before: int, after: int, reports: str, tmp_path: Path
) -> None:
    events = """30) touch $folder/written ;; 7?) rm $folder/pending ;; *)
        for report in before loaded; do
            if [ -e $folder/$report.pve1 ] && [ ! -e $report ]; then echo $report $clock | tee $report; fi
        done"""
    probe = f"""uname() {{ echo pve1.example.com; }}
        sh() {{ if [ -e $folder/written ]; then return {after}; else return {before}; fi; }}
        {"touch $folder/was-enabled" if was_enabled else ""}
    """
    guard = tmp_path / "guard.sh"
    guard.write_text(SETUP.replace("EVENTS", events) + probe + re.sub(r"/(etc|proc)/", r"\1/", PROGRAM))
    assert subprocess.check_output(["sh", guard], cwd=tmp_path, text=True).split() == reports.split()


def test_all_advice_after_a_lockout_has_the_longest_wait_of_the_guard() -> None:
    limits = re.findall(r"^seconds_to_(?:load|confirm)=(\d+)", PROGRAM, re.MULTILINE)
    minutes = ("one", "two", "three", "four", "five")[math.ceil(sum(map(int, limits)) / 60) - 1]
    texts = [path.read_text("utf-8") for path in (ROOT / "snippets/firewall").glob("*.toml")]
    texts += [(ROOT / "docs/firewall.md").read_text("utf-8")]
    texts += re.findall(r".*firewall.*", (ROOT / "docs/troubleshooting.md").read_text("utf-8"))
    assert set(re.findall(r"wait (\w+) minutes", " ".join(texts))) == {minutes}


def test_a_script_prints_the_program_unchanged() -> None:
    command = quote.remove_internal_markers(programs.format_print_command("firewall/guard"))
    assert subprocess.check_output(["sh", "-c", command], text=True) == PROGRAM


def test_the_program_passes_shellcheck() -> None:
    done = subprocess.run(lint.build_shellcheck_command(), input=PROGRAM, capture_output=True, text=True, check=False)
    assert json.loads(done.stdout)["comments"] == []
