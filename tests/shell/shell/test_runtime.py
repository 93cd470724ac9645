"""The runtime is the same text for all nodes with the same network manager, and is identified by its digest."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from collections import Counter
from pathlib import Path

import pytest
from helpers import workstation
from helpers.account_support import declare_account, format_table, make_key
from scripts.acme_support import ACCOUNT, BY_DNS, EXAMPLE_CA, PLUGIN
from scripts.disks_support import format_pool_table

from pvegen import __version__
from pvegen.shell import layout
from pvegen.shell.call_graph import split_functions

# The commands for computing the digests, as the script documents them.
PART_DIGEST_COMMAND = "sed '1,/^# {} /d; /^# -----/,$d' SCRIPT | sha256sum"
RUNTIME_DIGEST_COMMAND = "sed '1,/^# RUNTIME /d' SCRIPT | sha256sum"
LOCAL = workstation.ROOT / "examples/local.toml"
DEFINED = re.compile(r"^(\w+) ?\(\)", re.MULTILINE)
CONDITION_FUNCTIONS = ("list_{}_inputs", "judge_{}", "print_{}_repair", "reload_condition_{}")


@pytest.mark.not_quick
def test_the_runtime_is_identical_in_all_scripts_of_a_variant() -> None:
    found: dict[str, set[str]] = {}
    for path in (*workstation.EXAMPLES, *workstation.FIXTURES):
        for script in workstation.render_scripts(workstation.load_view(path)):
            below = script.text.partition("\n# RUNTIME ")[2]
            found.setdefault(below.split(" ")[1], set()).add(below)
    assert found.keys() == {"etcnet", "ifupdown2", "none"}
    assert {len(texts) for texts in found.values()} == {1}


@pytest.mark.not_quick
def test_the_documented_command_reproduces_the_runtime_digest(tmp_path: Path) -> None:
    for path in workstation.list_example_scripts():
        text = path.read_text("utf-8")
        assert f"#   {RUNTIME_DIGEST_COMMAND}\n" in text
        done = subprocess.run(
            RUNTIME_DIGEST_COMMAND.replace("SCRIPT", str(path)), shell=True, capture_output=True, text=True, check=True
        )
        assert re.findall(r"^# RUNTIME \S+ \S+ (\w+)$", text, re.MULTILINE) == [done.stdout.split()[0]]


@pytest.mark.not_quick
def test_the_documented_command_reproduces_chapter_and_state_changing_code_digests() -> None:
    seen = set()
    for path in (workstation.build_examples() / "company/pve1.sh", workstation.build_examples() / "attic/pve.sh"):
        text = path.read_text("utf-8")
        assert f"#   {PART_DIGEST_COMMAND.format('HANDS')}\n" in text
        for name, digest in re.findall(r"^# (CHAPTER \S+|HANDS) (\w+)$", text, re.MULTILINE):
            command = PART_DIGEST_COMMAND.format(name).replace("SCRIPT", str(path))
            done = subprocess.run(command, shell=True, capture_output=True, text=True, check=True)
            assert done.stdout.split()[0] == digest, name
            seen.add(name)
    assert seen > {"HANDS", "CHAPTER admission"}


@pytest.mark.not_quick
def test_chapters_are_identical_everywhere_and_included_only_where_needed(tmp_path: Path) -> None:
    """A script has every function that its node-specific part and its chapters call, and no unused chapter."""
    texts: dict[tuple[str, bool], set[str]] = {}
    more = 'join = "api"\n[qdevice]\naddress = "10.0.0.9"\n[web]\nallow = ["10.0.0.0/24"]\n[watch]\n[packages]\nsystem = "http://10.0.0.9/mirror"\n[network]'
    by_api = workstation.load_view_from_text(workstation.describe_small_cluster().replace("[network]", more), tmp_path)
    old_jobs = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="alt-p9")
        + '[[backup]]\nid = "nightly"\nstorage = "local"\ntime = "21:00"\nguests = [100]\n'
        + '[[group]]\nname = "ops"\n[[acl]]\npath = "/vms/100"\ngroups = ["ops"]\nroles = ["PVEAuditor"]\n',
        tmp_path,
    )
    machine = workstation.load_view_from_text(
        workstation.describe_small_cluster().replace('"pve1"', '"pve1"\nmac = "02:00:00:00:00:01"'), tmp_path
    )
    behind = '[[node.bridge]]\nname = "vmbr9"\naddress = "10.90.0.1/24"\nmasquerade = true\n'
    classic = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="pve-6").replace("[network]", 'names = "dns"\n[network]') + behind,
        tmp_path,
    )
    kernel = workstation.load_view_from_text(
        workstation.describe_small_cluster() + '[kernel]\nmodules = ["dummy"]\n[sysctl]\nvm.swappiness = 1\n', tmp_path
    )
    exclusive = workstation.load_view_from_text(
        workstation.describe_small_cluster() + '[exclusive]\ntables = ["user"]\n', tmp_path
    )
    time_server = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="pve-9") + '[time]\nservers = ["pve1"]\n', tmp_path
    )
    by_keys = workstation.load_view(workstation.ROOT / "tests/fixtures/descriptions/trust_by_keys.toml")
    tables = '[[sdn.dns]]\ndns = "names"\ntype = "powerdns"\nurl = "http://10.0.0.7"\n[[ha.resource]]\nsid = "vm:100"\n'
    tables += '[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
    tables += 'metadata_servers = ["pve1"]\n[[ceph.pool]]\nname = "fast"\n[[ceph.fs]]\nname = "files"\n'
    tables += '[[storage]]\nid = "files"\ntype = "cephfs"\n'
    tables += '[[realm]]\nname = "corp"\ntype = "ad"\nmode = "ldap"\ndomain = "corp.example.org"\nserver1 = "10.0.0.5"\nsync_time = "04:00"\n'
    tables += '[[storage]]\nid = "disk"\ntype = "zfspool"\npool = "tank"\n[[pool]]\nname = "web"\nstorages = ["disk"]\n'
    tables += '[[storage]]\nid = "subvolumes"\ntype = "btrfs"\npath = "/srv/btrfs"\n'
    tables += format_table("[[acl]]", path="/", groups=["ops-corp"], roles=["PVEAuditor"])
    tables += format_table("[[file]]", path="/etc/app.conf", content="{{ secret.app }}", template=True)
    url = "https://chat/{{ secrets.room }}/{{ secrets.key }}"
    tables += format_table("[[notifications.webhook]]", name="chat", method="post", url=url)
    sdn = workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9") + tables, tmp_path)
    pools = format_pool_table("zfs", "tank", "ab", raidlevel="mirror", cache="e")
    pools += format_pool_table("lvmthin", "fast", "c")
    pools += format_pool_table("directory", "files", "d")
    disks = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="pve-9") + 'zfs_arc_max = "8GiB"\n' + pools, tmp_path
    )
    certificate = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="pve-9") + "custom_certificate = true\n", tmp_path
    )
    acme = workstation.load_view_from_text(
        workstation.describe_small_cluster(target="alt-p11") + BY_DNS + ACCOUNT + EXAMPLE_CA + PLUGIN, tmp_path
    )
    packages = workstation.load_view_from_text(
        workstation.describe_small_cluster() + '[packages]\ninstall = ["sudo"]\ncomponents = ["gostcrypto"]\n', tmp_path
    )
    tables = format_table("[ssh]", root_keys=[make_key("anna")], disable_password_login=True) + declare_account("anna")
    tables += format_table("[exclusive]", tables=["account"])
    logins = workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9") + tables, tmp_path)
    files = "".join(f'[[file]]\npath = "/etc/{name}.d/a"\ncontent = ""\n' for name in ("ssh/sshd_config", "sudoers"))
    files += '[[file]]\npath = "/etc/relay"\nsecret = true\n[[file]]\npath = "/etc/job"\nabsent = true\n'
    files += '[[file]]\npath = "/etc/cron.d/job"\ncontent = "@daily root true\\n"\n'
    files += '[firewall]\nmanagement = ["10.0.0.0/24"]\n'
    files += '[[user]]\nname = "ben@pve"\ngroups = ["existing"]\n[[user]]\nname = "carl@pam"\n'
    options = '[[node.osd]]\ndev = "/dev/disk/by-id/ata-A"\nencrypted = true\ndb_dev = "/dev/disk/by-id/ata-B"\n[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve1"]\n'
    options += "own_key_backup = true\n[ceph.config]\nosd = { osd_max_scrubs = 2 }\n"
    options += '[[ceph.pool]]\nname = "archive"\nerasure_coding = { k = 2, m = 2 }\n'
    options += '[[storage]]\nid = "pbs"\ntype = "pbs"\nserver = "10.0.0.8"\ndatastore = "a"\nusername = "a@pbs"\nencrypt = true\n'
    shutil.copy(workstation.ROOT / "tests/unit/files/vendor.asc", tmp_path)
    directory = format_table("[packages]", system="http://10.0.0.9/debian", system_key="vendor.asc")
    directory += format_table(
        "[[realm]]", name="corp", type="ad", mode="ldap", domain="example.org", server1="10.0.0.5", case_sensitive=False
    )
    directory += format_table("[[user]]", name="anna@corp") + format_table("[exclusive]", imported=["account/ben"])
    files += format_table("[[storage]]", id="vmware", type="esxi", server="10.0.0.7", username="root")
    for view in (
        workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-8") + directory, tmp_path),
        workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9") + options, tmp_path),
        workstation.load_view_from_text(workstation.describe_small_cluster(target="pve-9") + files, tmp_path),
        logins,
        packages,
        acme,
        certificate,
        sdn,
        disks,
        by_api,
        machine,
        old_jobs,
        classic,
        by_keys,
        kernel,
        exclusive,
        time_server,
        workstation.load_view_from_text(workstation.WITHOUT_NIC, tmp_path),
        workstation.load_view(workstation.ROOT / "tests/fixtures/descriptions/existing_network.toml"),
        *map(workstation.load_view, (*workstation.EXAMPLES, workstation.HOMELAB)),
        *map(workstation.load_view, sorted(workstation.ROOT.glob("examples/tables/*.toml"))),
    ):
        for script in workstation.render_scripts(view):
            names = {chapter.name for chapter in script.chapters}
            assert ("admission" in names) == ("\n#   admit " in script.head)
            assert ("join-by-api" in names) == ("\n    want_joined_by_api " in script.head)
            shared = script.text.removeprefix(script.head)
            defined = {*DEFINED.findall(shared), *re.findall(r"(?m)^(awk_\w+)=", shared)}
            for chapter in script.chapters:
                # Without network code, this chapter brings the awk functions for addresses itself.
                is_own_awk = chapter.name == "bridge-filter" and "awk_addresses=" not in script.runtime.text
                texts.setdefault((chapter.name, is_own_awk), set()).add(chapter.text)
                called = {
                    name
                    for function, _ in split_functions(chapter.text)
                    if function
                    for name in script.runtime.calls[function]
                }
                assert called <= defined
    assert {len(found) for found in texts.values()} == {1}
    written = {name for name, _ in texts if not name.startswith("shared-")}
    assert written == {layout.get_stem(path) for path in layout.list_shell_files("chapter")}


def test_split_functions_finds_every_runtime_function() -> None:
    """This includes a function whose last line redirects its output."""
    text = workstation.get_renderer().get_runtime("ifupdown2").text
    assert [name for name, _ in split_functions(text) if name] == DEFINED.findall(text)


@pytest.mark.not_quick
def test_no_two_functions_have_the_same_name() -> None:
    """The later definition would silently replace the earlier one."""
    for manager in ("etcnet", "ifupdown2", "none"):
        runtime = workstation.get_renderer().get_runtime(manager)
        found = Counter(DEFINED.findall(runtime.text + "".join(chapter.text for chapter in runtime.chapters)))
        assert [name for name, count in found.items() if count > 1] == []


@pytest.mark.not_quick
def test_every_runtime_function_is_called_somewhere() -> None:
    """Administrators should not have to review unused code."""
    texts = [path.read_text("utf-8") for path in sorted((workstation.ROOT / "snippets").rglob("*.sh"))]
    texts += [path.read_text("utf-8") for path in sorted((workstation.ROOT / "pvegen").rglob("*.py"))]
    code = "\n".join(line for text in texts for line in text.split("\n") if not line.lstrip().startswith("#"))
    words = Counter(re.findall(r"\w+", code))
    defined = Counter(
        name
        for path in layout.list_shell_files("runtime", "host", "chapter")
        for name in DEFINED.findall((workstation.ROOT / "snippets" / path).read_text("utf-8"))
    )
    # format_change calls describe_FUNCTION for the state-changing FUNCTION.
    words.update(f"describe_{name}" for name in defined)
    words.update(["want_state"])  # for the script of a [[step]]
    words.update(["call_lacks_packages"])  # main calls call_COMMAND
    # undo_whole_step calls undo_STEP.
    words.update(f"undo_{layout.get_stem(path)}" for path in layout.list_shell_files("step"))
    # The guard calls the functions of each condition by its name.
    for condition in re.findall(r"(?m)^condition_names='(.*)'", code)[0].split():
        words.update(form.format(condition) for form in CONDITION_FUNCTIONS)
    assert [name for name, count in defined.items() if words[name] <= count] == []


def test_a_network_change_does_not_wait_for_the_progress_notifier(tmp_path: Path) -> None:
    """The notifier is also a child process of the script, and ends only when the script continues."""
    text = workstation.render_scripts(workstation.load_view(LOCAL))[0].text
    function = re.search(r"^print_test_addresses\(\) \{\n.*?^\}\n", text, re.MULTILINE | re.DOTALL)
    assert function is not None
    script = f"""
{function[0]}
answers() {{ true; }}
omit_silent_gateways() {{ cat; }}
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


@pytest.mark.not_quick
def test_runtime_command_prints_the_runtime_of_the_described_scripts(tmp_path: Path) -> None:
    smallest = tmp_path / "smallest.toml"
    smallest.write_text(LOCAL.read_text("utf-8"), "utf-8")
    scripts = workstation.render_scripts(workstation.load_view(smallest))
    script = scripts[0].text
    printed = workstation.run_pvegen("runtime", smallest)
    assert printed.returncode == 0 and "\nmain() {\n" in printed.stdout
    # Only the title and the node's own part are left out.
    assert all(rendered.split_head()[1] in printed.stdout for rendered in scripts)
    assert printed.stdout.endswith(script.removeprefix(scripts[0].head))
    digest = workstation.run_pvegen("runtime", "--digest", smallest).stdout
    assert f"\n# RUNTIME {__version__} etcnet {digest}" in printed.stdout
    (tmp_path / "cluster.toml").write_text(smallest.read_text("utf-8"), "utf-8")
    digest = workstation.run_pvegen("runtime", "--digest", cwd=tmp_path).stdout
    report = json.loads(workstation.run_pvegen("runtime", "--target", "alt-p9", "--format", "json").stdout)
    assert (report["manager"], report["sha256"]) == ("etcnet", digest.strip())
    # Without a description, the output is the part that all scripts with host code share.
    assert (
        printed.stdout.endswith(report["text"])
        and "\n# CHAPTER " in printed.stdout
        and "\n# CHAPTER " not in report["text"]
    )


@pytest.mark.not_quick
def test_runtime_command_defaults_to_pve_9_and_rejects_an_unknown_target(tmp_path: Path) -> None:
    done = workstation.run_pvegen("runtime", cwd=tmp_path)
    assert f"\n# RUNTIME {__version__} ifupdown2 " in done.stdout and "this is the runtime for pve-9" in done.stderr
    done = workstation.run_pvegen("runtime", "--target", "pve9", cwd=tmp_path)
    assert (done.returncode, done.stdout) == (2, "") and "Did you mean pve-9?" in done.stderr


@pytest.mark.not_quick
def test_runtime_command_prints_one_function_with_its_callees() -> None:
    done = workstation.run_pvegen("runtime", "--target", "pve-9", "--function", "call_close")
    names = DEFINED.findall(done.stdout)
    assert (done.returncode, names[0]) == (0, "call_close") and "end_admission" in names and "main" not in names
    # Nothing between the quotes of "trap" and the next ones gets lost.
    assert "\nroll_back() {\n" in workstation.run_pvegen("runtime", "--target", "pve-9", "--function", "main").stdout
    done = workstation.run_pvegen("runtime", "--target", "pve-9", "--function", "call_clos")
    assert (done.returncode, done.stdout) == (2, "") and "Did you mean call_close?" in done.stderr
