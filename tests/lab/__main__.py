"""The lab's command line: `python -m lab up`; see `--help`. The Makefile has targets for the usual commands."""

import os
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import click
from sandbox import workdir
from scripts import support

from pvegen.describe.load import load_description

from . import leftovers, real, requirements, rootfs, service, workstation
from .adapt import adapt_description

EXAMPLE = workdir.PROJECT / "examples" / "depot.toml"


class Commands(click.Group):
    """A command group that reports a failure as one clear message and exit status 1."""

    def invoke(self, ctx: click.Context) -> Any:
        try:
            reason = None if ctx.params.get("help") else requirements.find_missing_programs()
            if reason:
                raise service.NoLab(reason)
            return super().invoke(ctx)
        except (service.NoLab, real.BadRoot) as error:
            raise click.ClickException(str(error)) from None
        except BrokenPipeError:
            raise  # click handles it
        except OSError as error:
            text = f"{error.strerror}: {error.filename} (PVEGEN_LAB names another folder for the lab)"
            raise click.ClickException(text) from None


@click.group(cls=Commands)
def main() -> None:
    """Nodes for trying node scripts, each booted in its own namespaces. See docs/development/lab.md.

    Proxmox VE is mocked, unless PVEGEN_ROOT names a root file system in which it is installed.
    """


@main.command()
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path), default=EXAMPLE)
@click.option("--formed", is_flag=True, help="Start from the cluster as the scripts form it, not from fresh nodes.")
def up(file: Path, formed: bool) -> None:
    """Bring up the nodes of the description FILE (examples/depot.toml), their scripts in /root."""
    support.use_source_folder(file.parent)
    for note in adapt_description(read_description(file))[1]:
        click.echo(note)
    if not real.is_real() and not rootfs.is_made():
        click.echo("Making the nodes' system, once: some minutes")
    service.start(file, formed=formed)
    show_nodes()
    name = service.send_request("list")["nodes"][0]["name"]
    make = "make" if Path.cwd() == workdir.PROJECT else f"make -sC {shlex.quote(str(workdir.PROJECT))}"
    click.echo(f"""
Use pvegen and ssh:  {make} lab-shell
Enter a node:        {make} lab-enter NODE={name}
                     (or: ssh from one to the other; root's password is "secret")
Run its script:      sh /root/{name}.sh, then the same with apply
Copy files to all:   {make} lab-put FILE="FILE..."
Add VMs and updates: {make} lab-rehearse (in a formed cluster, for update, stop and start)
End all of it:       {make} lab-down
In the same way:     lab-get, lab-stop, lab-start, lab-reboot, lab-cut, lab-unplug, lab-plug, lab-install, lab-list (docs/development/lab.md)""")


def read_description(file: Path) -> str:
    """Returns the text of a valid description that has the address of each node."""
    view = load_description(str(file)).view
    if view is None:
        raise service.NoLab(f"{file} is not a valid description. `pvegen check {file}` lists its errors.")
    if names := [node.name for node in view.nodes if node.main.keep]:
        raise service.NoLab(f'The lab cannot install {", ".join(names)} with address = "keep". Set an address.')
    return file.read_text("utf-8")


def show_nodes() -> None:
    for node in service.send_request("list")["nodes"]:
        state = f"on, its first process is {node['pid']} here" if node["on"] else "off"
        click.echo(f"{node['name']:12} {state}; {', '.join(node['nics'])}")


@main.command(name="list")
def list_nodes() -> None:
    """List the nodes, and the leftovers of killed labs."""
    if service.is_running():
        show_nodes()
    else:
        click.echo("no lab is up")
    for path in leftovers.find():
        click.echo(f"left behind: {path}")


@main.command()
def clean() -> None:
    """Remove the leftovers of killed labs."""
    for path in leftovers.clean():
        click.echo(f"removed: {path}")


@main.command()
def rehearse() -> None:
    """Prepare the formed cluster for trying an update, `stop` and `start`."""
    service.send_request("rehearse")
    click.echo("Each node has a running VM and a pending kernel update. Next, in a node: sh /root/update.sh")


@main.command()
def down() -> None:
    """Stop the lab and delete the nodes' disks."""
    service.send_request("down")


@main.command(context_settings={"ignore_unknown_options": True})
@click.argument("node")
@click.argument("command", nargs=-1, type=click.UNPROCESSED)
def enter(node: str, command: tuple[str, ...]) -> None:
    """Run a shell, or COMMAND, in NODE."""
    words = service.send_request("enter", node=node)["words"]
    sys.stdout.flush()
    # Exit with 0, so that make reports no error if the user's last command in the shell returned non-zero.
    os.execvp(words[0], [*words, *(command or ("sh", "-c", "cd && bash -l; exit 0"))])


@main.command(context_settings={"ignore_unknown_options": True, "allow_interspersed_args": False})
@click.argument("command", nargs=-1, type=click.UNPROCESSED)
def shell(command: tuple[str, ...]) -> None:
    """Run a shell, or COMMAND, on a workstation that reaches the nodes and nothing else."""
    reply = service.send_request("shell")
    home = Path(reply["home"])
    workstation.create_home(home)
    if not command:
        click.echo('This shell reaches only the lab, and has its own ~/.ssh. The nodes\' root password is "secret".')
        sys.stdout.flush()
    # As in `enter`, leaving the shell is not an error of make.
    words = workstation.build_command(reply["words"], command or ("sh", "-c", "bash; exit 0"))
    os.execvpe(words[0], words, workstation.build_environment(os.environ, home))


@main.command()
@click.argument("files", nargs=-1, required=True, type=click.Path(exists=True, dir_okay=False, path_type=Path))
def put(files: tuple[Path, ...]) -> None:
    """Copy FILES to /root on every node that is on."""
    for node in service.send_request("list")["nodes"]:
        for file in files if node["on"] else ():
            # The file name is passed as an argument, so the shell does not interpret it.
            into = ["sh", "-c", 'cat >"/root/$1"', "put", file.name]
            _run(node["name"], into, stdin=file.open("rb"))


@main.command()
@click.argument("node")
@click.argument("files", nargs=-1, required=True)
def get(node: str, files: tuple[str, ...]) -> None:
    """Copy FILES from NODE to the folder of the lab's description."""
    folder = Path(service.send_request("list")["folder"])
    for file in files:
        (folder / Path(file).name).write_bytes(_run(node, ["cat", "--", file], stdout=subprocess.PIPE).stdout)


def _run(node: str, words: list[str], **streams: Any) -> subprocess.CompletedProcess[bytes]:
    """Runs a command in a node. Raises NoLab if it fails."""
    done = subprocess.run(
        [*service.send_request("enter", node=node)["words"], *words], stderr=subprocess.PIPE, **streams
    )
    if done.returncode:
        raise service.NoLab(f"{node}: {done.stderr.decode(errors='replace').strip()}")
    return done


def _add_node_command(what: str, text: str) -> None:
    @main.command(name=what, help=text)
    @click.argument("node")
    def act(node: str) -> None:
        service.send_request(what, node=node)


for _what, _text in {
    "start": "Switch NODE on.",
    "stop": "Shut NODE down in order.",
    "reboot": "Shut NODE down and start it again.",
    "install": "Put a new machine in NODE's place, or add one, by the description as it is now.",
    "cut": "Cut NODE's power.",
}.items():
    _add_node_command(_what, _text)


def _add_cable_command(what: str, text: str) -> None:
    @main.command(name=what, help=text)
    @click.argument("node")
    @click.argument("nic", default="eth0")
    def act(node: str, nic: str) -> None:
        service.send_request(what, node=node, nic=nic)


_add_cable_command("unplug", "Pull the cable of NODE's NIC (eth0).")
_add_cable_command("plug", "Put the cable of NODE's NIC (eth0) back.")


@main.command(hidden=True)
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option("--formed", is_flag=True)
def serve(file: Path, formed: bool) -> None:
    """Run the nodes of FILE until the `down` command arrives."""
    service.serve(file, formed=formed)


if __name__ == "__main__":
    main(prog_name="lab")
