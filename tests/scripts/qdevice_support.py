"""Mocks of the programs that set up a QDevice and report its vote."""

from __future__ import annotations

from sandbox import Sandbox

# As corosync-quorumtool 3.1.7 prints it with a device that votes, and with one whose host is down.
TABLE = """\
Flags:            Quorate Qdevice

Membership information
----------------------
    Nodeid      Votes    Qdevice Name
0x00000001          1 {flags:>10} 10.0.0.251 (local)
0x00000002          1 {flags:>10} 10.0.0.252
0x00000000          {device}
"""
UP = TABLE.format(flags="A,V,NMW", device="1            Qdevice")
DOWN = TABLE.format(flags="A,NV,NMW", device="0            Qdevice (votes 1)")
# setup_qdevice of PVE::CLI::pvecm: the section that it adds to the quorum.
SETUP = r"""#!/bin/sh
[ "$1" = qdevice ] || exec /usr/bin/pvecm "$@"
printf '%s\n' "$*" >>/tmp/qdevice
sed 's/^quorum {/&\n  device {\n    model: net\n    net {\n      algorithm: ffsplit\n      host: '"$3"'\n      tls: on\n    }\n    votes: 1\n  }/' \
    /etc/pve/corosync.conf >/tmp/conf
cat /tmp/conf >/etc/pve/corosync.conf
cp /tmp/conf /etc/corosync/corosync.conf
"""
# Root can log in to the device by key, and finds its package there.
SSH = '#!/bin/sh\ncase " $* " in *" root@10.0.0.9 "*) exit 0 ;; *) exec /usr/bin/ssh "$@" ;; esac\n'


def install_qdevice(box: Sandbox) -> None:
    """Installs corosync-qdevice on a node, and lets it set up a device at 10.0.0.9 that votes."""
    packages = "/var/lib/standin/packages"
    box.put(packages, box.read(packages) + "corosync-qdevice 3.0.3\n")
    box.put("/usr/sbin/corosync-quorumtool", f"#!/bin/sh\ncat <<'END'\n{UP}END\n", 0o755)
    box.put("/usr/sbin/ssh", SSH, 0o755)
    box.put("/usr/sbin/pvecm", SETUP, 0o755)
