"""A node that watches itself: what is not as described is told once, and so is that all is well again."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator

import pytest
from history import build_with_release
from sandbox import Sandbox

from pvegen.receipts.parser import parse_receipt

from . import support
from .watching import WATCH, broken, look, mails, told

pytestmark = pytest.mark.sandbox

NEWEST = "/var/lib/pvegen/alone/newest.sh"
"""The script that apply has run last."""
JOURNAL = "journalctl -u pvegen-watch"


def text(target: str = "pve-8", watch: str = WATCH) -> str:
    return support.ONE.format(target=target) + watch


@pytest.fixture(scope="module")
def alone() -> Iterator[Sandbox]:
    """One node that is as described, and watches itself."""
    with Sandbox("pve-8") as box:
        box.put(support.PLACE, support.build(text())["pve1"])
        support.apply(box).expect(0)
        assert (look(box).status, mails(box)) == (0, [])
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


@pytest.mark.ci("edited")
@pytest.mark.parametrize("fault", FAULTS)
def test_a_fault_is_told_once_and_so_is_its_end(alone: Sandbox, fault: str) -> None:
    breaks, mends, words = FAULTS[fault]
    with broken(alone, breaks, mends):
        assert look(alone).status == 1, "systemctl --failed shows the unit"
        (mail,) = mails(alone)
        assert f"Subject: pve1 (alone): not as described: {words[0]}\n" in mail
        flat = " ".join(mail.split())
        assert [word for word in (*words, "(since 20") if word not in flat] == [], mail
        assert told(alone) == []
    look(alone)
    (mail,) = mails(alone)
    assert "Subject: pve1 (alone): as described again\n" in mail and words[1] in " ".join(mail.split()), mail
    assert (look(alone).status, mails(alone)) == (0, [])


def test_a_full_disk_is_told_once_and_what_could_not_be_sent_comes_later(alone: Sandbox) -> None:
    """What was found is kept in memory meanwhile, and the mail with it."""
    alone.fill_disk()
    assert (look(alone).status, mails(alone)) == (1, [])
    for said in alone.run(f"{JOURNAL} | tail -n 40"), support.run(alone, "watch", tap=False).expect(1):
        assert "less than 32 MB free" in " ".join(said.stdout.split())
    assert (look(alone).status, mails(alone)) == (1, [])
    alone.empty_disk()
    assert told(alone) == ["pve1 (alone): as described again"]
    assert (look(alone).status, mails(alone)) == (0, [])


def test_a_mail_that_cannot_be_sent_is_told_and_sent_later(alone: Sandbox) -> None:
    with broken(alone, "systemctl stop cron", "systemctl start cron"):
        alone.fail("mail")
        assert (look(alone).status, mails(alone)) == (1, [])
        said = " ".join(support.run(alone, "watch", tap=False).expect(1).stdout.split())
        assert (
            "The mail to root was not sent: postdrop: warning: mail_queue_enter: create file maildrop/1.2: Permission denied. See: mailq"
            in said
        )
        alone.fail("mail", on=False)
        assert told(alone) == ["pve1 (alone): not as described: services"]
        assert told(alone) == []
    assert told(alone) == ["pve1 (alone): as described again"]


def test_a_postfix_that_does_not_run_is_told_until_it_does(alone: Sandbox) -> None:
    """It has taken the mail, and sends it once it runs again: one more of ours would come twice."""
    with broken(alone, "systemctl stop cron", "systemctl start cron"):
        alone.fail("mail-stopped")
        assert (look(alone).status, mails(alone)) == (1, [])
        assert "Mail system is down" in support.run(alone, "watch", tap=False).expect(1).stdout
        assert (look(alone).status, mails(alone)) == (1, [])
        assert "Mail system is down" in support.run(alone, "watch", tap=False).expect(1).stdout
        alone.fail("mail-stopped", on=False)
        assert told(alone) == []
        assert "was not sent" not in support.run(alone, "watch", tap=False).expect(1).stdout
    assert told(alone) == ["pve1 (alone): as described again"]


def test_what_hangs_is_told_and_what_was_accepted_stays_so(alone: Sandbox) -> None:
    """Of a look that was cut off nobody knows what it would have found of the rest."""
    limit = "timeout -k 60 30m"
    with broken(alone, "echo Europe/Berlin >/etc/timezone", "echo Europe/Moscow >/etc/timezone"):
        assert told(alone) == ["pve1 (alone): not as described: time"]
        support.run(alone, "watch", "accept", "time", tap=False).expect(0)
        with broken(alone, "pkill -STOP -x pmxcfs", "pkill -CONT -x pmxcfs"):
            blind = support.run(alone, "watch", "accept", "services", tap=False).expect(1).stdout
            assert "Nothing was accepted, because the check was aborted" in blind
            look(alone)
            (mail,) = mails(alone)
            assert "not as described: watch\n" in mail and "/etc/pve does not respond: pmxcfs hangs" in " ".join(
                mail.split()
            )
        assert told(alone) == ["pve1 (alone): as described again"]
        whole = alone.read(NEWEST)
        support.edit(alone, (limit, "timeout -k 60 20s"), path=NEWEST)
        with broken(
            alone,
            "printf '#!/bin/sh\\nexec sleep 3600\\n' >/usr/sbin/getent; chmod +x /usr/sbin/getent",
            "rm /usr/sbin/getent",
        ):
            look(alone)
            (mail,) = mails(alone)
            assert "not as described: watch\n" in mail and "INTERRUPTED in step bridge" in mail
        alone.put(NEWEST, whole)
        assert told(alone) == ["pve1 (alone): as described again"]
    assert (look(alone).status, mails(alone)) == (0, [])


def test_what_a_person_accepts_is_told_when_it_changes_again(alone: Sandbox) -> None:
    with broken(
        alone,
        "echo '# ours' >>/etc/chrony/chrony.conf; echo Europe/Berlin >/etc/timezone",
        "echo Europe/Moscow >/etc/timezone",
    ):
        assert told(alone) == ["pve1 (alone): not as described: time"]
        assert "accepted" in support.run(alone, "watch", "accept", "time", tap=False).expect(0).stdout
        assert "The last check ended at 20" in support.run(alone, "watch", tap=False).expect(0).stdout
        assert (look(alone).status, mails(alone)) == (0, [])
        alone.run("echo Asia/Omsk >/etc/timezone").check()
        assert told(alone) == ["pve1 (alone): not as described: time"]
    assert told(alone) == ["pve1 (alone): as described again"]
    said = support.run(alone, "watch", "accept", "time", tap=False).expect(0).stdout
    assert said == "Nothing to accept: time is as described.\n"


def test_a_second_fault_of_an_accepted_step_is_told(alone: Sandbox) -> None:
    """What was accepted stays so: it is told neither with the second fault nor after it."""
    with broken(alone, "echo Europe/Berlin >/etc/timezone", "echo Europe/Moscow >/etc/timezone"):
        assert told(alone) == ["pve1 (alone): not as described: time"]
        support.run(alone, "watch", "accept", "time", tap=False).expect(0)
        with broken(alone, "systemctl stop chrony", "systemctl start chrony"):
            look(alone)
            (mail,) = mails(alone)
            assert (
                "not as described: time\n" in mail and "chrony is not running" in mail and "/etc/timezone" not in mail
            )
        assert told(alone) == ["pve1 (alone): as described again"]
        said = support.run(alone, "watch", tap=False).expect(0).stdout
        assert "accepted" in said and "/etc/timezone" in said
    assert (look(alone).status, mails(alone)) == (0, [])


def test_a_look_changes_nothing_and_takes_no_more_than_a_verify(alone: Sandbox) -> None:
    def calls(run: Callable[[], object]) -> Counter[str]:
        alone.forget_calls()
        run()
        return Counter(" ".join(words) for words in alone.calls())

    before = support.picture(alone, skip=[support.LOG])
    looked = calls(lambda: look(alone))
    assert support.untouched(before, support.picture(alone, skip=[support.LOG])) == []
    own = calls(lambda: support.verify(alone).expect(0))
    assert [call for call in looked - own if "pvegen-watch" not in call] == []


def test_a_look_waits_for_whoever_changes_the_node(alone: Sandbox) -> None:
    """And leaves a receipt of its own, with the time of the next look."""
    receipt = "/var/log/pvegen/alone.watch.receipt"
    alone.run(f"""rm -f {receipt}
        exec 5>>/run/pvegen/lock
        flock 5
        sh {NEWEST} watch now 5>&- &
        until pgrep -x -f 'flock 9'; do sleep 0.1; done
        [ ! -e {receipt} ] && flock -u 5 && wait $!""").check()
    left = parse_receipt(receipt, alone.read(receipt).encode())
    assert (left.call, left.status, left.every) == ("verify", 0, 86400)


def test_a_look_that_has_waited_for_another_build_goes_by_that(alone: Sandbox) -> None:
    alone.put("/root/other.sh", support.build(text().replace("Europe/Moscow", "Asia/Omsk"))["pve1"])
    alone.run(f"""exec 5>>/run/pvegen/watch
        flock 5
        sh {NEWEST} watch now 5>&- >/run/said 2>&1 &
        until pgrep -x -f 'flock 7'; do sleep 0.1; done
        sh /root/other.sh apply 5>&- && flock -u 5 && wait $!""").check()
    assert mails(alone) == [], alone.read("/run/said")
    support.apply(alone, "--take-back").expect(0)
    assert (look(alone).status, mails(alone)) == (0, [])


@pytest.mark.parametrize("watch", [WATCH, ""])
def test_nothing_is_applied_through_a_pipe_where_there_is_a_watch(alone: Sandbox, watch: str) -> None:
    """It would leave no script that could look."""
    alone.put("/root/other.sh", support.build(text(watch=watch).replace("Europe/Moscow", "Asia/Tomsk"))["pve1"])
    piped = alone.run("cat /root/other.sh | sh -s apply --only time")
    assert piped.status == 78 and "drift detection needs a copy of this script" in piped.stdout
    assert (look(alone).status, mails(alone)) == (0, [])


def test_wrong_words_are_told(alone: Sandbox) -> None:
    for words in (["accept"], ["accept", "nams"], ["on"], ["now", "--only", "time"], ["off", "off"]):
        wrong = support.run(alone, "watch", *words, tap=False)
        assert (wrong.status, wrong.stdout) == (64, "") and f"sh {support.PLACE} help" in wrong.stderr, words


def test_node_exporter_gets_a_whole_file(alone: Sandbox) -> None:
    place = "/var/lib/prometheus/node-exporter"
    alone.run(f"mkdir -p {place}").check()
    with broken(alone, "systemctl stop cron", "systemctl start cron"):
        look(alone)
        text = alone.read(f"{place}/pvegen.prom")
    assert 'pvegen_as_described{cluster="alone"} 0\n' in text
    assert 'pvegen_step_as_described{cluster="alone",step="services"} 0\n' in text
    assert 'pvegen_step_as_described{cluster="alone",step="time"} 1\n' in text
    assert [name for name in ("last_look_seconds", "certificate_days") if f"\npvegen_{name}{{" not in text] == []
    assert alone.run(f"stat -c %a {place}/*").stdout == "644\n"
    alone.fill_disk()
    look(alone)
    assert alone.read(f"{place}/pvegen.prom") == text, "half a file would be worse than an old one"
    alone.empty_disk()
    look(alone)
    assert 'pvegen_as_described{cluster="alone"} 1\n' in alone.read(f"{place}/pvegen.prom")
    mails(alone)


def test_the_file_for_node_exporter_moves_with_its_directory(alone: Sandbox) -> None:
    places = ["/var/lib/prometheus/node-exporter", "/srv/metrics"]
    alone.run(["mkdir", "-p", *places]).check()
    look(alone)
    alone.put("/root/other.sh", support.build(text(watch=f'{WATCH}textfiles = "{places[1]}"\n'))["pve1"])
    support.apply(alone, path="/root/other.sh").expect(0)
    look(alone)
    assert [alone.exists(f"{place}/pvegen.prom") for place in places] == [False, True]
    support.apply(alone, "--take-back").expect(0)
    look(alone)
    assert [alone.exists(f"{place}/pvegen.prom") for place in places] == [True, False]
    assert mails(alone) == []


def test_it_says_nothing_for_a_month(alone: Sandbox) -> None:
    """Of nodes that are as described, with an update each week that restarts services, and reboots."""
    for day in range(30):
        if day % 7 == 3:
            alone.run("sed -i 's/^\\(pve-manager [0-9.]*\\)$/\\1.1/' /var/lib/standin/packages").check()
            alone.run("systemctl restart pve-cluster chrony pvedaemon pveproxy pvestatd").check()
        if day % 10 == 8:
            alone.reboot()
        assert (look(alone).status, mails(alone)) == (0, []), f"day {day}: {alone.run(JOURNAL).stdout}"


@pytest.mark.ci
def test_check_says_what_comes_and_rollback_takes_it_away() -> None:
    with Sandbox("pve-8") as box:
        before = support.picture(box, skip=[support.LOG])
        box.put(support.PLACE, support.build(text())["pve1"])
        said = support.check(box).expect(2).stdout
        assert "scheduled drift check (daily), with mail to root # TODO enable" in said
        support.apply(box).expect(0)
        with broken(box, "systemctl stop cron", "systemctl start cron"):
            assert look(box).status == 1
        assert box.run("systemctl is-failed pvegen-watch").status == 0
        mails(box)
        support.run(box, "watch", "off", tap=False).expect(0)
        for words in ["now"], ["accept", "services"]:
            assert "Drift detection is off" in support.run(box, "watch", *words, tap=False).expect(1).stdout
        assert mails(box) == []
        support.run(box, "rollback").expect(0)
        assert box.run("systemctl is-failed pvegen-watch").status != 0
        left = support.untouched(before, support.picture(box, skip=[support.LOG]))
        assert [change for change in left if "watch" in change.path or "pvegen" in change.path] == []


def test_findings_accepted_before_failure_ids_stay_accepted() -> None:
    with Sandbox("pve-8") as box:
        box.put(support.PLACE, build_with_release("9929fbd0", text())["pve1"])
        support.apply(box).expect(0)
        box.run("echo Europe/Berlin >/etc/timezone; systemctl stop cron").check()
        for step in "time", "services":
            support.run(box, "watch", "accept", step, tap=False).expect(0)
        box.put(support.PLACE, support.build(text())["pve1"])
        support.apply(box, "--only", "watch").expect(0)
        assert (look(box).status, mails(box)) == (0, [])
        assert "cron is not running: accepted" in support.run(box, "watch", tap=False).expect(0).stdout
        box.run("systemctl stop chrony").check()
        assert told(box) == ["pve1 (alone): not as described: time"]


def test_a_later_description_without_it_ends_it() -> None:
    with Sandbox("pve-8") as box:
        box.put(support.PLACE, support.build(text())["pve1"])
        support.apply(box).expect(0)
        without = support.build(text(watch=""))["pve1"]
        assert "pvegen-watch" not in without and "# CHAPTER watch" not in without
        box.put(support.PLACE, without)
        refused = support.run(box, "watch", tap=False)
        assert refused.status == 64 and "Add a [watch] table to the description" in refused.stderr
        support.apply(box).expect(0)
        assert (look(box).status, mails(box)) == (0, [])
        assert not box.exists("/var/lib/pvegen/alone/watch") and not box.exists(
            "/etc/systemd/system/pvegen-watch.timer"
        )
        support.verify(box).expect(0)


def test_the_build_that_was_applied_last_looks(alone: Sandbox) -> None:
    """What it has changed is as described, also where it was applied in part; what it says to type is its own."""
    other = support.build(text().replace("Europe/Moscow", "Europe/Berlin"))["pve1"]
    alone.put("/root/other.sh", other)
    support.apply(alone, "--only", "time", path="/root/other.sh").expect(0)
    assert (look(alone).status, mails(alone)) == (0, [])
    support.apply(alone, "--take-back").expect(0)
    assert (look(alone).status, mails(alone)) == (0, [])
