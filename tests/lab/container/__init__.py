"""The layer that adapts a real Proxmox VE root file system to a container. It replaces no Proxmox program."""

import shutil
from pathlib import Path

from sandbox import workdir
from sandbox.systems import Layer

UNITS = "/etc/systemd/system"
TIME_SOURCE = "/etc/chrony/sources.d/lab.sources"
# These act on the machine's disks or kernel, need a kernel module or the internet, or compete for the network.
MASKED = (
    "apparmor.service", "blk-availability.service", "lvm2-monitor.service", "smartmontools.service",
    "open-iscsi.service", "iscsid.service", "iscsid.socket", "zfs.target", "zfs-zed.service", "nfs-blkmap.service",
    "run-rpc_pipefs.mount", "var-lib-nfs-rpc_pipefs.mount", "fstrim.timer", "e2scrub_all.timer", "e2scrub_reap.service",
    "systemd-pstore.service", "systemd-binfmt.service", "systemd-modules-load.service", "grub-common.service",
    "proxmox-boot-cleanup.service", "apt-daily.timer", "apt-daily-upgrade.timer", "pve-daily-update.timer",
    "systemd-networkd.service", "systemd-networkd.socket", "systemd-networkd-wait-online.service",
    "systemd-firstboot.service", "getty@.service", "console-getty.service", "sys-kernel-debug.mount",
    "sys-kernel-tracing.mount", "sys-kernel-config.mount",
)  # fmt: skip
# State that installing or booting the root file system may have left in it. Each node creates its own.
EMPTIED = {
    "/etc/pve": 0o755,
    "/etc/corosync": 0o755,
    "/etc/network/interfaces.d": 0o755,
    "/var/lib/pve-cluster": 0o755,
    "/var/lib/corosync": 0o755,
    "/var/log/journal": 0o755,
    "/root/.ssh": 0o700,
}
HIDDEN = (
    "/etc/ssh/ssh_host_ecdsa_key",
    "/etc/ssh/ssh_host_ecdsa_key.pub",
    "/etc/ssh/ssh_known_hosts",
    "/etc/network/interfaces.new",
    "/usr/sbin/policy-rc.d",
    "/proxmox_install_mode",
)
PLACEHOLDER = """\
[Unit]
ConditionVirtualization=
[Service]
Type=simple
PIDFile=
ExecStartPre=
ExecStart=
ExecStart=/bin/sleep infinity
ExecStopPost=
"""
FILES = {
    "/usr/local/lib/lab/watchdog.py": Path(__file__).with_name("watchdog.py").read_text(),
    f"{UNITS}/lab-watchdog.service": """\
[Unit]
Description=Fake watchdog device
DefaultDependencies=no
ConditionVirtualization=container
[Service]
Type=forking
ExecStart=/usr/bin/python3 -IS /usr/local/lib/lab/watchdog.py /dev/watchdog
StandardOutput=journal+console
""",
    f"{UNITS}/watchdog-mux.service.d/lab.conf": "[Unit]\nRequires=lab-watchdog.service\nAfter=lab-watchdog.service\n",
    # Nodes share the machine's clock and lack CAP_SYS_TIME. With -x, chronyd runs without setting the clock.
    f"{UNITS}/chrony.service.d/lab.conf": """\
[Unit]
ConditionCapability=
[Service]
ExecStart=
ExecStart=!/usr/sbin/chronyd -x $DAEMON_OPTS
""",
    # Debian's time servers are out of reach, and a member without a source fails verify. This one replaces them.
    TIME_SOURCE: "server 127.0.0.123 port 1123 iburst\n",
    f"{UNITS}/chrony.service.d/lab-time.conf": "[Unit]\nWants=lab-time.service\nAfter=lab-time.service\n",
    f"{UNITS}/lab-time.service": """\
[Unit]
Description=A time server in place of Debian's pool
[Service]
Type=forking
ExecStart=/usr/sbin/chronyd -x 'local stratum 8' 'allow 127.0.0.0/8' 'bindaddress 127.0.0.123' 'port 1123' \
'cmdport 0' 'bindcmdaddress /' 'pidfile /run/lab-time.pid'
""",
    # Proxmox's corosync.service has this condition. Debian's lacks it, and can then fail during "pvecm create".
    f"{UNITS}/corosync.service.d/lab.conf": "[Unit]\nConditionPathExists=/etc/corosync/corosync.conf\n",
    # Node scripts start these two if they are installed, but their units refuse to start in a container.
    f"{UNITS}/ksmtuned.service.d/lab.conf": PLACEHOLDER,
    f"{UNITS}/lxcfs.service.d/lab.conf": PLACEHOLDER,
    # Without this file, pveproxy.service tries to download the appliance index at its first start.
    "/var/log/pveam.log": "",
}


def make_layer() -> Path:
    """Returns the layer's folder, and creates it if its content has changed."""
    path = (
        workdir.get_folder("systems") / f"container-{workdir.compute_digest([repr((MASKED, EMPTIED, HIDDEN, FILES))])}"
    )
    with workdir.hold_lock("system-container"):
        if not path.exists():
            new = path.with_suffix(".new")
            shutil.rmtree(new, ignore_errors=True)
            new.mkdir(mode=0o755)
            _write_layer(Layer(str(new)))
            new.rename(path)
    return path


def _write_layer(layer: Layer) -> None:
    for path, mode in EMPTIED.items():
        layer.mkdir(path, mode)
        layer.opaque(path)
    for path in HIDDEN:
        layer.hide(path)
    for unit in MASKED:
        layer.link(f"{UNITS}/{unit}", "/dev/null")
    for path, text in FILES.items():
        layer.write(path, text)
