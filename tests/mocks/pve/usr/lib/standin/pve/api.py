"""Mock of pveproxy: HTTPS on port 8006, with the API paths that a join and a status check need.

GET / and the list of realms return 200, and the rest of /api2/json/ returns 401 without a ticket. root@pam gets a
ticket with the password in the node's /etc/shadow. The ticket contains the node's time as eight hexadecimal digits
(written from memory, like the response of /cluster/status). As on a real node, cluster requests run the same code as
pvecm.
"""

import base64
import contextlib
import ctypes
import http.server
import json
import secrets
import signal
import socket
import ssl
import sys
import threading
import time
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, urlsplit

from . import certificates, command, firewall, groups, membership, pmxcfs, proxyconfig, sections
from .corosyncconf import Conf, parse
from .daemon import daemonize, on_signal
from .settings import Failure, complain, era, nodename, seconds, setting

PORT = 8006
_tickets: set[str] = set()
_crypt_lock = threading.Lock()  # crypt(3) has one buffer for all threads


def is_root_password(password: str) -> bool:
    """Returns whether PASSWORD matches root's entry in /etc/shadow."""
    for line in Path("/etc/shadow").read_text().splitlines():
        name, secret = line.split(":")[:2]
        if name == "root" and secret.startswith("$"):
            crypt = ctypes.CDLL("libcrypt.so.1").crypt
            crypt.restype = ctypes.c_char_p
            with _crypt_lock:
                hashed = crypt(password.encode(), secret.encode())
            return secrets.compare_digest(hashed or b"", secret.encode())
    return False


def list_cluster_status() -> list[dict[str, Any]]:
    """Returns the data of /cluster/status: the nodes, and the cluster if there is one, in no defined order."""
    known = json.loads((certificates.PVE / ".members").read_text())
    own = {"id": 0, "online": 1, "ip": ""}
    nodes = known.get("nodelist") or {nodename(): own}
    found: list[dict[str, Any]] = []
    for name, node in nodes.items():
        entry = {"ip": node.get("ip", ""), "online": node["online"], "level": "", "name": name}
        local = int(name == nodename())
        found.append({**entry, "id": f"node/{name}", "nodeid": node["id"], "type": "node", "local": local})
    if "cluster" in known:
        cluster = known["cluster"]
        counts = {"nodes": len(nodes), "version": cluster.get("version", 1)}
        found.append(
            {"quorate": cluster["quorate"], "name": cluster["name"], "id": "cluster", **counts, "type": "cluster"}
        )
    return found


def read_ha_status() -> dict[str, Any]:
    """Returns the status of the HA manager, and of the nodes that it knows (PVE/API2/HA/Status.pm: manager_status)."""
    manager = json.loads(command.content("ha/manager_status") or "{}")
    status = {"manager_status": manager, "quorum": {"node": nodename()}}
    for node in manager.get("node_status", {}):
        status.setdefault("lrm_status", {})[node] = json.loads(command.content(f"nodes/{node}/lrm_status") or "{}")
    return status


class HttpError(Exception):
    """An HTTP response with a status other than 200."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(reason)
        self.status, self.reason = status, reason


class Handler(http.server.BaseHTTPRequestHandler):
    """Handles one HTTP request."""

    server_version = "pve-api-daemon/3.0"
    sys_version = ""

    def log_message(self, *_: Any) -> None:
        pass

    def do_GET(self) -> None:
        self._handle({})

    def do_DELETE(self) -> None:
        self._handle({})

    def do_POST(self) -> None:
        text = self.rfile.read(int(self.headers.get("Content-Length", "0"))).decode()
        self._handle(dict(parse_qsl(text)))

    def _handle(self, fields: dict[str, str]) -> None:
        path = urlsplit(self.path).path
        time.sleep(seconds("api-delay", 0))
        try:
            if path == "/":
                self._answer(200, "OK", f"<title>{nodename()} - Proxmox Virtual Environment</title>\n", "text/html")
                return
            if not path.startswith("/api2/json/"):
                raise HttpError(404, "no such file")
            data = self._handle_api(self.command, path.removeprefix("/api2/json"), fields)
            self._answer(200, "OK", json.dumps({"data": data}), "application/json")
        except HttpError as refusal:
            self._answer(refusal.status, refusal.reason, '{"data":null}', "application/json")

    def _answer(self, status: int, reason: str, body: str, kind: str) -> None:
        self.send_response(status, reason.replace("\n", " "))
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(body.encode())))
        self.end_headers()
        self.wfile.write(body.encode())

    def _handle_api(self, method: str, path: str, fields: dict[str, str]) -> Any:
        if (method, path) == ("GET", "/access/domains"):  # PVE/HTTPServer.pm: auth_handler
            return [{"realm": "pam", "type": "pam"}, {"realm": "pve", "type": "pve"}]
        if (method, path) == ("POST", "/access/ticket"):
            if fields.get("username") != "root@pam" or not is_root_password(fields.get("password", "")):
                raise HttpError(401, "authentication failure")
            signature = base64.b64encode(secrets.token_bytes(256)).decode()
            if setting("second-factor"):
                partial = f"PVE:!tfa!root@pam:{int(time.time()):08X}::{signature}"
                return {"username": "root@pam", "NeedTFA": 1, "ticket": partial, "CSRFPreventionToken": "standin"}
            ticket = f"PVE:root@pam:{int(time.time()):08X}::{signature}"
            _tickets.add(ticket)
            return {"username": "root@pam", "ticket": ticket, "CSRFPreventionToken": "standin"}
        if self.headers.get("Cookie", "").removeprefix("PVEAuthCookie=") not in _tickets:
            raise HttpError(401, "No ticket")
        if method != "GET" and self.headers.get("CSRFPreventionToken") != "standin":
            raise HttpError(401, "Permission denied - invalid csrf token")
        if path == "/access/groups" or path.startswith("/access/groups/"):
            return self._handle_group(method, path.removeprefix("/access/groups").removeprefix("/"), fields)
        if path == "/version":
            return {"version": setting("pve-version").partition("/")[0]}
        if path == "/cluster/config/apiversion":
            return 1
        if method == "POST" and path.startswith("/cluster/config/nodes/"):
            return self._add_node(path.rpartition("/")[2], fields)
        if path == "/storage":  # PVE/API2/Storage/Config.pm: index
            found = sections.read(command.content("storage.cfg"))
            return [{"storage": name, "type": options.pop(""), **options} for name, options in found.items()]
        if path == "/cluster/ha/resources":  # PVE/API2/HA/Resources.pm: index
            found = sections.read(command.content("ha/resources.cfg"))
            return [{"sid": f"{options['']}:{name}"} for name, options in found.items()]
        if path == "/cluster/ha/status/manager_status":
            return read_ha_status()
        if path.startswith("/nodes/") and path.endswith("/report"):  # PVE/Report.pm: generate
            heading = "\n==== info about cluster ====\n\n# cat /etc/pve/corosync.conf 2>/dev/null\n"
            return f"{heading}{command.content('corosync.conf')}\n# ha-manager status\nquorum OK\n"
        if path == "/cluster/firewall/options":  # PVE/API2/Firewall/Cluster.pm: get_options
            return firewall.Rules(command.content("firewall/cluster.fw")).options
        if path == "/cluster/status":
            return list_cluster_status()
        if path == "/cluster/config/nodes":  # PVE/API2/ClusterConfig.pm: nodes
            conf = parse(membership.PVE_CONF.read_text()) if membership.PVE_CONF.exists() else Conf("", 0, {})
            return [
                {"node": node.name, "name": node.name, "nodeid": str(node.nodeid), "quorum_votes": str(node.votes)}
                | {f"ring{link}_addr": address for link, address in node.addresses.items()}
                for node in conf.nodes.values()
            ]
        raise HttpError(501, f"Method '{method} {path}' not implemented")

    def _handle_group(self, method: str, name: str, fields: dict[str, str]) -> Any:
        try:
            if method == "POST":
                return groups.create(fields["groupid"], fields.get("comment", ""))
            if method == "DELETE":
                return groups.delete(name)
            return groups.read(name)
        except (Failure, OSError) as failure:
            raise HttpError(500, str(failure).strip()) from failure

    def _add_node(self, name: str, fields: dict[str, str]) -> dict[str, str]:
        try:
            with membership.lock():
                return membership.add_node(name, fields, fields.get("new_node_ip"))
        except Failure as failure:
            raise HttpError(500, str(failure).strip()) from failure


class _Server(http.server.ThreadingHTTPServer):
    """Without an address, it listens on IPv4 and IPv6 (PVE/Daemon.pm: create_reusable_socket)."""

    def __init__(self, address: str, handler: type[http.server.BaseHTTPRequestHandler]) -> None:
        if ":" in address or (not address and socket.has_dualstack_ipv6()):
            self.address_family = socket.AF_INET6
        super().__init__((address, PORT), handler)


def start() -> int:
    """Starts pveproxy in the background. Since 6.0-8 its ExecStartPre is `pvecm updatecerts --silent`.

    Without certificates (pve-cluster is not running), the real unit is active but does not respond, because its
    workers keep exiting. This is from memory, and assumes the worst case.
    """
    if pmxcfs.running() and era() >= (6, 0, 8):
        with contextlib.suppress(Failure):
            membership.updatecerts(silent=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)

    def load() -> bool:
        """Loads the key and the certificate. Returns whether both exist, are intact and match."""
        nonlocal context
        # A context keeps one certificate for each key type, but a reloaded pveproxy has only the new one.
        new_context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        try:
            certificates.copy_proxy_certificate()
            new_context.load_cert_chain("/run/standin/pveproxy/pve-ssl.pem", "/run/standin/pveproxy/pve-ssl.key")
        except (OSError, ssl.SSLError):
            return False
        context = new_context
        return True

    def load_again() -> None:
        if not load():
            signal.setitimer(signal.ITIMER_REAL, 0.2)

    def serve(ready: Any) -> None:
        on_signal(signal.SIGTERM, lambda: sys.exit(0))
        on_signal(signal.SIGALRM, load_again)
        on_signal(signal.SIGHUP, load_again)
        while not load():
            if ready is not None:
                complain("/etc/pve/local/pve-ssl.key: failed to load local private key")
                ready()
                ready = None
            time.sleep(0.2)
        config = proxyconfig.read()
        server = _Server(config.get("LISTEN_IP", ""), Handler)

        def accept() -> tuple[ssl.SSLSocket, Any]:
            """Leaves the handshake to the connection's thread, so that a silent client blocks no other."""
            connection, peer = server.socket.accept()
            client = peer[0].removeprefix("::ffff:")
            if not proxyconfig.is_admitted(config, client):  # PVE/APIServer/AnyEvent.pm: accept_connections
                connection.close()
                raise ConnectionAbortedError
            return context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), peer

        server.get_request = accept  # type: ignore[method-assign]
        if ready is not None:
            ready()
        server.serve_forever()

    return daemonize("pveproxy", serve)
