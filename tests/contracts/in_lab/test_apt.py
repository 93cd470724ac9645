"""APT and dpkg. Both are real on all nodes: those of Debian 12 with the mocks, otherwise those of the real root.

The tests use a package database and a repository of their own, in a directory of the node.
"""

import re
from collections.abc import Iterator

import pytest
from lab import packages, rootfs
from lab.cluster import Lab
from lab.node import Node
from sandbox.machine import PATH, Result

from .support import ON_CLUSTER

pytestmark = ON_CLUSTER
TOP = "/srv/contract"
CONFIG = f"""
Dir::Etc "{TOP}/etc"; Dir::State "{TOP}/state"; Dir::State::status "{TOP}/dpkg/status"; Dir::Cache "{TOP}/cache";
Acquire::Retries "0"; APT::Sandbox::User "root";
"""
# An HTTP server that answers 401. It writes its own APT source to the file that its argument names.
SERVER = """
import http.server, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self): self.send_error(401)
server = http.server.socketserver.TCPServer(("127.0.0.1", 0), Handler)
open(sys.argv[1], "w").write(f"deb http://127.0.0.1:{server.server_address[1]}/pve trixie main\\n")
server.serve_forever()
"""


def run(node: Node, command: str) -> Result:
    """Run a command with the test's package database. Both streams are returned as stdout."""
    environment = {"APT_CONFIG": f"{TOP}/apt.conf", "DPKG_ADMINDIR": f"{TOP}/dpkg", "PATH": f"{TOP}/bin:{PATH}"}
    return node.run(f"exec 2>&1; {command}", env=environment)


@pytest.fixture(scope="module")
def mirror(tmp_path_factory: pytest.TempPathFactory) -> bytes:
    """Returns a mirror with `tool` and `driver`: version 1 in the suite `old`, and version 2 in the suite `new`.

    Version 2 of `driver` cannot be configured.
    """
    folder = tmp_path_factory.mktemp("packages")
    conffile = f"{TOP}/tool.conf"
    tools = [packages.build(folder, "tool", version, {conffile: version}, kept=[conffile]) for version in "12"]
    drivers = [
        packages.build(folder, "driver", "1", {}),
        packages.build(folder, "driver", "2", {}, {"postinst": "exit 1"}),
    ]
    return packages.mirror({"old": [tools[0], drivers[0]], "new": [tools[1], drivers[1]]})


@pytest.fixture
def node(shared_cluster: Lab, mirror: bytes) -> Iterator[Node]:
    """Yields a node with version 1 of both packages installed, and the package lists of version 2."""
    pve3 = shared_cluster["pve3"]
    folders = (
        "etc/apt.conf.d etc/preferences.d etc/sources.list.d state/lists/partial cache/archives/partial dpkg mirror"
    )
    pve3.run(
        f"mkdir -p {TOP} && cd {TOP} && mkdir -p {folders} && touch dpkg/status && tar -xf - -C mirror", stdin=mirror
    ).check()
    pve3.put(f"{TOP}/apt.conf", CONFIG)
    pve3.put(f"{TOP}/etc/sources.list", f"deb [trusted=yes] copy:{TOP}/mirror new main\n")
    if not shared_cluster.is_real:  # the node's dpkg-query is a mock
        pve3.put(f"{TOP}/bin/dpkg-query", (rootfs.root() / "usr/bin/dpkg-query").read_bytes(), 0o755)
    run(pve3, f"dpkg -i {TOP}/mirror/pool/old/*.deb && apt-get -q update").check()
    yield pve3
    pve3.remove(TOP)


def test_a_simulation_lists_changes_and_held_packages(node: Node) -> None:
    """A held package is kept back with exit status 0."""
    run(node, "apt-mark hold driver").check()
    assert run(node, "apt-mark showhold").stdout == "driver\n"
    text = run(node, "apt-get -q -s dist-upgrade").check().stdout
    assert re.findall(r"(?m)^Inst (\S+) \[(\S+)\] \((\S+) ", text) == [("tool", "1", "2")]
    assert re.search(r"(?m)^The following packages have been kept back:\n  driver\n\S", text)
    assert re.search(r"(?m)^Remv tool \[1\]", run(node, "apt-get -q -s remove tool").check().stdout)


def test_an_edited_conffile_is_kept(node: Node) -> None:
    node.put(f"{TOP}/tool.conf", "edited")
    run(
        node, "apt-get -q -y -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold install tool"
    ).check()
    assert (node.read(f"{TOP}/tool.conf"), node.read(f"{TOP}/tool.conf.dpkg-dist")) == ("edited", "2")
    assert run(node, "dpkg-query -W -f '${Version}' tool").stdout == "2"
    # A package that is not installed fails the call, but does not hide the files of the others.
    listed = run(node, "dpkg-query -L missing tool")
    assert listed.status == 1 and f"{TOP}/tool.conf" in listed.stdout.splitlines()


def test_a_package_that_cannot_be_configured_stays_half_configured(node: Node) -> None:
    """A simulation then succeeds and has nothing to install, so only dpkg-query shows the state."""
    assert run(node, "apt-get -q -y dist-upgrade").status == 100
    assert run(node, "dpkg-query -W -f '${Package} ${db:Status-Abbrev}\\n'").stdout == "driver iF \ntool ii \n"
    assert "\nInst " not in run(node, "apt-get -q -s dist-upgrade").check().stdout
    assert run(node, "dpkg --configure -a").status == 1


def test_an_unreachable_repository_is_only_a_warning_by_default(node: Node) -> None:
    node.put(f"{TOP}/etc/sources.list", "deb http://127.0.0.1:9/pve trixie main\n")
    assert (
        "\nW: Failed to fetch http://127.0.0.1:9/pve/dists/trixie/InRelease "
        in run(node, "apt-get -q update").check().stdout
    )
    strict = run(node, "apt-get -q -o APT::Update::Error-Mode=any update")
    assert (
        strict.status == 100 and "\nE: Failed to fetch http://127.0.0.1:9/pve/dists/trixie/InRelease " in strict.stdout
    )


def test_a_repository_that_answers_401_is_an_error(node: Node) -> None:
    node.put(f"{TOP}/server.py", SERVER)
    source = f"{TOP}/etc/sources.list.d/enterprise.list"
    start = f"python3 {TOP}/server.py {source} 2>/dev/null & trap 'kill $!' EXIT; until [ -s {source} ]; do sleep 0.05; done"
    done = run(node, f"{start}; apt-get -q update")
    errors = [line for line in done.stdout.splitlines() if line.startswith("E:")]
    assert done.status == 100 and re.match(
        r"E: Failed to fetch http://\S+/pve/dists/trixie/InRelease +401 +Unauthorized", errors[0]
    )
