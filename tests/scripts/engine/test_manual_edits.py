"""Manual edits between runs, backups of the original files, and runs of selected steps."""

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
def test_a_manual_edit_of_a_managed_file_is_refused_without_overwrite(make: Make, path: str, step: str) -> None:
    """The edit is shown as a diff, and is overwritten only with --overwrite."""
    box = make(ALONE["alt-p8"], held=HELD)
    words = ["--only", step]
    support.apply(box, *words).expect(0)
    ours = box.read(path)
    box.put(path, f"{ours}# by hand\n")

    before = support.take_snapshot(box, skip=[support.LOG])
    for call in ("check", "apply"):
        run = support.run(box, call, *words).expect(78)
        (failure,) = run.tap.failures()
        assert f"{path} was edited manually" in failure.description
        assert "+# (hidden)\n" in failure.yaml["diff"]
        assert "apply --overwrite" in failure.yaml["help"]
    assert support.run(box, "verify", *words).status == 1
    assert support.diff_snapshots(before, support.take_snapshot(box, skip=[support.LOG])) == []

    run = support.apply(box, "--overwrite", *words).expect(0)
    assert "-# (hidden)\n" in run.stdout and box.read(path) == ours
    assert support.apply(box, *words).expect(0).changes == 0


@pytest.mark.weekly
def test_only_the_described_settings_in_etcnet_files_are_managed(make: Make) -> None:
    """Manually added lines stay. A changed managed value is reported and not overwritten."""
    box = make(ALONE["alt-p8"], held=HELD)
    support.apply(box, "--only", "bridge").expect(0)
    path = "/etc/net/ifaces/vmbr0/options"
    ours = box.read(path)
    box.put(path, f"{ours}# by hand\nREQUIRES=eth1\n")
    assert support.apply(box, "--only", "bridge").expect(0).changes == 0
    assert box.read(path) == f"{ours}# by hand\nREQUIRES=eth1\n"
    box.put(path, ours.replace("'eth0'", "'eth7'"))
    assert f"{path} was edited manually" in str(support.apply(box, "--only", "bridge").expect(78).failures)


@pytest.mark.weekly
@pytest.mark.parametrize(
    ("target", "path"), [("alt-p8", "/etc/net/ifaces/vmbr0/ipv4address"), ("alt-p11", "/etc/network/interfaces")]
)
def test_a_missing_final_newline_is_not_a_change(make: Make, target: str, path: str) -> None:
    """Some editors save files that way. Nothing is written, the network is not changed, and rollback sees no manual
    edit.
    """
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


def test_a_deleted_managed_file_is_written_again(make: Make) -> None:
    box, path = make(ALONE["alt-p8"], held=HELD), "/etc/net/ifaces/vmbr0/ipv4address"
    words = ["--only", "bridge"]
    support.apply(box, *words).expect(0)
    ours = box.read(path)
    box.remove(path)
    assert support.apply(box, *words).expect(0).changes >= 1
    assert box.read(path) == ours


def test_the_managed_block_moves_back_to_the_top_of_sshd_config(make: Make) -> None:
    """A Match block above the managed block would limit its scope."""
    box = make(held=HELD)
    path = "/etc/openssh/sshd_config"
    box.put(path, "Port 22\n")
    support.apply(box, "--only", "ssh").expect(0)
    box.put(path, "X11Forwarding no\nMatch User nobody\n" + box.read(path).replace("Port 22\n", ""))
    run = support.apply(box, "--only", "ssh").expect(0)
    assert run.changes >= 1 and box.read(path).startswith("# BEGIN pvegen mypve: environment\n")
    assert support.apply(box, "--only", "ssh").expect(0).changes == 0


# Original files -------------------------------------------------------------------------------------------------


def test_rollback_restores_files_with_spaces_and_dots_in_their_names(make: Make) -> None:
    """A site-specific step may write such files. Each gets its own backup."""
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


_PRINT_METADATA = """
import os, sys
path = sys.argv[1]
found = os.lstat(path)
print(oct(found.st_mode), found.st_uid, found.st_gid, {name: os.getxattr(path, name) for name in os.listxattr(path)})
"""


def read_metadata(box: Sandbox, path: str) -> str:
    """Returns the mode, owner and extended attributes of a file."""
    return box.run(["python3", "-c", _PRINT_METADATA, path]).check().stdout


def test_a_replaced_file_and_its_backup_keep_mode_owner_and_attributes(make: Make) -> None:
    box, path = make(ALONE["alt-p8"], held=HELD), "/etc/sysconfig/rrdcached"
    box.put(path, "ZONE=UTC\n")
    script = f"chmod 640 {path}; chown 34:35 {path}; ln {path} /root/hard; "
    script += f"""python3 -c 'import os; os.setxattr("{path}", "trusted.mine", b"1")'"""
    box.run(script).check()
    old, was = box.read(path), read_metadata(box, path)
    assert "trusted.mine" in was
    support.apply(box, "--only", "rrdcached", "--overwrite").expect(0)
    assert read_metadata(box, path) == read_metadata(box, f"{FIRST}{path}") == was
    assert box.read(path) != old == box.read(f"{FIRST}{path}")
    assert box.read("/root/hard") == old, "written through a hard link, not replaced"


@pytest.mark.weekly
def test_later_runs_do_not_overwrite_the_backups_of_the_original_files(make: Make) -> None:
    box = make(ALONE["alt-p8"], held=HELD)
    paths = [
        "/etc/hosts",
        "/etc/net/ifaces/eth0/ipv4address",
        "/etc/sysconfig/rrdcached",
    ]
    before = {path: box.read(path) for path in paths}
    link = box.run(["readlink", "/etc/localtime"]).stdout
    text = support.replace_each(ALONE["alt-p8"], ("10.0.0.251", "10.0.0.250"))
    for description, options in ((ALONE["alt-p8"], ()), (text, ()), (ALONE["alt-p8"], ("--take-back",))):
        box.put(support.PLACE, support.build(description)["pve1"])
        for step in ("time", "bridge", "names", "rrdcached"):
            support.apply(box, "--only", step, *options).expect(0)
    assert {path: box.read(f"{FIRST}{path}") for path in paths} == before
    assert box.run(["readlink", f"{FIRST}/etc/localtime"]).stdout == link
    assert not box.exists(f"{FIRST}/etc/timezone") and not box.exists(f"{FIRST}/etc/net/ifaces/vmbr0/options")
    assert box.tree(support.STATE)[f"{support.STATE}/alone"].mode & 0o077 == 0, "others can look into the originals"


# Root's key -----------------------------------------------------------------------------------------------------


@pytest.mark.weekly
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


def test_the_keys_command_is_refused_on_the_wrong_host(make: Make) -> None:
    box = make(BY_KEYS, hostname="pve9", held=HELD)
    result = support.run(box, "keys", tap=False)
    [line] = result.stdout.splitlines()
    assert result.status == 78 and line.startswith("Bail out! this script is for pve1, but this host is pve9")


def test_a_private_key_without_its_public_key_is_refused(make: Make) -> None:
    box = make(BY_KEYS, held=HELD)
    box.remove("/root/.ssh/id_rsa.pub")
    before = box.tree("/root/.ssh")
    run = support.apply(box, "--only", "trust").expect(78)
    assert "ssh-keygen -y" in run.tap.failures()[0].yaml["help"]
    assert box.tree("/root/.ssh") == before


# Selected steps -------------------------------------------------------------------------------------------------


def test_the_only_option_runs_the_requirements_and_one_step(make: Make) -> None:
    box = make(held=HELD)
    for step in ("host", "time", "root-login"):
        run = support.run(box, "check", "--only", step)
        assert [point.description.partition(":")[0] for point in run.tap.points] == ["requirements", step]


def test_the_from_option_runs_the_later_steps_and_requires_the_earlier_ones(make: Make) -> None:
    """The results of the skipped steps must exist already: pvecm permanently records the address of the node's name."""
    box = make(held=HELD)
    refused = support.run(box, "check", "--from", "services").expect(78)
    assert "resolves to" in refused.tap.failures()[0].description
    for step in ("names", "root-login"):
        support.apply(box, "--only", step).expect(0)
    run = support.run(box, "check", "--from", "services").expect(2)
    names = [point.description.partition(":")[0] for point in run.tap.points]
    assert names == ["requirements", "services", "trust", "create", "manager", "datacenter", "health", "exclusive"]


def test_the_host_name_is_checked_whichever_steps_are_selected(make: Make) -> None:
    box = make(hostname="pve9", held=HELD)
    for words in (["--only", "time"], ["--from", "manager"]):
        assert support.run(box, "check", *words).status == 78


@pytest.mark.weekly
def test_the_quiet_option_prints_only_deviations_from_the_description(make: Make) -> None:
    """The exit status is the same, and the output is still TAP."""
    box = make()
    loud, quiet = (support.run(box, "check", *words).expect(2) for words in ([], ["--quiet"]))
    assert quiet.changes == loud.changes
    assert [str(point) for point in quiet.tap.points] == [str(point) for point in loud.tap.points]
    for point in loud.tap.todo():
        assert quiet.tap.has_comment(point.description), point
    assert not any(line.startswith("    ") for line in quiet.stdout.splitlines())

    support.apply(box).expect(0)
    run = support.run(box, "check", "--quiet").expect(0)
    assert run.tap.leaves() == run.tap.points
    assert len(run.stdout.splitlines()) == len(run.tap.points) + 4, run
    box.put("/etc/timezone", "UTC\n")
    run = support.run(box, "verify", "--quiet")
    assert run.status == 1 and "#   FAILED  time " in run.stdout and "/etc/timezone" in run.stdout
