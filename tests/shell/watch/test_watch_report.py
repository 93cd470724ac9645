"""The drift detection mail states the fault in its subject and body, and advises `apply` only where that can help."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from helpers import workstation

from pvegen.shell.runtime import END

pytestmark = pytest.mark.not_quick

# One scheduled check of pve1, up to the mail. The shell code of a test replaces the steps of verify.
CHECK = """
line_break='
' call=verify phase=want again=pve1.sh log='' tap='' text='' quiet='' stage='' subtest='' top=0 bad=0 shown=0
watch_had='' state_dir=/nonexistent
members() { echo '{"cluster":{"quorate":QUORATE},"nodelist":{"pve1":{"id":1,"online":1},"pve2":{"id":2,"online":1},"pve3":{"id":3,"online":ONLINE}}}'; }
read_members() { members | parse_members; }
within() { shift; "$@"; }
is_member() { false; }
mail_root() { printf '%s\\n' "$1" "$2" >&3; }
watch_found=$({ watching=yes; STEPS; subtest_end; out 1..1; } | parse_findings | sed 's/\\tshared\\t/\\tnew\\t/')
report_findings '' 3>&1 >/dev/null
"""
OFFLINE = "subtest watch; expect_others_up"
LINK_DOWN = "subtest create; expect_links"
DRIFT = "subtest services; differs cron start '' true"


@pytest.fixture(scope="module")
def functions(tmp_path_factory: pytest.TempPathFactory) -> str:
    view = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="pve-9") + "[watch]\n", tmp_path_factory.mktemp("watch")
    )
    return workstation.render_scripts(view)[0].text.partition("\nset -u\n")[2].removesuffix(END)


def get_mail(functions: str, folder: Path, steps: str, *, online: int = 1, quorate: int = 1) -> tuple[str, str]:
    """Returns the subject, and the body on one line."""
    (folder / "corosync-cmapctl").write_text("#!/bin/sh\necho 'stats.knet.node2.link1.connected (u8) = 0'\n")
    (folder / "corosync-cmapctl").chmod(0o755)
    check = CHECK.replace("STEPS", steps).replace("ONLINE", str(online)).replace("QUORATE", str(quorate))
    script = f"set -u; PATH={folder}:$PATH\n{functions}{check}"
    done = subprocess.run(["sh"], input=script, capture_output=True, text=True, check=False)
    assert done.stderr == ""
    subject, _, body = done.stdout.partition("\n")
    return subject, " ".join(body.split())


def test_mail_reports_an_offline_node_without_advising_apply(functions: str, tmp_path: Path) -> None:
    subject, body = get_mail(functions, tmp_path, OFFLINE, online=0)
    assert subject == "pve1 (small): pve3 is offline"
    assert "FAILED watch pve3 is offline" in body and "Is pve3 powered on?" in body and "watch accept" in body
    assert [text for text in ("is up", "apply", "check --text", "as described") if text in body] == []


def test_mail_reports_a_corosync_link_that_is_down_without_advising_apply(functions: str, tmp_path: Path) -> None:
    subject, body = get_mail(functions, tmp_path, LINK_DOWN)
    assert subject == "pve1 (small): link 1 to pve2 is down"
    assert "FAILED create link 1 to pve2 is down" in body and "corosync-cfgtool -s" in body
    assert [text for text in ("every corosync link reaches", "apply", "as described") if text in body] == []


def test_mail_reports_lost_quorum_without_advising_apply(functions: str, tmp_path: Path) -> None:
    subject, body = get_mail(functions, tmp_path, f"subtest create; expect_quorum; {OFFLINE}", online=0, quorate=0)
    assert subject == "pve1 (small): pve1 has no quorum, pve3 is offline"
    assert "quorate" not in body and "apply" not in body


def test_mail_reports_both_an_outage_and_drift(functions: str, tmp_path: Path) -> None:
    subject, body = get_mail(functions, tmp_path, f"{DRIFT}; {OFFLINE}", online=0)
    assert subject == "pve1 (small): pve3 is offline; not as described: services"
    assert "cron: start" in body and "sh pve1.sh apply" in body


@pytest.mark.parametrize("check", ["expect 'it works' 0 Repair false", "leave_to_people 'it works' how Repair false"])
def test_a_failed_condition_is_not_reported_as_a_fact(functions: str, tmp_path: Path, check: str) -> None:
    subject, body = get_mail(functions, tmp_path, f"subtest manager; actual=''; {check}")
    assert subject == "pve1 (small): not as described: manager"
    assert "FAILED manager not true: it works" in body and "Do Repair" in body and "apply" not in body
