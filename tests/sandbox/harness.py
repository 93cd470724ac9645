"""The Sandbox class: one node on which a script runs as root and cannot damage anything outside."""

import functools
import os
import shlex
import signal
import stat
import subprocess
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from types import TracebackType

from sandbox import failure_summary, iso, keys, network

from .base import get_base_root
from .boot_layouts import BOOT_FILES, BOOT_SOURCES
from .holder import Holder
from .inroot import Root
from .machine import Machine
from .once import make_once
from .patience import LONGEST
from .saved import Saved, pack, unpack
from .shells import get_shell_command
from .switch import Switch
from .systems import HERE, build_mock_data, format_unit_file, is_hidden, load_system, write_layer
from .trees import Entry, Tree, read_tree

_DISK = """
mount -t tmpfs -o nodev,mode=755,size="$2" node-disk "$1" &&
mkdir "$1/layer" "$1/upper" "$1/work" "$1/root" "$1/standin" && chmod 755 "$1"/* && echo ready && exec cat >/dev/null
"""
_BOOT = (HERE / "boot.sh").read_text()
_CAPABILITIES = (
    "chown", "dac_override", "dac_read_search", "fowner", "fsetid", "kill", "setgid", "setuid", "setpcap",
    "linux_immutable", "net_bind_service", "net_broadcast", "net_admin", "net_raw", "sys_chroot", "sys_ptrace",
    "sys_admin", "sys_resource", "mknod", "audit_write", "setfcap",
)  # fmt: skip
"""What root may do in a sandbox. It cannot set the clock, load modules, reboot, or access hardware."""


def build_uptime_options() -> list[str]:
    """Returns the options of `unshare` for a time namespace whose boot was over ten minutes ago.

    For that long, a script tolerates a missing time source. An offset needs CAP_SYS_TIME, which mutants lack.
    """
    offset = 601 - int(time.clock_gettime(time.CLOCK_BOOTTIME))
    return ["--time", f"--boottime={offset}"] if offset > 0 else ["--time"]


class Sandbox(Machine):
    """One node with its own root file system, processes, network and host name, and the mocks of its system.

    system: a folder in systems/ ("alt-p8", "pve-9"), or one of its variants ("alt-p11:9.1", "pve-9:iso-lvm").
    nics: {name: addresses with prefix length}. The first NIC's addresses are written to the system's own network
    configuration, which brings them up at boot. An empty list is an unconfigured NIC. The default is eth0, or nic0 and
    nic1 on the ISO variants of pve-9.
    switch: the switch for the NICs. By default the node gets its own, which answers on GATEWAY.
    gateway: the configured default route, or None for no route.
    root_password: root's password. None locks the account.
    sh: the shell that is /bin/sh, as a name in SHELLS or a path.
    settings: {name: text} for the mocks, see tests/mocks/README.md.
    files: {path: text, or (content, mode)}, which override the system's files.
    disk: the size of the file system, in tmpfs notation.
    held: enabled units that the first boot does not start, for tests that do not need them (pve-cluster and pveproxy
    take 0.3 s on alt-p11).
    start: whether to boot immediately with the enabled units.
    real_network: whether ifupdown2 itself sets up the network at the first boot too. By default the sandbox does the
    same in less time.
    saved: the result of `save` on an earlier sandbox of this system. This one gets its disk and boots as it would
    have.
    absent: unused addresses, which are unreachable immediately. A real node would wait for several seconds.
    """

    def __init__(
        self,
        system: str = "alt-p8",
        hostname: str = "pve1",
        nics: Mapping[str, Sequence[str]] | None = None,
        *,
        switch: Switch | None = None,
        gateway: str | None = "10.0.0.1",
        root_password: str | None = None,
        sh: str | None = None,
        settings: Mapping[str, str] | None = None,
        files: Mapping[str, str | bytes | tuple[bytes, int]] | None = None,
        disk: str = "1g",
        held: Sequence[str] = (),
        start: bool = True,
        real_network: bool = False,
        saved: Saved | None = None,
        absent: Sequence[str] = (),
    ) -> None:
        self.system = load_system(system)
        self.hostname = hostname
        nics = nics or self.system.build_default_nics("10.0.0.251/24")
        self.nics = {name: list(addresses) for name, addresses in nics.items()}
        self.gateway = gateway
        self._own_switch = switch is None
        self.switch = switch or Switch(*([f"{gateway}/24"] if gateway else []))
        self._password = root_password
        self._sh = get_shell_path(sh) if sh else self.system.sh
        # On a busy machine, a corosync that is scheduled late must not count as failed.
        token = {"token": f"{0.6 * LONGEST:g}"}
        self._settings = {**token, **self.system.settings, **(settings or {})}
        self._files = files or {}
        self._size = disk
        self._held = held
        self._saved = saved
        self._absent = list(absent)
        self._first_boot = saved is None
        self._real_network = real_network
        self._interfaces_file = "/etc/network/interfaces"
        self._start = start
        self._disk: Holder | None = None
        self._node: Holder | None = None
        self._key: keys.HostKeys | None = None
        self._disk_root: Root

    def __enter__(self) -> "Sandbox":
        try:
            self.open()
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, _t: type[BaseException] | None, _v: BaseException | None, _b: TracebackType | None) -> None:
        self.close(failed=_v is not None)

    def _enter(self) -> list[str]:
        allowed = "".join(f",+{name}" for name in _CAPABILITIES)
        return [*super()._enter(), "setpriv", f"--bounding-set=-all{allowed}"]

    # Lifecycle --------------------------------------------------------------------------------------------------

    def open(self) -> None:
        """Creates the disk with a fresh installation, and boots it unless start is False."""
        if self._own_switch:
            self.switch.open()
        self._box = find_mount_point()
        self._disk = Holder(
            ["unshare", "--mount", "--propagation", "private", "dash", "-c", _DISK, "disk", self._box, self._size]
        )
        self._disk_path = f"/proc/{self._disk.pid}/root{self._box}"
        self._disk_root = Root(self._disk_path)
        failure_summary.register_node(self.hostname, Path(self._disk_path, "upper"))
        self._given = self._saved.files if self._saved else self._build_extra_files()
        write_layer(f"{self._disk_path}/layer", self.system, self._given, sh=self._sh)
        if self._saved:
            unpack(self._disk_path, self._saved.disk)
        else:
            self._write_mock_data()
        if self._start:
            self.boot()

    def close(self, *, failed: bool = False) -> None:
        """Removes the node with its processes, namespaces and disk. failed is true if its test has failed."""
        self.power_off()
        if self._disk is not None:
            failure_summary.unregister_node(Path(self._disk_path, "upper"), failed=failed)
            self._disk_root.close()
            self._disk.close()
            self._disk = None
        if self._key is not None:
            self._key.release()
            self._key = None
        if self._own_switch:
            self.switch.close()

    def boot(self) -> None:
        """Starts the node: an empty /run, a fresh network, then the enabled units in their order."""
        assert self._disk is not None and self._node is None
        words = ["nsenter", "-t", str(self._disk.pid), "-m", "--", "unshare", "-m", "-p", "-n", "-u", "-i", "--fork"]
        words += build_uptime_options()
        words += ["--kill-child", "--propagation", "private", "dash", "-c", _BOOT, "boot", self._box, self.hostname]
        self._node = Holder([*words, str(get_base_root())])
        self.pid = self._node.child()
        self.root = Root(f"/proc/{self.pid}/root")
        self.switch.plug(self.hostname, self.pid, list(self.nics))
        if self._first_boot and self._uses_cached_network():
            self._set_up_cached_network()
        self._first_boot = False
        self._change_unreachable_routes("add", self._absent)
        self.run(["/usr/lib/standin/boot"], timeout=120).check()

    def _change_unreachable_routes(self, change: str, addresses: Sequence[str]) -> None:
        """Adds or deletes unreachable routes for ADDRESSES, in a routing table that no script reads."""
        if lines := [f"route {change} unreachable {address} table local\n" for address in addresses]:
            self.run(["ip", "-batch", "-"], stdin="".join(lines)).check()

    def mark_reachable(self, address: str) -> None:
        """Makes an absent address reachable."""
        if address in self._absent:
            self._absent.remove(address)
            if self._node is not None:
                self._change_unreachable_routes("delete", [address])

    def power_off(self) -> None:
        """Kills all processes of the node at once. The disk is kept."""
        if self._node is not None:
            self.root.close()
            os.kill(self.pid, signal.SIGKILL)
            self._node.close()
            self._node = None
            self.switch.unplug(self.hostname)

    def power_cut(self) -> None:
        """Kills the node without stopping any unit, and boots it."""
        self.power_off()
        self.boot()

    def reboot(self) -> None:
        """Stops the units in order, ends the node, and boots it."""
        self.run(["/usr/lib/standin/shutdown"], timeout=120)
        self.power_off()
        self.boot()

    def save(self) -> Saved:
        """Shuts the node down as a reboot does, and returns the state from which another sandbox can resume."""
        self.run(["/usr/lib/standin/shutdown"], timeout=120)
        self.power_off()
        return Saved(self._given, pack(self._disk_path))

    # The disk -----------------------------------------------------------------------------------------------------------

    def changes(self) -> Tree:
        """Returns all entries that differ from a fresh installation. Removed entries have the kind "gone".

        A directory is omitted if only its contents have changed. The data of the mocks (/var/lib/standin) and
        in-memory file systems (/run, /dev, /etc/pve) are not on the disk.
        """
        found = {path.removeprefix("/upper"): entry for path, entry in read_tree(self._disk_root, ["/upper"]).items()}
        found.pop("")
        return {path: entry for path, entry in found.items() if not self._is_as_installed(path, entry)}

    def _is_as_installed(self, path: str, entry: Entry) -> bool:
        """Returns whether the entry is a directory that is unchanged since the installation."""
        if entry.kind != "directory":
            return False
        before = self._disk_root.lstat(f"/layer{path}")
        if before is None and not is_hidden(path, self.system) and os.path.isdir(f"{get_base_root()}{path}"):
            before = os.lstat(f"{get_base_root()}{path}")
        return before is not None and (stat.S_IMODE(before.st_mode), before.st_uid, before.st_gid) == (
            entry.mode,
            entry.uid,
            entry.gid,
        )

    # Calls and settings of the mocks ------------------------------------------------------------------------------

    def calls(self, program: str | None = None) -> list[list[str]]:
        """Returns the command lines of all mocks, or only of PROGRAM, since the last `forget_calls`, in order."""
        try:
            lines = self._disk_root.read("/standin/calls").decode().splitlines()
        except FileNotFoundError:
            return []
        found = [shlex.split(line) for line in lines]
        return [words for words in found if program is None or words[0] == program]

    def forget_calls(self) -> None:
        self._disk_root.remove("/standin/calls")

    def setting(self, name: str, text: str | None) -> None:
        """Changes a setting of the mocks (tests/mocks/README.md lists the names). None removes it."""
        if text is None:
            self._disk_root.remove(f"/standin/settings/{name}")
        else:
            self._disk_root.write(f"/standin/{name}.new", text.encode())  # a mock may read it right now
            os.rename(f"{self._disk_path}/standin/{name}.new", f"{self._disk_path}/standin/settings/{name}")

    def set_pve_version(self, version: str) -> None:
        """Changes the version of Proxmox VE, as in "7.4-3", both for the mocks and in the package database."""
        self.setting("pve-version", version)
        # ALT's package has a dot in place of the hyphen, and a release of its own.
        script = f"/^pve-manager /{{s/ .*-alt/ {version.replace('-', '.')}-alt/;t;s/ .*/ {version}/}}"
        self.run(["sed", "-i", script, "/var/lib/standin/packages"]).check()

    def set_unit(self, name: str, **keys: str) -> None:
        """Creates a unit or changes an existing one. KEYS are keys of its unit file (ExecStart="false", ...)."""
        own = {key: value for key, value in self.system.units.get(name, {}).items() if key[0].isupper()}
        self.put(f"/usr/lib/systemd/system/{name}.service", format_unit_file(name, {**own, **keys}))

    def fail(self, name: str, *, on: bool = True) -> None:
        """Switches an injected failure on or off (tests/mocks/README.md lists the names)."""
        if on:
            self._disk_root.write(f"/standin/fail/{name}", b"")
        else:
            self._disk_root.remove(f"/standin/fail/{name}")

    def fill_disk(self, free: int = 0) -> None:
        """Leaves FREE bytes (a multiple of 4096) on the disk. Writing more fails with ENOSPC."""
        used = os.statvfs(self._disk_path)
        size = (used.f_blocks - used.f_bfree) * used.f_frsize + free
        self._remount(f"remount,size={size}")

    def empty_disk(self) -> None:
        """Undoes fill_disk."""
        self._remount(f"remount,size={self._size}")

    def _remount(self, options: str) -> None:
        assert self._disk is not None
        words = ["nsenter", "-t", str(self._disk.pid), "-m", "mount", "-o", options, self._box]
        subprocess.run(words, check=True, capture_output=True)

    # A first boot with ifupdown2 takes half a second, so it runs only once for each configuration --------------------

    def _uses_cached_network(self) -> bool:
        own = self._interfaces_file in self._files or self._real_network
        return self.system.network == "ifupdown2" and not own

    def _get_network_state(self) -> dict[str, tuple[bytes, int]]:
        """Returns {path: (content, mode)} of the files that a real boot with this configuration writes."""
        text = network.build_files(self)[self._interfaces_file]
        state = make_once(f"network of {self.system.name}: {text}", self._boot_real_network)
        if any(path.startswith(BOOT_SOURCES) for path in self._files):
            return {path: file for path, file in state.items() if not path.startswith(BOOT_FILES)}
        return state

    def _boot_real_network(self) -> dict[str, tuple[bytes, int]]:
        others = [name for name in self.system.units if name != "networking"]
        with Sandbox(self.system.name, nics=self.nics, gateway=self.gateway, held=others, real_network=True) as first:
            return {
                path: (entry.content, entry.mode)
                for path, entry in first.changes().items()
                if isinstance(entry.content, bytes)
            }

    def _set_up_cached_network(self) -> None:
        """Sets up the interfaces as ifupdown2 does; the networking unit then has nothing to do."""
        self.run(network.build_boot_script(self)).check()
        self.root.write("/run/network/ifstatelock", b"")
        self.root.write("/run/standin/network-is-up", b"")
        if self.gateway and "resolvconf" in self.system.mocks:
            servers = f"search localdomain\nnameserver {self.gateway}\n"
            self.root.write("/run/resolvconf/interfaces/vmbr0.inet", servers.encode())

    # Creation ---------------------------------------------------------------------------------------------------

    def _build_extra_files(self) -> dict[str, tuple[bytes, int]]:
        """Returns the files that depend on the options of this node."""
        self._key = keys.take()
        extra = {
            "/etc/hostname": (f"{self.hostname}\n".encode(), 0o644),
            "/etc/machine-id": (f"{os.urandom(16).hex()}\n".encode(), 0o444),
            "/etc/shadow": (_format_shadow(self._password), 0o640),
        }
        if self.system.hosts:
            extra["/etc/hosts"] = (self._format_hosts().encode(), 0o644)
        extra |= {path: (text.encode(), 0o644) for path, text in network.build_files(self).items()}
        if self.system.nics == iso.PINNED_NICS:
            links = iso.build_link_files(self.hostname, self.nics)
            extra |= {path: (text.encode(), 0o644) for path, text in links.items()}
        extra |= {f"{self.system.settings['ssh-dir']}/{name}": file for name, file in self._key.files.items()}
        for path, content in self._files.items():
            plain = content.encode() if isinstance(content, str) else content
            extra[path] = plain if isinstance(plain, tuple) else (plain, self.system.modes.get(path, 0o644))
        if self._uses_cached_network():
            extra |= self._get_network_state()
        return extra

    def _format_hosts(self) -> str:
        """Returns /etc/hosts as the installer writes it."""
        first = next((address for addresses in self.nics.values() for address in addresses), "10.0.0.251/24")
        return self.system.hosts.format(name=self.hostname, address=first.partition("/")[0])

    def _write_mock_data(self) -> None:
        root = self._disk_root
        for path, text in build_mock_data(self.system, self._settings, self._held).items():
            root.write(f"/standin/{path}", text.encode())
        for name in ("settings", "fail"):
            root.mkdir(f"/standin/{name}")
        sysv = f"{self._disk_path}/layer/var/lib/standin/sysv"
        if os.path.isdir(sysv):
            os.rename(sysv, f"{self._disk_path}/standin/sysv")


def get_shell_path(name: str) -> str:
    """Returns the link target of /bin/sh for a shell name. This works only for shells that need no arguments."""
    return name if name.startswith("/") else get_shell_command(name)[0]


def find_mount_point() -> str:
    """Returns an existing directory for mounting a disk in a private namespace. It holds neither the tests nor the
    base root.
    """
    for directory in ("/mnt", "/media", "/srv", "/opt"):
        if os.path.isdir(directory) and not any(path.is_relative_to(directory) for path in (HERE, get_base_root())):
            return directory
    raise RuntimeError("no directory to mount a sandbox on: /mnt, /media, /srv, /opt are all missing")


def _format_shadow(password: str | None) -> bytes:
    """Returns /etc/shadow of the base root with this password for root."""
    secret = "*" if password is None else hash_password(password)
    with open(get_base_root() / "etc/shadow") as file:
        rest = [line for line in file if not line.startswith("root:")]
    return "".join([f"root:{secret}:17000:0:99999:7:::\n", *rest]).encode()


@functools.cache
def hash_password(password: str) -> str:
    """Returns the password hash for /etc/shadow."""
    words = ["openssl", "passwd", "-5", "-stdin"]
    return subprocess.run(words, input=password, capture_output=True, text=True, check=True).stdout.strip()
