"""Tests the TCP client with which scripts ask pvedaemon and pveproxy, against a server on the loopback interface."""

from __future__ import annotations

import socket
import threading

import pytest
from helpers.runtime_support import run_runtime

pytestmark = pytest.mark.not_quick


def answer_in_capitals(server: socket.socket) -> None:
    with server.accept()[0] as connection:
        connection.sendall(connection.recv(100).upper())


@pytest.mark.parametrize(("family", "address"), [(socket.AF_INET, "127.0.0.1"), (socket.AF_INET6, "[::1]")])
def test_the_response_is_printed_and_a_closed_port_fails(family: socket.AddressFamily, address: str) -> None:
    try:
        server = socket.socket(family)
        server.bind((address.strip("[]"), 0))
    except OSError:
        pytest.skip(f"this machine lacks the address {address}")
    with server:
        command = f"exchange_over_tcp '{address}:{server.getsockname()[1]}' 60 hello || printf failed"
        assert run_runtime(command) == "failed"
        server.listen()
        threading.Thread(target=answer_in_capitals, args=[server], daemon=True).start()
        assert run_runtime(command) == "HELLO"
