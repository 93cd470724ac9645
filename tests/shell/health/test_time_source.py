"""The verdict on a node's time source, from the reports of chronyc."""

from __future__ import annotations

import pytest
from helpers.awk_support import AWKS
from helpers.messages import has_script_message
from helpers.runtime_support import read_chapters, run_runtime

pytestmark = pytest.mark.not_quick

NORMAL, OWN_CLOCK, FREE = "0A000001,a,3,0,0,Normal", "7F7F0101,,10,0,0,Normal", "00000000,,0,0,0,Not synchronised"
SILENT = "^,?,10.0.0.1,0,6,0,4294967295"
MOCKS = """phase=want call=verify node=pve1
look_at_unit() { case $1 in "${service:-chrony}") unit_active=active ;; *) unit_active=inactive ;; esac; }
look_member() { member_nodes=${members:-}; }
timedatectl() { echo "${synchronized:+System clock synchronized: $synchronized}"; }
timeout() { shift && "$@"; }
chronyc() {
    case $* in
        *sources*) echo "$sources" ;;
        *tracking) echo "$tracking" ;;
        *selectdata*) echo "${selections:-}" ;;
        *ntpdata) echo "${replies:-}" ;;
    esac
}
list_chrony_directives() { echo "chrony.conf 1 site ${directive:-rtcsync}"; }
wait_for() { shift 2 && "$@"; }
same() { echo passes; }
fail_or_warn() { echo "$3"; }
note() { echo "$1"; }
note_warning() { echo "$1"; }
record_untested() { echo untested; }
"""


def judge(role: str, tracking: str, sources: str, setup: str = "", awk: str = AWKS[0]) -> str:
    commands = f"tracking='{tracking}' sources='{sources}' {setup}\nexpect_time_source chrony {role}"
    uptime = " <<END &&\n${uptime:-600}.25 1.0\nEND\n"
    chapter = read_chapters("time-source").replace(" </proc/uptime &&", uptime)
    return run_runtime(chapter + MOCKS + commands, awk=awk).strip()


CASES = {
    "selected": ("client", NORMAL, f"{SILENT}\n^,*,10.0.0.2,2,10,377,5000", "passes"),
    "reference clock": ("client", NORMAL, "#,*,PHC0,0,-2,377,0", "passes"),
    "briefly away": ("client", NORMAL, "^,?,10.0.0.1,2,7,0,3600", "passes"),
    "own clock of a server": ("server", OWN_CLOCK, SILENT, "passes"),
    "own clock of a client": ("client", OWN_CLOCK, SILENT, "health.time"),
    "never answered": ("server", FREE, SILENT, "health.time"),
    "dead": ("client", NORMAL, "^,*,10.0.0.1,2,10,0,3601", "health.time"),
    "only rejected answers": ("client", NORMAL, "^,*,10.0.0.1,2,6,377,5000", "health.time"),
    "disagreeing": ("client", NORMAL, "^,x,10.0.0.1,2,6,377,5\n^,x,10.0.0.2,2,6,377,5", "health.time"),
    "unresolved": ("client", FREE, "", "health.time"),
    "hanging daemon": ("client", "", "", "health.time"),
}


@pytest.mark.parametrize("awk", AWKS)
def test_a_source_counts_by_its_reach_and_the_age_of_its_last_sample(awk: str) -> None:
    for name, (role, tracking, sources, verdict) in CASES.items():
        assert judge(role, tracking, sources, awk=awk) == verdict, name


def test_only_a_listed_node_with_a_local_directive_does_without_its_dead_source() -> None:
    dead = "^,*,10.0.0.1,10,10,0,3601"
    assert judge("server", NORMAL, dead, "directive=local") == "passes"
    assert has_script_message(judge("relay", NORMAL, dead, "directive=local"), "health.time_fallback")
    assert has_script_message(judge("relay", OWN_CLOCK, SILENT), "health.time_fallback")
    assert judge("client", NORMAL, dead, "directive=local") == "health.time"
    for role in ("server", "relay"):
        assert judge(role, NORMAL, dead) == "health.time"
        assert judge(role, FREE, dead, "directive=local") == "health.time"
        assert judge(role, "", "", "directive=local") == "health.time"


@pytest.mark.parametrize("awk", AWKS)
def test_a_remaining_correction_fails_above_the_limit(awk: str) -> None:
    def fails(role: str, correction: str, setup: str = "") -> bool:
        tracking = f"0A000001,10.0.0.1,3,0,{correction},Normal"
        return "health.time" in judge(role, tracking, "^,*,10.0.0.1,2,6,377,5", setup, awk)

    assert fails("client", "30.100000000") and fails("server", "-3600.000000000") and fails("undescribed", "100.0")
    assert not fails("client", "-29.900000000") and not fails("client", "100.0", "limit_clock=200")


def format_reply(tests: str, dispersion: float) -> str:
    """Returns a line of "chronyc -c ntpdata". TESTS has the results of the NTP tests 5 to 7."""
    head = "10.0.0.1,0A000001,123,10.0.0.251,0A0000FB,Normal,4,Server,1,6,64,-6,0.015625"
    return f"{head},0.2,{dispersion},4C4F434C,LOCL,0.0,0.0,0.0,0.0,0.0,0.00,111,{tests},1111,No,No,Kernel,Kernel,4,4,4"


@pytest.mark.parametrize("awk", AWKS)
@pytest.mark.parametrize(
    ("source", "selection", "reply", "reason", "values", "advice"),
    [
        ("?,10.0.0.1,1,6,17", "d,10.0.0.1", format_reply("111", 10.1), "distance", {"seconds": "10.2"}, "distance_do"),
        ("?,10.0.0.1,0,6,0", "s,10.0.0.1", "", "silent", {}, "do"),
        ("?,10.0.0.1,0,6,0", "M,10.0.0.1", format_reply("101", 0), "unsynchronized", {}, "do"),
        ("?,10.0.0.1,0,6,0", "M,10.0.0.1", format_reply("110", 16), "unsynchronized", {}, "do"),
        ("?,10.0.0.1,1,6,17", "N,10.0.0.1", format_reply("111", 0), "rejected", {"reason": "noselect"}, "do"),
        ("x,10.0.0.1,1,6,17", "", "", "rejected", {"reason": "falseticker"}, "disagree_do"),
        ("?,10.0.0.1,0,6,0", "M,ID#0000000001", "", "unresolved", {}, "do"),
    ],
    ids=["distance", "silent", "leap", "dispersion", "noselect", "falseticker of chrony 3", "unresolved"],
)
def test_a_rejected_source_is_named_with_its_reason(
    source: str, selection: str, reply: str, reason: str, values: dict[str, str], advice: str, awk: str
) -> None:
    setup = f"selections='{selection}' replies='{reply}'\n" + 'fail_or_warn() { echo "$6"; }'
    output = judge("client", FREE, f"^,{source},5", setup, awk)
    assert has_script_message(output, f"health.time_{reason}", server="10.0.0.1", **values)
    assert has_script_message(output, f"health.time_{advice}")


MEMBER = "members='pve1 pve2'"
TIMESYNCD, NTPD = f"{MEMBER} service=systemd-timesyncd", f"{MEMBER} service=ntp"


@pytest.mark.parametrize(
    ("role", "setup", "verdict"),
    [
        ("undescribed", MEMBER, "health.time"),
        ("undescribed", f"{MEMBER} uptime=599", "untested"),
        ("client", "uptime=599", "untested"),
        ("undescribed", f"{TIMESYNCD} synchronized=yes", "passes"),
        ("undescribed", f"{TIMESYNCD} synchronized=no", "health.time"),
        ("undescribed", f"{TIMESYNCD} synchronized=no uptime=5", "untested"),
        ("undescribed", TIMESYNCD, "untested"),
        ("client", f"{NTPD} synchronized=no; command() {{ echo /usr/bin/ntpq; }}", "health.time"),
        ("client", f"{NTPD} synchronized=no; command() {{ false; }}", "untested"),
    ],
)
def test_a_member_needs_a_source_from_ten_minutes_after_its_boot(role: str, setup: str, verdict: str) -> None:
    assert judge(role, FREE, SILENT, setup) == verdict


@pytest.mark.parametrize("setup", ["", "members=pve1", "service=systemd-timesyncd synchronized=no"])
def test_a_single_node_without_a_source_gets_only_a_note(setup: str) -> None:
    (line,) = judge("undescribed", FREE, SILENT, setup).splitlines()
    assert has_script_message(line, "health.time_undescribed")


def test_another_time_service_is_not_made_a_server() -> None:
    (line,) = run_runtime(MOCKS + "want_time_serving ntpsec /nonexistent 'serve allow 10.0.0.1'").splitlines()
    assert has_script_message(line, "time.cannot_serve", unit="ntpsec")
