"""The archive for the virtual machine: the tests that run in it, sandboxes, mocks, and the scripts under test."""

from __future__ import annotations

import io
import pickle
import tarfile
from pathlib import Path

from sandbox import Saved, workdir
from sandbox.system_definitions import SYSTEMS
from sandbox.systems import load_system

PARTS = (
    "tests/lab/__init__.py", "tests/lab/inside", "tests/helpers", "tests/sandbox", "tests/mocks",
    "tests/scripts", "tests/faults", "tests/nodes", "examples/mypve.toml",
)  # fmt: skip


def write_share(path: Path, *, formed: bool = False) -> None:
    """Writes the archive. The scripts of all descriptions in lab/inside/networks.py are built on the host.

    It also packs the bundle of dist/mypve. formed: whether to include the nodes of lab/inside/nfs.py.
    """
    from lab.inside.networks import list_descriptions
    from pvegen.bundle import archive as tar
    from pvegen.bundle import iso
    from pvegen.bundle.contents import create_bundle_from_folder

    with tarfile.open(path, "w") as archive:
        add_test_sources(archive)
        for file in list_borrowed_files():
            archive.add(file, str(file.relative_to(workdir.PROJECT)), filter=_filter_member)
        for text in list_descriptions():
            for name, script in _build(text).items():
                _add(archive, f"built/{compute_digest(text)}/{name}.sh", script.encode())
        carried = create_bundle_from_folder(workdir.PROJECT / "dist/mypve")
        _add(archive, "carried/mypve.tar", tar.pack_tar(carried))
        _add(archive, "carried/mypve.iso", iso.pack_iso(carried))
        _add(archive, "carried/update-alt-p11.sh", _build_update_script("alt-p11").encode())
        if formed:
            _add(archive, "formed/nfs", pickle.dumps(_form_nfs_cluster()))


def add_test_sources(archive: tarfile.TarFile) -> None:
    """Adds the tests that run in the virtual machine, and the files that they import or read."""
    for part in PARTS:
        archive.add(workdir.PROJECT / part, part, filter=_filter_member)


def _form_nfs_cluster() -> dict[str, Saved] | str:
    """Returns the nodes, or an error message. Only the tests that need the nodes report it; the others still run."""
    from lab.inside import nfs

    try:
        return nfs.form_cluster()
    except Exception as wrong:
        return f"the nodes could not be formed: {wrong}"


def list_borrowed_files() -> list[Path]:
    """Returns the files that systems borrow from unpacked Debian packages. If one is missing, its system's tests are
    skipped.
    """
    found = {file for folder in SYSTEMS.iterdir() for file in load_system(folder.name).borrowed.values()}
    return sorted(file for file in found if file.exists())


def compute_digest(text: str) -> str:
    """Returns the key under which the scripts of a description are stored."""
    return workdir.compute_digest([text])


def _build(text: str) -> dict[str, str]:
    from scripts.support import build

    return build(text)


def _build_update_script(target: str) -> str:
    from scripts import support

    from lab.descriptions import description
    from pvegen.compose.update import UPDATE, plan_update_script
    from pvegen.targets import get_builtin_targets

    return support.get_renderer().render_auxiliary_script(
        UPDATE, plan_update_script(support.load_view(description(target)), get_builtin_targets())[UPDATE]
    )


def _filter_member(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    member.uid = member.gid = 0
    return None if "__pycache__" in member.name else member


def _add(archive: tarfile.TarFile, name: str, data: bytes) -> None:
    member = tarfile.TarInfo(name)
    member.size = len(data)
    archive.addfile(member, io.BytesIO(data))
