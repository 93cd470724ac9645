"""Builds small Debian packages and a mirror of them, which node updates install in the lab."""

from __future__ import annotations

import hashlib
import io
import os
import shutil
import subprocess
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path


def build(
    folder: Path,
    name: str,
    version: str,
    files: Mapping[str, str],
    scripts: Mapping[str, str] | None = None,
    depends: str = "",
    kept: Sequence[str] = (),
    fields: Sequence[str] = (),
) -> Path:
    """Builds a package. files: {path: text}. scripts: {"postinst": shell code}. kept: dpkg's conffiles. fields: further
    lines of its control file.
    """
    top = folder / f"{name}_{version}"
    for path, text in files.items():
        (top / path.lstrip("/")).parent.mkdir(parents=True, exist_ok=True)
        (top / path.lstrip("/")).write_text(text)
        (top / path.lstrip("/")).chmod(0o755 if "/bin/" in path else 0o644)
    return _pack(top, name, version, dict(scripts or {}), depends, kept, fields)


def rebuild(folder: Path, root: Path, name: str, version: str, changes: Mapping[str, str]) -> Path:
    """Repacks a package that is installed in ROOT as another VERSION, with CHANGES and its original maintainer
    scripts.
    """
    top, info = folder / f"{name}_{version}", root / "var/lib/dpkg/info"
    for path in (info / f"{name}.list").read_text().splitlines():
        here, new = root / path.lstrip("/"), top / path.lstrip("/")
        if here.is_dir():
            new.mkdir(parents=True, exist_ok=True)
        elif path not in changes and here.is_symlink():
            new.symlink_to(os.readlink(here))
        elif path not in changes and here.exists():
            shutil.copy2(here, new)
    for path, text in changes.items():
        (top / path.lstrip("/")).parent.mkdir(parents=True, exist_ok=True)
        (top / path.lstrip("/")).write_text(text)
    scripts = {
        kind: script.read_text()
        for kind in ("preinst", "postinst", "prerm", "postrm")
        if (script := info / f"{name}.{kind}").exists()
    }
    kept = (info / f"{name}.conffiles").read_text().split()
    return _pack(top, name, version, scripts, "", [path for path in kept if (top / path.lstrip("/")).exists()])


def _pack(
    top: Path,
    name: str,
    version: str,
    scripts: dict[str, str],
    depends: str,
    kept: Sequence[str],
    fields: Sequence[str] = (),
) -> Path:
    control = top / "DEBIAN"
    control.mkdir(parents=True)
    lines = [
        f"Package: {name}",
        f"Version: {version}",
        "Architecture: amd64",
        "Maintainer: nobody <nobody@example.org>",
    ]
    lines += [f"Depends: {depends}"] if depends else []
    (control / "control").write_text("\n".join([*lines, *fields, f"Description: {name} of the lab", ""]))
    (control / "conffiles").write_text("".join(f"{path}\n" for path in kept))
    for kind, text in scripts.items():
        (control / kind).write_text(text if text.startswith("#!") else f"#!/bin/sh\nset -e\n{text}\n")
        (control / kind).chmod(0o755)
    words = ["dpkg-deb", "--root-owner-group", "-Znone", "--build", str(top), f"{top}.deb"]
    subprocess.run(words, check=True, capture_output=True)
    shutil.rmtree(top)
    return Path(f"{top}.deb")


def mirror(suites: Mapping[str, Sequence[Path]]) -> bytes:
    """Returns an unsigned mirror as a tar archive. SUITES is {suite: its packages}, all in the component main."""
    made = io.BytesIO()
    with tarfile.open(fileobj=made, mode="w") as archive:

        def add(path: str, data: bytes) -> None:
            entry = tarfile.TarInfo(path)
            entry.size, entry.mode = len(data), 0o644
            archive.addfile(entry, io.BytesIO(data))

        for suite, packages in suites.items():
            index = b""
            for package in packages:
                data = package.read_bytes()
                add(f"pool/{suite}/{package.name}", data)
                control = subprocess.run(["dpkg-deb", "-f", str(package)], check=True, capture_output=True).stdout
                more = f"Filename: pool/{suite}/{package.name}\nSize: {len(data)}\nSHA256: {hashlib.sha256(data).hexdigest()}\n\n"
                index += control + more.encode()
            add(f"dists/{suite}/main/binary-amd64/Packages", index)
            release = f"Suite: {suite}\nCodename: {suite}\nComponents: main\nArchitectures: amd64\nSHA256:\n"
            release += f" {hashlib.sha256(index).hexdigest()} {len(index)} main/binary-amd64/Packages\n"
            add(f"dists/{suite}/Release", release.encode())
    return made.getvalue()
