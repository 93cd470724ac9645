"""Tests tar and ISO bundles: they are reproducible, and are rejected unless they are intact."""

from __future__ import annotations

import hashlib
import io
import random
import shutil
import sys
import tarfile
from collections.abc import Callable
from pathlib import Path

import pytest
from helpers import workstation
from helpers.messages import has_command_message

from pvegen import build
from pvegen.bundle import archive, file, iso
from pvegen.bundle.contents import START, Bundle, create_bundle_from_folder, read_manifest
from pvegen.bundle.start import render_start_here
from pvegen.main import run
from pvegen.messages import errors
from pvegen.output.manifest import compute_sha256sums


@pytest.fixture(scope="module")
def build_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns the output folder of a build."""
    place = tmp_path_factory.mktemp("built")
    view = workstation.load_view_from_text(workstation.describe_small_cluster(), place)
    build.build_clusters([view], place / "dist", check=False, lint=False, snippets=None, stream=io.StringIO())
    return place / "dist" / "small"


@pytest.fixture(scope="module")
def tar(build_folder: Path) -> bytes:
    return archive.pack_tar(create_bundle_from_folder(build_folder))


@pytest.fixture(scope="module")
def image(build_folder: Path) -> bytes:
    return iso.pack_iso(create_bundle_from_folder(build_folder))


def _unpack(data: bytes, name: str = "small.tar") -> Bundle:
    return file.unpack_and_verify(Path(name), data)


def _expect_user_error(call: Callable[[], object]) -> str:
    with pytest.raises(errors.UserError) as caught:
        call()
    return str(caught.value)


@pytest.mark.not_quick
def test_a_bundle_contains_the_built_files_with_the_start_page_first(build_folder: Path, tar: bytes) -> None:
    with tarfile.open(fileobj=io.BytesIO(tar)) as opened:
        names = opened.getnames()
    assert names == [
        f"small/{name}"
        for name in (
            START,
            ".shellcheckrc",
            "RUNBOOK.md",
            "SHA256SUMS",
            "all_nodes.sh",
            "dead_cluster.sh",
            "manifest.toml",
            "probe.sh",
            "pve1.sh",
            "pve2.sh",
            "pve3.sh",
            "runbook.html",
            "update.sh",
        )
    ]
    bundle = _unpack(tar)
    for path in build_folder.iterdir():
        assert path.name in ("SHA256SUMS", "parts", ".gitattributes") or bundle.files[path.name] == path.read_bytes()


@pytest.mark.not_quick
@pytest.mark.parametrize("kind", ["tar", "iso"])
def test_a_bundle_does_not_depend_on_time_zone_or_hash_seed(build_folder: Path, tmp_path: Path, kind: str) -> None:
    made = []
    for number, zone in enumerate(("UTC", "Asia/Tokyo", "America/Caracas")):
        env = {"TZ": zone, "PYTHONHASHSEED": str(number), "LC_ALL": "C", "HOME": str(tmp_path)}
        done = workstation.run_pvegen("bundle", build_folder, "--iso", "-o", tmp_path / zone, env=env)
        assert done.returncode == 0, done.stderr
        data = (tmp_path / zone / f"small.{kind}").read_bytes()
        assert hashlib.sha256(data).hexdigest() in done.stdout
        made.append(data)
    assert len(set(made)) == 1


@pytest.mark.not_quick
@pytest.mark.parametrize(
    ("output", "there", "made"),
    [
        ("x.tar", "", ["x.tar"]),
        ("new/X.TAR", "", ["new/X.TAR"]),
        ("C:x.v2.tar", "", ["C:x.v2.tar"]),
        ("x.tar", "x.tar", ["x.tar/small.tar"]),
        ("x.tar/", "", ["x.tar/small.tar"]),
        ("x", "", ["x/small.tar"]),
        ("x.v2", "", ["x.v2/small.tar"]),
    ],
)
def test_the_output_option_accepts_a_folder_or_a_file_name(
    build_folder: Path, tmp_path: Path, output: str, there: str, made: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    """`there` is a folder that already exists."""
    monkeypatch.chdir(tmp_path)
    Path(there).mkdir(exist_ok=True)
    assert run(["bundle", str(build_folder), "-o", output]) == 0
    assert sorted(path.as_posix() for path in Path().rglob("*") if path.is_file()) == [*made, f"{made[0]}.html"]
    assert run(["verify-bundle", made[0], "--no-signature"]) == 0


@pytest.mark.not_quick
def test_an_image_gets_the_same_name_as_its_bundle(
    build_folder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    for name in ("a.tar", "b.iso"):
        assert run(["bundle", str(build_folder), "--iso", "-o", name]) == 0
    names = sorted(path.name for path in tmp_path.iterdir())
    assert names == ["a.iso", "a.tar", "a.tar.html", "b.iso", "b.tar", "b.tar.html"]
    assert iso.is_iso_image((tmp_path / "b.iso").read_bytes()) and not iso.is_iso_image(
        (tmp_path / "b.tar").read_bytes()
    )


@pytest.mark.parametrize(
    ("arguments", "message"), [(["-o", "x.iso"], "Add --iso"), (["again", "-o", "x.tar"], "2 clusters")]
)
def test_an_unsuitable_output_file_name_is_refused(
    build_folder: Path, tmp_path: Path, arguments: list[str], message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    again = [str(build_folder) if word == "again" else word for word in arguments]
    assert message in _expect_user_error(lambda: run(["bundle", str(build_folder), *again])) and not list(
        tmp_path.iterdir()
    )


@pytest.mark.not_quick
def test_a_bundle_does_not_depend_on_the_current_time(
    build_folder: Path, monkeypatch: pytest.MonkeyPatch, tar: bytes, image: bytes
) -> None:
    import time

    monkeypatch.setattr(time, "time", lambda: 4_000_000_000.0)
    assert archive.pack_tar(create_bundle_from_folder(build_folder)) == tar
    assert iso.pack_iso(create_bundle_from_folder(build_folder)) == image


def test_the_start_page_names_the_described_packages(tar: bytes) -> None:
    manifest = read_manifest("small.tar", _unpack(tar).files)
    assert manifest.stated and not has_command_message(render_start_here(manifest), "bundle", "start_packages")
    nodes = [node | {"packages": {"install": ["nut"]}} for node in manifest.stated["node"]]
    stated = manifest.stated | {"packages": {"install": ["corosync-qdevice"]}, "node": nodes}
    opening = " ".join(render_start_here(manifest._replace(stated=stated)).split())
    assert has_command_message(opening, "bundle", "start_packages", names="corosync-qdevice, nut")


def test_the_start_page_mentions_both_runbooks(tar: bytes) -> None:
    bundle = _unpack(tar)
    assert b"RUNBOOK.md" in bundle.files[START] and b"runbook.html" in bundle.files[START]


@pytest.mark.parametrize(
    ("change", "message"),
    [
        (lambda d: (d / "pve1.sh").write_text("echo\n"), "pve1.sh was changed after it was built"),
        (
            lambda d: (d / "pve1.sh").write_bytes((d / "pve1.sh").read_bytes().replace(b"\n", b"\r\n")),
            "Windows line endings",
        ),
        (lambda d: (d / "pve1.sh").unlink(), "lacks pve1.sh"),
        (lambda d: (d / "RUNBOOK.md").write_text("# Runbook\n"), "RUNBOOK.md was changed after it was built"),
        (lambda d: (d / "runbook.html").unlink(), "lacks runbook.html"),
        (lambda d: (d / "notes").write_text("x"), "notes"),
        (lambda d: (d / "folder").mkdir(), "folder"),
        (lambda d: (d / "manifest.toml").write_text("x["), "no valid manifest.toml"),
        (lambda d: (d / "manifest.toml").unlink(), "no valid manifest.toml"),
        (lambda d: (d / "SHA256SUMS").write_text(""), "SHA256SUMS was changed after it was built"),
        (lambda d: (d / "SHA256SUMS").unlink(), "SHA256SUMS was changed after it was built"),
    ],
)
def test_a_modified_build_folder_is_not_bundled(
    build_folder: Path, tmp_path: Path, change: Callable[[Path], object], message: str
) -> None:
    folder = tmp_path / "small"
    shutil.copytree(build_folder, folder)
    change(folder)
    assert message in _expect_user_error(lambda: create_bundle_from_folder(folder))


@pytest.mark.core
@pytest.mark.slow
def test_a_flipped_bit_in_a_tar_bundle_is_detected(tar: bytes) -> None:
    """Even without a signature, one wrong bit is detected in a header, a script, the padding or the trailer."""
    chosen = random.Random(1)
    positions = {*range(0, 1024, 7), *range(len(tar) - 2048, len(tar), 97), *chosen.sample(range(len(tar)), 50)}
    for position in sorted(positions):
        wrong = bytearray(tar)
        wrong[position] ^= 1 << chosen.randrange(8)
        _expect_user_error(lambda wrong=bytes(wrong): _unpack(wrong))


@pytest.mark.not_quick
def test_a_flipped_bit_in_an_iso_image_is_detected(image: bytes) -> None:
    chosen = random.Random(2)
    for position in {*range(0x8000, 0x9800, 131), *chosen.sample(range(len(image)), 60), len(image) - 1}:
        wrong = bytearray(image)
        wrong[position] ^= 1 << chosen.randrange(8)
        _expect_user_error(lambda wrong=bytes(wrong): _unpack(wrong))


@pytest.mark.parametrize("length", [0, 1, 511, 512, 1024, 5000, -1, -512, -10240])
def test_a_truncated_bundle_is_refused(tar: bytes, length: int) -> None:
    _expect_user_error(lambda: _unpack(tar[:length]))


@pytest.mark.not_quick
def test_a_bundle_with_trailing_data_is_refused(tar: bytes, image: bytes) -> None:
    for data in (tar, image):
        _expect_user_error(lambda data=data: _unpack(data + bytes(512)))
        _expect_user_error(lambda data=data: _unpack(data + b"x"))


def _repack(tar: bytes, *members: tarfile.TarInfo, order: int = 1) -> bytes:
    """Returns the bundle with extra members appended, or with its members in reverse order."""
    stream = io.BytesIO()
    bundle = _unpack(tar)
    with tarfile.open(fileobj=stream, mode="w", format=tarfile.USTAR_FORMAT) as made:
        for name, content in list(bundle.files.items())[::order]:
            member = tarfile.TarInfo(f"small/{name}")
            member.size, member.mtime = len(content), archive.MADE
            made.addfile(member, io.BytesIO(content))
        for member in members:
            made.addfile(member, io.BytesIO(bytes(member.size)))
    return stream.getvalue()


def _make_member(name: str, kind: bytes = tarfile.REGTYPE, target: str = "") -> tarfile.TarInfo:
    member = tarfile.TarInfo(name)
    member.type, member.linkname, member.mtime = kind, target, archive.MADE
    return member


def test_the_repack_helper_reproduces_an_unmodified_bundle(tar: bytes) -> None:
    assert _repack(tar) == tar


@pytest.mark.parametrize(
    ("member", "message"),
    [
        (_make_member("small/../../etc/cron.d/x"), "not directly inside the cluster's folder"),
        (_make_member("/etc/cron.d/x"), "not directly inside the cluster's folder"),
        (_make_member("../x"), "not directly inside the cluster's folder"),
        (_make_member("small/deep/x"), "not directly inside the cluster's folder"),
        (_make_member("x"), "not directly inside the cluster's folder"),
        (_make_member("small/x", tarfile.SYMTYPE, "/etc/passwd"), "not a regular file"),
        (_make_member("small/x", tarfile.LNKTYPE, "small/pve1.sh"), "not a regular file"),
        (_make_member("small/x", tarfile.DIRTYPE), "not a regular file"),
        (_make_member("small/x", tarfile.CHRTYPE), "not a regular file"),
        (_make_member("small/x", tarfile.FIFOTYPE), "not a regular file"),
        (_make_member("small/pve1.sh"), "twice"),
        (_make_member("other/x"), "one folder"),
        (_make_member("small/zzz.sh"), "did not create: zzz.sh"),
    ],
    ids=lambda value: f"{value.name}-{value.type.decode()}" if isinstance(value, tarfile.TarInfo) else "",
)
def test_unexpected_or_unsafe_tar_members_are_refused(tar: bytes, member: tarfile.TarInfo, message: str) -> None:
    assert message in _expect_user_error(lambda: _unpack(_repack(tar, member)))


def test_members_in_another_order_are_refused(tar: bytes) -> None:
    assert "byte for byte" in _expect_user_error(lambda: _unpack(_repack(tar, order=-1)))


@pytest.mark.not_quick
def test_a_modified_script_with_an_updated_checksum_is_refused(tar: bytes) -> None:
    bundle = _unpack(tar)
    files = {name: content for name, content in bundle.files.items() if name != "SHA256SUMS"}
    files["pve1.sh"] += b"# more\n"
    wrong = Bundle(bundle.cluster, archive.sort_bundle_files({**files, "SHA256SUMS": compute_sha256sums(files)}))
    assert "pve1.sh was changed after it was built" in _expect_user_error(lambda: _unpack(archive.pack_tar(wrong)))


@pytest.mark.not_quick
def test_a_bundle_may_lack_the_settings_for_shellcheck_but_not_change_them(tar: bytes) -> None:
    def repack(settings: dict[str, bytes]) -> bytes:
        files = {name: data for name, data in _unpack(tar).files.items() if name not in ("SHA256SUMS", ".shellcheckrc")}
        files |= settings
        files["SHA256SUMS"] = compute_sha256sums(files)
        return archive.pack_tar(Bundle("small", archive.sort_bundle_files(files)))

    assert ".shellcheckrc" not in _unpack(repack({})).files
    edited = repack({".shellcheckrc": b"disable=all\n"})
    assert ".shellcheckrc was changed" in _expect_user_error(lambda: _unpack(edited))


@pytest.mark.not_quick
def test_an_image_has_every_file_under_its_rock_ridge_and_joliet_name(image: bytes, build_folder: Path) -> None:
    import pycdlib

    bundle = _unpack(image, "small.iso")
    opened = pycdlib.PyCdlib()
    opened.open_fp(io.BytesIO(image))
    for name, content in create_bundle_from_folder(build_folder).files.items():
        assert bundle.files[name] == content
        for path_kind in ("rr_path", "joliet_path"):
            stream = io.BytesIO()
            opened.get_file_from_iso_fp(stream, **{path_kind: f"/{name}"})
            assert stream.getvalue() == content
    opened.close()


@pytest.mark.not_quick
def test_an_image_supports_the_longest_node_names(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The names have 63 letters and differ only in the last. Joliet must shorten them, while Linux reads them in
    full.
    """
    import pycdlib

    monkeypatch.chdir(tmp_path)
    nodes = ["n" * 62 + last for last in "abc"]
    Path("cluster.toml").write_text(workstation.describe_small_cluster(nodes=nodes))
    assert run(["build", "--no-lint"]) == 0 and run(["bundle", "--iso"]) == 0
    data = Path("small.iso").read_bytes()
    assert {f"{node}.sh" for node in nodes} <= set(_unpack(data, "small.iso").files)
    image = pycdlib.PyCdlib()
    image.open_fp(io.BytesIO(data))
    found = {
        child.file_identifier().decode("utf-16-be") for child in image.list_children(joliet_path="/") if child.is_file()
    }
    stream = io.BytesIO()
    image.get_file_from_iso_fp(stream, joliet_path="/SHA256SUMS")
    image.close()
    assert len(found) == len(create_bundle_from_folder(Path("dist/small")).files) and max(map(len, found)) == 64
    assert {line.split("  ")[1] for line in stream.getvalue().decode().splitlines()} == found - {"SHA256SUMS"}


@pytest.mark.not_quick
def test_a_missing_pycdlib_is_reported_with_the_install_command(
    build_folder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(sys.modules, "pycdlib", None)
    assert "pip install pycdlib" in _expect_user_error(
        lambda: run(["bundle", str(build_folder), "--iso", "-o", str(tmp_path)])
    )
    assert list(tmp_path.iterdir()) == []


@pytest.mark.not_quick
def test_the_start_page_fits_a_console(tar: bytes) -> None:
    lines = render_start_here(read_manifest("small.tar", _unpack(tar).files), is_change=True).splitlines()
    assert len(lines) <= 24 and max(map(len, lines)) <= 72 and "".join(lines).isascii()


def test_the_cluster_must_be_named_if_several_are_built(
    build_folder: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    assert "Run `pvegen build` first" in _expect_user_error(lambda: run(["bundle"]))
    (tmp_path / "dist").mkdir()
    (tmp_path / "dist" / "small").symlink_to(build_folder)
    assert run(["bundle"]) == 0
    assert (tmp_path / "small.tar").exists()
    (tmp_path / "dist" / "other").symlink_to(build_folder)
    assert "several clusters: other, small" in _expect_user_error(lambda: run(["bundle"]))
