"""The marker file of a medium from pvegen 0.12.0 is empty: it does not list the files that pvegen has written."""

import re
from collections.abc import Collection

_REPOSITORY_PATH = re.compile(
    r"(system|security|proxmox|ceph-[a-z]+|repository-[^/]+)/(.*/)?"
    r"(InRelease|Release|Release[.]gpg|(Packages|Translation-en|en)([.](xz|gz|bz2|zst))?|[^/]+[.]deb)"
)


def select_written_files(names: Collection[str]) -> set[str]:
    """Returns the indexes and packages in signed repositories. The names are relative to a Debian release's folder."""
    signed_folders = tuple(name.partition("/")[0] + "/" for name in names if name.endswith("Release"))
    return {name for name in names if name.startswith(signed_folders) and _REPOSITORY_PATH.fullmatch(name)}
