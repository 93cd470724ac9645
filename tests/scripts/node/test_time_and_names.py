"""Time servers, DNS servers and further lines of /etc/hosts, on a node whose main bridge is not managed."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from helpers.account_support import format_table
from sandbox import Sandbox

from scripts import plan_support, support
from scripts.import_cluster_support import PROBE

pytestmark = pytest.mark.sandbox

HEAD = 'format = 3\n[[node]]\nname = "pve1"\naddress = "10.0.0.251/24"\n[cluster]\nname = "alone"\ntarget = "pve-9"\n'
CHRONY, HOSTS, RESOLVER = "/etc/chrony/chrony.conf", "/etc/hosts", "/etc/resolv.conf"
FILES = {
    HOSTS: "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n",
    RESOLVER: "search old.example.org\nnameserver 10.0.0.1\noptions timeout:1\n",
}


@pytest.fixture(scope="module")
def box() -> Iterator[Sandbox]:
    with Sandbox("pve-9", "pve1", files=FILES, held=["pve-cluster", "pveproxy"]) as node:
        yield node


def describe(box: Sandbox, tables: str) -> None:
    box.put(support.PLACE, support.build(HEAD + tables)["pve1"])


def apply_by_plan(box: Sandbox, step: str) -> None:
    plan_support.make_plan(box, "--only", step)
    plan_support.apply_plan(box, "--only", step).expect(0)
    support.run(box, "verify", "--only", step).expect(0)


def list_faults(box: Sandbox, action: str, step: str, status: int) -> list[str]:
    return [one.split("|")[0] for one in support.run(box, action, "--only", step).expect(status).failure_ids]


def test_the_other_time_servers_are_disabled_and_enabled_again(box: Sandbox) -> None:
    before = box.read(CHRONY)
    describe(box, format_table("[time]", servers=["10.0.0.5"], disable_other_servers=True))
    apply_by_plan(box, "time")
    sources = [line for line in box.read(CHRONY).splitlines() if line.startswith(("pool", "server", "sourcedir"))]
    assert sources == ["server 10.0.0.5 iburst"] and "\npool " in before
    assert "\nother-time-servers disabled\n" in box.run("sh -s", stdin=PROBE).stdout
    describe(box, format_table("[time]", servers=["10.0.0.5"], disable_other_servers=False))
    support.apply(box, "--only", "time").expect(0)
    assert box.read(CHRONY).partition("# BEGIN pvegen")[0] == before


@pytest.mark.weekly
def test_deleted_time_servers_stay_until_a_plan_removes_them(box: Sandbox) -> None:
    describe(box, format_table("[time]", servers=["pve1", "10.0.0.9"], disable_other_servers=True))
    apply_by_plan(box, "time")
    described = box.read(CHRONY)
    describe(box, format_table("[exclusive]", **{"except": ["time/servers"]}))
    apply_by_plan(box, "time")
    describe(box, format_table("[limits]", clock=29))
    assert "time/servers # TODO by plan" in support.apply(box, "--only", "time").expect(0).stdout
    assert list_faults(box, "verify", "time", 1) == ["time.servers_stay"]
    assert box.read(CHRONY) == described
    apply_by_plan(box, "time")
    assert "pvegen" not in box.read(CHRONY) and "\npool " in box.read(CHRONY)


def test_rtcsync_is_off_only_while_a_node_with_a_hardware_clock_serves(box: Sandbox) -> None:
    before = box.read(CHRONY)
    box.run("ln -s null /dev/rtc").check()
    describe(box, format_table("[time]", servers=["pve1"], disable_other_servers=True))
    apply_by_plan(box, "time")
    assert "\nrtcfile " in box.read(CHRONY) and "\nrtcsync\n" not in box.read(CHRONY)
    # The other tests of this node must not return to this script, which would count as a revert.
    describe(box, 'timezone = "Asia/Omsk"\n')
    apply_by_plan(box, "time")
    assert "rtcfile" not in box.read(CHRONY) and "\nrtcsync\n" in box.read(CHRONY)
    box.run("rm /dev/rtc").check()
    box.put(CHRONY, before)


def test_the_probe_lists_only_the_manually_set_time_servers(box: Sandbox) -> None:
    before = box.read(CHRONY)
    block = "# BEGIN pvegen alone: time servers\nserver 10.0.0.5\n# END pvegen alone: time servers\n"
    files = {
        CHRONY: f"pool 2.debian.pool.ntp.org\nsourcedir /run/dhcp /etc/chrony/own.d\n{block}pool de.pool.ntp.org\n",
        "/run/dhcp/eth0.sources": "server 10.0.0.6\n",
        "/etc/chrony/own.d/a.sources": "server 10.0.0.7 key 1\n",
        "/etc/ntp.conf": f"server 127.127.1.0\n{block}server 10.0.0.8\n",
        "/etc/systemd/timesyncd.conf.d/a.conf": "[Time]\n#NTP=x\nNTP=a b\n",
    }
    for path, content in files.items():
        box.put(path, content)
    facts = [line.split() for line in box.run("sh -s", stdin=PROBE).stdout.splitlines()]
    servers = {words[1]: words[2] for words in facts if words[0] == "manual-time-server"}
    box.run(["rm", *files]).check()
    box.put(CHRONY, before)
    assert list(servers) == ["10.0.0.7", "de.pool.ntp.org", "10.0.0.8", "a", "b"]
    assert servers["10.0.0.7"] == "/etc/chrony/own.d/a.sources"


@pytest.mark.weekly
def test_described_source_files_and_the_options_of_described_servers_are_kept(box: Sandbox) -> None:
    before, directory = box.read(CHRONY), "/etc/chrony/sources.d"
    box.put(f"{directory}/own.sources", "server 10.0.0.5 key 1\nserver 10.0.0.9\n")
    time = format_table("[time]", servers=["10.0.0.5", "10.0.0.6", "10.0.0.7"], disable_other_servers=True)
    file = format_table("[[file]]", path=f"{directory}/site.sources", content="server 10.0.0.6 nts\npool a.example\n")
    for tables, expected in (
        (time, ["server 10.0.0.5 key 1", "server 10.0.0.6 iburst"]),
        (time + file, [f"sourcedir {directory}", "server 10.0.0.5 key 1", "server 10.0.0.6 nts"]),
    ):
        describe(box, tables)
        apply_by_plan(box, "time")
        sources = [line for line in box.read(CHRONY).splitlines() if line.startswith(("pool", "server", "sourcedir"))]
        assert sources == [*expected, "server 10.0.0.7 iburst"]
    box.remove(f"{directory}/own.sources")
    box.put(CHRONY, before)


def test_dns_servers_are_written_and_rolled_back_unless_the_file_is_generated(box: Sandbox) -> None:
    box.switch.serve_dns("10.0.0.53")
    describe(box, format_table("[network]", nameservers=["10.0.0.53"]))
    apply_by_plan(box, "resolver")
    assert box.read(RESOLVER) == FILES[RESOLVER].replace("10.0.0.1", "10.0.0.53")
    support.run(box, "rollback", "--only", "resolver").expect(0)
    assert box.read(RESOLVER) == FILES[RESOLVER]
    box.put(RESOLVER, f"# Generated by NetworkManager\n{FILES[RESOLVER]}")
    assert list_faults(box, "apply", "resolver", 78) == ["net.resolver_generated"]
    box.put(RESOLVER, FILES[RESOLVER])


def test_a_running_postfix_gets_new_and_restored_dns_servers(box: Sandbox) -> None:
    unit, copy = "/usr/lib/systemd/system/postfix.service", "/var/spool/postfix/etc/resolv.conf"
    start = f"ExecStart=/usr/bin/install -D {RESOLVER} {copy}"
    box.put(unit, f"[Service]\nType=oneshot\nRemainAfterExit=yes\n{start}\nExecReload=/bin/true\n")
    box.run("systemctl daemon-reload && systemctl start postfix").check()
    box.switch.serve_dns("10.0.0.54")
    describe(box, format_table("[network]", nameservers=["10.0.0.54"]))
    apply_by_plan(box, "resolver")
    assert "10.0.0.54" in box.read(copy)
    support.run(box, "rollback", "--only", "resolver").expect(0)
    assert box.read(copy) == FILES[RESOLVER]

    box.run("systemctl stop postfix").check()
    apply_by_plan(box, "resolver")
    support.run(box, "rollback", "--only", "resolver").expect(0)
    assert box.run("systemctl is-active postfix").status != 0
    box.remove(unit)


@pytest.mark.parametrize("names", ["hosts", "dns"])
def test_a_further_host_resolves_until_it_is_deleted(box: Sandbox, names: str) -> None:
    cluster = f'names = "{names}"\n'
    describe(box, cluster + format_table("[network]", extra_hosts=["10.0.0.9 nas.example.org nas", "FD00::09 nas"]))
    box.put(HOSTS, FILES[HOSTS] + "10.0.0.8 nas\n")
    assert list_faults(box, "apply", "names", 78) == ["names.contradicts"]
    box.put(HOSTS, FILES[HOSTS])
    apply_by_plan(box, "names")
    assert box.run("getent ahostsv4 nas").stdout.startswith("10.0.0.9 ")
    assert "extra-host 10.0.0.9 nas.example.org nas\n" in box.run("sh -s", stdin=PROBE).stdout
    describe(box, cluster)
    support.apply(box, "--only", "names").expect(0)
    assert box.read(HOSTS) == FILES[HOSTS]
