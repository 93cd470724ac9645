"""`pvegen answer`: answer files for the Proxmox VE installer.

The format is defined in `proxmox-installer-types/src/answer.rs`. The installer's own code (parse_answer in
proxmox-auto-installer), from 8.3.4 to 9.2.7, accepts the answers below.
"""

from __future__ import annotations

import io
import stat
import tomllib
from pathlib import Path
from typing import Any

import pytest

from pvegen import targets
from pvegen.describe.load import load_description_text
from pvegen.main import run
from pvegen.messages import errors
from pvegen.messages.catalogue import format_message
from pvegen.support.textfile import MAX_KEY_SIZE
from pvegen.tables.install.answers import RootLogin, render_answer_file
from pvegen.tables.install.crypt import hash_password, is_password_hash

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHO3vRnTsGsMdjmhGt1eJl5vZ1KW1syqRUj+LAyV0OLo alice@desk"
RESTRICTED_KEY = f'from="10.0.0.0/24" {KEY}'
OTHER_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHO3vRnTsGsMdjmhGt1eJl5vZ1KW1syqRUj+LAyV0AAA bob@desk"
HASH = "$6$saltstring$svn8UoSVapNtMuq1ukKS4tPQd8iKwSMHWjl/O817G3uBnIFNjnQJuesI68u4OTLiBFdcbYEdFCoEOfaS35inz1"
DESCRIPTION = """\
format = 3

[cluster]
name = "mypve"
target = "pve-9"
domain = "example.org"
timezone = "Europe/Moscow"

[network]
nic = "eno1"
gateway = "10.0.0.1"
nameservers = ["10.0.0.1", "10.0.0.2"]

[install]
country = "ru"
mailto = "ops@example.org"
disks = ["sda", "sdb"]
filesystem = "zfs"

[[node]]
name = "pve1"
address = "10.0.0.11/24"

[node.install]
filesystem = "ext4"
disks = ["ID_SERIAL=Samsung_SSD_870_S5RX01"]

[[node]]
name = "pve2"
address = "10.0.0.12/24"
mac = "52:54:00:00:02:01"

[[node]]
name = "pve3"
address = "10.0.0.13/24"
nic = "lan0"

[node.install]
nic_names = ["lan0=52:54:00:00:03:01", "lan1=52:54:00:00:03:02"]
first_boot = "network-online"
"""


def render_answers(text: str) -> dict[str, dict[str, Any]]:
    """Returns the parsed answer file of each node of a description."""
    loaded = load_description_text("cluster.toml", text)
    assert loaded.view is not None, [diagnostic.code for diagnostic in loaded.diagnostics]
    target = targets.load_builtin_target(loaded.view.description.cluster.target)
    return {
        node.name: tomllib.loads(render_answer_file(loaded.view, target, node, RootLogin(HASH, [KEY])))
        for node in loaded.view.nodes
    }


def build_global_section(node: str) -> dict[str, Any]:
    return {
        "country": "ru", "fqdn": f"{node}.example.org", "keyboard": "en-us", "mailto": "ops@example.org",
        "timezone": "Europe/Moscow", "root-password-hashed": HASH, "root-ssh-keys": [KEY], "reboot-mode": "power-off",
    }  # fmt: skip


def test_answers_cover_single_disk_mirror_nic_pinning_and_first_boot() -> None:
    network = {"source": "from-answer", "dns": "10.0.0.1", "gateway": "10.0.0.1"}
    mirror = {"filesystem": "zfs", "disk-list": ["sda", "sdb"], "zfs": {"raid": "raid1"}}
    assert render_answers(DESCRIPTION) == {
        "pve1": {
            "global": build_global_section("pve1"),
            "network": network | {"cidr": "10.0.0.11/24", "filter": {"INTERFACE": "eno1"}},
            "disk-setup": {"filesystem": "ext4", "filter": {"ID_SERIAL": "Samsung_SSD_870_S5RX01"}},
        },
        "pve2": {
            "global": build_global_section("pve2"),
            "network": network | {"cidr": "10.0.0.12/24", "filter": {"ID_NET_NAME_MAC": "*525400000201"}},
            "disk-setup": mirror,
        },
        "pve3": {
            "global": build_global_section("pve3"),
            "network": network
            | {
                "cidr": "10.0.0.13/24",
                "filter": {"ID_NET_NAME_MAC": "*525400000301"},
                "interface-name-pinning": {
                    "enabled": True,
                    "mapping": {"52:54:00:00:03:01": "lan0", "52:54:00:00:03:02": "lan1"},
                },
            },
            "disk-setup": mirror,
            "first-boot": {"source": "from-iso", "ordering": "network-online"},
        },
    }


def test_pve_8_answers_use_underscores_and_omit_reboot_mode() -> None:
    found = render_answers(DESCRIPTION.replace("pve-9", "pve-8").replace("nic_names = ", "# "))["pve3"]
    assert found["global"].keys() == {
        "country", "fqdn", "keyboard", "mailto", "timezone", "root_password_hashed", "root_ssh_keys",
    }  # fmt: skip
    assert found["disk-setup"]["disk_list"] == ["sda", "sdb"] and found["first-boot"]["source"] == "from-iso"


def test_unsupported_or_missing_time_zone_becomes_utc() -> None:
    assert render_answers(DESCRIPTION.replace("Europe/Moscow", "W-SU"))["pve1"]["global"]["timezone"] == "UTC"
    assert render_answers(DESCRIPTION.replace('timezone = "Europe/Moscow"', ""))["pve1"]["global"]["timezone"] == "UTC"


def test_two_disks_can_be_selected_by_two_udev_properties() -> None:
    text = DESCRIPTION.replace('["sda", "sdb"]', '["ID_SERIAL=A_1", "ID_SERIAL_SHORT=2"]')
    found = render_answers(text.partition('[[node]]\nname = "pve3"')[0])["pve2"]["disk-setup"]
    assert found["filter"] == {"ID_SERIAL": "A_1", "ID_SERIAL_SHORT": "2"} and found["zfs"] == {"raid": "raid1"}


def test_bridge_that_is_its_own_port_is_rejected() -> None:
    loaded = load_description_text("cluster.toml", DESCRIPTION.replace('nic = "eno1"', 'nic = "vmbr0"'))
    assert loaded.view is None and loaded.diagnostics


def test_invalid_disk_causes_only_one_error() -> None:
    """The node must not fall back to the shared disk list, which its file system would reject."""
    loaded = load_description_text("cluster.toml", DESCRIPTION.replace("ID_SERIAL=Samsung", "ID_MODEL=Samsung"))
    assert [diagnostic.code for diagnostic in loaded.diagnostics] == ["PVE804"]


@pytest.mark.parametrize(
    ("password", "salt", "wanted"),
    [
        (
            "Hello world!", "saltstring",
            "svn8UoSVapNtMuq1ukKS4tPQd8iKwSMHWjl/O817G3uBnIFNjnQJuesI68u4OTLiBFdcbYEdFCoEOfaS35inz1",
        ),
        # A non-Latin password that is longer than the digest.
        (
            "пароль" * 12, "./Ab01",
            "Xh2V0L9S6W/oMOP7iOK9HNCZ9LtHceGRrvV9EoBRx9aPgr7ngNZWs9g7ott5UpC349noXeADBTnKBcf/UVHGa1",
        ),
    ],
)  # fmt: skip
def test_password_hashes_match_crypt(password: str, salt: str, wanted: str) -> None:
    """The expected values come from crypt(3) in libcrypt 4.4."""
    assert hash_password(password, salt) == f"$6${salt}${wanted}"
    assert is_password_hash(hash_password(password))


# --------------------------------------------------------------- the command


@pytest.fixture
def workstation(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Returns a working folder with a description, an SSH key and a password hash. There is no terminal."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(Path, "home", lambda: tmp_path)
    (tmp_path / "cluster.toml").write_text(DESCRIPTION, "utf-8")
    (tmp_path / ".ssh").mkdir()
    (tmp_path / ".ssh" / "id_ed25519.pub").write_text(f"{KEY}\n", "utf-8")
    (tmp_path / "hash").write_text(f"{HASH}\n", "utf-8")
    return tmp_path


def run_answer(*arguments: str) -> int:
    return errors.run_with_error_handling(run, ["answer", *arguments])


SLOTS = {"ID_PATH": "pci-0000:01:00.0-nvme-1", "ID_PATH_TAG": "pci-0000_82_00_0-nvme-1"}
SLOT_MIRROR = [f"{key}={value}" for key, value in SLOTS.items()]


def test_identical_servers_share_a_mirror_of_two_slots(workstation: Path) -> None:
    (workstation / "cluster.toml").write_text(DESCRIPTION.replace('["sda", "sdb"]', str(SLOT_MIRROR)))
    assert run_answer("--password-hash", "hash") == 0
    for node in ("pve2", "pve3"):
        made = tomllib.loads((workstation / f"answers/{node}.toml").read_text())["disk-setup"]
        assert made == {"filesystem": "zfs", "filter": SLOTS, "zfs": {"raid": "raid1"}}


@pytest.mark.parametrize(
    ("keys", "fits_any"),
    [
        (f"install.disks = {SLOT_MIRROR}", True),
        (f"install.disks = {SLOT_MIRROR[:1]}", True),
        ('install.disks = ["sda", "sdb"]', True),
        (f'install.disks = {SLOT_MIRROR}\nmac = "52:54:00:00:04:01"', False),
        (f'install.disks = {SLOT_MIRROR}\ninstall.nic_names = ["eno1=52:54:00:00:04:01"]', False),
        (f"install.disks = {[SLOT_MIRROR[0], 'ID_SERIAL=A1']}", False),
        (f'install.disks = {[SLOT_MIRROR[0], "ID_SERIAL=A1"]}\ninstall.raid = "raid0"', True),
    ],
)
def test_the_summary_names_the_files_that_erase_any_machine(
    keys: str, fits_any: bool, workstation: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    node = f'[[node]]\nname = "pve4"\naddress = "10.0.0.14/24"\n{keys}\n'
    (workstation / "cluster.toml").write_text(DESCRIPTION + node)
    assert run_answer("--password-hash", "hash") == 0
    lines = capsys.readouterr().out.splitlines()
    notice = format_message("answer", "any_machine", files="pve4.toml").splitlines()
    assert [line in lines for line in notice] == [fits_any, fits_any]


@pytest.mark.parametrize(
    ("described", "options", "authorized", "warns"),
    [
        ([OTHER_KEY], [], [OTHER_KEY], True),
        ([OTHER_KEY, RESTRICTED_KEY], [], [OTHER_KEY, RESTRICTED_KEY], False),
        ([OTHER_KEY], ["--key", ".ssh/id_ed25519.pub"], [OTHER_KEY, KEY], False),
        ([RESTRICTED_KEY], ["--key", ".ssh/id_ed25519.pub"], [RESTRICTED_KEY], False),
    ],
)
def test_described_root_keys_replace_the_key_of_the_user(
    described: list[str], options: list[str], authorized: list[str], warns: bool, workstation: Path,
    capsys: pytest.CaptureFixture[str],
) -> None:  # fmt: skip
    (workstation / "cluster.toml").write_text(f"{DESCRIPTION}[ssh]\nroot_keys = {described}\n")
    assert run(["answer", "--password-hash", "hash", *options]) == 0
    made = tomllib.loads((workstation / "answers/pve1.toml").read_text())["global"]
    assert made["root-ssh-keys"] == authorized
    warning = format_message("answer", "own_key_undescribed", path=workstation / ".ssh/id_ed25519.pub")
    assert (warning in capsys.readouterr().err) == warns


@pytest.mark.parametrize("arguments", [["--password-hash", "large"], ["--password-hash", "hash", "--key", "large"]])
def test_a_large_file_is_refused_unread(
    workstation: Path, capsys: pytest.CaptureFixture[str], arguments: list[str]
) -> None:
    (workstation / "large").write_bytes(b" " * (MAX_KEY_SIZE + 1))
    assert run_answer(*arguments) == 1
    assert "File too large" in capsys.readouterr().err


DATA_DISK = "/dev/disk/by-id/ata-ST4000NM0035_ZC1AB5JK"


@pytest.mark.parametrize(
    ("tables", "nodes"),
    [
        ("", ""),
        (f'[[node.zfs]]\nname = "tank"\nraidlevel = "single"\ndevices = ["{DATA_DISK}"]', "pve3"),
        (f'[[node.lvmthin]]\nname = "fast"\ndevice = "{DATA_DISK}"', "pve3"),
        (f'[[node.directory]]\nname = "slow"\ndevice = "{DATA_DISK}"', "pve3"),
        (f'[[node.osd]]\ndev = "{DATA_DISK}"\n[ceph]\nnetwork = "10.0.0.0/24"\nmonitors = ["pve3"]', "pve3"),
        ('[[storage]]\nid = "san"\ntype = "lvm"\nvgname = "san"\nshared = true', "pve2, pve3"),
        ('[[storage]]\nid = "tank"\ntype = "zfspool"\npool = "tank/vm"\nnodes = ["pve1", "pve2"]', "pve2"),
        (
            '[[storage]]\nid = "san"\ntype = "iscsi"\nportal = "10.0.0.9"\ntarget = "iqn.2004-05.org.example:a"',
            "pve2, pve3",
        ),
        ('[[storage]]\nid = "old"\ntype = "dir"\npath = "/mnt/old"\nis_mountpoint = true', "pve2, pve3"),
        ('[[storage]]\nid = "fast"\ntype = "zfspool"\npool = "rpool/data"', ""),
        ('[[storage]]\nid = "thin"\ntype = "lvmthin"\nvgname = "pve"\nthinpool = "data"', ""),
        ('[[storage]]\nid = "nas"\ntype = "nfs"\nserver = "10.0.0.9"\nexport = "/srv"', ""),
    ],
)
def test_kernel_names_are_refused_only_beside_data_disks(
    workstation: Path, capsys: pytest.CaptureFixture[str], tables: str, nodes: str
) -> None:
    """pve1 has a serial number, and the other nodes have sda and sdb."""
    (workstation / "cluster.toml").write_text(f"{DESCRIPTION}{tables}\n", "utf-8")
    assert run_answer("--password-hash", "hash") == (1 if nodes else 0)
    assert (workstation / "answers").exists() == (not nodes)
    assert (format_message("answer", "unstable_disk_names", nodes=nodes) in capsys.readouterr().err) == bool(nodes)


def test_only_answer_warns_of_a_vlan_that_the_installer_lacks(
    workstation: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (workstation / "cluster.toml").write_text(DESCRIPTION.replace('"pve3"\n', '"pve3"\naddress_vlan = 20\n'), "utf-8")
    assert run_answer("--password-hash", "hash", "--strict") == 0
    assert format_message("answer", "plain_nic", nodes="pve3") in capsys.readouterr().err


def test_answer_names_the_iso_that_a_vlan_needs(workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    tagged = '"pve2"\naddress_vlan = 20\ninstall.iso_version = "9.3"\n'
    (workstation / "cluster.toml").write_text(DESCRIPTION.replace('"pve2"\n', tagged), "utf-8")
    assert run_answer("--password-hash", "hash") == 0
    output, warnings = capsys.readouterr()
    assert "Proxmox VE 9.3 or later" in output and not warnings


def test_answer_files_are_readable_only_by_their_owner(workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert run_answer("--password-hash", "hash", "-o", "out") == 0
    files = sorted((workstation / "out").glob("*.toml"))
    assert [path.name for path in files] == ["pve1.toml", "pve2.toml", "pve3.toml"]
    assert {stat.S_IMODE(path.stat().st_mode) for path in files} == {0o600}
    assert (workstation / "out" / ".gitignore").read_text("utf-8") == "*\n"
    output = capsys.readouterr().out
    assert "Proxmox VE 9.1 or later" in output and "pve1.toml  erases ID_SERIAL=Samsung_SSD_870_S5RX01" in output
    assert "alice@desk" in output and HASH not in output


@pytest.mark.parametrize(
    ("present", "added"),
    [
        (b"", b"/pve1.toml\n/pve2.toml\n/pve3.toml\n/pve1.iso\n/pve2.iso\n/pve3.iso\n"),
        (b"# caf\xe9\r\n/pve2.toml\r\n/venv", b"\n/pve1.toml\n/pve3.toml\n/pve1.iso\n/pve2.iso\n/pve3.iso\n"),
        (b"*\n!*.toml\n", b"/pve1.toml\n/pve2.toml\n/pve3.toml\n/pve1.iso\n/pve2.iso\n/pve3.iso\n"),
        (b"*\n", b""),
    ],
)
def test_answer_files_are_added_to_an_existing_gitignore_once(workstation: Path, present: bytes, added: bytes) -> None:
    (workstation / ".gitignore").write_bytes(present)
    for _ in range(2):
        assert run_answer("--password-hash", "hash", "-o", ".") == 0
        assert (workstation / ".gitignore").read_bytes() == present + added


def test_no_answer_file_is_written_if_it_cannot_be_ignored(workstation: Path) -> None:
    (workstation / "out/.gitignore").mkdir(parents=True)
    assert run_answer("--password-hash", "hash", "-o", "out") != 0
    assert not list((workstation / "out").glob("*.toml"))


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_key_and_hash_files_are_read_in_windows_encodings(workstation: Path, encoding: str) -> None:
    for path, text in ((workstation / "hash", HASH), (workstation / ".ssh" / "id_ed25519.pub", KEY)):
        path.write_bytes(f"{text}\r\n".encode(encoding))
    assert run_answer("--password-hash", "hash", "-o", "out") == 0
    made = tomllib.loads((workstation / "out" / "pve1.toml").read_text("utf-8"))["global"]
    assert (made["root-password-hashed"], made["root-ssh-keys"]) == (HASH, [KEY])


@pytest.mark.parametrize("given", ["a password\n", "\ufeffa password\r\n"], ids=["a line", "as PowerShell may give it"])
def test_password_from_standard_input_is_hashed(workstation: Path, monkeypatch: pytest.MonkeyPatch, given: str) -> None:
    monkeypatch.setattr("sys.stdin", io.StringIO(given))
    assert run_answer() == 0
    found = tomllib.loads((workstation / "answers" / "pve1.toml").read_text("utf-8"))["global"]["root-password-hashed"]
    assert found == hash_password("a password", found.split("$")[2])


@pytest.mark.parametrize(
    ("arguments", "given", "message"),
    [
        ([], "short\n", "8 characters or more"),
        ([], "", "8 characters or more"),
        (["--password-hash", "cluster.toml"], "", "does not contain a password hash"),
        (["--password-hash", "nowhere"], "", "cannot read nowhere"),
        (["--password-hash", "hash", "--key", "hash"], "", "is not a public ssh key"),
        (["--password-hash", "hash", "--targets", "nowhere"], "", "cannot read the targets folder"),
    ],
)  # fmt: skip
def test_unusable_root_credentials_are_refused(
    arguments: list[str], given: str, message: str, workstation: Path, monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:  # fmt: skip
    monkeypatch.setattr("sys.stdin", io.StringIO(given))
    assert run_answer(*arguments) == 1
    assert message in capsys.readouterr().err and not (workstation / "answers").exists()


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("install", "limits", "Add a table such as"),
        ("pve-9", "alt-p11", "the installer of alt-p11 does not support answer files"),
    ],
)
def test_nothing_is_written_without_install_table_or_installer_support(
    old: str, new: str, message: str, workstation: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    text = DESCRIPTION.replace("pve-9", new) if old == "pve-9" else DESCRIPTION
    kept = [part for part in text.split("\n\n") if "install]" not in part]
    (workstation / "cluster.toml").write_text("\n\n".join(kept), "utf-8")
    assert run_answer("--password-hash", "hash") == 1
    assert message in capsys.readouterr().err and not (workstation / "answers").exists()


MAC = "52:54:00:00:01:01"
WITH_NIC0 = DESCRIPTION.replace("eno1", "nic0").partition("[node.install]")[0]
SECOND_NIC = '[[node.interface]]\nname = "{}"\naddress = "10.0.1.11/24"\n'


@pytest.mark.parametrize(
    "lines",
    [f'mac = "{MAC}"', f'install.nic_names = ["nic0={MAC}"]', f'mac = "{MAC}"\n' + SECOND_NIC.format("nic1")],
    ids=["mac", "nic_names", "second-nic"],
)
def test_nic0_is_found_by_its_mac_and_pinned(lines: str, workstation: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (workstation / "cluster.toml").write_text(WITH_NIC0 + lines, "utf-8")
    assert run_answer("--password-hash", "hash") == 0
    network = tomllib.loads((workstation / "answers/pve1.toml").read_text("utf-8"))["network"]
    assert network["filter"] == {"ID_NET_NAME_MAC": "*525400000101"}
    assert network["interface-name-pinning"] == {"enabled": True, "mapping": {MAC: "nic0"}}
    printed = capsys.readouterr()
    assert "9.1 or later" in printed.out and "warning: pve1: the installer names unmapped NICs" in printed.err


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (WITH_NIC0, "The key mac"),
        (f'{WITH_NIC0}mac = "{MAC}"\n' + SECOND_NIC.format("eno2"), 'nic_names = ["nic0='),
        (f'{WITH_NIC0}mac = "{MAC}"\nnic = "eno1"\n' + SECOND_NIC.format("nic1"), 'nic_names = ["nic1='),
        (f'{WITH_NIC0}mac = "{MAC}"\nnic = "bond0"\nbond = [{{name = "bond0", nics = ["nic0", "nic1"]}}]', "nic_names"),
        (f'{WITH_NIC0}mac = "{MAC}"'.replace("pve-9", "pve-8"), "cannot name a NIC nic0"),
    ],
    ids=["no-mac", "other-nic-renamed", "second-nic", "bond", "pve-8"],
)
def test_a_name_that_cannot_be_pinned_is_refused_only_by_answer(
    text: str, message: str, workstation: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert load_description_text("cluster.toml", text).view is not None
    (workstation / "cluster.toml").write_text(text, "utf-8")
    assert run_answer("--password-hash", "hash") == 1
    assert message in capsys.readouterr().err and not (workstation / "answers").exists()
