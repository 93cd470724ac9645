"""Tables that set every option of pvegen/pve/options.toml to its example, for each type that has it."""

from __future__ import annotations

from pvegen.pve.options import load_options

# The keys that each type needs. Only the directory is enabled, so that no server or disk is required.
STORAGES = {
    "dir": 'path = "/var/tmp"\ncontent = ["backup", "images"]',
    "btrfs": 'path = "/srv/btrfs"',
    "lvm": 'vgname = "data"',
    "lvmthin": 'vgname = "data"\nthinpool = "thin"',
    "zfspool": 'pool = "tank"',
    "nfs": 'server = "127.0.0.1"\nexport = "/srv"',
    "cifs": 'server = "127.0.0.1"\nshare = "pve"',
    "iscsi": 'portal = "127.0.0.1"\ntarget = "iqn.2004-05.org.example:disks"',
    "iscsidirect": 'portal = "127.0.0.1"\ntarget = "iqn.2004-05.org.example:disks"',
    "nvmeof": 'portals = ["127.0.0.1", "[::1]:4421"]\nsubsysnqn = "nqn.2014-08.org.example:disks"',
    "zfs": 'portal = "127.0.0.1"\ntarget = "iqn.2004-05.org.example:zfs"\npool = "tank"\nblocksize = "16k"\n'
    'iscsiprovider = "LIO"',
    "esxi": 'server = "127.0.0.1"\nusername = "root"',
}
REALMS = {
    "pve": "",
    "ad": 'domain = "example.org"\nserver1 = "127.0.0.1"\nmode = "ldap"\nbase_dn = "dc=example,dc=org"\nuser_attr = "uid"',
    "ldap": 'server1 = "127.0.0.1"\nmode = "ldap"\nbase_dn = "dc=example,dc=org"\nuser_attr = "uid"',
    "openid": 'issuer_url = "https://sso.example.org"\nclient_id = "pve"',
}


def format_examples(kind: str, object_type: str = "") -> str:
    options = load_options()[kind].items()
    return "".join(f"{key} = {one.example}\n" for key, one in options if not one.types or object_type in one.types)


def format_tables() -> str:
    """Returns the tables for a description of Proxmox VE 9 whose nodes are in 10.0.0.0/24."""
    text = "[datacenter]\n" + format_examples("datacenter")
    for name, keys in STORAGES.items():
        disable = "" if name == "dir" else "disable = true\n"
        text += f'[[storage]]\nid = "{name}"\ntype = "{name}"\n{keys}\n{disable}{format_examples("storage", name)}'
    for name, keys in REALMS.items():
        text += f'[[realm]]\nname = "{name}"\ntype = "{name}"\n{keys}\n{format_examples("realm", name)}'
        if sync := format_examples("sync", name):
            text += f'sync_time = "04:00"\nsync_scope = "both"\n{sync}'
    text += '[[backup]]\nid = "nightly"\nstorage = "dir"\ntime = "02:00"\nkeep_last = 3\n'
    return text + 'mailto = ["anna@example.org", "ben@example.org"]\n' + format_examples("backup")
