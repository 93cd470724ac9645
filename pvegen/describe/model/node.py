"""The [[node]] table.

`declare_toml_key` takes a key's value type, its documentation, where its value ends up on the node, and an example.
`derived` documents what happens without the key.
"""

import ipaddress
from typing import Any, Literal

from pvegen.describe.model import kinds, kinds_cluster
from pvegen.describe.model.declarations import Table, declare_table, declare_table_array, declare_toml_key
from pvegen.describe.model.kinds import ListOf
from pvegen.describe.model.network import (
    ETCNET_ADDRESS,
    ETCNET_ADDRESS6,
    ETCNET_MORE,
    Bond,
    Bridge,
    Interface,
    Network,
    Route,
    Vlan,
)
from pvegen.script.risks import Risk
from pvegen.support.ip_types import IPInterface
from pvegen.tables.accounts.model import NodeSsh
from pvegen.tables.acme.model import AcmeDomain, NodeAcme
from pvegen.tables.ceph.model import Osd
from pvegen.tables.disks.model import ARC_SIZE, Directory, LvmThin, Zfs
from pvegen.tables.files.model import declare_values_key
from pvegen.tables.firewall.model import NodeFirewall
from pvegen.tables.install.model import Install
from pvegen.tables.kernel.model import Kernel, declare_sysctl_key
from pvegen.tables.node_options.model import NOTES, declare_node_option
from pvegen.tables.packages.model import NodePackages


def declare_node_override(name: str, doc: str = "") -> Any:
    """Declare a [[node]] setting that overrides the [network] setting of the same name.

    `doc` replaces the setting's text in the reference manual.
    """
    shared = Network.KEYS[name]
    unset = () if shared.default == () else None
    return shared._replace(default=unset, doc=doc or shared.doc, derived=f"`network.{name}`")


class Node(Table):
    """One node. pvegen builds one script for each node."""

    name: str = declare_toml_key(
        kinds.NODE_NAME,
        "Host name, without domain. Never change it after the node is in a cluster.",
        applied_to="`/etc/hosts`; the script refuses to run if `uname -n` differs",
        example='"pve1"',
    )
    mac: str | None = declare_toml_key(
        kinds.MAC,
        "The permanent MAC address of the main bridge's NIC, or of any member if that is a bond. "
        "Without `nic`, any NIC matches. `cat "
        "/sys/class/net/<nic>/address` shows it.",
        applied_to="the script refuses to run if the MAC address differs",
        example='"52:54:00:12:34:56"',
        default=None,
        derived="not checked",
    )
    machine_id: str | None = declare_toml_key(
        kinds.MACHINE_ID,
        "The machine ID, from `/etc/machine-id`.",
        applied_to="the script refuses to run if `/etc/machine-id` differs",
        example='"3c9a1f0e7b5d4826a1b2c3d4e5f60718"',
        default=None,
        derived="not checked",
    )
    address: ipaddress.IPv4Interface | Literal["keep"] = declare_toml_key(
        kinds.ADDRESS_OR_KEEP,
        "The node's main IPv4 address. Without `nic`, the node must already have it, on any interface. "
        '"keep" keeps the current address of `nic`.',
        applied_to=ETCNET_ADDRESS + "; `/etc/hosts`",
        example='"10.0.0.251/24"',
    )
    hosts_address: ipaddress.IPv4Address | None = declare_toml_key(
        kinds.IPV4,
        "The IPv4 address that the node's name resolves to. pvegen connects to it over SSH, unless `--host` names "
        'another destination, and it is the default for corosync link 0. Needed if `address` is "keep", or if the '
        "name belongs to another interface.",
        applied_to="`/etc/hosts` of all nodes",
        example='"10.0.0.251"',
        default=None,
        derived="`address` without its prefix",
    )
    address6: ipaddress.IPv6Interface | None = declare_toml_key(
        kinds.IPV6_CIDR,
        "IPv6 address, in addition to the IPv4 address.",
        applied_to=ETCNET_ADDRESS6,
        example='"fd00::251/64"',
        default=None,
    )
    addresses: tuple[IPInterface, ...] = declare_toml_key(
        ListOf(kinds.CIDR),
        "Additional IPv4 or IPv6 addresses. With `nic`, they are added to the main interface, and a corosync link "
        "uses one only if the node has no `address` or `address6` in the link's network. "
        "Without `nic`, the node must already have them on any interface, and corosync links can use them.",
        applied_to=ETCNET_MORE,
        example='["10.0.0.9/24", "fd00::9/64"]',
        default=(),
        derived="none",
    )
    nic: str | None = declare_node_override(
        "nic",
        "The NIC, bond or VLAN that is the port of the main bridge. A NIC can be given by its name or its MAC address.",
    )
    ports: tuple[str, ...] = declare_node_override("ports", "Ports of this node's main bridge in addition to `nic`.")
    address_on: str | None = declare_node_override(
        "address_on",
        'The interface that carries this node\'s main address: "bridge" for the main bridge, or "nic" for `nic` '
        "itself.",
    )
    address_vlan: int | None = declare_node_override("address_vlan", "The VLAN of this node's main address.")
    gateway: ipaddress.IPv4Address | None = declare_node_override("gateway", "Default gateway of this node.")
    gateway6: ipaddress.IPv6Address | None = declare_node_override("gateway6", "Default gateway of this node for IPv6.")
    bridge_name: str | None = declare_node_override("bridge_name", "Name of this node's main bridge.")
    mtu: int | None = declare_node_override("mtu")
    vlan_aware: bool | None = declare_node_override("vlan_aware")
    vlans: str | None = declare_node_override("vlans")
    joins: str | None = declare_toml_key(
        kinds.NODE_NAME,
        "The member through which this node joins the cluster. All members are equal.",
        applied_to="`pvecm add <member>`",
        example='"pve2"',
        default=None,
        derived="the first node, which itself creates the cluster",
    )
    nodeid: int | None = declare_toml_key(
        kinds.make_integer_value_type(1, 65535),
        "The corosync node ID.",
        applied_to="`--nodeid`",
        example="1",
        default=None,
        derived="pvecm takes the first free number",
    )
    votes: int | None = declare_toml_key(
        kinds.make_integer_value_type(0, 255),
        "The node's number of quorum votes.",
        applied_to="`--votes`",
        example="1",
        default=None,
        derived="one vote",
    )
    ssh_user_key: str | None = declare_toml_key(
        kinds.SSH_PUBLIC_KEY,
        'Public key of root on this node; `sh <node>.sh keys` prints it. Needed if `ssh.trust` is "keys". '
        "A member's key that was deleted from the cluster is authorized again only if that node still has it.",
        applied_to="`/root/.ssh/authorized_keys` of the other nodes",
        example='"ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHO3vRnTsGsMdjmhGt1eJl5vZ1KW1syqRUj+LAyV0OLo root@pve1"',
        default=None,
    )
    ssh_host_keys: tuple[str, ...] = declare_toml_key(
        ListOf(kinds.SSH_PUBLIC_KEY),
        'Public host keys of this node; `sh <node>.sh keys` prints them. Needed if `ssh.trust` is "keys". '
        "`all_nodes.sh` accepts no others from a new node.",
        applied_to="`/root/.ssh/known_hosts` of the other nodes",
        example='["ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHO3vRnTsGsMdjmhGt1eJl5vZ1KW1syqRUj+LAyV0OLo"]',
        default=(),
    )
    fingerprint: str | None = declare_toml_key(
        kinds.FINGERPRINT,
        "SHA-256 fingerprint of the certificate of this node's web interface, for nodes that join through it "
        'with `cluster.join = "api"`; `sh <node>.sh fingerprint` prints it. It changes with the certificate.',
        applied_to="`pvecm add <member> --fingerprint <fingerprint>`",
        example='"' + ":".join(f"{n:02X}" for n in range(0x40, 0x60)) + '"',
        default=None,
        derived="pass it with `--fingerprint` when the other node joins",
    )
    custom_certificate: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether the web interface must present a certificate that you supply. `sh <node>.sh secret certificate` "
        "installs it with its key. If false, an existing certificate is left unchanged.",
        applied_to="`pvenode cert set`, which writes `/etc/pve/local/pveproxy-ssl.pem` and its key",
        example="true",
        default=None,
        derived="false",
    )
    subscription: bool | None = declare_toml_key(
        kinds.BOOLEAN,
        "Whether this node must have a Proxmox VE subscription.",
        applied_to="`pvesh set /nodes/<node>/subscription`",
        example="true",
        default=None,
        derived="`cluster.subscription`",
    )
    description: str | None = declare_node_option(
        "description", NOTES, "The node's notes in the web interface, in Markdown.", example='"Rack 4"'
    )
    wakeonlan: str | None = declare_node_option(
        "wakeonlan",
        kinds.MAC,
        "The MAC address to which other nodes send wake-on-LAN packets for this node. It does not enable wake-on-LAN "
        "in the NIC or the firmware.",
        example='"52:54:00:12:34:56"',
    )
    startall_onboot_delay: int | None = declare_node_option(
        "startall_onboot_delay",
        kinds.make_integer_value_type(0, 300, unit="seconds"),
        "The delay before the node starts its guests at boot.",
        example="60",
    )
    ballooning_target: int | None = declare_node_option(
        "ballooning_target",
        kinds.make_integer_value_type(0, 100),
        "The node's memory usage, in percent, up to which ballooning gives memory to VMs.",
        example="70",
    )
    ceph_disks: tuple[str, ...] = declare_toml_key(
        ListOf(kinds_cluster.CEPH_DISK),
        "The disks to use as Ceph OSDs, by their persistent names (see `ls -l /dev/disk/by-id`). The script "
        "refuses a disk that is not empty.",
        applied_to="`pveceph osd create` for each of them",
        example='["/dev/disk/by-id/ata-ST4000NM0035_ZC1AB2CD"]',
        default=(),
    )
    osd: tuple[Osd, ...] = declare_table_array(
        Osd, "A Ceph OSD with a device class, encryption, or a DB or WAL device."
    )
    zfs_arc_max: int | None = declare_toml_key(
        ARC_SIZE,
        "Limit of the memory that ZFS uses as a cache (the ARC).",
        applied_to="`/etc/modprobe.d/zfs.conf` and the running kernel; the initramfs if the root file system is ZFS",
        example='"8GiB"',
        default=None,
        unmanaged=True,
        risk=Risk.ZFS_TUNING,
    )
    sysctl: kinds.FrozenMap | None = declare_sysctl_key(
        "Sysctl settings of this node. They add to those in `[sysctl]`, and win in a conflict."
    )
    values: kinds.FrozenMap | None = declare_values_key(
        "Values of this node for templates. They add to those in `[values]`, and win in a conflict."
    )
    kernel: Kernel = declare_table(
        Kernel, "Kernel parameters and modules of this node. They add to those in `[kernel]`, and win in a conflict."
    )
    bond: tuple[Bond, ...] = declare_table_array(Bond, "Bonds of this node.")
    vlan: tuple[Vlan, ...] = declare_table_array(Vlan, "VLAN interfaces of this node.")
    bridge: tuple[Bridge, ...] = declare_table_array(Bridge, "Additional bridges of this node.")
    interface: tuple[Interface, ...] = declare_table_array(Interface, "NICs of this node that have their own address.")
    route: tuple[Route, ...] = declare_table_array(Route, "Static routes of this node.")
    zfs: tuple[Zfs, ...] = declare_table_array(Zfs, "ZFS pools on this node's own disks.")
    lvmthin: tuple[LvmThin, ...] = declare_table_array(LvmThin, "LVM thin pools on this node's own disks.")
    directory: tuple[Directory, ...] = declare_table_array(Directory, "Directory storages on this node's own disks.")
    ssh: NodeSsh = declare_table(NodeSsh, "SSH settings of this node, which override those in `[ssh]`.")
    acme: NodeAcme = declare_table(NodeAcme, "This node's ACME account, and its domains for the http-01 challenge.")
    acmedomain: tuple[AcmeDomain, ...] = declare_table_array(
        AcmeDomain,
        "Further domains of this node's ACME certificate, each with its own plugin; at most six.",
    )
    packages: NodePackages = declare_table(NodePackages, "This node's packages, in addition to those in `[packages]`.")
    firewall: NodeFirewall = declare_table(NodeFirewall, "The firewall options and rules of this node.")
    install: Install = declare_table(Install, "Installer settings for this node, which override those in `[install]`.")

    @property
    def osd_disks(self) -> tuple[str, ...]:
        """The disks of all OSDs: those of `ceph_disks` and of [[node.osd]]."""
        return (*self.ceph_disks, *(osd.dev for osd in self.osd))

    @property
    def osd_devices(self) -> tuple[str, ...]:
        """The DB and WAL devices of the OSDs, without repetitions."""
        return tuple(dict.fromkeys(device for osd in self.osd for device in osd.get_devices().values()))

    @property
    def pool_mount_points(self) -> set[str]:
        """The directories on which the node's ZFS pools and directory disks are mounted."""
        return {f"/{pool.name}" for pool in self.zfs} | {f"/mnt/pve/{disk.name}" for disk in self.directory}
