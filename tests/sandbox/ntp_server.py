"""An NTP server for tests: ntp_server.py ADDRESS STATE-FILE. It ends with its standard input.

The file has "OFFSET ROOT-DISPERSION LEAP", in seconds and as in RFC 5905. The server is silent while it is empty. Its
time does not follow a later change of the system clock.
"""

import select
import socket
import struct
import sys
import time
from pathlib import Path

SECONDS_FROM_1900 = 2208988800
SERVER_MODE, VERSION_BITS, STRATUM, PRECISION = 4, 0x38, 1, -6


def format_timestamp(moment: float) -> bytes:
    return struct.pack("!Q", int((moment + SECONDS_FROM_1900) * 2**32))


def format_reply(query: bytes, now: float, dispersion: float, leap: int) -> bytes:
    flags = leap << 6 | query[0] & VERSION_BITS | SERVER_MODE
    head = struct.pack("!BBBbII4s", flags, STRATUM, query[2], PRECISION, 0, int(dispersion * 2**16), b"LOCL")
    return head + format_timestamp(now - 5) + query[40:48] + format_timestamp(now) * 2


def serve(address: str, state: Path) -> None:
    boot_time = time.time() - time.clock_gettime(time.CLOCK_MONOTONIC_RAW)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as port:
        port.bind((address, 123))
        print("ready", flush=True)
        while sys.stdin not in select.select([sys.stdin, port], [], [])[0]:
            query, client = port.recvfrom(1024)
            if words := state.read_text().split():
                offset, dispersion, leap = words
                now = boot_time + time.clock_gettime(time.CLOCK_MONOTONIC_RAW) + float(offset)
                port.sendto(format_reply(query, now, float(dispersion), int(leap)), client)


if __name__ == "__main__":
    serve(sys.argv[1], Path(sys.argv[2]))
