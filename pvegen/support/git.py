"""Runs git in the repository that contains a given folder, also when pvegen itself runs in a git hook."""

import io
import os
import subprocess
from collections.abc import Collection, Iterator
from pathlib import Path

# Git sets these for hooks. They may name another repository, or be relative to another folder.
_HOOK_VARIABLES = ("GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_COMMON_DIR", "GIT_PREFIX")
# Prevents network access and prompts.
_OFFLINE_SETTINGS = {"GIT_ALLOW_PROTOCOL": "none", "GIT_NO_LAZY_FETCH": "1", "GIT_TERMINAL_PROMPT": "0"}
LIMIT = 60
"""The timeout of a git command, in seconds."""


def run_git(folder: Path, *arguments: str, stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    """Runs git and returns the result, even if it failed. Raises OSError or subprocess.TimeoutExpired."""
    environment = {name: value for name, value in os.environ.items() if name not in _HOOK_VARIABLES} | _OFFLINE_SETTINGS
    return subprocess.run(
        ["git", "-C", str(folder), *arguments],
        input=stdin,
        capture_output=True,
        env=environment,
        timeout=LIMIT,
        check=False,
    )


def read_git_output(folder: Path, *arguments: str) -> str:
    """Returns the output of a git command. Raises OSError or subprocess.SubprocessError if it fails."""
    result = run_git(folder, *arguments)
    result.check_returncode()
    return os.fsdecode(result.stdout)


def read_committed_folder(folder: Path, revision: str) -> dict[str, bytes]:
    """Returns {relative path: content} for the files below a folder at a git revision, or {} if it has none.

    The folder need not exist in the working tree. Raises OSError or subprocess.TimeoutExpired.
    """
    folder = folder.absolute()
    base = next(parent for parent in (folder, *folder.parents) if parent.is_dir())
    tree = f"{revision}:./{'/'.join(folder.relative_to(base).parts)}"
    listing = run_git(base, "ls-tree", "-r", "-z", "--full-tree", "--end-of-options", tree).stdout

    # Each entry is "MODE TYPE ID<tab>PATH".
    blob_ids = {}
    for entry in listing.split(b"\0")[:-1]:
        fields, _, raw_path = entry.partition(b"\t")
        _, object_type, object_id = fields.split()
        if object_type == b"blob":
            blob_ids[os.fsdecode(raw_path)] = object_id.decode()

    files = {}
    for path, content in zip(blob_ids, read_objects(base, blob_ids.values()), strict=True):
        if content is None:
            raise OSError(f"the content of {path} at {revision} is not in this clone")
        files[path] = content
    return files


def read_objects(folder: Path, names: Collection[str]) -> Iterator[bytes | None]:
    """Yields the content of each object, such as "HEAD:./file", or None if the clone lacks it. It runs git once."""
    requests = b"".join(os.fsencode(name) + b"\n" for name in names)
    answers = io.BytesIO(run_git(folder, "cat-file", "--batch", stdin=requests).stdout)
    # Each answer is "ID TYPE SIZE<newline>CONTENT<newline>", or "NAME missing<newline>".
    for _ in names:
        size = answers.readline().rpartition(b" ")[2].strip()
        yield answers.read(int(size) + 1)[:-1] if size.isdigit() else None
