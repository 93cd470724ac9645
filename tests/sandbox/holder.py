"""A process that keeps namespaces alive and exits with its parent."""

import subprocess
from collections.abc import Sequence


class Holder:
    """A running command that has printed the line "ready" and exits when its standard input is closed.

    Only this process has the write end of that pipe, so the kernel closes it however this process ends, even by kill
    -9. The command then exits, which removes its namespaces, mounts and processes.
    """

    def __init__(self, words: Sequence[str]) -> None:
        self._process = subprocess.Popen(
            words,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            start_new_session=True,
        )
        assert self._process.stdout is not None and self._process.stderr is not None
        if self._process.stdout.readline() != b"ready\n":
            error = self._process.stderr.read().decode(errors="replace").strip()
            self.close()
            raise RuntimeError(f"could not make namespaces: {error}")

    @property
    def pid(self) -> int:
        """The ID of the started process. For `unshare --fork` this is the parent, outside the new PID namespace."""
        return self._process.pid

    def child(self) -> int:
        """Returns the outer ID of the process's only child, which is PID 1 of the new PID namespace."""
        with open(f"/proc/{self.pid}/task/{self.pid}/children") as file:
            return int(file.read().split()[0])

    def kill(self) -> None:
        """Kills the process and waits for it."""
        self._process.kill()
        self.close()

    def close(self) -> None:
        """Closes the pipes and waits for the process to exit."""
        for pipe in (self._process.stdin, self._process.stdout, self._process.stderr):
            if pipe is not None and not pipe.closed:
                pipe.close()
        self._process.wait()
