"""A fake watchdog device for a lab node: `watchdog.py PATH` mounts a one-file FUSE file system on PATH.

It implements what `main` in pve-ha-manager's watchdog-mux.c uses of the kernel's watchdog API. When the timer expires,
all processes of the node end at once. This file runs inside the node, with the root file system's Python.
"""

import ctypes
import errno
import os
import select
import stat
import struct
import sys
import time

# linux/fuse.h
GETATTR, OPEN, WRITE, RELEASE, FLUSH, INIT, INTERRUPT, IOCTL = 3, 14, 16, 18, 25, 26, 36, 39
FORGET, BATCH_FORGET = 2, 42
REQUEST_HEADER_SIZE = 40
DIRECT_IO = 1
# linux/watchdog.h
GETSUPPORT, KEEPALIVE, SETTIMEOUT = 0x80285700, 0x80045705, 0xC0045706


class Watchdog:
    """The timer. Opening the device starts it; closing the device stops it only after a "V" was written."""

    def __init__(self) -> None:
        self.timeout = 60
        self.deadline = float("inf")
        self.may_stop = False

    def feed(self) -> None:
        self.deadline = time.monotonic() + self.timeout

    def answer(self, operation: int, data: bytes) -> bytes:
        """Returns the reply to a FUSE request. Raises OSError if it is not supported."""
        if operation == INIT:
            return struct.pack("IIIIHHI40x", 7, 31, 0, 0, 0, 0, 4096)
        if operation == GETATTR:
            return struct.pack("16xQ52xII20x", 1, stat.S_IFREG | 0o600, 1)
        if operation == OPEN:
            self.may_stop = False
            self.feed()
            return struct.pack("QI4x", 0, DIRECT_IO)
        if operation == WRITE:
            self.may_stop = b"V" in data[40:]
            self.feed()
            return struct.pack("I4x", len(data[40:]))
        if operation == IOCTL:
            return bytes(16) + self.control(struct.unpack_from("I", data, 12)[0], data[32:])
        if operation == RELEASE and self.may_stop:
            self.deadline = float("inf")
        if operation in (FLUSH, RELEASE):
            return b""
        raise OSError(errno.ENOSYS, "unsupported operation")

    def control(self, command: int, argument: bytes) -> bytes:
        """Returns the output of an ioctl."""
        if command == GETSUPPORT:
            return struct.pack("II32s", 0, 0, b"Fake watchdog of the lab")
        if command == SETTIMEOUT:
            (self.timeout,) = struct.unpack("i", argument)
        elif command != KEEPALIVE:
            raise OSError(errno.ENOTTY, "unsupported ioctl")
        self.feed()
        return argument


def mount(path: str) -> int:
    """Mounts the file system on a new file, never on an existing device. Returns the FUSE connection."""
    os.close(os.open(path, os.O_CREAT | os.O_EXCL, 0o600))
    connection = os.open("/dev/fuse", os.O_RDWR)
    options = f"fd={connection},rootmode=100000,user_id=0,group_id=0"
    if ctypes.CDLL(None, use_errno=True).mount(b"watchdog", path.encode(), b"fuse", 0, options.encode()):
        raise OSError(ctypes.get_errno(), f"cannot mount {path}")
    return connection


def serve(connection: int) -> None:
    """Answers requests until the timer expires."""
    watchdog = Watchdog()
    while True:
        if not select.select([connection], [], [], 1)[0]:
            if time.monotonic() > watchdog.deadline:
                return
            continue
        request = os.read(connection, 1 << 16)
        operation, number = struct.unpack_from("4xIQ", request)
        if operation in (FORGET, BATCH_FORGET, INTERRUPT):
            continue
        try:
            error, reply = 0, watchdog.answer(operation, request[REQUEST_HEADER_SIZE:])
        except OSError as failure:
            error, reply = -failure.errno, b""
        os.write(connection, struct.pack("IiQ", 16 + len(reply), error, number) + reply)


def main() -> None:
    if not os.path.exists("/run/systemd/container"):
        sys.exit("The fake watchdog runs only in a lab node.")
    connection = mount(sys.argv[1])
    if os.fork():
        return
    serve(connection)
    print("The watchdog has expired: the node is fenced.", flush=True)
    # In a PID namespace, reboot(2) only kills the namespace's first process.
    os.execvp("systemctl", ["systemctl", "poweroff", "--force", "--force"])


if __name__ == "__main__":
    main()
