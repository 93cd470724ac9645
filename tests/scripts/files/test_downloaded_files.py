"""Tests `url` of [[file]] on a node, with a web server on its loopback interface."""

from __future__ import annotations

import hashlib

import pytest
from sandbox import Sandbox

from scripts import support

from .test_host_files import format_file, install, list_faults, read_attributes, run

pytestmark = pytest.mark.sandbox

PATH = "/usr/local/bin/agent"
# Runs its arguments while it answers each request with the requested name, which it also logs. The answer to "huge"
# announces a petabyte.
SERVER = r"""
use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:8080", Listen => 1, ReuseAddr => 1) or die $!;
if (my $child = fork) { system @ARGV; kill KILL => $child; exit $? >> 8 }
while (my $client = $server->accept) {
    my ($name) = do { local $/ = "\r\n\r\n"; <$client> } =~ m{^GET /(\S+)};
    open my $log, ">>", "/root/requests";
    print $log "$name\n";
    my $length = $name eq "huge" ? 1 << 50 : length $name;
    print $client "HTTP/1.0 200 OK\r\nContent-Length: $length\r\n\r\n$name";
}
"""


def format_download(name: str, content: str = "", mode: str = "0755", **keys: list[str]) -> str:
    checksum = hashlib.sha256((content or name).encode()).hexdigest()
    return format_file(PATH, url=f"http://127.0.0.1:8080/{name}", sha256=checksum, mode=mode, **keys)


def apply_with_server(box: Sandbox, status: int, *options: str) -> str:
    done = box.run(["perl", "-e", SERVER, "sh", support.PLACE, "apply", "--only", "files", *options])
    assert done.status == status, done.stdout
    return done.stdout


def test_a_download_is_planned_guarded_and_undone_like_any_other_content() -> None:
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        box.put(PATH, "original")
        install(box, format_download("one"))
        run(box, "plan", "/root/plan").expect(2)
        assert list_faults(run(box, "verify")) == ["file.differs"]
        apply_with_server(box, 0, "--plan", "/root/plan")
        assert box.read(PATH) == "one"

        install(box, format_download("two", content="expected"))
        assert "has another checksum" in apply_with_server(box, 1)
        install(box, format_download("three", validate=["grep", "valid", "%s"]))
        assert "validate command rejects" in apply_with_server(box, 1)
        install(box, format_download("huge"))
        assert "Maximum file size exceeded" in apply_with_server(box, 1)
        # Another mode needs no server.
        install(box, format_download("one", mode="0700"))
        run(box, "apply").expect(0)
        assert (box.read(PATH), read_attributes(box, PATH)) == ("one", ["700 root:root"])
        assert box.read("/root/requests").split() == ["one", "two", "three", "huge"]
        assert not box.exists(f"{support.STATE}/download.new")

        box.put(PATH, "edited")
        assert list_faults(run(box, "apply").expect(78)) == ["file.by_hand"]
        apply_with_server(box, 0, "--overwrite")
        run(box, "rollback").expect(0)
        assert box.read(PATH) == "original"

        apply_with_server(box, 0, "--take-back")
        install(box)
        run(box, "apply", "--take-back").expect(0)
        assert box.read(PATH) == "original"


def test_a_file_is_copied_from_a_medium_that_is_not_needed_afterwards() -> None:
    source = "/media/my stick/agent"
    with Sandbox("pve-9:iso-lvm", "pve1") as box:
        checksum = hashlib.sha256(b"agent").hexdigest()
        install(box, format_file(PATH, url="file:///media/my%20stick/agent", sha256=checksum))
        assert list_faults(run(box, "apply").expect(78)) == ["download.no_source"]
        box.put(source, "")
        box.run(["truncate", "-s", "8T", source]).check()
        assert list_faults(run(box, "check").expect(78)) == ["files.no_room"]
        box.put(source, "damaged")
        assert "has another checksum" in run(box, "apply").expect(1).stdout and not box.exists(PATH)
        box.put(source, "agent")
        run(box, "plan", "/root/plan").expect(2)
        run(box, "apply", "--plan", "/root/plan").expect(0)
        box.run(["rm", source]).check()
        run(box, "check").expect(0)
        assert box.read(PATH) == "agent"
