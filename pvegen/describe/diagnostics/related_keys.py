"""The names that other programs use for a key, and the tables to which a misplaced key may belong.

Both give hints for an unknown key in a description. For example, `gw` is a synonym of `gateway`, and [cluster] is the
home of a `timezone` that was written in [network].
"""

from pvegen.describe.diagnostics.typos import fold_name
from pvegen.describe.model.declarations import Table
from pvegen.describe.model.lookup import find_tables_with_key

# The tables for the basic settings of the nodes. "" is the top of the file.
_BASIC_TABLES = ("", "cluster", "network", "node", "time", "ssh")
_INTERFACE_TABLES = ("bond", "vlan", "bridge", "interface", "route", "link")

# Each of these dicts maps a foreign name, in lower case and without separators, to pvegen's keys. If there are several,
# as in "name address", the first key that the table has is suggested.
_BASIC_SYNONYMS = {
    "addr": "address", "bondslaves": "nics", "bridgeports": "nic", "bridgevids": "vlans",
    "bridgevlanaware": "vlan_aware", "cidr": "address", "dev": "nic", "device": "nic", "distribution": "target",
    "distro": "target", "dns": "nameservers", "dnsnameservers": "nameservers", "dnssearch": "search",
    "dnsservers": "nameservers", "dst": "to", "fqdn": "name", "gw": "gateway", "host": "name address",
    "hostname": "name address", "hwaddr": "mac", "iface": "nic", "interface": "nic", "ip": "address", "ip6": "address6",
    "ipaddr": "address", "ipaddress": "address", "ipv4": "address", "ipv6": "address6", "macaddress": "mac",
    "members": "nics", "nat": "masquerade", "nexthop": "via", "ntp": "servers", "ntpservers": "servers", "os": "target",
    "permitrootlogin": "root_login", "release": "target", "resolver": "nameservers", "router": "via", "slaves": "nics",
    "system": "target", "tag": "id", "tz": "timezone", "version": "target format", "vid": "id", "zone": "timezone",
}  # fmt: skip
_OBJECT_SYNONYMS = {
    "address": "server", "comment": "description", "description": "comment", "host": "server", "hostname": "server",
    "ip": "server", "port": "dport", "ports": "dport", "protocol": "proto",
}  # fmt: skip
_SYNONYMS_BY_TABLE = {
    "backup": {"cron": "schedule", "compression": "compress", "email": "mailto", "vmids": "guests", "vms": "guests"},
    "ceph": {"mons": "monitors", "mgrs": "managers", "mds": "metadata_servers"},
    "ceph.pool": {"replicas": "size", "class": "device_class"},
    "copies": {"frequency": "every", "interval": "every", "schedule": "every"},
    "firewall": {"ports": "allow"},
    "packages": {"repository": "proxmox"},
    "qdevice": {"host": "address", "hostname": "address", "ip": "address", "server": "address"},
    "storage": {"contenttypes": "content", "user": "username", "vg": "vgname", "volumegroup": "vgname"},
    "user": {"username": "name", "expires": "expire", "mail": "email"},
    "watch": {"frequency": "every", "interval": "every", "schedule": "every"},
}
_TABLE_SYNONYMS = {"copy": "copies", "dns": "network", "ntp": "time", "hosts": "node", "servers": "node"}


def is_basic_table(table: str) -> bool:
    """Return whether a table, such as "node.bond", holds the nodes' names, network or time."""
    return table in _BASIC_TABLES or table.rpartition(".")[2] in _INTERFACE_TABLES


def list_synonyms(kind: type[Table], table: str, name: str, *, is_table: bool) -> list[str]:
    """Return the keys that mean the same as an unknown name. Those for a basic table may be in another such table."""
    folded = fold_name(name)
    if is_table:
        return _TABLE_SYNONYMS.get(folded, "").split() if not table else []
    if is_basic_table(table):
        return _BASIC_SYNONYMS.get(folded, "").split()
    keys = (_OBJECT_SYNONYMS | _SYNONYMS_BY_TABLE.get(table, {})).get(folded, "").split()
    if folded in ("name", "id"):
        keys = list(dict.fromkeys((kind.ID_KEY, "name", "id")))
    return [key for key in keys if key in kind.KEYS]


def list_basic_synonyms(name: str) -> list[str]:
    """Return the dotted keys of the nodes' basic settings for which other programs use this name."""
    dotted_keys = []
    for key in _BASIC_SYNONYMS.get(fold_name(name), "").split():
        tables = [get_table_name(header) for header, _ in find_tables_with_key(key)]
        dotted_keys += [f"{table}.{key}".lstrip(".") for table in tables if table in _BASIC_TABLES]
    return dotted_keys


def is_likely_home(table: str, home: str, name: str) -> bool:
    """Return whether the key `name`, which the user wrote in `table`, means what it means in the table `home`.

    Keys such as `comment`, `nodes` and `bwlimit` mean something else in each kind of object.
    """
    table_parent, home_parent = table.rpartition(".")[0], home.rpartition(".")[0]
    is_nested = home_parent == table or table_parent == home or table == f"node.{home}"
    if table and home and is_nested:
        # The installer's keys, such as `disks`, are not about the running node.
        return home != "node.install"
    if table in ("", "cluster"):
        return home in (*_BASIC_TABLES, "datacenter")
    headers = {header for header, _ in find_tables_with_key(name)}
    # A key that is added at the end of the file lands in whichever table is last.
    is_unmistakable = all(is_basic_table(get_table_name(header)) for header in headers)
    return home in _BASIC_TABLES and (is_basic_table(table) or table.startswith("node.") or is_unmistakable)


def get_table_name(header: str) -> str:
    """Return the name of a table from a header that find_tables_with_key has returned."""
    return header.strip("[]") if header.startswith("[") else ""
