"""Which storages, pools, jobs and other cluster-wide objects `[exclusive]` removes, and which it never does."""

from __future__ import annotations

from pathlib import Path

import pytest
from helpers.removal_support import ALL, Cluster, list_verdicts

pytestmark = pytest.mark.not_quick

VM = "nodes/pve2/qemu-server/100.conf"
STORAGE = "dir: local\n\tpath /var/lib/vz\n\ndir: old\n\tpath /srv/old\n\tcontent iso,backup\n"
JOB = "vzdump: nightly\n\tstorage old\n\tschedule 21:00\n"
EVERYTHING = {
    "storage.cfg": STORAGE + "\nlvm: san\n\tvgname san\n\tbase lun:0.0.0.x\n\niscsi: lun\n\tportal 10.0.0.9\n",
    "user.cfg": "pool:a:::old:\npool:a/b::::\n",
    "jobs.cfg": JOB + "\tpool a\n",
    "replication.cfg": "local: 100-0\n\ttarget pve2\n",
    "ha/rules.cfg": "node-affinity: near\n\tresources vm:100\n\tnodes pve1\n",
    "ha/resources.cfg": "vm: 100\n\tstate started\n",
    "status.cfg": "graphite: graphs\n\tserver 10.0.0.7\n",
    "notifications.cfg": "sendmail: mail-to-root\n\nmatcher: default-matcher\n\n"
    "webhook: chat\n\turl https://chat.example.org/TOKEN\n\nmatcher: night\n\ttarget chat\n",
    "mapping/pci.cfg": "gpu\n\tmap node=pve1\n",
    "mapping/usb.cfg": "stick\n\tmap node=pve1\n",
    "mapping/directory.cfg": "media\n\tmap node=pve1\n",
    "sdn/subnets.cfg": "subnet: z-10.1.0.0-24\n\tvnet web\n",
    "sdn/vnets.cfg": "vnet: web\n\tzone z\n",
    "sdn/zones.cfg": "evpn: z\n\tcontroller evpn\n\tipam box\n\treversedns pdns\n",
    "sdn/controllers.cfg": "evpn: evpn\n\tasn 65000\n",
    "sdn/ipams.cfg": "pve: pve\n\nnetbox: box\n\ttoken TOKEN\n",
    "sdn/dns.cfg": "powerdns: pdns\n\tkey TOKEN\n",
    "priv/acme/plugins.cfg": "standalone: standalone\n\ndns: zone\n\tapi nsupdate\n\tdata TOKEN\n",
}


@pytest.fixture
def cluster(tmp_path: Path) -> Cluster:
    return Cluster(tmp_path / "pve").write(EVERYTHING)


def list_held(cluster: Cluster, tables: tuple[str, ...] = ALL, described: str = "") -> dict[str, str]:
    verdicts = list_verdicts(cluster.decide(tables, described))
    return {name: verdict for name, verdict in verdicts.items() if verdict != "remove"}


def test_every_table_is_removed_in_the_order_of_its_dependencies_and_no_secret_is_shown(cluster: Cluster) -> None:
    found = cluster.decide(ALL)
    assert found and [command for one in found.values() for command in one.get("run")] == [
        "pvesh delete /cluster/backup/nightly",
        "pvesh delete /cluster/ha/rules/near",
        "pvesh delete /cluster/ha/resources/vm:100",
        "pvesh delete /cluster/replication/100-0 --keep 1",
        "pvesh delete /cluster/notifications/matchers/night",
        "pvesh delete /cluster/notifications/endpoints/webhook/chat",
        "pvesh delete /cluster/metrics/server/graphs",
        "pvesh delete /pools --poolid a/b",
        "pvesh set /pools/a --storage old --delete 1",
        "pvesh delete /pools/a",
        "pvesm remove old",
        "pvesm remove san",
        "pvesm remove lun",
        "pvesh delete /cluster/mapping/pci/gpu",
        "pvesh delete /cluster/mapping/usb/stick",
        "pvesh delete /cluster/mapping/dir/media",
        "pvesh delete /cluster/sdn/vnets/web/subnets/z-10.1.0.0-24",
        "pvesh delete /cluster/sdn/vnets/web",
        "pvesh delete /cluster/sdn/zones/z",
        "pvesh delete /cluster/sdn/controllers/evpn",
        "pvesh delete /cluster/sdn/ipams/box",
        "pvesh delete /cluster/sdn/dns/pdns",
        "pvesh delete /cluster/acme/plugins/zone",
    ]
    assert "TOKEN" not in str(found)
    assert found["storage/old"].get("option") == ["type=dir", "path=/srv/old", "content=backup,iso"]


def test_what_a_guest_uses_stays_even_in_a_snapshot(cluster: Cluster) -> None:
    vm = "hostpci0: mapping=gpu\nusb0: mapping=stick\nvirtiofs0: media,cache=always\n"
    vm += "[before]\nscsi0: old:100/disk.raw,size=1G\nnet0: virtio=02:00:00:00:00:01,bridge=web\n"
    cluster.write(
        {VM: vm, "nodes/pve1/lxc/101.conf": "mp0: mp=/a,volume=san:vm-101-disk-0\n", "user.cfg": "pool:a::101::\n"}
    )
    assert {name: verdict for name, verdict in list_held(cluster).items() if verdict.startswith("in-use")} == {
        **dict.fromkeys(["pool/a", "storage/san"], "in-use guest/101"),
        **dict.fromkeys(["storage/old", "sdn/vnets.cfg/web", "sdn/subnets.cfg/z-10.1.0.0-24"], "in-use guest/100"),
        **dict.fromkeys(
            ["mapping/pci.cfg/gpu", "mapping/usb.cfg/stick", "mapping/directory.cfg/media"], "in-use guest/100"
        ),
        **dict.fromkeys(
            ["sdn/controllers.cfg/evpn", "sdn/dns.cfg/pdns", "sdn/ipams.cfg/box"], "in-use sdn/zones.cfg/z"
        ),
        "sdn/zones.cfg/z": "in-use sdn/vnets.cfg/web",
        "storage/lun": "in-use storage/san",
    }


def test_a_default_storage_of_a_guest_or_of_backups_is_in_use(tmp_path: Path) -> None:
    storages = "".join(f"dir: {name}\n\tpath /srv/{name}\n\n" for name in "abcd")
    defaults = "storage: b\nfleecing: enabled=1,storage=c\n#storage: d\n"
    files = {"storage.cfg": storages, VM: "vmstatestorage: a\n", "../vzdump.conf": defaults}
    assert list(list_held(Cluster(tmp_path / "pve").write(files))) == ["storage/a", "storage/b", "storage/c"]


def test_what_a_remaining_object_uses_stays(cluster: Cluster) -> None:
    tables = ("pool", "ha.resource", "notifications.webhook", "sdn.vnet", "sdn.controller", "sdn.ipam", "sdn.dns")
    assert list_held(cluster, tables) == {
        "pool/a": "in-use job/nightly",
        "ha/resources.cfg/100": "in-use ha/rules.cfg/near",
        "notifications.cfg/chat": "in-use notifications.cfg/night",
        "sdn/vnets.cfg/web": "in-use sdn/subnets.cfg/z-10.1.0.0-24",
        **dict.fromkeys(
            ["sdn/controllers.cfg/evpn", "sdn/ipams.cfg/box", "sdn/dns.cfg/pdns"], "in-use sdn/zones.cfg/z"
        ),
    }


def test_a_storage_is_removed_only_after_its_backup_job_has_moved(cluster: Cluster) -> None:
    moved = '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "21:00"\nkeep_last = 1\n'
    assert list_held(cluster, ("storage",)) == {"storage/old": "in-use job/nightly"}
    assert list_held(cluster, ("storage",), moved) == {}
    verdicts = list_verdicts(cluster.decide(["storage"], moved, planned=["storage/old"]))
    assert verdicts["storage/old"] == "in-use job/nightly"


def test_a_backup_job_without_an_id_stays_and_keeps_its_storage(cluster: Cluster) -> None:
    cluster.write({"vzdump.cron": "0 21 * * 1 root vzdump --all 1 --storage old\n"})
    assert list_held(cluster) == {"job/vzdump.cron:1": "unknown", "storage/old": "in-use job/vzdump.cron:1"}


def test_a_storage_with_an_encryption_key_or_of_an_unknown_type_is_never_removed(cluster: Cluster) -> None:
    storages = "pbs: a.b\n\tserver pbs\n\npbs: c\n\tserver pbs\n\npbs: plain\n\tserver pbs\n\ndrbd: other\n"
    cluster.write({"storage.cfg": storages, "priv/storage/a.b.enc": "", "priv/storage/c.master.pem": ""})
    assert list_verdicts(cluster.decide(["storage"])) == {
        "storage/a.b": "irreplaceable /etc/pve/priv/storage/a.b.enc",
        "storage/c": "irreplaceable /etc/pve/priv/storage/c.master.pem",
        "storage/plain": "remove",
        "storage/other": "unknown",
    }


def test_a_replication_job_that_is_being_removed_is_not_removed_again(cluster: Cluster) -> None:
    cluster.write({"replication.cfg": "local: 100-0\n\ttarget pve2\n\tremove_job local\n"})
    assert list_verdicts(cluster.decide(["replication"])) == {"replication.cfg/100-0": "leaving"}


def test_an_acme_plugin_waits_for_the_nodes_that_use_it(cluster: Cluster) -> None:
    cluster.write({"nodes/pve2/config": "acmedomain0: pve2.example.org,plugin=zone\n"})
    assert list_held(cluster) == {"priv/acme/plugins.cfg/zone": "waits node/pve2"}


def test_a_table_does_not_affect_the_others_in_its_file(cluster: Cluster) -> None:
    assert list_verdicts(cluster.decide(["notifications.matcher", "notifications.smtp"])) == {
        "notifications.cfg/night": "remove"
    }


def test_an_ha_group_is_in_use_while_a_resource_is_in_it(cluster: Cluster) -> None:
    cluster.write(
        {
            "ha/groups.cfg": "group: a\n\tnodes pve1\n\ngroup: b\n\tnodes pve1\n",
            "ha/resources.cfg": "ct: 7\n\tgroup a\n",
        }
    )
    assert list_verdicts(cluster.decide(["ha.group"], target="pve-8")) == {
        "ha/groups.cfg/a": "in-use ha/resources.cfg/7",
        "ha/groups.cfg/b": "remove",
    }
