"""The runtime: one text for all nodes of a network manager, known by its digest."""

from __future__ import annotations

import json
import re
import subprocess
from collections import Counter
from pathlib import Path

from helpers import workstation
from scripts.acme_support import ACCOUNT, BY_DNS, EXAMPLE_CA, PLUGIN
from scripts.disks_support import format_pool_table

from pvegen import __version__
from pvegen.shell.call_graph import split_functions

# As the script itself tells how to see them.
PART = "sed '1,/^# {} /d; /^# -----/,$d' SCRIPT | sha256sum"
SHOWN = "sed '1,/^# RUNTIME /d' SCRIPT | sha256sum"
LOCAL = workstation.ROOT / "examples/local.toml"
# Words that only a site's own steps use.
FOR_SITES = "custom-steps"
DEFINED = re.compile(r"^(\w+) ?\(\)", re.MULTILINE)


def test_it_is_the_same_in_all_scripts_of_a_manager() -> None:
    found: dict[str, set[str]] = {}
    for path in (*workstation.EXAMPLES, *workstation.FIXTURES):
        for script in workstation.rendered(workstation.view(path)):
            below = script.text.partition("\n# RUNTIME ")[2]
            found.setdefault(below.split(" ")[1], set()).add(below)
    assert found.keys() == {"etcnet", "ifupdown2", "none"}
    assert [len(texts) for texts in found.values()] == [1, 1, 1]


def test_its_digest_is_what_the_script_says_how_to_see(tmp_path: Path) -> None:
    for path in workstation.scripts_of_nodes():
        text = path.read_text("utf-8")
        assert f"#   {SHOWN}\n" in text
        done = subprocess.run(
            SHOWN.replace("SCRIPT", str(path)), shell=True, capture_output=True, text=True, check=True
        )
        assert re.findall(r"^# RUNTIME \S+ \S+ (\w+)$", text, re.MULTILINE) == [done.stdout.split()[0]]


def test_the_digests_of_chapters_and_hands_are_seen_by_one_command() -> None:
    seen = set()
    for path in (workstation.build_examples() / "company/pve1.sh", workstation.build_examples() / "attic/pve.sh"):
        text = path.read_text("utf-8")
        assert f"#   {PART.format('HANDS')}\n" in text
        for name, digest in re.findall(r"^# (CHAPTER \S+|HANDS) (\w+)$", text, re.MULTILINE):
            command = PART.format(name).replace("SCRIPT", str(path))
            done = subprocess.run(command, shell=True, capture_output=True, text=True, check=True)
            assert done.stdout.split()[0] == digest, name
            seen.add(name)
    assert seen > {"HANDS", "CHAPTER admission"}


def test_chapters_are_one_text_and_in_those_scripts_that_need_them(tmp_path: Path) -> None:
    """A script has each function that its own part and its chapters call, and no chapter that these do not call."""
    texts: dict[str, set[str]] = {}
    more = 'join = "api"\n[qdevice]\naddress = "10.0.0.9"\n[web]\nallow = ["10.0.0.0/24"]\n[watch]\n[packages]\nsystem = "http://10.0.0.9/mirror"\n[network]'
    by_api = workstation.view_of(workstation.small().replace("[network]", more), tmp_path)
    old_jobs = workstation.view_of(
        workstation.small(target="alt-p9") + '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "21:00"\n', tmp_path
    )
    machine = workstation.view_of(workstation.small().replace('"pve1"', '"pve1"\nmac = "02:00:00:00:00:01"'), tmp_path)
    behind = '[[node.bridge]]\nname = "vmbr9"\naddress = "10.90.0.1/24"\nmasquerade = true\n'
    classic = workstation.view_of(
        workstation.small(target="pve-6").replace("[network]", 'names = "dns"\n[network]') + behind, tmp_path
    )
    by_keys = workstation.view(workstation.ROOT / "tests/fixtures/descriptions/trust_by_keys.toml")
    things = '[[sdn.dns]]\ndns = "names"\ntype = "powerdns"\nurl = "http://10.0.0.7"\n[[ha.resource]]\nsid = "vm:100"\n'
    things += '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
    things += 'metadata_servers = ["pve1"]\n[[ceph.pool]]\nname = "fast"\n[[ceph.fs]]\nname = "files"\n'
    things += '[[storage]]\nid = "files"\ntype = "cephfs"\n'
    things += '[[realm]]\nname = "corp"\ntype = "ad"\ndomain = "corp.example.org"\nserver1 = "10.0.0.5"\nsync_time = "04:00"\n'
    things += '[[storage]]\nid = "disk"\ntype = "zfspool"\npool = "tank"\n[[pool]]\nname = "web"\nstorages = ["disk"]\n'
    things += '[[storage]]\nid = "subvolumes"\ntype = "btrfs"\npath = "/srv/btrfs"\n'
    sdn = workstation.view_of(workstation.small(target="pve-9") + things, tmp_path)
    pools = format_pool_table("zfs", "tank", "ab", raidlevel="mirror") + format_pool_table("lvmthin", "fast", "c")
    pools += format_pool_table("directory", "files", "d")
    disks = workstation.view_of(workstation.small(target="pve-9") + 'zfs_arc_max = "8GiB"\n' + pools, tmp_path)
    certificate = workstation.view_of(workstation.small(target="pve-9") + "custom_certificate = true\n", tmp_path)
    acme = workstation.view_of(workstation.small(target="pve-9") + BY_DNS + ACCOUNT + EXAMPLE_CA + PLUGIN, tmp_path)
    for view in (
        acme,
        certificate,
        sdn,
        disks,
        by_api,
        machine,
        old_jobs,
        classic,
        by_keys,
        workstation.view(workstation.ROOT / "tests/fixtures/descriptions/existing_network.toml"),
        *(workstation.view(path) for path in workstation.EXAMPLES),
    ):
        for script in workstation.rendered(view):
            names = {chapter.name for chapter in script.chapters}
            assert ("admission" in names) == ("\n#   admit " in script.head)
            assert ("join-by-api" in names) == ("\n    want_joined_by_api " in script.head)
            for chapter in script.chapters:
                texts.setdefault(chapter.name, set()).add(chapter.text)
                called = {
                    name
                    for function, _ in split_functions(chapter.text)
                    if function
                    for name in script.runtime.calls[function]
                }
                assert called <= {*DEFINED.findall(script.shared)}
    assert {len(found) for found in texts.values()} == {1}
    assert texts.keys() == {path.name for path in (workstation.ROOT / "snippets/chapters").iterdir()} - {FOR_SITES}


def test_each_function_is_a_piece_of_its_own() -> None:
    """Also one whose last line turns its output away."""
    text = workstation.renderer().get_runtime("ifupdown2").text
    assert [name for name, _ in split_functions(text) if name] == DEFINED.findall(text)


def test_no_name_is_that_of_two_functions() -> None:
    """The later one would stand in for the other without a word."""
    for manager in ("etcnet", "ifupdown2", "none"):
        runtime = workstation.renderer().get_runtime(manager)
        found = Counter(DEFINED.findall(runtime.text + "".join(chapter.text for chapter in runtime.chapters)))
        assert [name for name, count in found.items() if count > 1] == []


def test_every_function_of_ours_is_called_somewhere() -> None:
    """What nothing calls would be read by every administrator for nothing."""
    texts = [path.read_text("utf-8") for path in sorted((workstation.ROOT / "snippets").rglob("*.sh"))]
    texts += [path.read_text("utf-8") for path in sorted((workstation.ROOT / "pvegen").rglob("*.py"))]
    code = "\n".join(line for text in texts for line in text.split("\n") if not line.lstrip().startswith("#"))
    words = Counter(re.findall(r"\w+", code))
    defined = Counter(
        name
        for folder in ("runtime", "chapters")
        for path in (workstation.ROOT / "snippets" / folder).rglob("*.sh")
        if path.parent.name != FOR_SITES
        for name in DEFINED.findall(path.read_text("utf-8"))
    )
    # format_change calls describe_FUNCTION for the state-changing FUNCTION.
    words.update(f"describe_{name}" for name in defined)
    assert [name for name, count in defined.items() if words[name] <= count] == []


def test_a_switch_does_not_wait_for_what_says_that_it_takes_long(tmp_path: Path) -> None:
    """That is a child of the script's as well, and ends when the script goes on."""
    text = workstation.rendered(workstation.view(LOCAL))[0].text
    function = re.search(r"^print_test_addresses\(\) \{\n.*?^\}\n", text, re.MULTILINE | re.DOTALL)
    assert function is not None
    script = f"""
{function[0]}
answers() {{ true; }}
switch=. network_peers='10.0.0.2 10.0.0.3'
echo 'ip -4 route add default via 10.0.0.1 dev vmbr0' >state
(while [ -d /proc/$$ ] && [ ! -e gone-on ]; do sleep 0.1; done) &
answered=$(print_test_addresses 10.0.0.9)
: >gone-on
wait
printf '%s\n' "$answered" | sort
"""
    done = subprocess.run(
        ["/bin/sh", "-c", script], capture_output=True, text=True, cwd=tmp_path, timeout=60, check=False
    )
    assert (done.stderr, done.stdout) == ("", "10.0.0.1 vmbr0\n10.0.0.2\n10.0.0.3\n10.0.0.9\n")


# pvegen runtime


def test_the_command_prints_what_the_scripts_of_a_description_have(tmp_path: Path) -> None:
    script = workstation.rendered(workstation.view(LOCAL))[0].text
    printed = workstation.pvegen("runtime", LOCAL)
    assert printed.returncode == 0 and script.endswith(printed.stdout) and "\nmain() {\n" in printed.stdout
    digest = workstation.pvegen("runtime", "--digest", LOCAL).stdout
    assert f"\n# RUNTIME {__version__} etcnet {digest}" in printed.stdout
    told = json.loads(workstation.pvegen("runtime", "--target", "alt-p9", "--format", "json").stdout)
    assert (told["manager"], told["sha256"]) == ("etcnet", digest.strip())
    # Without a description it is what all scripts have.
    assert (
        printed.stdout.endswith(told["text"])
        and "\n# CHAPTER " in printed.stdout
        and "\n# CHAPTER " not in told["text"]
    )
    (tmp_path / "cluster.toml").write_text(LOCAL.read_text("utf-8"), "utf-8")
    assert workstation.pvegen("runtime", cwd=tmp_path).stdout == printed.stdout


def test_the_command_without_a_description(tmp_path: Path) -> None:
    done = workstation.pvegen("runtime", cwd=tmp_path)
    assert f"\n# RUNTIME {__version__} ifupdown2 " in done.stdout and "this is the runtime for pve-9" in done.stderr
    done = workstation.pvegen("runtime", "--target", "pve9", cwd=tmp_path)
    assert (done.returncode, done.stdout) == (2, "") and "Did you mean pve-9?" in done.stderr


def test_the_command_prints_one_function_and_all_that_it_calls() -> None:
    done = workstation.pvegen("runtime", "--target", "pve-9", "--function", "call_close")
    names = DEFINED.findall(done.stdout)
    assert (done.returncode, names[0]) == (0, "call_close") and "end_admission" in names and "main" not in names
    # Nothing between the quotes of "trap" and the next ones gets lost.
    assert "\nroll_back() {\n" in workstation.pvegen("runtime", "--target", "pve-9", "--function", "main").stdout
    done = workstation.pvegen("runtime", "--target", "pve-9", "--function", "call_clos")
    assert (done.returncode, done.stdout) == (2, "") and "Did you mean call_close?" in done.stderr
