"""The test of the time source, and nodes that serve the time, with the real chrony."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from helpers.account_support import format_table
from helpers.messages import has_script_message
from sandbox import Sandbox, Switch
from sandbox.real_chrony import find_chrony, run_ntp_server, start_real_chrony
from sandbox.waiting import wait_until

from scripts import plan_support, support

pytestmark = pytest.mark.sandbox

ADDRESSES = {"pve1": "10.0.0.251", "pve2": "10.0.0.252"}
HEAD = 'format = 3\n[cluster]\nname = "site"\ntarget = "pve-9"\ndomain = "example.org"\n' + "".join(
    format_table("[[node]]", name=name, address=f"{address}/24") for name, address in ADDRESSES.items()
)
CHRONY, SITE_FILE = "/etc/chrony/chrony.conf", "/etc/chrony/conf.d/site.conf"
OWN_CLOCK = "7F7F0101"
Pair = tuple[Sandbox, Sandbox]


@contextmanager
def boot(name: str, switch: Switch) -> Iterator[Sandbox]:
    nics, files = {"eth0": [f"{ADDRESSES[name]}/24"]}, {"/etc/resolv.conf": ""}
    with Sandbox("pve-9", name, nics, switch=switch, files=files, held=["pve-cluster", "pveproxy"]) as box:
        start_real_chrony(box)
        yield box


@pytest.fixture
def pair() -> Iterator[Pair]:
    with Switch("10.0.0.1/24") as switch, boot("pve1", switch) as first, boot("pve2", switch) as second:
        yield first, second


@pytest.fixture
def single() -> Iterator[Sandbox]:
    with Switch("10.0.0.1/24") as switch, boot("pve1", switch) as box:
        yield box


def apply_time(box: Sandbox, tables: str = "", **keys: object) -> str:
    """Applies the step "time" by a plan, and returns the output of the planning."""
    box.put(support.PLACE, support.build(HEAD + format_table("[time]", **keys) + tables)[box.hostname])
    planning = support.run(box, "plan", plan_support.PLAN, "--only", "time").expect(2)
    plan_support.apply_exactly(box, "--only", "time")
    return planning.stdout


def is_healthy(box: Sandbox) -> bool:
    run = support.run(box, "verify", "--only", "health")
    if run.status:
        assert run.failure_ids == ["health.time"], str(run)
    else:
        assert has_script_message(run.stdout, "health.time"), str(run)
    return run.status == 0


def read_failure(box: Sandbox) -> str:
    run = support.run(box, "verify", "--only", "health").expect(1)
    assert run.failure_ids == ["health.time"], str(run)
    return run.stdout


def query(box: Sandbox, report: str) -> list[str]:
    return box.run(f"chronyc -c -n {report}").check().stdout.strip().split(",")


def serves(box: Sandbox, address: str) -> bool:
    return "Access allowed" in box.run(f"chronyc accheck {address}").stdout


def test_a_named_node_serves_its_own_clock_to_the_cluster_until_the_table_is_deleted(pair: Pair) -> None:
    server, client = pair
    original = server.read(CHRONY)
    assert has_script_message(apply_time(server, servers=["pve1"]), "time.own_clock", name="pve1")
    assert not has_script_message(apply_time(client, servers=["pve1"]), "time.own_clock")
    assert is_healthy(server) and query(server, "tracking")[0] == OWN_CLOCK
    assert is_healthy(client) and query(client, "tracking")[1] == "10.0.0.251"
    assert not serves(server, "10.0.0.9") and not serves(client, "10.0.0.251")

    apply_time(server)
    assert not serves(server, "10.0.0.252") and server.read(CHRONY).startswith(original)


@pytest.mark.weekly
def test_a_dead_server_fails_verify_until_it_answers(pair: Pair) -> None:
    server, client = pair
    apply_time(client, servers=["10.0.0.251"])
    assert has_script_message(support.apply(client, "--only", "health").expect(0).stdout, "health.time_failed")
    assert not is_healthy(client)
    apply_time(server, servers=["10.0.0.251"])
    assert is_healthy(client)


@pytest.mark.weekly
def test_a_name_that_resolves_only_after_the_start_of_chrony_is_no_alarm(pair: Pair) -> None:
    server, client = pair
    apply_time(server, servers=["pve1"])
    apply_time(client, servers=["ntp.example.org"])
    client.run("echo '10.0.0.251 ntp.example.org' >>/etc/hosts").check()
    assert is_healthy(client)


@pytest.mark.weekly
def test_a_silent_dns_server_that_delays_the_start_of_chrony_is_no_alarm(pair: Pair) -> None:
    _, client = pair
    client.run("ip neighbour add 10.0.0.53 lladdr 02:00:00:00:00:99 dev vmbr0").check()
    client.put("/etc/resolv.conf", "search example.org\nnameserver 10.0.0.53\n")
    for box in pair:
        apply_time(box, servers=["pve1"])
    assert is_healthy(client)


@pytest.mark.weekly
def test_a_server_that_stops_answering_fails_verify_only_after_a_while(pair: Pair) -> None:
    server, client = pair
    # With one poll each second, the server counts for 64 seconds instead of an hour.
    client.put(SITE_FILE, "server 10.0.0.251 minpoll 0 maxpoll 0\n")
    for box in pair:
        apply_time(box, servers=["10.0.0.251"])
    assert is_healthy(client)
    server.run("systemctl stop chrony").check()
    wait_until(lambda: query(client, "sources")[5] == "0", "the server is unreachable", every=1)
    assert is_healthy(client)
    wait_until(lambda: int(query(client, "sources")[6]) > 64, "the last sample is old", 90, every=3)
    assert query(client, "tracking")[-1] == "Normal" and not is_healthy(client)


@pytest.mark.weekly
def test_chrony_returns_to_its_own_servers_when_the_table_is_deleted(pair: Pair) -> None:
    box, _ = pair
    _, configuration = find_chrony(box)
    box.run(f"echo 'server 10.0.0.252' >>{configuration}").check()
    apply_time(box, servers=["10.0.0.5"], disable_other_servers=True)
    assert query(box, "sources")[2] == "10.0.0.5"
    apply_time(box)
    sources = box.run("chronyc -c -n sources").check().stdout
    assert ",10.0.0.252," in sources and ",10.0.0.5," not in sources


@pytest.mark.weekly
def test_two_serving_nodes_elect_one_clock(pair: Pair) -> None:
    for box in pair:
        apply_time(box, servers=list(ADDRESSES.values()), disable_other_servers=True)
    first, second = pair
    wait_until(lambda: query(second, "tracking")[1] == "10.0.0.251", "pve2 follows pve1", every=1)
    assert query(first, "tracking")[0] == OWN_CLOCK and is_healthy(first) and is_healthy(second)


@pytest.mark.weekly
def test_the_second_serving_node_stays_healthy_without_the_elected_one(pair: Pair) -> None:
    first, second = pair
    second.put(SITE_FILE, "server 10.0.0.251 minpoll 0 maxpoll 0\n")
    for box in pair:
        apply_time(box, servers=list(ADDRESSES.values()), disable_other_servers=True)
    wait_until(lambda: query(second, "tracking")[1] == "10.0.0.251", "pve2 follows pve1", every=1)
    # With a rough estimate of the frequency, chronyd would turn to its own clock within seconds instead of days.
    wait_until(lambda: float(query(second, "tracking")[9]) < 100, "the skew is small", every=1)
    first.run("systemctl stop chrony").check()
    wait_until(lambda: int(query(second, "sources")[6]) > 64, "the last sample is old", 90, every=3)
    assert query(second, "tracking")[1] == "10.0.0.251" and is_healthy(second)


@pytest.mark.weekly
def test_a_relay_reports_the_dead_server_of_its_described_file(single: Sandbox) -> None:
    relay = "server 10.0.0.1 iburst\n"
    single.put(SITE_FILE, relay)
    apply_time(single, format_table("[[file]]", path=SITE_FILE, content=relay), servers=["pve1"])
    assert has_script_message(read_failure(single), "health.time_silent", server="10.0.0.1")
    single.run(f"echo 'local stratum 8' >>{CHRONY} && systemctl restart chrony").check()
    assert has_script_message(
        support.run(single, "verify", "--only", "health").expect(0).stdout, "health.time_fallback"
    )


@pytest.mark.weekly
def test_a_clock_that_is_an_hour_off_fails_verify(single: Sandbox, tmp_path: Path) -> None:
    single.put(SITE_FILE, "server 10.0.0.1 minpoll 0 maxpoll 0\n")
    with run_ntp_server(single.switch, "10.0.0.1", tmp_path, offset=-3600):
        apply_time(single, servers=["10.0.0.1"])
        wait_until(
            lambda: float(query(single, "tracking")[4]) < -3000, "chrony has ended its attempts to step", every=1
        )
        assert has_script_message(read_failure(single), "health.time_offset_do", seconds="3600")


@pytest.mark.weekly
def test_each_rejected_server_is_named_with_its_reason_and_the_advice_helps(single: Sandbox, tmp_path: Path) -> None:
    switch = single.switch
    for number in (2, 3):
        subprocess.run([*switch.enter(), "ip", "address", "add", f"10.0.0.{number}/32", "dev", "lo"], check=True)
    single.put(SITE_FILE, "server 10.0.0.3 iburst noselect\n")
    with (
        run_ntp_server(switch, "10.0.0.1", tmp_path, dispersion=10.2),
        run_ntp_server(switch, "10.0.0.2", tmp_path, is_synchronized=False),
        run_ntp_server(switch, "10.0.0.3", tmp_path),
    ):
        apply_time(single, servers=["10.0.0.1", "10.0.0.2", "10.0.0.4", "ntp.example.org"])
        output = read_failure(single)
        assert has_script_message(output, "health.time_distance", server="10.0.0.1", seconds="10.2")
        assert has_script_message(output, "health.time_unsynchronized", server="10.0.0.2")
        assert has_script_message(output, "health.time_rejected", server="10.0.0.3", reason="noselect")
        assert has_script_message(output, "health.time_silent", server="10.0.0.4")
        assert has_script_message(output, "health.time_unresolved", server="ntp.example.org")
        (advice,) = re.findall(r"echo maxdistance .* restart chrony", output)
        single.run(advice).check()
        assert is_healthy(single)
        support.run(single, "verify", "--only", "time").expect(0)


@pytest.mark.weekly
def test_servers_that_disagree_are_named(single: Sandbox, tmp_path: Path) -> None:
    switch = single.switch
    subprocess.run([*switch.enter(), "ip", "address", "add", "10.0.0.2/32", "dev", "lo"], check=True)
    with run_ntp_server(switch, "10.0.0.1", tmp_path), run_ntp_server(switch, "10.0.0.2", tmp_path, offset=10):
        apply_time(single, servers=["10.0.0.1", "10.0.0.2"], disable_other_servers=True)
        output = read_failure(single)
    assert has_script_message(output, "health.time_rejected", server="10.0.0.2", reason="falseticker")
    assert has_script_message(output, "health.time_disagree_do")


@pytest.mark.weekly
def test_beside_an_external_server_a_node_serves_no_own_clock_and_deleting_its_name_ends_serving(pair: Pair) -> None:
    server, _ = pair
    assert not has_script_message(apply_time(server, servers=["10.0.0.1", "10.0.0.251"]), "time.own_clock")
    assert serves(server, "10.0.0.252") and not is_healthy(server)
    apply_time(server, servers=["10.0.0.1"])
    assert not serves(server, "10.0.0.252")


@pytest.mark.weekly
@pytest.mark.parametrize("path", [CHRONY, SITE_FILE])
def test_the_local_line_of_a_site_wins(pair: Pair, path: str) -> None:
    server, _ = pair
    server.run(f"echo 'local stratum 7' >>{path}").check()
    apply_time(server, servers=["pve1"])
    reference, _name, stratum = query(server, "tracking")[:3]
    assert (reference, stratum) == (OWN_CLOCK, "7") and is_healthy(server)
