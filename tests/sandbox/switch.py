"""The network between nodes: a bridge in its own network namespace."""

import hashlib
import subprocess
from collections.abc import Sequence
from pathlib import Path
from types import TracebackType

from .holder import Holder

_START = """
ip -batch - <<END || exit 1
link set lo up
link add sw0 address 02:00:00:00:00:01 type bridge forward_delay 0
link set sw0 up
END
# A name server that is not there is to be noticed at once, each time it is asked.
echo 0 > /proc/sys/net/ipv4/icmp_ratelimit
for address do ip address add "$address" dev sw0 || exit 1; done
echo ready
exec cat >/dev/null
"""

# Answers every DNS query to the addresses in its arguments with "no such name" (RFC 1035, 4.1.1).
_NAME_SERVER = r"""
my $waiting = IO::Select->new(\*STDIN);
$waiting->add(IO::Socket::IP->new(LocalHost => $_, LocalPort => 53, Proto => "udp") or die "$_: $@\n") for @ARGV;
syswrite STDOUT, "ready\n";
while (my ($socket) = $waiting->can_read) {
    exit if $socket == \*STDIN;
    my $client = recv $socket, my $query, 512, 0;
    next if length $query < 12;
    substr($query, 2, 2) |= "\x80\x83";
    send $socket, $query, 0, $client;
}
"""

LOOP = 300_000
"""A packet count that no test reaches, but a bridge loop reaches within a second. A loop slows down all other tests."""


def derive_mac(node: str, nic: str) -> str:
    """Returns the MAC address of a node's NIC."""
    digits = hashlib.sha256(f"{node} {nic}".encode()).hexdigest()
    return ":".join(["02", *(digits[i : i + 2] for i in range(0, 10, 2))])


class Switch:
    """An Ethernet switch that sandboxes plug into; GATEWAYS are addresses that the switch itself answers on."""

    def __init__(self, *gateways: str) -> None:
        self.gateways = gateways
        self._holder: Holder | None = None
        self._name_server: Holder | None = None
        self._ports: dict[tuple[str, str], str] = {}
        self._cut: set[tuple[str, str]] = set()

    def __enter__(self) -> "Switch":
        self.open()
        return self

    def __exit__(self, _t: type[BaseException] | None, _v: BaseException | None, _b: TracebackType | None) -> None:
        self.close()

    def open(self) -> None:
        self._holder = Holder(["unshare", "--net", "dash", "-c", _START, "switch", *self.gateways])

    def serve_dns(self, *addresses: str) -> None:
        """Runs a DNS server on exactly these addresses, which the switch gets if it lacks them. It knows no names."""
        if self._name_server is not None:
            self._name_server.close()
            self._name_server = None
        if addresses:
            # An IPv6 neighbour is only answered for on the interface that has the address.
            self.ip(*(f"address replace {one} dev {'sw0 nodad' if ':' in one else 'lo'}" for one in addresses))
            perl = ["perl", "-MIO::Select", "-MIO::Socket::IP", "-e", _NAME_SERVER]
            self._name_server = Holder([*self.enter(), *perl, *addresses])

    def close(self) -> None:
        self.serve_dns()
        if self._holder is not None:
            passed = self._count_packets()
            self._holder.close()
            self._holder = None
            assert passed < LOOP, (
                f"two ports of one bridge form a loop on this switch ({passed} packets): disconnect one"
            )

    def _count_packets(self) -> int:
        """Returns the number of packets that the switch has forwarded."""
        assert self._holder is not None
        try:
            lines = Path(f"/proc/{self._holder.pid}/net/dev").read_text().splitlines()
        except OSError:
            return 0
        return sum(int(line.split()[2]) for line in lines if line.strip().startswith("port"))

    def ip(self, *commands: str) -> str:
        """Runs `ip` commands, one per string, inside the switch and returns their output. Raises RuntimeError on
        failure.
        """
        done = self._batch(commands)
        if done.returncode != 0:
            raise RuntimeError(f"switch: {'; '.join(commands)}: {done.stderr.strip()}")
        return done.stdout

    def enter(self) -> list[str]:
        """Returns the prefix that runs a command in the switch's namespace, which has the gateway addresses."""
        if self._holder is None:
            raise RuntimeError("the switch is not open")
        return ["nsenter", "-t", str(self._holder.pid), "-n"]

    def _batch(self, commands: Sequence[str], *options: str) -> subprocess.CompletedProcess[str]:
        words = [*self.enter(), "ip", *options, "-batch", "-"]
        return subprocess.run(words, input="\n".join(commands) + "\n", capture_output=True, text=True, check=False)

    def plug(self, node: str, pid: int, nics: list[str]) -> None:
        """Connects a port to each of NICS in the network namespace of process PID.

        A NIC keeps its MAC address across boots.
        """
        commands = []
        for nic in nics:
            port = self._ports.setdefault((node, nic), f"port{len(self._ports)}")
            address = derive_mac(node, nic)
            commands.append(f"link add {port} type veth peer name {nic} address {address} netns {pid}")
            commands.append(f"link set {port} master sw0 {'down' if (node, nic) in self._cut else 'up'}")
        if commands:
            self.ip(*commands)

    def set_port_mtu(self, mtu: int) -> None:
        """Sets the MTU of all present ports. The gateway keeps the default of 1500."""
        ports = [word.partition("@")[0] for word in self.ip("link show master sw0").split() if "@" in word]
        self.ip(*(f"link set {port} mtu {mtu}" for port in ports), "link set sw0 mtu 1500")

    def unplug(self, node: str) -> None:
        """Removes the cables of a node that is powered off. The kernel would do so too, but later."""
        if self._holder is None:
            return
        gone = [f"link delete {port}" for (owner, _), port in self._ports.items() if owner == node]
        self._batch(gone, "-force")  # some ports may be gone already

    def cable(self, node: str, nic: str, *, plugged: bool) -> None:
        """Disconnects or reconnects a node's NIC. The state persists across boots, including the first."""
        (self._cut.discard if plugged else self._cut.add)((node, nic))
        if (node, nic) in self._ports:
            self.ip(f"link set {self._ports[node, nic]} {'up' if plugged else 'down'}")

    def forward(self, node: str, nic: str, *, enabled: bool) -> None:
        """Sets whether the port of a NIC forwards traffic. The NIC keeps its carrier, as in a wrong VLAN."""
        self.ip(f"link set {self._ports[node, nic]} {'master sw0' if enabled else 'nomaster'}")
