"""Generates sequences of descriptions from a seed, and reads the state that they can change."""

from __future__ import annotations

import base64
import hashlib
import json
import random
from dataclasses import dataclass

from sandbox import Sandbox

from .files.test_host_files import HEAD, format_file

UNIT = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart={0}\nExecReload={0}\n[Install]\nWantedBy=multi-user.target\n"
UNITS = "daemon spare blocked own"
SYSCTLS = ("net.core.somaxconn", "net.ipv4.tcp_fin_timeout")
"""These belong to the sandbox's network namespace."""
FIRST_FILES = {
    "/etc/hosts": "127.0.0.1 localhost\n10.0.0.251 pve1.example.org pve1\n",
    "/etc/site/daemon.conf": "first\n",
    "/etc/site/shared.conf": "# The settings\nlimit=1\n#port: 22\nlimit6 = 1\n",
    "/etc/site/displaced": "first\n",
    "/etc/site/map": "key = first\n",
    "/srv/data/present": "first\n",
    "/usr/lib/systemd/system/daemon.service": UNIT.format("/bin/cp /etc/site/daemon.conf /run/daemon.loaded"),
    "/usr/lib/systemd/system/spare.service": UNIT.format("/bin/true"),
    "/usr/lib/systemd/system/blocked.service": UNIT.format("/bin/true"),
}
COMMANDED_FILE = "/etc/site/map"
PRODUCTS = ("/var/tmp/map.db", "/var/tmp/map.cdb")
"""What the commands of that file produce. An undo leaves them, so they are not watched."""
WATCHED_FOLDERS = (
    "/boot/grub/grub.cfg",
    "/etc/default/grub.d",
    "/etc/modprobe.d",
    "/etc/site",
    "/etc/sysctl.d",
    "/etc/apt/apt.conf.d",
    "/etc/systemd/system/own.service",
    "/opt",
    "/srv",
)


def make_key(name: str) -> str:
    """Returns a well-formed public key with this comment."""
    blob = b"\0\0\0\x0bssh-ed25519\0\0\0\x20" + hashlib.sha256(name.encode()).digest()
    return f"ssh-ed25519 {base64.b64encode(blob).decode()} {name}"


FIRST_ACCESS = f"""
useradd -m -s /bin/sh -p '*' -G adm olga
install -d -m 700 -o olga /home/olga/.ssh
echo '{make_key("desktop")}' >/home/olga/.ssh/authorized_keys
chown olga /home/olga/.ssh/authorized_keys
echo '{make_key("desktop")}' >>/etc/pve/priv/authorized_keys
"""
"""Gives access that descriptions may take over."""


def _vary_file(path: str, **keys: str) -> list[str]:
    return [
        format_file(path, content=content, mode=mode, secret=False, **keys)
        for content in ("first\n", "second\n", "no final newline")
        for mode in ("0644", "0600")
    ]


def _vary_kind(path: str, **keys: str) -> list[str]:
    kinds: list[dict[str, str | bool]] = [{"link": "map"}, {"link": "/opt"}, {"absent": True}, {"content": "first\n"}]
    return [format_file(path, **kind, **keys) for kind in kinds]


def _vary_lines(path: str) -> list[str]:
    """Returns entries that replace, uncomment and append lines."""
    allow, deny = '"sshd: 10." = "sshd: 10."\n', '"ALL:" = "ALL: ALL"\n'
    tables = (
        f'limit = "limit = 2"\n{deny}',
        f'"limit =" = "limit = 3"\n"#port" = "port: 2"\n{allow}{deny}',
        f'limit = "limit=1"\n{allow}',
    )
    return [f"{format_file(path)}[file.lines]\n{table}" for table in tables]


def _vary_command(path: str) -> list[str]:
    """Returns entries whose command, if they have one, copies the file to one of the PRODUCTS."""
    commands = ["", *(f"run = {json.dumps(['cp', path, product])}\n" for product in PRODUCTS)]
    return [format_file(path, content=f"key = {word}\n") + run for word in ("first", "second") for run in commands]


def _vary_directory(path: str) -> list[str]:
    return [format_file(path, directory=True, mode=mode) for mode in ("0755", "0700")]


def _vary_service(name: str, *states: str) -> list[str]:
    return [f'[[service]]\nname = "{name}"\nstate = "{state}"\n' for state in states]


_OWN_UNIT_FILE = format_file("/etc/systemd/system/own.service", content=UNIT.format("/bin/true"))
# The forms that each entry can have. Some of them are already satisfied in the node's first state.
_ENTRY_FORMS = [
    _vary_file("/etc/site/daemon.conf", reload="daemon"),
    _vary_file("/etc/site/added.conf", restart="daemon"),
    _vary_file("/opt/tool/etc/tool.conf"),
    _vary_file("/srv/data/present"),
    [format_file("/etc/apt/apt.conf.d/80site", content=f'Acquire::Retries "{count}";\n') for count in (1, 2)],
    _vary_lines("/etc/site/shared.conf"),
    _vary_kind("/etc/site/displaced", restart="daemon"),
    _vary_kind("/srv/new"),
    _vary_command(COMMANDED_FILE),
    _vary_directory("/srv/data"),
    _vary_directory("/srv/empty"),
    _vary_service("daemon", "running", "stopped", "masked"),
    _vary_service("spare", "running", "stopped", "masked"),
    _vary_service("blocked", "running", "masked"),
    [_OWN_UNIT_FILE + service for service in _vary_service("own", "running", "stopped")],
]


@dataclass(frozen=True)
class Description:
    """The text of a description, and the access that it grants, in the form of `read_access`."""

    text: str
    access: frozenset[str]


def generate_sequence(seed: int) -> list[Description]:
    """Returns three descriptions, between which entries are added, changed, kept and deleted.

    To save time, a sequence has either [kernel] or cluster-wide objects, and every third has neither.
    """
    chance = random.Random(seed)
    generate_more = (_generate_objects, lambda _: "", _generate_kernel)[seed % 3]
    entries = [""] * len(_ENTRY_FORMS)
    sequence = []
    for _ in range(3):
        entries = [
            chance.choice([old, "", chance.choice(forms), chance.choice(forms)])
            for old, forms in zip(entries, _ENTRY_FORMS, strict=True)
        ]
        settings = "".join(f'"{key}" = {chance.choice([30, 60])}\n' for key in _pick_some(chance, *SYSCTLS))
        access_tables, access = _generate_access(chance)
        tables = "".join(entries) + (f"[sysctl]\n{settings}" if settings else "") + access_tables
        tables += generate_more(chance)
        sequence.append(Description(HEAD.format(target="pve-9") + tables, frozenset(access)))
    return sequence


def _generate_access(chance: random.Random) -> tuple[str, set[str]]:
    """Returns the tables for root's keys and for accounts, and the access that they grant."""
    root_keys = _pick_some(chance, "desktop", "laptop")
    tables = f"[ssh]\nroot_keys = {json.dumps([make_key(name) for name in root_keys])}\n" if root_keys else ""
    access = {f"root key {name}" for name in root_keys}
    for account in _pick_some(chance, "olga", "paul"):
        keys, groups = _pick_some(chance, "desktop", "laptop"), _pick_some(chance, "adm", "staff")
        tables += f'[[account]]\nname = "{account}"\nneeds_password = false\ngroups = {json.dumps(groups)}\n'
        tables += f"keys = {json.dumps([make_key(name) for name in keys])}\n"
        access |= {f"{account} key {name}" for name in keys} | {f"{account} group {name}" for name in groups}
    return tables, access


def _generate_kernel(chance: random.Random) -> str:
    """Returns the table [kernel]. The node's first command line has "quiet"."""
    keys = {
        "parameters": _pick_some(chance, chance.choice(["iommu=pt", "iommu=soft"]), "quiet"),
        "blacklist": _pick_some(chance, "nouveau", "pcspkr"),
    }
    lines = "".join(f"{key} = {json.dumps(values)}\n" for key, values in keys.items() if values)
    return f"[kernel]\n{lines}" if lines else ""


def _generate_objects(chance: random.Random) -> str:
    """Returns groups, users and permissions. They are exclusive, because deleted ones would stay otherwise."""
    groups = _pick_some(chance, "dev", "ops")
    tables = '[exclusive]\ntables = ["acl", "user", "group"]\n'
    for group in groups:
        role = chance.choice(["PVEAuditor", "PVEVMUser"])
        tables += f'[[group]]\nname = "{group}"\n[[acl]]\npath = "/vms"\ngroups = ["{group}"]\nroles = ["{role}"]\n'
    for user in _pick_some(chance, "udo@pve", "uta@pve"):
        memberships = json.dumps(_pick_some(chance, *groups))
        tables += f'[[user]]\nname = "{user}"\nneeds_password = false\ngroups = {memberships}\n'
    return tables


def _pick_some(chance: random.Random, *names: str) -> list[str]:
    return [name for name in names if chance.random() < 0.6]


def read_access(box: Sandbox) -> set[str]:
    """Returns "OWNER key COMMENT" and "OWNER group NAME" for the keys and groups of root and the test's accounts."""
    commands = """
        awk 'NF { print "root key", $3 }' /etc/pve/priv/authorized_keys
        for name in olga paul; do
            awk -v name=$name 'NF { print name, "key", $3 }' /home/$name/.ssh/authorized_keys
            for group in $(id -G -n $name); do [ $group = $name ] || echo "$name group $group"; done
        done
    """
    return set(box.run(commands).stdout.splitlines())


def read_settings(box: Sandbox) -> dict[str, str]:
    """Returns the state of the files, units and sysctl keys, and the configuration that the daemon has loaded."""
    commands = f"""
        for unit in {UNITS}; do echo "$unit=$(systemctl is-enabled $unit) $(systemctl is-active $unit)"; done
        for key in {" ".join(SYSCTLS)}; do echo "$key=$(cat "/proc/sys/$(echo $key | tr . /)")"; done
        if systemctl is-active --quiet daemon; then echo "loaded=$(cat /run/daemon.loaded)"; fi
    """
    facts = dict(line.split("=", 1) for line in box.run(commands).stdout.splitlines())
    return facts | {path: repr(entry) for path, entry in box.tree(*WATCHED_FOLDERS).items()}


def read_objects(box: Sandbox) -> set[str]:
    """Returns the cluster's users, groups and permissions, which a rollback leaves unchanged. Root is implied."""
    return set(box.run("grep -s -v -e '^user:root@pam:' /etc/pve/user.cfg").stdout.split())


def finish_boot(box: Sandbox) -> None:
    """Does the parts of a boot that a sandbox lacks: it starts the enabled units, and applies the sysctl file."""
    box.run(f"""
        for unit in {UNITS}; do [ "$(systemctl is-enabled $unit)" != enabled ] || systemctl start $unit; done
        grep -s '^net' /etc/sysctl.d/zz-pvegen.conf |
            while read -r key _ value; do echo "$value" >"/proc/sys/$(echo "$key" | tr . /)"; done
    """).check()
