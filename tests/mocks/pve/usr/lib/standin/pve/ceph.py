"""Mock of pveceph. Its configuration is in /etc/pve. `cephmon` models Ceph itself, and `cephdisks` the disks.

It follows PVE/API2/Ceph.pm and Ceph/{MON,MGR,MDS,FS,OSD,Pool}.pm of pve-manager.
"""

import re
import uuid
from pathlib import Path

from . import cephdisks, command
from .cephmon import Ceph, get_monitor_address
from .settings import die, nodename

SETTINGS = command.PVE / "ceph.conf"
DATA = Path("/var/lib/ceph")
USAGE = "pveceph <COMMAND> [ARGS] [OPTIONS]"


def main(words: list[str]) -> None:
    """Runs one pveceph command."""
    if words[:1] == ["init"]:
        return _init(words[1:])
    if words[:2] == ["osd", "destroy"]:
        return _destroy_osd(words[2], cleanup="--cleanup" in words)
    if words[1:2] != ["create"] or words[0] not in ("mon", "mgr", "mds", "osd", "pool", "fs"):
        die(f"ERROR: unknown command\n{USAGE}\n")
    if not SETTINGS.exists():
        die(f"pveceph configuration not initialized - missing '{SETTINGS}'\n")
    if (words[0] != "mon" or _has_monitors()) and not Ceph().has_quorum():
        die("Could not connect to ceph cluster despite configured monitors\n")
    if words[0] in ("mon", "mgr", "osd"):
        _link_settings()
    calls = {
        "mon": _create_monitor,
        "mgr": _create_manager,
        "mds": _create_metadata_server,
        "osd": _create_osd,
        "pool": _create_pool,
        "fs": _create_file_system,
    }
    return calls[words[0]](words[2:])


def _init(words: list[str]) -> None:
    _, found = command.options(words, {"network", "cluster-network"}, USAGE)
    text = SETTINGS.read_text() if SETTINGS.exists() else f"[global]\n\tfsid = {uuid.uuid4()}\n"
    if "network" in found:
        # Each call with this option writes both networks again.
        lines = [line for line in text.splitlines() if "_network" not in line]
        lines.append(f"\tcluster_network = {found.get('cluster-network', found['network'])}")
        lines.append(f"\tpublic_network = {found['network']}")
        text = "\n".join(lines) + "\n"
    command.store("ceph.conf", text)
    # PVE::Ceph::Tools, get_or_create_admin_keyring.
    command.store("priv/ceph.client.admin.keyring", "[client.admin]\n\tkey = mock\n")
    (command.PVE / "ceph").mkdir(exist_ok=True)
    _link_settings()


def _link_settings() -> None:
    """PVE::Ceph::Tools, setup_pve_symlinks."""
    link = cephdisks.LOCAL_SETTINGS
    if link.is_symlink():
        return
    if link.exists():
        die(f"file '{link}' already exists and is not a symlink to {SETTINGS}\n")
    link.parent.mkdir(exist_ok=True)
    link.symlink_to(SETTINGS)


def _list_monitor_addresses() -> list[str]:
    return " ".join(re.findall(r"mon_host =(.*)", SETTINGS.read_text())).split()


def _has_monitors() -> bool:
    return bool(_list_monitor_addresses()) or "[mon." in SETTINGS.read_text()


def _create_monitor(words: list[str]) -> None:
    if (DATA / f"mon/ceph-{nodename()}").exists():
        die(f"monitor '{nodename()}' already exists\n")
    is_first, address, addresses = not _has_monitors(), get_monitor_address(nodename()), _list_monitor_addresses()
    if address in addresses:
        die(f"monitor address '{address}' already in use\n")
    command.store("priv/ceph.mon.keyring", "[mon.]\n\tkey = mock\n")
    _create_daemon("mon")
    text = re.sub(r"\tmon_host =.*\n", "", SETTINGS.read_text())
    text = text.replace("[global]\n", f"[global]\n\tmon_host = {' '.join([*addresses, address])}\n")
    command.store("ceph.conf", f"{text}[mon.{nodename()}]\n\tpublic_addr = {address}\n")
    if is_first:
        _create_daemon("mgr")


def _create_manager(words: list[str]) -> None:
    if (DATA / f"mgr/ceph-{nodename()}").exists():
        die(f"ceph manager directory '{DATA}/mgr/ceph-{nodename()}' already exists\n")
    _create_daemon("mgr")


def _create_metadata_server(words: list[str]) -> None:
    if f"[mds.{nodename()}]" in SETTINGS.read_text():
        die(f"MDS '{nodename()}' already referenced in ceph config, abort!\n")
    command.store("ceph.conf", SETTINGS.read_text() + f"[mds.{nodename()}]\n\thost = {nodename()}\n")
    _create_daemon("mds")
    (DATA / f"mds/ceph-{nodename()}/keyring").write_text(f"[mds.{nodename()}]\n")


def _create_file_system(words: list[str]) -> None:
    _, found = command.options(words, {"name", "pg_num"}, USAGE)
    ceph, name = Ceph(), found["name"]
    if any(pool["pool_name"] in (f"{name}_data", f"{name}_metadata") for pool in ceph.pools):
        die(f"ceph pools '{name}_data' and/or '{name}_metadata' already exist\n")
    if not any(state == "up:standby" for _, state, _ in ceph.assign_mds()):
        die("no standby Metadata Server (MDS) found!\n")
    ceph.create_pool(f"{name}_data", int(found["pg_num"]))
    ceph.create_pool(f"{name}_metadata", int(found["pg_num"]) // 4)
    ceph.create_file_system(name, f"{name}_metadata", f"{name}_data")
    ceph.save()


def _create_daemon(kind: str) -> None:
    (DATA / f"{kind}/ceph-{nodename()}").mkdir(parents=True)
    unit = f"ceph-{kind}@{nodename()}"
    cephdisks.install_unit(unit, f"{kind}.{nodename()}")
    cephdisks.systemctl("enable", unit)
    cephdisks.systemctl("start", unit)


def _create_osd(words: list[str]) -> None:
    (disk,), found = command.options(words, {"db_dev", "db_dev_size", "wal_dev", "wal_dev_size"}, USAGE)
    if cephdisks.read_disk(disk):
        die(f"device '{disk}' is already in use\n")
    volumes = [
        cephdisks.create_shared_volume(found[f"{role}_dev"], role, int(found[f"{role}_dev_size"]))
        for role in ("db", "wal")
        if f"{role}_dev" in found
    ]
    cephdisks.create_osd(disk, re.findall(r"fsid = (.*)", SETTINGS.read_text())[0], volumes)


def _destroy_osd(number: str, *, cleanup: bool) -> None:
    """destroyosd. It needs none of the OSD's disks, but the cleanup fails without them."""
    ceph = Ceph()
    osd = ceph.find_osd(number)
    if osd["in"] or osd["up"]:
        die(f"osd is in use ({'in' if osd['in'] else 'up'} == 1)\n")
    ceph.purge_osd(number)
    ceph.save()
    if cleanup and not cephdisks.remove_volumes(osd["uuid"]):
        die("invalid path: journal\n")


def _create_pool(words: list[str]) -> None:
    """Creates a pool, or changes the settings of an existing one (PVE::Ceph::Tools, create_pool).

    The default is 128 placement groups (PVE/API2/Ceph/Pool.pm). Each has three copies, and the limit is 250 copies
    per OSD, counting at least three OSDs (Ceph, OSDMonitor::check_pg_num).
    """
    settings = ("size", "min_size", "crush_rule", "pg_autoscale_mode")
    (name,), found = command.options(words, {"pg_num", "application", *settings}, USAGE)
    ceph, pg_num = Ceph(), int(found.get("pg_num", 128))
    ceph.pools[:] = [pool for pool in ceph.pools if pool["pool_name"] != name]
    ceph.create_pool(name, pg_num)
    if sum(pool["pg_num"] for pool in ceph.pools) * 3 > 250 * max(3, len(ceph.osds)):
        die(
            f"error with 'osd pool create': mon_command failed - pg_num {pg_num} size 3 would mean too many total pgs\n"
        )
    ceph.find_pool(name)["application"] = found.get("application", "rbd")
    for key in settings:
        if value := ({"pg_autoscale_mode": "warn"} | found).get(key):
            ceph.set_pool(name, key, value)
    ceph.save()
