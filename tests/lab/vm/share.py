"""What the machine is handed: the tests that run in it, sandboxes, stand-ins, and the scripts that they try."""

from __future__ import annotations

import io
import pickle
import tarfile
from pathlib import Path

from sandbox import Saved, workdir
from sandbox.systems import SYSTEMS, load_system

PARTS = (
    "tests/lab/__init__.py", "tests/lab/inside", "tests/sandbox", "tests/mocks",
    "tests/scripts", "tests/faults", "tests/nodes", "examples/mypve.toml",
)  # fmt: skip


def write_share(path: Path, *, formed: bool = False) -> None:
    """Writes the archive; the scripts of all descriptions in lab/inside/networks.py are built here, not there.

    And the bundle of dist/mypve is made. formed: whether the nodes of lab/inside/nfs.py are to be in it, too.
    """
    from lab.inside.networks import descriptions
    from pvegen.bundle import archive as tar
    from pvegen.bundle import iso
    from pvegen.bundle.contents import create_bundle_from_folder

    with tarfile.open(path, "w") as archive:
        for part in PARTS:
            archive.add(workdir.PROJECT / part, part, filter=_wanted)
        for file in borrowed():
            archive.add(file, str(file.relative_to(workdir.PROJECT)), filter=_wanted)
        for text in descriptions():
            for name, script in _build(text).items():
                _add(archive, f"built/{digest(text)}/{name}.sh", script.encode())
        carried = create_bundle_from_folder(workdir.PROJECT / "dist/mypve")
        _add(archive, "carried/mypve.tar", tar.pack_tar(carried))
        _add(archive, "carried/mypve.iso", iso.pack_iso(carried))
        _add(archive, "carried/update-alt-p11.sh", _build_update_script("alt-p11").encode())
        if formed:
            _add(archive, "formed/nfs", pickle.dumps(_formed()))


def _formed() -> dict[str, Saved] | str:
    """The nodes, or why there are none, which is for their own tests to tell and keeps the machine from no other."""
    from lab.inside import nfs

    try:
        return nfs.formed()
    except Exception as wrong:
        return f"the nodes could not be formed: {wrong}"


def borrowed() -> list[Path]:
    """The files of unpacked Debian packages that systems have; where one is missing, tests of its system are skipped."""
    found = {file for folder in SYSTEMS.iterdir() for file in load_system(folder.name).borrowed.values()}
    return sorted(file for file in found if file.exists())


def digest(text: str) -> str:
    """By what the scripts of a description are found."""
    return workdir.compute_digest([text])


def _build(text: str) -> dict[str, str]:
    from scripts.support import build

    return build(text)


def _build_update_script(target: str) -> str:
    from scripts import support

    from lab.descriptions import description
    from pvegen.plan.update import UPDATE, plan_update_script
    from pvegen.targets import get_builtin_targets

    return support.renderer().render_auxiliary_script(
        UPDATE, plan_update_script(support.view(description(target)), get_builtin_targets())[UPDATE]
    )


def _wanted(member: tarfile.TarInfo) -> tarfile.TarInfo | None:
    member.uid = member.gid = 0
    return None if "__pycache__" in member.name else member


def _add(archive: tarfile.TarFile, name: str, data: bytes) -> None:
    member = tarfile.TarInfo(name)
    member.size = len(data)
    archive.addfile(member, io.BytesIO(data))
