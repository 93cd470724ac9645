"""A site's DNS server, and its mirror, which also answers as a proxy. They run on the switch until their input ends.

Usage: servers.py DNS-ADDRESS MIRROR-ADDRESS MIRROR-NAME FOLDER CERTIFICATE-WITH-KEY
"""

import functools
import http.server
import re
import socket
import socketserver
import ssl
import struct
import sys
import threading

DNS_ADDRESS, MIRROR_ADDRESS, MIRROR_NAME, FOLDER, CERTIFICATE = sys.argv[1:]


class MirrorHandler(http.server.SimpleHTTPRequestHandler):
    def translate_path(self, path: str) -> str:
        return super().translate_path(re.sub("^http://[^/]+", "", path))

    def log_message(self, *_: object) -> None:
        """Logs nothing, because nobody reads the pipe."""


class NameHandler(socketserver.DatagramRequestHandler):
    def handle(self) -> None:
        """Answers with the mirror's address, or with "no such name" (RFC 1035, 4.1)."""
        query = self.rfile.read()
        question = query[12 : query.index(0, 12) + 5]
        name = b"".join(bytes([len(label)]) + label.encode() for label in MIRROR_NAME.split(".")) + b"\0"
        flags = 0x8180 if question.startswith(name) else 0x8183
        record = b""
        if question == name + struct.pack("!HH", 1, 1):
            record = question + struct.pack("!IH", 60, 4) + socket.inet_aton(MIRROR_ADDRESS)
        self.wfile.write(query[:2] + struct.pack("!5H", flags, 1, bool(record), 0, 0) + question + record)


handler = functools.partial(MirrorHandler, directory=FOLDER)
http_server, https_server = (socketserver.ThreadingTCPServer((MIRROR_ADDRESS, port), handler) for port in (80, 443))
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(CERTIFICATE)
https_server.socket = context.wrap_socket(https_server.socket, server_side=True)
for server in (socketserver.UDPServer((DNS_ADDRESS, 53), NameHandler), http_server, https_server):
    threading.Thread(target=server.serve_forever, daemon=True).start()
print("ready", flush=True)
sys.stdin.read()
