"""Realistic delays and key sizes for the lab."""

QUORUM_DELAY = 5.0  # facts: "for 4.7-5.1 s after create, `pvecm status` already says Quorate: Yes while /etc/pve ..."
QUORUM_POLL = 1.0  # facts: "`while !quorum sleep 1` **WITHOUT TIMEOUT**"
PARALLEL = 30.0  # facts: "PARALLEL ADDS hang both nodes"; the duration is unknown
CREATE = 3.0  # facts: "create: 4-5 s, up to 15"
COMPARE = 0.5  # seconds between two comparisons of the members' versions
ORDERED_WRITES = True  # one member makes all changes: the HA services write on all nodes at once
LOCK = 120  # seconds after which a lock in /etc/pve expires (pmxcfs/memdb.h: CFS_LOCK_TIMEOUT)
SSH_KEY_BITS = 2048  # facts: "/root/.ssh/id_rsa (RSA, 2048 bit; 4096 from 8.0.6)"; the mock always uses 2048
CERTIFICATE_KEY = ("RSA", "rsa_keygen_bits:2048")
AUTHORITY_KEY = CERTIFICATE_KEY  # really 4096-bit RSA, which takes 3 to 15 seconds to generate


def updatecerts_wait(era: tuple[int, ...]) -> float:
    """Returns the seconds that `pvecm updatecerts` waits for quorum (PVE/CLI/pvecm.pm: updatecerts)."""
    return 80.0 if era >= (9,) else 30.0
