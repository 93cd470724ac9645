"""Provides the nodes on which an entry is applied, with everything that the entry takes for granted."""

from __future__ import annotations

import functools
import hashlib
import re
import shutil
import tempfile
import tomllib
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from helpers import workstation
from helpers.company_ca import get_certificates
from helpers.medium_support import DEBIAN_KEYRING, PROXMOX_KEYRING, create_key, publish
from helpers.subscription_support import KEY as SUBSCRIPTION_KEY
from helpers.subscription_support import SANDBOX_PROGRAMS, install_shop
from sandbox import Sandbox, Saved, Switch, make_once
from sandbox.iso import install_sudo
from sandbox.waiting import wait_until

from pvegen.node_output.secret_kinds import get_secret_kind, list_requested_secrets
from pvegen.pve.storage import TYPES
from pvegen.reference.tables import EXAMPLES
from pvegen.shell.digest import insert_script_digest
from scripts import support
from scripts.ceph_support import install_ceph
from scripts.disks_support import install_mock_disks
from scripts.firewall_support import ON_TRIAL
from scripts.nodes import GATEWAY, Nodes, get_root_key
from scripts.plan_support import PLAN, make_plan
from scripts.qdevice_support import install_qdevice

from .entries import Entry, Table, format_description

SECRET = "[mail.example.org]:587 pve@example.org:correct-horse-battery"
DOWNLOAD = "/srv/download.iso"
_SERVERS = (GATEWAY, "10.0.0.8", "10.0.0.9", "10.0.0.20", "10.0.0.254", "10.10.20.254")
_KERNEL_PATHS = {
    "/proc/modules": "/run/kernel/modules",
    "s|^|/proc/sys/|": "s|^|/run/kernel/sys/|",
    "/proc/spl/kstat/zfs/": "/run/kernel/",
    "/sys/module/zfs/parameters/": "/run/kernel/",
}
_REPOSITORIES = (
    ("debian/pve", "trixie", "pve-no-subscription"),
    ("debian/ceph-squid", "trixie", "no-subscription"),
    ("debian/ceph-tentacle", "trixie", "no-subscription"),
    ("debian", "trixie", "main"),
    ("debian", "trixie-updates", "main"),
    ("debian", "trixie-security", "main"),
    ("debian", "stable", "main"),
)
# The real update-ca-certificates is slow with all of Debian's CAs, and writes no bundle without any.
_SMALL_TRUST_STORE = """set -e
mkdir -p /usr/local/share/ca-certificates
rm -f /etc/ssl/certs/*
cd /usr/share/ca-certificates
ls mozilla/*.crt | head -n 1 >/etc/ca-certificates.conf
update-ca-certificates
"""
_SECRET_OPTIONS = {
    "line": ["--password-fd", "0"],
    "file": ["--data-file", "/run/secret"],
    "token": ["--token-file", "/run/token"],
}
_DISK = re.compile(r'/dev/disk/by-id/[^"]+')
# Like the real postmap, this mock fails for a missing source, and otherwise replaces the table.
_POSTMAP = '#!/bin/sh\n[ -f "$1" ] || { echo "postmap: fatal: open $1" >&2; exit 1; }\numask 077\ncat "$1" >"$1.db"\n'
_MODPROBE = """#!/bin/sh
case $1 in
    -n) grep -q "^$3 " /run/kernel/modules || echo "insmod $3.ko" ;;
    -*) ;;
    *) echo "$1 1 0" >>/run/kernel/modules ;;
esac
"""


class Site(Nodes):
    """Nodes as the ISO installs them, with the NICs that the manual's examples name."""

    def _build_nics(self, address: str) -> dict[str, list[str]]:
        return {"eno1": [address], "eno2": [], "eno3": [], "eno4": []}

    def rebuild(self, text: str) -> None:
        """Makes the scripts read the kernel's state in /run/kernel, instead of the test machine's."""
        super().rebuild(text)
        for name, box in self.node.items():
            script = self.scripts[name]
            for real, mock in _KERNEL_PATHS.items():
                script = script.replace(real, mock)
            box.put(f"/root/{name}.sh", insert_script_digest(script))

    def add_entry(self, description: Table) -> list[str]:
        """Applies a description, gives the requested secrets, and returns the tasks that are left."""
        self._build(description)
        output = self._apply_everywhere()
        for name in dict.fromkeys(list_requested_secrets(output)):
            self._give_secret(name)
        if " - firewall # TODO" in output:
            self._apply_on_trial("--only", "firewall")
        if _list_tasks(output):
            output = self._apply_everywhere()
        return _list_tasks(output)

    def delete_entry(self, description: Table) -> list[str]:
        """Applies a description through confirmed plans, and returns the IDs of the failures of verify."""
        self._build(description)
        for name, box in self.node.items():
            if "\nmark on-trial\n" in make_plan(box, path=f"/root/{name}.sh"):
                self._apply_on_trial("--plan", PLAN)
            else:
                self.apply(name, "--plan", PLAN).expect(0)
            self.wait_for_replication()
        return [fault for name in self.node for fault in self.verify(name).failure_ids]

    def _build(self, description: Table) -> None:
        """Installs the scripts. Where the nodes trust each other by key, it first pastes in their keys."""
        if description.get("ssh", {}).get("trust") == "keys":
            nodes = [
                node | tomllib.loads(self[node["name"]].run(f"sh /root/{node['name']}.sh keys").check().stdout)
                for node in description["node"]
            ]
            description = description | {"node": nodes}
        self.rebuild(_fill_placeholders(format_description(description)))

    def _apply_everywhere(self) -> str:
        return "".join(self.apply(name).expect(0).stdout for name in self.node)

    def _apply_on_trial(self, *options: str) -> None:
        """Runs apply on a terminal, and confirms its firewall from a new login."""
        with ThreadPoolExecutor() as pool:
            running = pool.submit(self.apply, "pve1", *options, answers={})
            self["pve1"].run(ON_TRIAL, timeout=120).check()
            self.call("pve1", "confirm").expect(0)
            running.result().expect(0)

    def _give_secret(self, name: str) -> None:
        form = get_secret_kind(name).form
        value = {"subscription": SUBSCRIPTION_KEY, "acme": "KEY=correct-horse"}.get(name.partition("/")[0], SECRET)
        self["pve1"].put("/run/secret", f"{value}\n", 0o600)
        options = _SECRET_OPTIONS[form]
        self.call("pve1", "secret", name, *options, stdin=f"{value}\n").expect(0)


@contextmanager
def provide_sources(entry: Entry, folder: Path) -> Iterator[None]:
    """Writes the entry's source files into the folder, and lets descriptions read them."""
    _write_sources(entry, folder)
    support.use_source_folder(folder)
    try:
        yield
    finally:
        support.use_source_folder(None)


@contextmanager
def open_site(entry: Entry, folder: Path) -> Iterator[Site]:
    """Yields nodes that have applied the description without the entry. The folder gets its source files."""
    count = len(entry.describe_before()["node"])
    text = format_description(Entry("", "", nodes=count).describe_before())
    with provide_sources(entry, folder):
        saved = make_once(f"round trip of {text}", lambda: _set_up(text))
        with _create_site(text, saved) as site:
            if count > 1:
                site.agree()
            for box in site.node.values():
                _prepare_node(box, entry)
            if entry.context:
                site.add_entry(entry.describe_before())
            yield site


def is_valid_description(description: Table) -> bool:
    """Returns whether the description has no errors. It needs provide_sources."""
    try:
        support.load_view(_fill_placeholders(format_description(description)))
    except AssertionError:
        return False
    return True


def _list_tasks(output: str) -> list[str]:
    """Returns the tasks that apply has left, except a reboot."""
    return re.findall(r"(?m)^    not ok \d+ - (.*)", re.sub(r"# id: kernel\.reboot\|.*\n.*", "", output))


def _create_site(text: str, saved: dict[str, Saved] | None = None) -> Site:
    switch = Switch(*(f"{address}/24" for address in _SERVERS))
    return Site(text, system="pve-9:iso-lvm", switch=switch, saved=saved)


def _set_up(text: str) -> dict[str, Saved]:
    with _create_site(text) as site:
        for box in site.node.values():
            install_sudo(box)
        if len(site.node) > 1:
            site.form()
        else:
            site.apply("pve1").expect(0)
        return site.save()


def _fill_placeholders(text: str) -> str:
    """Fills in a key and a CA, and lets each download come from a file on the node."""
    text = text.replace("YOUR_PUBLIC_KEY", get_root_key("workstation", 2048)[1].strip())
    text = text.replace("YOUR_CA", get_certificates(GATEWAY).authority.replace("\n", "\\n"))
    text = re.sub(r"https://(downloads|images)\.example\.org/[^\"]*", f"file://{DOWNLOAD}", text)
    return re.sub(r'(?<=sha256 = ")\w+', hashlib.sha256(DOWNLOAD.encode()).hexdigest(), text)


def _write_sources(entry: Entry, folder: Path) -> None:
    shutil.copytree(support.ROOT / EXAMPLES, folder, dirs_exist_ok=True)
    sources = {path: text.encode() for path, text in entry.files.items()}
    sources |= {path: create_key("debian")[0] for path in re.findall(r'"([^"]+\.(?:asc|gpg))"', entry.text)}
    for path, content in sources.items():
        (folder / path).parent.mkdir(exist_ok=True)
        (folder / path).write_bytes(content)


def _prepare_node(box: Sandbox, entry: Entry) -> None:
    description = entry.describe_after()
    box.put(DOWNLOAD, DOWNLOAD)
    box.put("/usr/sbin/postmap", _POSTMAP, 0o755)
    box.put("/usr/sbin/modprobe", _MODPROBE, 0o755)
    box.put("/run/kernel/modules", "")
    box.put("/run/kernel/sys/vm/swappiness", "60\n")
    box.put("/run/kernel/arcstats", f"c_min 4 {2 << 30}\nc_max 4 {8 << 30}\nmemory_all_bytes 4 {64 << 30}\n")
    box.put("/usr/share/perl5/PVE/APLInfo.pm", "# http://download.example.org/images\n1;\n")
    _add_packages_and_units(box, description)
    _add_storage_clients(box, description)
    disks = list(dict.fromkeys(_DISK.findall(format_description(description))))
    if "ceph" in description:
        install_ceph(box, *disks)
    elif disks or "dataset" in description:
        _add_disks(box, disks)
    if description.get("packages", {}).keys() - {"install"}:
        _serve_repositories(box)
    if "YOUR_CA" in entry.text:
        box.run(_SMALL_TRUST_STORE).check()
    if "qdevice" in description:
        install_qdevice(box)
    if description["cluster"].get("subscription"):
        _add_subscription_shop(box)
    box.run(f"set -e\n{entry.prepare}").check()
    # verify doubts a daemon that is older than its modules.
    box.run("systemctl restart pvedaemon").check()


def _add_packages_and_units(box: Sandbox, description: Table) -> None:
    """Installs the described packages beforehand, because there is no package server, and adds the named units."""
    installed = "/var/lib/standin/packages"
    packages = description.get("packages", {}).get("install", [])
    box.put(installed, box.read(installed) + "".join(f"{name} 1.0\n" for name in packages))
    files = description.get("file", [])
    units = {service["name"] for service in description.get("service", [])}
    units |= {file[key] for file in files for key in ("reload", "restart") if key in file}
    for unit in units - {Path(file["path"]).stem for file in files if file["path"].endswith(".service")}:
        name = unit if "." in unit else f"{unit}.service"
        box.put(f"/usr/lib/systemd/system/{name}", "[Install]\nWantedBy=multi-user.target\n")


def _serve_repositories(box: Sandbox) -> None:
    """Serves empty repositories as download.example.org, on the node's loopback interface."""
    for path, content in _build_repositories().items():
        box.put(f"/srv/www/{path}", content)
    for keyring in (DEBIAN_KEYRING, PROXMOX_KEYRING):
        box.put(f"/{keyring}", create_key("debian")[0])
    box.put("/etc/apt/apt.conf.d/no-retries", 'Acquire::Retries "0";\n')
    box.run("echo '127.0.0.1 download.example.org' >>/etc/hosts").check()
    box.run("setsid python3 -m http.server -b 127.0.0.1 -d /srv/www 80 </dev/null >/dev/null 2>&1 &").check()
    wait_until(lambda: box.run("ss -Hltn sport = 80").stdout, "the repositories are served")


@functools.cache
def _build_repositories() -> dict[str, bytes]:
    with tempfile.TemporaryDirectory() as top:
        for folder, suite, component in _REPOSITORIES:
            publish(Path(top, folder), suite, component, "debian", ["any 1"])
        return workstation.read_tree(Path(top))


def _add_storage_clients(box: Sandbox, description: Table) -> None:
    for storage in description.get("storage", []):
        if tool := TYPES[storage["type"]].tool:
            box.put(str(Path("/usr/sbin", tool[0])), "#!/bin/sh\n", 0o755)
        if storage["type"] == "nfs":
            box.run(f"mount --mkdir -t tmpfs nfs /mnt/pve/{storage['id']}").check()


def _add_disks(box: Sandbox, paths: list[str]) -> None:
    letters = "abcdefghijklmnop"[: len(paths)]
    install_mock_disks(box, letters)
    for letter, path in zip(letters, paths, strict=True):
        box.run(["ln", "-s", f"../../sd{letter}", path]).check()


def _add_subscription_shop(box: Sandbox) -> None:
    install_shop(box)
    for path, text in SANDBOX_PROGRAMS.items():
        box.put(path, text, 0o755)
