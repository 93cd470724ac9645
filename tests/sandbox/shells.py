"""The shells that a node's /bin/sh may be, by the names that tests use."""

SHELLS: dict[str, tuple[str, ...]] = {
    "dash": ("/usr/bin/dash",),
    "bash": ("/usr/bin/bash",),
    "bash-posix": ("/usr/bin/bash", "--posix"),
    "busybox": ("/usr/bin/busybox", "sh"),
}

KINDS = ("dash", "bash-posix", "busybox")
"""The /bin/sh of Debian, of ALT and of small systems. These suffice for tests that depend on the shell."""

ALIASES: dict[str, str] = {"bash --posix": "bash-posix", "busybox sh": "busybox", "ash": "busybox", "sh": "dash"}


def get_shell_command(name: str) -> tuple[str, ...]:
    """Returns the command that starts the shell NAME. Raises KeyError with the known names if there is none."""
    key = ALIASES.get(name, name)
    if key not in SHELLS:
        raise KeyError(f"no shell {name!r}; there are: {', '.join(SHELLS)}")
    return SHELLS[key]
