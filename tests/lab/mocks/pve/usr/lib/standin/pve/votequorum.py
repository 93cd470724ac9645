"""Queries corosync's votequorum service through its library. A query takes microseconds; a program takes 10 ms."""

import ctypes
import time
from dataclasses import dataclass

OK, TRY_AGAIN, NOT_EXIST = 1, 6, 12
_TRIES = 10
_MEMBER = 1
_QUORATE = 2


class _Info(ctypes.Structure):
    """struct votequorum_info of corosync/votequorum.h."""

    _fields_ = (
        ("node_id", ctypes.c_uint),
        ("node_state", ctypes.c_uint),
        ("node_votes", ctypes.c_uint),
        ("node_expected_votes", ctypes.c_uint),
        ("highest_expected", ctypes.c_uint),
        ("total_votes", ctypes.c_uint),
        ("quorum", ctypes.c_uint),
        ("flags", ctypes.c_uint),
        ("qdevice_votes", ctypes.c_uint),
        ("qdevice_name", ctypes.c_char * 255),
    )


@dataclass(frozen=True)
class Votes:
    """The cluster's votes and quorum, as seen from this node."""

    nodeid: int
    votes: int
    expected: int
    quorum: int
    quorate: bool


class Unavailable(Exception):
    """Corosync is not running, has no votequorum service, or does not respond."""


class Votequorum:
    """A connection that is opened on first use, and reopened after corosync has stopped."""

    def __init__(self) -> None:
        self._library = ctypes.CDLL("libvotequorum.so.8")
        self._handle: ctypes.c_uint64 | None = None

    def votes(self) -> Votes:
        info = self._query_node(0)
        if info is None:
            raise Unavailable("no votes")
        expected = int(info.highest_expected)
        return Votes(info.node_id, info.total_votes, expected, info.quorum, bool(info.flags & _QUORATE))

    def is_member(self, nodeid: int) -> bool:
        info = self._query_node(nodeid)
        return info is not None and info.node_state == _MEMBER

    def _query_node(self, nodeid: int) -> _Info | None:
        """Returns a node's information, or None if the node is unknown. ID 0 means this node and the cluster."""
        info = _Info()
        for _ in range(_TRIES):
            status = self._library.votequorum_getinfo(self._connect(), ctypes.c_uint(nodeid), ctypes.byref(info))
            if status != TRY_AGAIN:
                break
            time.sleep(0.01)
        if status == OK:
            return info
        if status == NOT_EXIST:
            return None
        if status != TRY_AGAIN:
            self._library.votequorum_finalize(self._connect())
            self._handle = None
        raise Unavailable(f"error {status}")

    def _connect(self) -> ctypes.c_uint64:
        if self._handle is None:
            handle = ctypes.c_uint64()
            status = self._library.votequorum_initialize(ctypes.byref(handle), None)
            if status != OK:
                raise Unavailable(f"error {status}")
            self._handle = handle
        return self._handle
