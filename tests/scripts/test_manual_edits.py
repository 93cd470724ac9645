"""What people change by hand between runs, what stood there first, and runs of a part of the steps."""

from __future__ import annotations

import pytest
from sandbox import Sandbox

from scripts import support
from scripts.conftest import Make

pytestmark = pytest.mark.sandbox

HELD = ["pve-cluster", "pveproxy"]
ALONE = {system: support.ONE.format(target=system) for system in support.TEXTS}
BY_KEYS = f'{support.WIKI}\n[ssh]\ntrust = "keys"\n'
FIRST = f"{support.STATE}/alone/first"


@pytest.mark.parametrize(("path", "step"), [("/etc/timezone", "time"), ("/etc/sysconfig/rrdcached", "rrdcached")])
def test_a_file_of_ours_that_was_changed_since(make: Make, path: str, step: str) -> None:
    """It is shown and not written over, until somebody says so."""
    box = make(ALONE["alt-p8"], held=HELD)
    words = ["--only", step]
    support.apply(box, *words).expect(0)
    ours = box.read(path)
    box.put(path, f"{ours}# by hand\n")

    before = support.picture(box, skip=[support.LOG])
    for call in ("check", "apply"):
        run = support.run(box, call, *words).expect(78)
        (failure,) = run.tap.failures()
        assert f"{path} was edited manually" in failure.description
        assert "+# by hand\n" in failure.yaml["diff"]
        assert "apply --overwrite" in failure.yaml["help"]
    assert support.run(box, "verify", *words).status == 1
    assert support.untouched(before, support.picture(box, skip=[support.LOG])) == []

    run = support.apply(box, "--overwrite", *words).expect(0)
    assert "-# by hand\n" in run.stdout and box.read(path) == ours
    assert support.apply(box, *words).expect(0).changes == 0


def test_of_etcnets_files_only_what_is_described_is_ours(make: Make) -> None:
    """What people add stays; another value of ours is shown, and not written over."""
    box = make(ALONE["alt-p8"], held=HELD)
    support.apply(box, "--only", "bridge").expect(0)
    path = "/etc/net/ifaces/vmbr0/options"
    ours = box.read(path)
    box.put(path, f"{ours}# by hand\nREQUIRES=eth1\n")
    assert support.apply(box, "--only", "bridge").expect(0).changes == 0
    assert box.read(path) == f"{ours}# by hand\nREQUIRES=eth1\n"
    box.put(path, ours.replace("'eth0'", "'eth7'"))
    assert f"{path} was edited manually" in str(support.apply(box, "--only", "bridge").expect(78).failures)


@pytest.mark.parametrize(
    ("target", "path"), [("alt-p8", "/etc/net/ifaces/vmbr0/ipv4address"), ("alt-p11", "/etc/network/interfaces")]
)
def test_a_last_line_without_its_end_is_no_change(make: Make, target: str, path: str) -> None:
    """Some editors leave files so: nothing is written, the network is not switched for it, and a rollback takes it for ours."""
    box = make(ALONE[target], held=HELD)
    first = box.read(path) if box.exists(path) else ""
    support.apply(box, "--only", "bridge").expect(0)
    text = box.read(path).rstrip("\n")
    box.put(path, text)
    assert support.run(box, "check", "--only", "bridge").expect(0).changes == 0
    assert support.apply(box, "--only", "bridge").expect(0).changes == 0
    assert box.read(path) == text
    support.run(box, "rollback", "--only", "bridge").expect(0)
    assert (box.read(path) if box.exists(path) else "").rstrip() == first.rstrip()


def test_a_file_of_ours_that_is_gone_is_written_anew(make: Make) -> None:
    box, path = make(ALONE["alt-p8"], held=HELD), "/etc/net/ifaces/vmbr0/ipv4address"
    words = ["--only", "bridge"]
    support.apply(box, *words).expect(0)
    ours = box.read(path)
    box.remove(path)
    assert support.apply(box, *words).expect(0).changes >= 1
    assert box.read(path) == ours


def test_lines_before_our_block_leave_it_first(make: Make) -> None:
    """A Match block above ours would swallow it."""
    box = make(held=HELD)
    path = "/etc/openssh/sshd_config"
    box.put(path, "Port 22\n")
    support.apply(box, "--only", "ssh").expect(0)
    box.put(path, "X11Forwarding no\nMatch User nobody\n" + box.read(path).replace("Port 22\n", ""))
    run = support.apply(box, "--only", "ssh").expect(0)
    assert run.changes >= 1 and box.read(path).startswith("# BEGIN pvegen mypve: environment\n")
    assert support.apply(box, "--only", "ssh").expect(0).changes == 0


# What stood there first -----------------------------------------------------------------------------------------


def test_names_of_files_with_blanks_and_dots(make: Make) -> None:
    """A step of a site's own may write them; each has an original of its own."""
    box = make(ALONE["alt-p8"], held=HELD)
    paths = ["/etc/a_b", "/etc/a.b", "/etc/Wired connection [1]"]
    steps = "".join(f"    want_file '{path}' <<'END'\nours\nEND\n" for path in paths)
    support.edit(box, ("\nstep_time() {\n", f"\nstep_time() {{\n{steps}"))
    for path in paths:
        box.put(path, f"mine: {path}\n")
    support.apply(box, "--only", "time").expect(0)
    assert [box.read(path) for path in paths] == ["ours\n"] * len(paths)
    support.run(box, "rollback").expect(0)
    assert [box.read(path) for path in paths] == [f"mine: {path}\n" for path in paths]


_ABOUT = """
import os, sys
path = sys.argv[1]
found = os.lstat(path)
print(oct(found.st_mode), found.st_uid, found.st_gid, {name: os.getxattr(path, name) for name in os.listxattr(path)})
"""


def about(box: Sandbox, path: str) -> str:
    """Mode, owner and attributes of a file."""
    return box.run(["python3", "-c", _ABOUT, path]).check().stdout


def test_mode_owner_and_attributes_stay(make: Make) -> None:
    box, path = make(ALONE["alt-p8"], held=HELD), "/etc/sysconfig/rrdcached"
    box.put(path, "ZONE=UTC\n")
    script = f"chmod 640 {path}; chown 34:35 {path}; ln {path} /root/hard; "
    script += f"""python3 -c 'import os; os.setxattr("{path}", "trusted.mine", b"1")'"""
    box.run(script).check()
    old, was = box.read(path), about(box, path)
    assert "trusted.mine" in was
    support.apply(box, "--only", "rrdcached", "--overwrite").expect(0)
    assert about(box, path) == about(box, f"{FIRST}{path}") == was
    assert box.read(path) != old == box.read(f"{FIRST}{path}")
    assert box.read("/root/hard") == old, "written through a hard link, not replaced"


def test_the_first_originals_are_kept_for_good(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    paths = [
        "/etc/hosts",
        "/etc/net/ifaces/eth0/ipv4address",
        "/etc/sysconfig/rrdcached",
    ]
    before = {path: box.read(path) for path in paths}
    link = box.run(["readlink", "/etc/localtime"]).stdout
    text = support.changed(ALONE["alt-p8"], ("10.0.0.251", "10.0.0.250"))
    for description in (ALONE["alt-p8"], text, ALONE["alt-p8"]):
        box.put(support.PLACE, support.build(description)["pve1"])
        for step in ("time", "bridge", "names", "rrdcached"):
            support.apply(box, "--only", step).expect(0)
    assert {path: box.read(f"{FIRST}{path}") for path in paths} == before
    assert box.run(["readlink", f"{FIRST}/etc/localtime"]).stdout == link
    assert not box.exists(f"{FIRST}/etc/timezone") and not box.exists(f"{FIRST}/etc/net/ifaces/vmbr0/options")
    assert box.tree(support.STATE)[f"{support.STATE}/alone"].mode & 0o077 == 0, "others can look into the originals"


# Root's key -----------------------------------------------------------------------------------------------------


def test_root_gets_a_key_once(make: Make) -> None:
    box = make(BY_KEYS, held=HELD, key=False)
    support.apply(box, "--only", "trust").expect(0)
    tree = box.tree("/root/.ssh")
    modes = {path: entry.mode for path, entry in tree.items()}
    assert modes == {"/root/.ssh": 0o700, "/root/.ssh/id_rsa": 0o600, "/root/.ssh/id_rsa.pub": 0o644}
    assert support.apply(box, "--only", "trust").expect(0).changes == 0
    assert box.tree("/root/.ssh") == tree
    printed = support.run(box, "keys", tap=False).expect(0).stdout
    assert box.read("/root/.ssh/id_rsa.pub").split()[1] in printed


def test_no_other_machine_gives_its_keys_for_this_node(make: Make) -> None:
    box = make(BY_KEYS, hostname="pve9", held=HELD)
    said = support.run(box, "keys", tap=False)
    assert (said.status, said.stdout) == (78, "Bail out! this script is for pve1, but this host is pve9\n")


def test_a_private_key_without_its_public_half(make: Make) -> None:
    box = make(BY_KEYS, held=HELD)
    box.remove("/root/.ssh/id_rsa.pub")
    before = box.tree("/root/.ssh")
    run = support.apply(box, "--only", "trust").expect(78)
    assert "ssh-keygen -y" in run.tap.failures()[0].yaml["help"]
    assert box.tree("/root/.ssh") == before


# Some of the steps ----------------------------------------------------------------------------------------------


def test_only_one_step(make: Make) -> None:
    box = make(held=HELD)
    for step in ("host", "time", "root-login"):
        run = support.run(box, "check", "--only", step)
        assert [point.description.partition(":")[0] for point in run.tap.points] == ["requirements", step]


def test_from_a_step(make: Make) -> None:
    """What the steps before it see to has to be there already: pvecm takes down for good what the node's name means."""
    box = make(held=HELD)
    refused = support.run(box, "check", "--from", "services").expect(78)
    assert "resolves to" in refused.tap.failures()[0].description
    for step in ("names", "root-login"):
        support.apply(box, "--only", step).expect(0)
    run = support.run(box, "check", "--from", "services").expect(2)
    names = [point.description.partition(":")[0] for point in run.tap.points]
    assert names == ["requirements", "services", "trust", "create", "manager"]


def test_the_host_is_looked_at_whatever_the_step(make: Make) -> None:
    box = make(hostname="pve9", held=HELD)
    for words in (["--only", "time"], ["--from", "manager"]):
        assert support.run(box, "check", *words).status == 78


def test_quiet(make: Make) -> None:
    """Only what is not as described; the same exit status, and still TAP."""
    box = make()
    loud, quiet = (support.run(box, "check", *words).expect(2) for words in ([], ["--quiet"]))
    assert quiet.changes == loud.changes
    assert [str(point) for point in quiet.tap.points] == [str(point) for point in loud.tap.points]
    for point in loud.tap.todo():
        assert quiet.tap.said(point.description), point
    assert not any(line.startswith("    ") for line in quiet.stdout.splitlines())

    support.apply(box).expect(0)
    run = support.run(box, "check", "--quiet").expect(0)
    assert run.tap.leaves() == run.tap.points
    assert len(run.stdout.splitlines()) == len(run.tap.points) + 4, run
    box.put("/etc/timezone", "UTC\n")
    run = support.run(box, "verify", "--quiet")
    assert run.status == 1 and "#   FAILED  time " in run.stdout and "/etc/timezone" in run.stdout
