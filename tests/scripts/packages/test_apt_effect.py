"""Tests what real APT makes of the described repositories, and what real dpkg says about packages and files."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from helpers.apt_repository_support import build_script, put_empty_repository
from lab import packages

from pvegen.node_output.receipts import tasks
from pvegen.shell.digest import insert_script_digest
from scripts import support
from scripts.files.test_host_files import format_file

from .test_package_installation import NODE, VENDOR, Node, node  # noqa: F401 - a fixture

pytestmark = [pytest.mark.sandbox, pytest.mark.needs("gpg")]

MEDIUM = 'proxmox = "file:///media/pve"\n'
OTHER = "/etc/apt/sources.list.d/other.list"
PASSWORDS = "/etc/apt/auth.conf.d/mirror.conf"
# It has the files of /media, for the user "a" with the password "b". Nothing listens at the mirror's own address.
PROXY = r"""
use IO::Socket::INET;
my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1:3128", Listen => 5, ReuseAddr => 1) or die;
if (my $child = fork) { print $child; exit }
close STDOUT; close STDERR;
while (my $client = $server->accept) {
    my $request = do { local $/ = "\r\n\r\n"; <$client> };
    my ($path) = $request =~ m{^GET http://[^/]+(\S+)};
    my $status = $request !~ /^Authorization: Basic YTpi\r/m ? 401 : -f "/media$path" ? 200 : 404;
    my $body = $status == 200 ? `cat /media$path` : "";
    print $client "HTTP/1.1 $status Status\r\nContent-Length: ", length $body, "\r\nConnection: close\r\n\r\n$body";
}
"""


@pytest.fixture
def fresh(node: Node) -> Iterator[Node]:  # noqa: F811
    """Yields the shared node with a medium for Proxmox VE, and restores its APT configuration afterwards."""
    put_empty_repository(node.box, "/media/pve")
    node.box.run("cp -a /etc/apt /root/apt").check()
    yield node
    node.box.run("rm -rf /etc/apt /var/lib/pvegen && mv /root/apt /etc/apt").check()


def install(node: Node, package: Path) -> None:  # noqa: F811
    node.box.put("/root/package.deb", package.read_bytes())
    node.box.run("dpkg --force-confold -i /root/package.deb").check()


def test_check_names_an_entry_with_another_key(fresh: Node) -> None:
    fresh.box.put(
        OTHER, "deb [check-valid-until=no signed-by=/etc/apt/keyrings/copy.gpg] file:///media/pve trixie pve-test\n"
    )
    refused = fresh.run(MEDIUM, "check", "--only", "packages").expect(78)
    assert [one.partition("|")[0] for one in refused.failure_ids] == ["packages.unread"]
    assert "Signed-By" in refused.stdout and " /etc/apt/keyrings/copy.gpg" in refused.stdout


@pytest.mark.weekly
def test_verify_names_an_earlier_release_and_an_entry_that_apt_ignores(fresh: Node) -> None:
    box, entry = fresh.box, "deb file:///media/pve bookworm pve-no-subscription\n"
    box.put(OTHER, entry + entry.replace("bookworm", "trixie"))
    older = f"packages.older|repository=file:///media/pve bookworm|path={OTHER}"
    assert older in fresh.run(MEDIUM, "verify", "--only", "packages").expect(1).failure_ids
    support.apply(box, "--only", "packages").expect(0)
    assert box.read(OTHER) == f"# {entry}{entry.replace('bookworm', 'trixie')}"
    support.run(box, "verify", "--only", "packages").expect(0)
    box.put("/etc/apt/apt.conf.d/90parts", 'Dir::Etc::SourceParts "/root";\n')
    unused = support.run(box, "verify", "--only", "packages").expect(1)
    assert unused.failure_ids == ["packages.unused|uri=file:///media/pve"]


@pytest.mark.weekly
def test_verify_checks_further_repositories_and_components(fresh: Node) -> None:
    box, step = fresh.box, ("--only", "repositories")
    suites = ("trixie", "trixie-updates")
    box.put("/etc/apt/sources.list", "".join(f"deb file:/media/debian {suite} main contrib\n" for suite in suites))
    fresh.run(f'components = ["contrib"]\n{VENDOR}', "apply", *step).expect(0)
    support.run(box, "verify", *step).expect(0)
    box.put(OTHER, "deb file:///media/repo bookworm main\n")
    box.put("/etc/apt/apt.conf.d/90list", 'Dir::Etc::SourceList "/dev/null";\n')
    assert support.run(box, "verify", *step).expect(1).failure_ids == [
        "packages.unused_components",
        f"packages.older|repository=file:///media/repo bookworm|path={OTHER}",
    ]


def test_a_mirror_is_reached_with_the_proxy_and_the_password_of_apt(fresh: Node) -> None:
    box, steps = fresh.box, ("check", "--from", "apt-files")
    lines = 'proxmox = "http://127.0.0.1:9/pve"\n'
    lines += format_file("/etc/apt/apt.conf.d/90proxy", content='Acquire::http::Proxy "http://127.0.0.1:3128";\n')
    proxy = box.run(["perl", "-e", PROXY]).check().stdout
    try:
        refused = fresh.run(lines, *steps).expect(78)
        assert refused.failure_ids == ["packages.answers|uri=http://127.0.0.1:9/pve"] and " 401 " in refused.stdout
        box.put(PASSWORDS, "machine http://127.0.0.1:9 login a password b\n", 0o600)
        support.run(box, *steps).expect(2)
        # The plan uses a secret value before apply has written its file.
        box.run(["rm", PASSWORDS]).check()
        content = "machine http://127.0.0.1:9 login a password {{ secret.mirror }}\n"
        lines += format_file(PASSWORDS, content=content, template=True)
        fresh.run(lines, *steps).expect(78)
        support.run(box, "secret", "value/mirror", "--password-fd", "0", stdin="b\n").expect(0)
        support.run(box, *steps).expect(2)
        missing = fresh.run(lines.replace("/pve", "/other"), "check", "--from", "apt-files").expect(78)
        assert " 404 " in missing.stdout
    finally:
        box.run(["kill", proxy]).check()


def test_an_empty_password_does_not_replace_a_working_one(fresh: Node) -> None:
    box, words = fresh.box, ("secret", f"file{PASSWORDS}", "--data-file", "/root/given")
    box.put("/root/given", "machine a login b password c\n")
    fresh.run(format_file(PASSWORDS, secret=True), *words).expect(0)
    for text in ("machine a login b password \n", " \n"):
        box.put("/root/given", text)
        assert support.run(box, *words).expect(78).failure_ids == ["secret.empty|file=/root/given"]
    assert box.read(PASSWORDS) == "machine a login b password c\n"


def test_the_undo_leaves_a_later_package_its_configuration_file(fresh: Node, tmp_path: Path) -> None:
    box, path, step = fresh.box, "/etc/later.conf", ("--only", "files")
    fresh.run(format_file(path, content="mine\n"), "apply", *step).expect(0)
    install(fresh, packages.build(tmp_path, "later", "1", {path: "packaged\n"}, kept=[path]))
    command = f"cp {path}.dpkg-dist {path}"
    assert command in fresh.run("", "apply", "--overwrite", *step).expect(0).stdout and box.read(path) == "mine\n"
    box.run(command).check()
    support.apply(box, *step).expect(0)
    assert box.read(path) == "packaged\n" and box.run(["grep", "-rF", path, "/var/lib/pvegen/alone/paths"]).status == 1


def test_add_ons_with_the_names_of_vital_packages_are_removed(fresh: Node, tmp_path: Path) -> None:
    names = ["pve-nag-buster", "zfs-auto-snapshot"]
    for name in names:
        install(fresh, packages.build(tmp_path, name, "1", {}))
    fresh.run(f"remove = {names}", "apply", "--only", "install").expect(0)
    assert not any(map(fresh.is_installed, names))


@pytest.mark.weekly
def test_the_boot_loader_outlasts_its_meta_package(fresh: Node, tmp_path: Path) -> None:
    box, parts = fresh.box, ["systemd-boot-efi", "systemd-boot-tools"]
    for name in parts:
        install(fresh, packages.build(tmp_path, name, "1", {}, fields=["Source: systemd"]))
    install(fresh, packages.build(tmp_path, "systemd-boot", "1", {}, depends=", ".join(parts)))
    box.run(["apt-mark", "auto", *parts]).check()
    box.put("/root/firmware/efi/efivars/LoaderInfo-4a", "systemd-boot 257")
    script = build_script(f'{NODE}[packages]\nremove = ["systemd-boot"]\n')
    box.put(support.PLACE, insert_script_digest(script.replace("/sys/firmware", "/root/firmware")))
    refused = support.run(box, "check", "--only", "install").expect(78)
    assert refused.failure_ids == ["packages.loader"]
    box.put("/etc/kernel/proxmox-boot-uuids", "AB-CD\n")
    support.apply(box, "--only", "install").expect(0)
    box.run("rm /etc/kernel/proxmox-boot-uuids").check()
    assert (
        not fresh.is_installed("systemd-boot") and box.run(["apt-mark", "showmanual", *parts]).stdout.split() == parts
    )


def test_a_package_that_breaks_the_sources_stops_apply_and_fails_verify(fresh: Node, tmp_path: Path) -> None:
    box, entry = fresh.box, "deb [trusted=yes signed-by=/vendor.gpg] file:/media/more trixie main"
    package = packages.build(tmp_path, "intruder", "1", {}, scripts={"postinst": f"echo '{entry}' >{OTHER}"})
    box.run("mkdir /media/more && tar -xf - -C /media/more", stdin=packages.mirror({"trixie": [package]})).check()
    box.put("/etc/apt/sources.list", "deb [trusted=yes signed-by=/own.gpg] file:/media/more trixie main\n")
    stopped = fresh.run('install = ["intruder"]', "apply", "--only", "install").expect(1)
    assert stopped.failure_ids == ["condition.lost"] and "Signed-By" in stopped.stdout
    [failure] = support.run(box, "verify", "--only", "install").expect(1).failure_ids
    assert failure.startswith("condition.broken|")
    assert support.apply(box, "--only", "install").expect(1).failure_ids == ["condition.still_lost"]
    box.run(f"rm -r {support.STATE}/*/damage/install").check()
    support.apply(box, "--only", "install").expect(0)


@pytest.mark.weekly
def test_a_package_that_changes_the_boot_files_is_reported(fresh: Node, tmp_path: Path) -> None:
    rules = "/usr/lib/modprobe.d/driver.conf"
    offered = [
        packages.build(tmp_path, "microcode", "1", {}, scripts={"postinst": "update-initramfs -u"}),
        packages.build(tmp_path, "driver", "1", {rules: "blacklist igc\n"}),
    ]
    fresh.box.run("mkdir /media/boot && tar -xf - -C /media/boot", stdin=packages.mirror({"trixie": offered})).check()
    fresh.box.put(OTHER, "deb [trusted=yes] file:/media/boot trixie main\n")
    apply = ("apply", "--only", "install")
    try:
        assert tasks.PENDING_REBOOT in fresh.run('install = ["microcode"]', *apply).expect(0).stdout
        broken = fresh.run('install = ["driver"]', *apply).expect(1)
        assert broken.failure_ids == ["condition.lost"] and f"blacklist igc in {rules}" in broken.stdout, broken
        assert "installed or removed: driver." in broken.stdout
    finally:
        fresh.box.run("dpkg --purge microcode driver && rm -rf /run/pvegen").check()
