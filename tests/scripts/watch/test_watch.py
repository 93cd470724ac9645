"""Tests drift detection on a single node: a fault is reported once, and so is the recovery."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator

import pytest
from helpers.messages import has_script_message
from history import build_with_release
from sandbox import Sandbox

from pvegen.node_output.receipts.parser import parse_receipt
from scripts import support
from scripts.scheduled_check_support import (
    WATCH,
    check_and_fetch_subjects,
    fetch_mails,
    inject_drift,
    run_scheduled_check,
)

pytestmark = pytest.mark.sandbox

NEWEST = "/var/lib/pvegen/alone/newest.sh"
"""The script that was applied last."""
JOURNAL = "journalctl -u pvegen-watch"


def build_description(target: str = "pve-8", watch: str = WATCH) -> str:
    return support.remove_nic(support.ONE.format(target=target)) + watch


@pytest.fixture(scope="module")
def alone() -> Iterator[Sandbox]:
    """Yields a single node that is as described and has drift detection enabled."""
    with Sandbox("pve-8") as box:
        box.put(support.PLACE, support.build(build_description())["pve1"])
        support.apply(box).expect(0)
        assert (run_scheduled_check(box).status, fetch_mails(box)) == (0, [])
        yield box


FAULTS = {
    "edited file": (
        "echo Europe/Berlin >/etc/timezone", "echo Europe/Moscow >/etc/timezone",
        ["time", "/etc/timezone was edited manually", f"sh {NEWEST} apply --overwrite"],
    ),
    "dead service": (
        "systemctl stop chrony", "systemctl start chrony", ["time", "chrony is not running", f"sh {NEWEST} apply"],
    ),
    "certificate near its end": (
        "cd /etc/pve/local && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pve1 -days 12 -keyout pveproxy-ssl.key -out pveproxy-ssl.pem",
        "rm /etc/pve/local/pveproxy-ssl.*",
        ["watch", "/etc/pve/local/pveproxy-ssl.pem has expired or expires within 21 days", "Renew it in the web interface"],
    ),
}  # fmt: skip


@pytest.mark.core("edited")
@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault_and_its_recovery_are_each_reported_once(alone: Sandbox, fault: str) -> None:
    breaks, repairs, words = FAULTS[fault]
    with inject_drift(alone, breaks, repairs):
        assert run_scheduled_check(alone).status == 1, "systemctl --failed shows the unit"
        (mail,) = fetch_mails(alone)
        assert f"Subject: pve1 (alone): not as described: {words[0]}\n" in mail
        flat = " ".join(mail.split())
        assert [word for word in (*words, "(since 20") if word not in flat] == [], mail
        assert check_and_fetch_subjects(alone) == []
    run_scheduled_check(alone)
    (mail,) = fetch_mails(alone)
    assert "Subject: pve1 (alone): as described again\n" in mail and words[1] in " ".join(mail.split()), mail
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])


def test_a_full_disk_is_shown_locally_and_mail_resumes_after_it_is_freed(alone: Sandbox) -> None:
    """The findings and the mail are kept in memory in the meantime."""
    alone.fill_disk()
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (1, [])
    for result in alone.run(f"{JOURNAL} | tail -n 40"), support.run(alone, "watch", tap=False).expect(1):
        assert "less than 32 MB free" in " ".join(result.stdout.split())
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (1, [])
    alone.empty_disk()
    assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])


def test_a_mail_that_cannot_be_sent_is_reported_and_sent_later(alone: Sandbox) -> None:
    with inject_drift(alone, "systemctl stop cron", "systemctl start cron"):
        alone.fail("mail")
        assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (1, [])
        output = " ".join(support.run(alone, "watch", tap=False).expect(1).stdout.split())
        assert (
            "The mail to root was not sent: postdrop: warning: mail_queue_enter: create file maildrop/1.2: Permission denied. See: mailq"
            in output
        )
        alone.fail("mail", on=False)
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): not as described: services"]
        assert check_and_fetch_subjects(alone) == []
    assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]


def test_stuck_mail_is_reported_once_while_the_queue_grows(alone: Sandbox) -> None:
    entry = "echo '4F1A2100C3 912 Mon Feb 30 10:00:00 root@pve1.example.org'"
    alone.put("/etc/postfix/main.cf", "relayhost = [mail.example.org]:587\n")
    stick = f'mv /usr/bin/mailq /root; echo "#!/bin/sh\n{entry}" >/usr/bin/mailq; chmod +x /usr/bin/mailq'
    with inject_drift(alone, stick, "mv /root/mailq /usr/bin; rm -r /etc/postfix/main.cf"):
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): not as described: watch"]
        alone.run("sed -i s/10:00:00/11:00:00/ /usr/bin/mailq").check()
        assert check_and_fetch_subjects(alone) == []
    assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]


def test_a_stopped_postfix_is_reported_until_it_runs_again(alone: Sandbox) -> None:
    """Postfix has queued the mail and delivers it once it runs, so sending it again would create a duplicate."""
    with inject_drift(alone, "systemctl stop cron", "systemctl start cron"):
        alone.fail("mail-stopped")
        assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (1, [])
        assert "Mail system is down" in support.run(alone, "watch", tap=False).expect(1).stdout
        assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (1, [])
        assert "Mail system is down" in support.run(alone, "watch", tap=False).expect(1).stdout
        alone.fail("mail-stopped", on=False)
        assert check_and_fetch_subjects(alone) == []
        assert not has_script_message(support.run(alone, "watch", tap=False).expect(1).stdout, "watch.mail_waits")
    assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]


def test_a_hung_check_is_reported_and_accepted_findings_stay_accepted(alone: Sandbox) -> None:
    """An aborted check gives no information about the steps that it did not reach."""
    # SIGALRM makes timeout act as if its time were up (cleanup in timeout.c of coreutils).
    hanging = "#!/bin/sh\npkill -ALRM -f '^timeout -k 60 30m'\nexec sleep 3600\n"
    with inject_drift(alone, "echo Europe/Berlin >/etc/timezone", "echo Europe/Moscow >/etc/timezone"):
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): not as described: time"]
        support.run(alone, "watch", "accept", "time", tap=False).expect(0)
        with inject_drift(alone, "pkill -STOP -x pmxcfs", "pkill -CONT -x pmxcfs"):
            blind = support.run(alone, "watch", "accept", "services", tap=False).expect(1).stdout
            assert "Nothing was accepted, because the check was aborted" in blind
            run_scheduled_check(alone)
            (mail,) = fetch_mails(alone)
            assert "not as described: watch\n" in mail and "/etc/pve does not respond: pmxcfs hangs" in " ".join(
                mail.split()
            )
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]
        alone.put("/root/getent", hanging, 0o755)
        with inject_drift(alone, "mv /root/getent /usr/sbin/getent", "rm /usr/sbin/getent"):
            run_scheduled_check(alone)
            (mail,) = fetch_mails(alone)
            assert "not as described: watch\n" in mail and "INTERRUPTED in step names" in mail
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])


def test_an_accepted_finding_is_reported_when_it_changes_again(alone: Sandbox) -> None:
    with inject_drift(
        alone,
        "echo '# ours' >>/etc/chrony/chrony.conf; echo Europe/Berlin >/etc/timezone",
        "echo Europe/Moscow >/etc/timezone",
    ):
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): not as described: time"]
        assert "accepted" in support.run(alone, "watch", "accept", "time", tap=False).expect(0).stdout
        assert "The last check ended at 20" in support.run(alone, "watch", tap=False).expect(0).stdout
        assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])
        alone.run("echo Asia/Omsk >/etc/timezone").check()
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): not as described: time"]
    assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]
    output = support.run(alone, "watch", "accept", "time", tap=False).expect(0).stdout
    assert output == "Nothing to accept: time is as described.\n"


def test_a_second_fault_in_an_accepted_step_is_reported(alone: Sandbox) -> None:
    """The accepted finding is reported neither with the second fault nor after it."""
    with inject_drift(alone, "echo Europe/Berlin >/etc/timezone", "echo Europe/Moscow >/etc/timezone"):
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): not as described: time"]
        support.run(alone, "watch", "accept", "time", tap=False).expect(0)
        with inject_drift(alone, "systemctl stop chrony", "systemctl start chrony"):
            run_scheduled_check(alone)
            (mail,) = fetch_mails(alone)
            assert (
                "not as described: time\n" in mail and "chrony is not running" in mail and "/etc/timezone" not in mail
            )
        assert check_and_fetch_subjects(alone) == ["pve1 (alone): as described again"]
        output = support.run(alone, "watch", tap=False).expect(0).stdout
        assert "accepted" in output and "/etc/timezone" in output
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])


def test_a_scheduled_check_changes_nothing_and_runs_no_more_commands_than_verify(alone: Sandbox) -> None:
    def calls(run: Callable[[], object]) -> Counter[str]:
        alone.forget_calls()
        run()
        return Counter(" ".join(words) for words in alone.calls())

    before = support.take_snapshot(alone, skip=[support.LOG])
    scheduled = calls(lambda: run_scheduled_check(alone))
    assert support.diff_snapshots(before, support.take_snapshot(alone, skip=[support.LOG])) == []
    own = calls(lambda: support.verify(alone).expect(0))
    assert [call for call in scheduled - own if "pvegen-watch" not in call] == []


def test_a_scheduled_check_waits_for_a_run_that_holds_the_lock(alone: Sandbox) -> None:
    """It then writes its own receipt, which records the interval until the next check."""
    receipt = "/var/log/pvegen/alone.watch.receipt"
    alone.run(f"""rm -f {receipt}
        exec 5>>/run/pvegen/lock
        flock 5
        sh {NEWEST} watch now 5>&- &
        until pgrep -x -f 'flock 9'; do sleep 0.1; done
        [ ! -e {receipt} ] && flock -u 5 && wait $!""").check()
    left = parse_receipt(receipt, alone.read(receipt).encode())
    assert (left.call, left.status, left.every) == ("verify", 0, 86400)


def test_a_waiting_check_uses_the_script_that_was_applied_in_the_meantime(alone: Sandbox) -> None:
    alone.put("/root/other.sh", support.build(build_description().replace("Europe/Moscow", "Asia/Omsk"))["pve1"])
    alone.run(f"""exec 5>>/run/pvegen/watch
        flock 5
        sh {NEWEST} watch now 5>&- >/run/said 2>&1 &
        until pgrep -x -f 'flock 7'; do sleep 0.1; done
        sh /root/other.sh apply 5>&- && flock -u 5 && wait $!""").check()
    assert fetch_mails(alone) == [], alone.read("/run/said")
    support.apply(alone, "--take-back").expect(0)
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])


@pytest.mark.parametrize("watch", [WATCH, ""])
def test_apply_from_a_pipe_is_refused_when_drift_detection_is_on(alone: Sandbox, watch: str) -> None:
    """It would leave no copy of the script for the scheduled checks."""
    alone.put(
        "/root/other.sh", support.build(build_description(watch=watch).replace("Europe/Moscow", "Asia/Tomsk"))["pve1"]
    )
    piped = alone.run("cat /root/other.sh | sh -s apply --only time")
    assert piped.status == 78 and "needs a copy of this script" in piped.stdout
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])


def test_invalid_watch_arguments_are_usage_errors(alone: Sandbox) -> None:
    for words in (["accept"], ["accept", "nams"], ["on"], ["now", "--only", "time"], ["off", "off"]):
        wrong = support.run(alone, "watch", *words, tap=False)
        assert (wrong.status, wrong.stdout) == (64, "") and f"sh {support.PLACE} help" in wrong.stderr, words


def test_the_node_exporter_file_has_all_metrics_and_is_never_partly_written(alone: Sandbox) -> None:
    place = "/var/lib/prometheus/node-exporter"
    alone.run(f"mkdir -p {place}").check()
    with inject_drift(alone, "systemctl stop cron", "systemctl start cron"):
        run_scheduled_check(alone)
        text = alone.read(f"{place}/pvegen.prom")
    assert 'pvegen_as_described{cluster="alone"} 0\n' in text
    assert 'pvegen_step_as_described{cluster="alone",step="services"} 0\n' in text
    assert 'pvegen_step_as_described{cluster="alone",step="time"} 1\n' in text
    assert [name for name in ("last_look_seconds", "certificate_days") if f"\npvegen_{name}{{" not in text] == []
    assert alone.run(f"stat -c %a {place}/*").stdout == "644\n"
    alone.fill_disk()
    run_scheduled_check(alone)
    assert alone.read(f"{place}/pvegen.prom") == text, "half a file would be worse than an old one"
    alone.empty_disk()
    run_scheduled_check(alone)
    assert 'pvegen_as_described{cluster="alone"} 1\n' in alone.read(f"{place}/pvegen.prom")
    fetch_mails(alone)


def test_the_file_for_node_exporter_moves_with_its_directory(alone: Sandbox) -> None:
    places = ["/var/lib/prometheus/node-exporter", "/srv/metrics"]
    alone.run(["mkdir", "-p", *places]).check()
    run_scheduled_check(alone)
    alone.put("/root/other.sh", support.build(build_description(watch=f'{WATCH}textfiles = "{places[1]}"\n'))["pve1"])
    support.apply(alone, path="/root/other.sh").expect(0)
    run_scheduled_check(alone)
    assert [alone.exists(f"{place}/pvegen.prom") for place in places] == [False, True]
    support.apply(alone, "--take-back").expect(0)
    run_scheduled_check(alone)
    assert [alone.exists(f"{place}/pvegen.prom") for place in places] == [True, False]
    assert fetch_mails(alone) == []


@pytest.mark.weekly
def test_a_healthy_node_sends_no_mail_for_a_month(alone: Sandbox) -> None:
    """The month includes reboots and weekly updates that restart services."""
    for day in range(30):
        if day % 7 == 3:
            alone.run("sed -i 's/^\\(pve-manager [0-9.]*\\)$/\\1.1/' /var/lib/standin/packages").check()
            alone.run("systemctl restart pve-cluster chrony pvedaemon pveproxy pvestatd").check()
        if day % 10 == 8:
            alone.reboot()
        assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, []), (
            f"day {day}: {alone.run(JOURNAL).stdout}"
        )


@pytest.mark.core
def test_check_announces_drift_detection_and_rollback_removes_it() -> None:
    with Sandbox("pve-8") as box:
        before = support.take_snapshot(box, skip=[support.LOG])
        box.put(support.PLACE, support.build(build_description())["pve1"])
        output = support.check(box).expect(2).stdout
        assert "scheduled drift check (daily), with mail to root # TODO enable" in output
        support.apply(box).expect(0)
        with inject_drift(box, "systemctl stop cron", "systemctl start cron"):
            assert run_scheduled_check(box).status == 1
        assert box.run("systemctl is-failed pvegen-watch").status == 0
        fetch_mails(box)
        support.run(box, "watch", "off", tap=False).expect(0)
        for words in ["now"], ["accept", "services"]:
            assert "Drift detection is off" in support.run(box, "watch", *words, tap=False).expect(1).stdout
        assert fetch_mails(box) == []
        support.run(box, "rollback").expect(0)
        assert box.run("systemctl is-failed pvegen-watch").status != 0
        left = support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG]))
        assert [change for change in left if "watch" in change.path or "pvegen" in change.path] == []


@pytest.mark.weekly
def test_findings_accepted_before_failure_ids_stay_accepted() -> None:
    text = support.ONE.format(target="pve-8") + WATCH  # that release requires `nic`
    with Sandbox("pve-8") as box:
        box.put(support.PLACE, build_with_release("9929fbd0", text)["pve1"])
        support.apply(box).expect(0)
        box.run("echo Europe/Berlin >/etc/timezone; systemctl stop cron").check()
        for step in "time", "services":
            support.run(box, "watch", "accept", step, tap=False).expect(0)
        box.put(support.PLACE, support.build(text)["pve1"])
        support.apply(box, "--only", "watch").expect(0)
        assert (run_scheduled_check(box).status, fetch_mails(box)) == (0, [])
        assert "cron is not running: accepted" in support.run(box, "watch", tap=False).expect(0).stdout
        box.run("systemctl stop chrony").check()
        assert check_and_fetch_subjects(box) == ["pve1 (alone): not as described: time"]


def test_removing_the_watch_table_disables_drift_detection() -> None:
    with Sandbox("pve-8") as box:
        box.put(support.PLACE, support.build(build_description())["pve1"])
        support.apply(box).expect(0)
        without = support.build(build_description(watch=""))["pve1"]
        assert "pvegen-watch" not in without and "# CHAPTER watch" not in without
        box.put(support.PLACE, without)
        refused = support.run(box, "watch", tap=False)
        assert refused.status == 64 and "Add a [watch] table to the description" in refused.stderr
        box.run(f"sh {support.PLACE} plan /root/plan").check()
        (warning,) = (line for line in box.run("cat /root/plan").stdout.splitlines() if line.startswith("warning "))
        assert "[watch]" in warning
        support.apply(box).expect(0)
        assert (run_scheduled_check(box).status, fetch_mails(box)) == (0, [])
        assert not box.exists("/var/lib/pvegen/alone/watch") and not box.exists(
            "/etc/systemd/system/pvegen-watch.timer"
        )
        support.verify(box).expect(0)


def test_scheduled_checks_use_the_script_that_was_applied_last(alone: Sandbox) -> None:
    """Its changes count as described, even after a partial apply, and suggested commands refer to that script."""
    other = support.build(build_description().replace("Europe/Moscow", "Europe/Berlin"))["pve1"]
    alone.put("/root/other.sh", other)
    support.apply(alone, "--only", "time", path="/root/other.sh").expect(0)
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])
    support.apply(alone, "--take-back").expect(0)
    assert (run_scheduled_check(alone).status, fetch_mails(alone)) == (0, [])
