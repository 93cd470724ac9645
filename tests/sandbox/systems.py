"""Loads the systems that a sandbox can simulate from the folders in systems/, and writes them as a file layer.

``systems/NAME/system.toml`` has the settings, ``root/`` the files of a fresh installation, and ``units.toml`` the
units. ``packages`` has a line "name version-release" for each installed package. ``owned`` has a line "path package"
for each configuration file that rpm assigns to a package. `read_definition` resolves inheritance between systems.
"""

import functools
import hashlib
import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from . import iso, real_etcnet
from .base import get_base_root
from .once import make_once
from .system_definitions import SYSTEMS, read_definition

HERE = Path(__file__).parent
MOCKS = HERE.parent / "mocks"
UNPACKED = HERE.parents[1] / ".debian"
"""Debian packages that are unpacked, not installed, each in a folder of its name (.ci/install does it)."""

# Directories of the base root that are empty in every node: data, units, and the certificate authorities, all of which
# openssl would read at each start.
OPAQUE = (
    "/boot", "/home", "/media", "/mnt", "/opt", "/root", "/srv", "/tmp", "/var/tmp", "/var/log", "/var/spool/cron",
    "/usr/local", "/usr/lib/systemd/system", "/etc/systemd/system", "/etc/init.d", "/etc/network/interfaces.d",
    "/etc/ssl/certs", "/etc/ssl/private", "/var/lib/standin",
)  # fmt: skip
# Other top-level entries are hidden: in the virtual machine, the base root also has the tests.
TOP_LEVEL = re.compile(r"bin|boot|dev|etc|home|lib\w*|media|mnt|opt|proc|root|run|sbin|srv|sys|tmp|usr|var")
# Keys of a unit file that belong in [Service].
SERVICE = re.compile(
    r"Exec|Type$|RemainAfterExit|PIDFile|Restart|KillMode|Timeout|Environment|RuntimeDirectory|PrivateTmp|Standard"
)
MODES = {"/root": 0o700, "/tmp": 0o1777, "/var/tmp": 0o1777, "/var/lib/standin": 0o755}


@dataclass(frozen=True)
class System:
    """One system, as its folder defines it.

    hosts: the template of /etc/hosts, with {name} and {address}, if that file depends on the node.
    borrowed: {path: file of an unpacked Debian package}, for programs that conflict with installed ones.
    moved: {directory: the one that Debian has instead}, for packages that the system installs elsewhere.
    generated: {path: (content, mode)} of the files that have no source file.
    nics: the names of a node's NICs, unless a test names its own.
    """

    name: str
    folder: Path
    sh: str
    mocks: tuple[str, ...]
    settings: Mapping[str, str]
    opaque: tuple[str, ...]
    absent: tuple[str, ...]
    links: Mapping[str, str]
    modes: Mapping[str, int]
    network: str
    hosts: str
    own_files: Mapping[str, Path]
    borrowed: Mapping[str, Path]
    moved: Mapping[str, str]
    units: Mapping[str, Mapping[str, object]]
    packages: str
    owned: Mapping[str, str]
    generated: Mapping[str, tuple[bytes, int]] = field(default_factory=dict)
    nics: tuple[str, ...] = ("eth0",)

    def build_default_nics(self, address: str) -> dict[str, list[str]]:
        """Returns {name: addresses} of the NICs of a node that was installed on the first one."""
        return {name: [] for name in self.nics} | {self.nics[0]: [address]}

    @functools.cached_property
    def files(self) -> dict[str, tuple[bytes, int]]:
        """{path: (content, mode)} of the mocks, their compiled modules, root/ and `generated`. The last one counts."""
        found: dict[str, tuple[bytes, int]] = {}
        for top in (MOCKS / name for name in self.mocks):
            for file in sorted(p for p in top.rglob("*") if p.is_file() and "__pycache__" not in p.parts):
                found["/" + str(file.relative_to(top))] = self._read_file(file)
        for path, file in {**self.own_files, **self.borrowed}.items():
            found[path] = self._read_file(file, path)
        found |= self.generated
        return found | make_once(f"compiled for {self.name}", lambda: compile_modules(found))

    def _read_file(self, file: Path, path: str = "") -> tuple[bytes, int]:
        """Returns the content and mode of FILE when it is installed at PATH."""
        mode = 0o755 if file.stat().st_mode & 0o100 else 0o644
        return file.read_bytes(), self.modes.get(path, mode)


def compile_modules(files: Mapping[str, tuple[bytes, int]]) -> dict[str, tuple[bytes, int]]:
    """Returns {path: (content, mode)} of the bytecode for the modules in FILES, so that nodes need not compile them."""
    modules = {path: text for path, (text, _) in files.items() if path.endswith(".py")}
    with tempfile.TemporaryDirectory() as top:
        for path, text in modules.items():
            Path(top + path).parent.mkdir(parents=True, exist_ok=True)
            Path(top + path).write_bytes(text)
        # The bytecode stays valid regardless of the modules' timestamps.
        words = ["-q", "--invalidation-mode", "unchecked-hash", "-s", top, "-p", "/", top]
        subprocess.run(["/usr/bin/python3", "-ISm", "compileall", *words], check=True)
        return {str(file).removeprefix(top): (file.read_bytes(), 0o644) for file in Path(top).rglob("*.pyc")}


@functools.cache
def load_system(name: str) -> System:
    """Reads the system NAME or NAME:VARIANT. Raises FileNotFoundError or KeyError if there is none."""
    base, _, variant = name.partition(":")
    if variant in iso.VARIANTS:
        return iso.add_iso_layout(load_system(f"{base}:iso"), variant)
    found = read_definition(base)
    data = found.data
    changes = data["variant"][variant] if variant else {}
    system = System(
        name=name,
        folder=SYSTEMS / base,
        sh=data["sh"],
        mocks=tuple(data["mocks"]),
        settings={**data.get("settings", {}), **changes.get("settings", {})},
        opaque=tuple(data.get("opaque", ())),
        absent=tuple(data.get("absent", ())),
        links=data.get("links", {}),
        modes={path: int(mode, 8) for path, mode in data.get("modes", {}).items()},
        network=data["network"],
        hosts=changes.get("hosts", data.get("hosts", "")),
        own_files=found.files,
        borrowed={path: UNPACKED / file for path, file in data.get("borrowed", {}).items()},
        moved=data.get("moved", {}),
        units=found.units,
        owned=found.owned,
        packages="".join(f"{n} {v}\n" for n, v in {**found.packages, **changes.get("packages", {})}.items()),
    )
    return _use_real_etcnet(system) if real_etcnet.is_real() and real_etcnet.MOCK in system.mocks else system


def _use_real_etcnet(system: System) -> System:
    """Returns SYSTEM with the installed etcnet and its default configuration in place of the mock."""
    own = {path: file for path, file in system.own_files.items() if not path.startswith("/etc/net/scripts/")}
    return replace(
        system,
        mocks=tuple(name for name in system.mocks if name != real_etcnet.MOCK),
        own_files=own | real_etcnet.list_files(),
        links={**system.links, **real_etcnet.LINKS},
        units={**system.units, "network": {**system.units["network"], **real_etcnet.UNIT}},
    )


def format_unit_file(name: str, unit: Mapping[str, object]) -> str:
    """Returns the unit file of NAME, with each key in its systemd section."""
    headings: dict[str, list[str]] = {"Unit": [], "Service": [], "Install": []}
    install = {"WantedBy", "Alias"}
    for key, value in {"Description": name, **unit}.items():
        heading = "Service" if SERVICE.match(key) else "Install" if key in install else "Unit"
        headings[heading].append(f"{key}={value}")
    parts = ["\n".join([f"[{heading}]", *lines]) for heading, lines in headings.items() if lines]
    return "\n\n".join(parts) + "\n"


def build_mock_data(system: System, settings: Mapping[str, str], held: Sequence[str] = ()) -> dict[str, str]:
    """Returns {path below /var/lib/standin: text} of the data that the mocks of SYSTEM read. HELD is as in Sandbox."""
    owned = ((path, package, system.files[path][0]) for path, package in system.owned.items())
    return {
        "packages": system.packages,
        "owned": "".join(f"{hashlib.sha256(data).hexdigest()}  {path} {package}\n" for path, package, data in owned),
        "order": "".join(f"{name}\n" for name in system.units),
        "held": "".join(f"{name}\n" for name in held),
        **{f"settings/{name}": text for name, text in settings.items()},
    }


@dataclass
class Layer:
    """The files of a fresh node, written below a directory that becomes an overlay's lower layer."""

    directory: str
    _made: set[str] = field(default_factory=lambda: {""})

    def path(self, path: str) -> str:
        """Returns PATH below the layer's directory, and creates its parents with their usual modes."""
        parent = path.rpartition("/")[0]
        if parent not in self._made:
            self.mkdir(parent)
        return self.directory + path

    def mkdir(self, path: str, mode: int = 0o755) -> None:
        if path in self._made:
            return
        where = self.path(path)
        os.mkdir(where)
        os.chmod(where, MODES.get(path, mode))
        self._made.add(path)

    def write(self, path: str, data: bytes | str, mode: int = 0o644) -> None:
        where = self.path(path)
        with open(where, "wb") as file:
            file.write(data if isinstance(data, bytes) else data.encode())
        os.chmod(where, mode)

    def link(self, path: str, target: str) -> None:
        where = self.path(path)
        if os.path.lexists(where):
            os.unlink(where)
        os.symlink(target, where)

    def opaque(self, path: str) -> None:
        """Creates an empty directory that hides the contents of the base root."""
        self.mkdir(path)
        os.setxattr(self.directory + path, "trusted.overlay.opaque", b"y")

    def copy(self, moved: Mapping[str, str], root: Path) -> None:
        """Copies directories of ROOT to other paths. The timestamps keep Python's bytecode valid."""
        for path, source in moved.items():
            shutil.copytree(f"{root}{source}", self.path(path), symlinks=True)

    def hide(self, path: str) -> None:
        """Hides whatever the base root has at PATH."""
        os.mknod(self.path(path), 0o020000)


def is_hidden(path: str, system: System) -> bool:
    """Returns whether a sandbox hides what the base root has at PATH."""
    return any((path + "/").startswith(top + "/") for top in (*OPAQUE, *system.opaque, *system.absent))


def write_layer(directory: str, system: System, extra: Mapping[str, tuple[bytes, int]], *, sh: str) -> None:
    """Writes all files of a fresh node of SYSTEM below DIRECTORY. EXTRA {path: (content, mode)} takes precedence."""
    layer = Layer(directory)
    for path in (*OPAQUE, *system.opaque):
        layer.opaque(path)
    for name in os.listdir(get_base_root()):
        if not TOP_LEVEL.fullmatch(name):
            layer.hide(f"/{name}")
    layer.copy(system.moved, get_base_root())
    files = {**system.files, **extra}
    for path in system.absent:
        if path not in files and path not in system.links and os.path.lexists(f"{get_base_root()}{path}"):
            layer.hide(path)
    for path, (data, mode) in files.items():
        layer.write(path, data, mode)
    # pam_loginuid would end every SSH session, because /proc is read-only.
    session = (get_base_root() / "etc/pam.d/sshd").read_text()
    layer.write("/etc/pam.d/sshd", re.sub(r"(?m)^.*pam_loginuid.*\n", "", session))
    layer.link("/usr/bin/sh", sh)
    for path, target in system.links.items():
        layer.link(path, target)
    write_units(layer, system.units, system.files)


def format_stub_script(name: str) -> str:
    """Returns the SysV script of NAME for a sandbox, which delegates to the systemctl mock."""
    return f'#!/bin/sh\nexec systemctl "$1" {name}\n'


def write_units(
    layer: Layer,
    units: Mapping[str, Mapping[str, object]],
    files: Container[str],
    *,
    script: Callable[[str], str] = format_stub_script,
    levels: str = "/etc/rc.d",
) -> None:
    """Writes the unit files, the SysV scripts and the links that enable them.

    A SysV script in FILES is left unchanged, and SCRIPT generates the others. LEVELS is the run level directory.
    """
    for name, unit in units.items():
        keys = {key: value for key, value in unit.items() if key[0].isupper()}
        if "alias_of" in unit:
            layer.link(f"/usr/lib/systemd/system/{name}.service", f"{unit['alias_of']}.service")
        elif unit.get("sysv"):
            path = f"/etc/init.d/{name}"
            layer.write(f"/var/lib/standin/sysv/{name}.service", format_unit_file(name, keys))
            if path not in files:
                layer.write(path, script(name), 0o755)
            if unit.get("enabled"):
                layer.link(f"{levels}/rc3.d/S50{name}", f"../init.d/{name}")
        else:
            if not unit.get("static"):
                keys.setdefault("WantedBy", "multi-user.target")
            layer.write(f"/usr/lib/systemd/system/{name}.service", format_unit_file(name, keys))
            if unit.get("enabled"):
                target = f"/usr/lib/systemd/system/{name}.service"
                layer.link(f"/etc/systemd/system/{keys['WantedBy']}.wants/{name}.service", target)
                if "Alias" in keys:
                    layer.link(f"/etc/systemd/system/{keys['Alias']}", target)
