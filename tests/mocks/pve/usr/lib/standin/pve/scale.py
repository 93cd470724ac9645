"""Delays and key sizes for a sandbox, which are smaller than the real ones.

The lab replaces this module with realistic values. A setting of the same name overrides a delay
(tests/mocks/README.md).
"""

QUORUM_DELAY = 0.3  # seconds from corosync's quorum to a writable /etc/pve; really 4.7-5.1
QUORUM_POLL = 0.05  # seconds between the quorum checks of `pvecm add`; really 1
PARALLEL = 0.0  # seconds after an addnode in which another one hangs all nodes; disabled in a sandbox
CREATE = 0.0  # extra seconds that a create takes; the real one takes 4-5 in total
COMPARE = 0.3  # seconds between two comparisons of the members' versions
ORDERED_WRITES = False  # whether one member makes all changes; otherwise one of two concurrent writes can be lost
LOCK = 20  # seconds after which a lock in /etc/pve expires; really 120
SSH_KEY_BITS = 1024  # really 2048, and 4096 since 8.0.6
CERTIFICATE_KEY = ("EC", "ec_paramgen_curve:P-256")  # really 2048-bit RSA
AUTHORITY_KEY = CERTIFICATE_KEY  # really 4096-bit RSA


def updatecerts_wait(_: tuple[int, ...]) -> float:
    """Returns the seconds that `pvecm updatecerts` waits for quorum. The real value is 30, and 80 since 9.0.0."""
    return 2.0
