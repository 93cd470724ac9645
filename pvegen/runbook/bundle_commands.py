"""The console commands that open and apply a bundle. All printed instructions take them from here.

A bundle is the archive CLUSTER.tar, which carries the scripts to air-gapped nodes on a medium such as a USB drive. The
launcher is the command `pvegen-bundle`, which runs a signed bundle. Nodes have it if the description lists signers.
"""

import shlex

from pvegen.compose.all_nodes import ALL_NODES

# A short path, because it is typed on every node. A medium on /mnt would hide the storages in /mnt/pve.
MEDIUM = "/usb"
MOUNT = f"mkdir -p {MEDIUM} && mount /dev/sdX1 {MEDIUM}"
_CHECKED_DIGITS = 32  # 128 bits


def list_unpack_commands(cluster: str, archive: str = "", checksum: str = "DIGITS") -> list[str]:
    """Return the commands that copy a bundle from the medium, unpack it if its checksum matches, and enter its folder.

    They check a copy, because a medium could answer a second read differently. The files inside a bundle cannot vouch
    for it, so they have a placeholder for `checksum`.

    An empty folder first replaces that of an earlier bundle, which is kept as CLUSTER.~N~. After a failed check, the
    next command therefore finds no script, neither there nor in /root.
    """
    return [
        f"mkdir empty; mv -T --backup=numbered empty {cluster}",
        f"cp {_format_path(cluster, archive)} copy.tar",
        f"sha256sum copy.tar | grep ^{checksum[:_CHECKED_DIGITS]} && tar xf copy.tar",
        f"cd {cluster}",
    ]


def format_all_nodes_command(
    cluster: str, action: str = "apply", *, has_launcher: bool, archive: str = "", folder: str = ""
) -> str:
    """Return the command that runs an action on all members.

    Without the launcher, it needs the unpacked bundle in the working directory, or in `folder`, which ends in a slash.
    """
    if not has_launcher:
        return f"sh {folder}{ALL_NODES} {action}"
    command = f"pvegen-bundle {_format_path(cluster, archive)}"
    return command if action == "apply" else f"{command} {action}"


def _format_path(cluster: str, archive: str) -> str:
    name = archive or f"{cluster}.tar"
    return shlex.quote(f"{MEDIUM}/{name}")
