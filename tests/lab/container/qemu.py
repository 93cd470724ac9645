"""The layer that lets Proxmox VE start guests on a root file system that has Debian's QEMU in place of its own."""

from pathlib import Path

from sandbox import workdir
from sandbox.systems import Layer

KVM = "usr/bin/kvm"
# config_to_command in PVE/QemuServer.pm passes these options. parse_cmdline accepts only a process named like QEMU.
WRAPPER = """\
#!/bin/bash
# Removes the arguments that only Proxmox's QEMU accepts: -id, -iscsi, and +pveN in the machine type.
arguments=()
while [ $# -gt 0 ]; do
    case $1 in
    -id | -iscsi)
        shift
        ;;
    -machine)
        arguments+=("$1" "${2/+pve[0-9]/}")
        shift
        ;;
    *)
        arguments+=("$1")
        ;;
    esac
    shift
done
exec -a /usr/bin/kvm /usr/bin/qemu-system-x86_64 "${arguments[@]}"
"""


def make_layers(root: Path) -> list[Path]:
    """Returns the layer with the wrapper, or no layer if the root has Proxmox's QEMU or a wrapper of its own."""
    has_debian_qemu = (root / "var/lib/dpkg/info/qemu-system-x86.list").exists()
    if not has_debian_qemu or not (root / KVM).is_symlink():
        return []
    path = workdir.get_folder("systems") / f"qemu-{workdir.compute_digest([WRAPPER])}"
    with workdir.hold_lock("system-qemu"):
        if not path.exists():
            new = workdir.get_folder("systems", f"{path.name}.new")
            Layer(str(new)).write(f"/{KVM}", WRAPPER, 0o755)
            new.rename(path)
    return [path]
