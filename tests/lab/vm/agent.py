"""Runs inside a virtual Proxmox VE node: executes the shell commands that arrive as lines of JSON on the virtio port."""

import json
import subprocess
import tempfile
import time
from pathlib import Path

ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LANG": "C"}


def run_command(command: str, stdin: str) -> dict[str, object]:
    """Returns the status and output of a command. The output goes to files, because a daemon may keep a pipe open."""
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        done = subprocess.run(
            ["sh", "-c", command], input=stdin.encode(), stdout=out, stderr=err, env=ENVIRONMENT, check=False
        )
        out.seek(0)
        err.seek(0)
        stdout, stderr = (file.read().decode(errors="backslashreplace") for file in (out, err))
    return {"status": done.returncode, "stdout": stdout, "stderr": stderr}


def serve_requests() -> None:
    # On a busy machine, the service can start before udev has loaded the port's driver.
    while not (path := next(Path("/dev").glob("vport*p1"), None)):
        time.sleep(0.2)
    with path.open("r+b", buffering=0) as port, open(port.fileno(), "rb", closefd=False) as requests:
        for line in requests:
            answer = json.dumps(run_command(**json.loads(line))).encode() + b"\n"
            while answer:
                answer = answer[port.write(answer) :]


if __name__ == "__main__":
    serve_requests()
