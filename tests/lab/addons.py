"""Layers that add Debian packages to the lab's root file system, for the few scenarios that need them."""

import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from sandbox import debian_root, workdir

# $1: the layer's folder, $2: the root file system, then the packages. /proc is read-only, so that no package can
# change a kernel setting of the machine, and policy-rc.d keeps packages from starting their services.
_INSTALL = """
layer=$1 lower=$2
shift 2
mount -t overlay -o "lowerdir=$lower,upperdir=$layer/upper,workdir=$layer/work" addon "$layer/root"
cd "$layer/root"
mount -t proc -o ro proc proc
mount -t tmpfs tmpfs run
mount -t tmpfs tmpfs dev
for device in null zero random urandom; do
    touch "dev/$device"
    mount --bind "/dev/$device" "dev/$device"
done
for file in etc/resolv.conf etc/hosts; do
    rm -f "$file"
    cp -L "/$file" "$file"
done
printf '#!/bin/sh\\nexit 101\\n' >usr/sbin/policy-rc.d
chmod +x usr/sbin/policy-rc.d
export DEBIAN_FRONTEND=noninteractive LC_ALL=C
# A repository that needs a subscription fails; the installation shows whether that matters.
chroot . apt-get -q update || true
chroot . apt-get -q -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io install "$@"
chroot . apt-get clean
cd "$layer/upper"
rm -rf usr/sbin/policy-rc.d etc/resolv.conf etc/hosts var/lib/apt/lists
"""


def install_packages(root: Path, packages: Sequence[str]) -> Path:
    """Returns a layer that adds these packages to a root file system, from its own APT repositories. It is made once."""
    path = workdir.get_folder("addons") / f"{packages[0]}-{workdir.compute_digest([str(root), _INSTALL, *packages])}"
    with workdir.hold_lock(path.name):
        if not path.exists():
            _make_layer(path, root, packages)
    return path


def download_packages(root: Path, packages: Sequence[str]) -> list[Path]:
    """Returns the files of these packages, and of the dependencies that the root file system lacks."""
    layer = install_packages(root, [*packages, "--download-only", "-oDir::Cache::Archives=/srv"])
    return sorted(layer.glob("srv/*.deb"))


def _make_layer(path: Path, root: Path, packages: Sequence[str]) -> None:
    new = path.with_suffix(".new")
    shutil.rmtree(new, ignore_errors=True)
    for part in ("upper", "work", "root"):
        (new / part).mkdir(mode=0o755, parents=True)
    try:
        # The layer lacks the machine's TMPDIR, and maintainer scripts call mktemp.
        shell = ["env", "-u", "TMPDIR", *debian_root.ISOLATED, "dash"]
        words = [*shell, "-ec", _INSTALL, "install", str(new), str(root), *packages]
        done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise debian_root.RootBuildError(
                f"Cannot install {', '.join(packages)}:\n{done.stdout[-2000:]}{done.stderr[-2000:]}"
            )
        (new / "upper").rename(path)
    finally:
        shutil.rmtree(new, ignore_errors=True)
