"""Regression tests for faults during a network change. Each of these scenarios once broke a node."""

from __future__ import annotations

import pytest
from helpers.messages import has_failure
from sandbox import diff_trees

from scripts import support
from scripts.join_support import wait
from scripts.network_change_support import (
    DIRECTORY,
    IFACES,
    NETWORK_METHODS,
    UNREACHABLE_GATEWAY,
    apply_in_background,
    assert_no_leftovers,
    boot_node_for_change,
    format_confirm_option,
    read_network_state,
    run_network_change,
    run_until_reverted,
    snapshot_etc,
)
from scripts.network_support import read_addresses, read_default_routes

pytestmark = pytest.mark.sandbox

RUN = "'^/bin/sh /root/pve1.sh apply'"


@pytest.mark.weekly
def test_the_network_is_restored_even_if_the_host_name_changes() -> None:
    """A DHCP lease on the new network may set another host name."""
    with boot_node_for_change("reload", silent=True) as nodes:
        box = nodes["pve1"]
        before = read_network_state(box)
        with apply_in_background(nodes, *format_confirm_option(4)):
            box.run(f"pkill -KILL -f {RUN}; hostname leased")
        wait(box, f"[ -e {DIRECTORY}/is-restored ]", 20)
        assert read_network_state(box) == before


@pytest.mark.weekly
def test_a_different_script_fully_reverts_the_network_change_of_a_killed_run() -> None:
    """The killed run changed other interfaces than the next run would."""
    with boot_node_for_change("etcnet", silent=True, nics={"eth0": ["10.0.0.251/24"], "eth1": []}) as nodes:
        box = nodes["pve1"]
        before, disk = read_network_state(box), snapshot_etc(box)
        with apply_in_background(nodes, "--confirm-within", "60"):
            wait(box, f"[ -s {DIRECTORY}/missing ]", 30)
            box.run(f"pkill -KILL -f {RUN}; systemctl kill --signal=KILL pvegen-switch")
        nodes.rebuild(support.replace_each(nodes.text, ('nic = "eth0"', 'nic = "eth1"')))
        wait(box, "flock -n /run/pvegen/lock true", 10)
        assert "the old one is restored" in run_network_change(nodes).expect(78).stdout
        assert read_network_state(box) == before
        assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []


@pytest.mark.weekly
def test_a_network_change_started_under_another_cluster_name_is_reverted() -> None:
    """The earlier change is resolved before the script refuses the new name."""
    with boot_node_for_change("reload", silent=True) as nodes:
        box = nodes["pve1"]
        before, disk = read_network_state(box), snapshot_etc(box)
        with apply_in_background(nodes, "--confirm-within", "60"):
            wait(box, f"[ -s {DIRECTORY}/missing ]", 30)
            box.run(f"pkill -KILL -f {RUN}; systemctl kill --signal=KILL pvegen-switch")
        wait(box, "flock -n /run/pvegen/lock true", 10)
        nodes.rebuild(support.replace_each(nodes.text, ('name = "mypve"', 'name = "ours"')))
        refused = run_network_change(nodes, "--confirm-within", "3").expect(78)
        assert "the old one is restored" in refused.stdout
        assert has_failure(refused.stdout, "store.renamed")
        assert read_network_state(box) == before
        assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []


@pytest.mark.parametrize("manner", ["etcnet", "restart"])
def test_a_network_change_is_refused_if_guests_use_an_undescribed_bridge(manner: str) -> None:
    """etcnet and classic ifupdown would take that bridge down along with the others."""
    with boot_node_for_change(manner) as nodes:
        box = nodes["pve1"]
        if manner == "restart":
            bare = "\nauto vmbr7\niface vmbr7 inet manual\n\tbridge_ports none\n\tbridge_fd 0\n"
            box.put("/etc/network/interfaces", box.read("/etc/network/interfaces") + bare)
        else:
            box.put(f"{IFACES}/vmbr7/options", "TYPE=bri\nBOOTPROTO=static\nHOST=''\nONBOOT=yes\n")
        box.run(
            "ifup vmbr7; ip link add tap100i0 type veth peer name guest; ip link set tap100i0 master vmbr7 up"
        ).check()
        done = run_network_change(nodes).expect(78)
        assert "tap100i0" in str(done.failures)
        assert box.exists("/sys/class/net/vmbr7/brif/tap100i0")


@pytest.mark.weekly
def test_confirm_waits_until_the_network_has_started() -> None:
    """Otherwise the process that starts the network would be stopped halfway."""
    with boot_node_for_change("etcnet", silent=True) as nodes:
        box = nodes["pve1"]
        box.run("mv /usr/bin/systemctl /usr/bin/systemctl.real").check()
        slow = 'case "$*" in "start network"*) until [ -e /run/go ]; do sleep 0.05; done ;; esac'
        box.put("/usr/bin/systemctl", f'#!/bin/bash\n{slow}\nexec -a systemctl /usr/bin/systemctl.real "$@"\n', 0o755)
        with apply_in_background(nodes, *format_confirm_option(30), "--confirm", "manual"):
            wait(box, "! ip addr | grep -q 10.0.0.251", 10)
            box.run("dash /root/pve1.sh confirm >/run/said 2>&1 &")
            wait(box, f"[ -e {DIRECTORY}/confirmed ]", 10)
            assert box.exists(f"{DIRECTORY}/is-trying")
            box.put("/run/go", "")
            wait(box, "grep -q 'The new network is kept' /run/said", 10)
        assert read_addresses(box) == {"eth0": [], "vmbr0": ["10.0.0.251/24"]}


@pytest.mark.weekly
def test_apply_and_rollback_are_refused_if_the_backup_index_is_damaged() -> None:
    """The backups of the original files are neither deleted nor overwritten."""
    with boot_node_for_change("etcnet") as nodes:
        box = nodes["pve1"]
        run_network_change(nodes).expect(0)
        paths = box.read(f"{support.STATE}/mypve/paths")
        box.put(f"{support.STATE}/mypve/paths", "\0" * 600)
        before, disk, kept = read_network_state(box), snapshot_etc(box), box.tree(f"{support.STATE}/mypve/first")
        for words in (("rollback",), ("apply", "--only", "time")):
            done = nodes.call("pve1", *words, tap=False)
            assert done.status == 78 and "the index of the original files, is damaged" in done.stdout
            assert read_network_state(box) == before
            assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []
            assert box.tree(f"{support.STATE}/mypve/first") == kept
        box.put(f"{support.STATE}/mypve/paths", paths)
        nodes.call("pve1", "rollback", tap=False).expect(0)


@pytest.mark.weekly
@pytest.mark.parametrize(("manner", "silent"), [("etcnet", False), ("reload", True)])
def test_a_dhcp_client_outlives_the_network_change(manner: str, silent: bool) -> None:
    """The network commands leave a daemon running. It must not end with the process that started it."""
    place = {"reload": "/usr/sbin/ifreload"}.get(manner, "/etc/init.d/network")
    with boot_node_for_change(manner, silent=silent) as nodes:
        box = nodes["pve1"]
        real = f"/usr/lib/real/{place.rsplit('/', 1)[1]}"
        box.run(f"mkdir -p /usr/lib/real && mv {place} {real}").check()
        daemon = "pkill -f '^sleep 4321'; setsid sleep 4321 >/dev/null 2>&1 </dev/null &"
        # ifup, ifdown and ifquery behave according to the name by which they are called.
        box.put(place, f'#!/bin/bash\n{daemon}\nexec -a "$0" {real} "$@"\n', 0o755)
        run_network_change(nodes, *format_confirm_option(8)).expect(1 if silent else 0)
        box.run("sleep 1; pgrep -f '^sleep 4321'").check()


@pytest.mark.weekly
def test_the_network_is_not_changed_if_the_script_is_modified_while_it_runs() -> None:
    """The copy that would restore the old network must be identical to the running script."""
    with boot_node_for_change("etcnet") as nodes:
        box = nodes["pve1"]
        before = read_network_state(box)
        late = 'case "$*" in *pvegen-switch) echo "# edited" >>/root/pve1.sh ;; esac'
        box.put("/usr/sbin/mkdir", f'#!/bin/sh\n{late}\nexec /usr/bin/mkdir "$@"\n', 0o755)
        done = run_network_change(nodes).expect(1)
        assert "/root/pve1.sh was changed or removed while it was running" in str(done.failures)
        assert read_network_state(box) == before
        box.remove("/usr/sbin/mkdir")
        nodes.rebuild(nodes.text)
        run_network_change(nodes).expect(0)
        assert_no_leftovers(box)


@pytest.mark.weekly
def test_a_manual_edit_before_the_activating_reboot_is_kept() -> None:
    with boot_node_for_change("reload") as nodes:
        box = nodes["pve1"]
        before, disk = read_network_state(box), snapshot_etc(box)
        run_network_change(nodes, "--activate", "reboot").expect(1)
        assert [c.path for c in diff_trees(disk, snapshot_etc(box)) if "pvegen-switch" not in c.path] == []
        path = "/etc/network/interfaces"
        edited = box.read(path) + "# edited\n"
        box.put(path, edited)
        box.power_cut()
        assert read_network_state(box) == before and box.read(path) == edited
        assert (
            "the network configuration files were edited before the reboot"
            in run_network_change(nodes, call="check").expect(2).stdout
        )


@pytest.mark.weekly
def test_the_network_is_restored_if_the_disk_fills_up_during_the_change() -> None:
    with boot_node_for_change("etcnet", silent=True) as nodes:
        box = nodes["pve1"]
        before, disk = read_network_state(box), snapshot_etc(box)
        with apply_in_background(nodes, *format_confirm_option(5)) as done:
            wait(box, f"[ -s {DIRECTORY}/missing ]", 30)
            box.fill_disk()
        assert done[0].status == 1
        assert read_network_state(box) == before
        assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []
        box.empty_disk()
        box.power_cut()
        assert read_network_state(box) == before
        run_network_change(nodes, "--confirm-within", "3").expect(1)
        assert read_network_state(box) == before
        assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []


@pytest.mark.weekly
def test_an_unreachable_file_server_does_not_block_restoring_the_network() -> None:
    """A sync of all file systems would wait for a server that only the old network can reach."""
    with boot_node_for_change("reload", silent=True) as nodes:
        box = nodes["pve1"]
        before, disk = read_network_state(box), snapshot_etc(box)
        box.put("/usr/sbin/sync", '#!/bin/sh\n[ $# -gt 0 ] || exec sleep 3600\nexec /usr/bin/sync "$@"\n', 0o755)
        done = run_network_change(nodes, *format_confirm_option(3)).expect(1)
        assert "did not pass its test" in str(done.failures)
        assert read_network_state(box) == before
        box.remove("/usr/sbin/sync")
        assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []


@pytest.mark.weekly
def test_apply_succeeds_after_a_rollback_was_killed_during_its_network_change() -> None:
    """The old network was kept. Its stored files are released, and do not count as manual edits."""
    with boot_node_for_change("restart") as nodes:
        box = nodes["pve1"]
        run_network_change(nodes).expect(0)
        new, disk = read_network_state(box), snapshot_etc(box)
        box.run("dash /root/pve1.sh rollback >/dev/null 2>&1 &")
        wait(box, f"[ -e {DIRECTORY}/is-trying ]", 20)
        box.run("pkill -KILL -f '^/bin/sh /root/pve1.sh rollback'")
        wait(box, "flock -n /run/pvegen/lock true", 10)
        run_network_change(nodes).expect(0)
        assert read_network_state(box) == new
        assert [str(c) for c in diff_trees(disk, snapshot_etc(box))] == []
        assert_no_leftovers(box)


@pytest.mark.weekly
@pytest.mark.parametrize("manner", NETWORK_METHODS)
def test_the_network_is_restored_if_the_disk_turns_read_only_during_the_change(manner: str) -> None:
    """No decision can be recorded any more. The old network runs in the end, and no process waits forever."""
    with boot_node_for_change(manner, silent=True) as nodes:
        box = nodes["pve1"]
        before = read_addresses(box), read_default_routes(box)
        with apply_in_background(nodes, *format_confirm_option(8)) as done:
            wait(box, f"[ -s {DIRECTORY}/missing ]", 30)
            for place in ("/var/lib/pvegen", "/etc"):
                box.run(f"mount --bind {place} {place} && mount -o remount,bind,ro {place}").check()
        assert done[0].status == 1
        found = read_addresses(box)
        assert (
            {name: held for name, held in found.items() if held or name in before[0]},
            read_default_routes(box),
        ) == before


@pytest.mark.weekly
def test_rollback_from_a_pipe_leaves_the_network_unchanged() -> None:
    """Everything except the network is rolled back, and the message gives the reason."""
    with boot_node_for_change("reload") as nodes:
        box = nodes["pve1"]
        run_network_change(nodes).expect(0)
        before = read_network_state(box)
        done = box.run("cat /root/pve1.sh | dash -s rollback")
        assert (
            done.status == 1
            and "the network cannot be changed by a script that is read from a pipe" in done.stdout
            and done.stderr == ""
        )
        assert read_network_state(box) == before
        nodes.call("pve1", "rollback", tap=False).expect(0)
        assert_no_leftovers(box)


@pytest.mark.weekly
@pytest.mark.parametrize("manner", ["etcnet", "reload"])
def test_network_files_stay_unmanaged_after_a_failed_network_change(manner: str) -> None:
    """The file was never replaced, so an edit is no conflict, and rollback has nothing to restore."""
    with boot_node_for_change(manner, silent=True) as nodes:
        box = nodes["pve1"]
        run_until_reverted(nodes, "a response from 10.0.0.9")
        path = f"{IFACES}/eth0/options" if manner == "etcnet" else "/etc/network/interfaces"
        edited = box.read(path).replace("static", "static ", 1)
        box.put(path, edited)
        nodes.rebuild(support.replace_each(nodes.text, UNREACHABLE_GATEWAY[::-1]))
        assert run_network_change(nodes, call="check").status == 2
        assert "Nothing to restore" in nodes.call("pve1", "rollback").expect(0).stdout
        assert box.read(path) == edited


ON_THE_NIC = """\
auto lo
iface lo inet loopback

auto eth0
iface eth0 inet static
\taddress 10.0.0.251/24
\tgateway 10.0.0.1

iface eth0 inet6 static
\taddress fd00::251/64
"""


@pytest.mark.weekly
def test_reverting_a_network_change_restores_ipv6_on_a_former_bridge_port() -> None:
    """ifupdown2 disables IPv6 on bridge ports.

    The link also stays up, because a switch may take half a minute to forward on a port again.
    """
    with boot_node_for_change("reload", silent=True) as nodes:
        box = nodes["pve1"]
        box.run("ifdown vmbr0").check()
        box.put("/etc/network/interfaces", ON_THE_NIC)
        box.run("ifreload -a").check()
        show_state = "ip -6 -o address show dev eth0 | sed 's/ tentative//'; ip -6 route show dev eth0; cat /sys/class/net/eth0/carrier_down_count"
        before = box.run(show_state).check().stdout
        assert "fd00::251/64" in before and "fe80:" in before
        run_until_reverted(nodes, "a response from 10.0.0.9")
        assert box.run(show_state).stdout == before
