"""`pvegen medium`: makes the medium for a cluster's next update from its report, or that for a first visit."""

import os
import shlex
import shutil
from pathlib import Path

import click

from pvegen.commands import options
from pvegen.commands.diagnostics import load_description_or_exit
from pvegen.compose.update import has_update_script, load_previous_target
from pvegen.describe.derivation.views import View
from pvegen.describe.load import DEFAULT
from pvegen.describe.model.kinds import is_valid_for_value_type
from pvegen.describe.model.kinds_cluster import MIRROR, SOURCE, PackageRepository
from pvegen.medium import medium_error, medium_message
from pvegen.medium.creation import Request, create_medium
from pvegen.medium.first_visit import assume_empty_nodes, has_described_packages
from pvegen.medium.package_data import NodeData, parse_package_data
from pvegen.medium.repositories import Mirrors
from pvegen.messages import errors
from pvegen.node_output.cluster_report import MAX_SIZE, load_report
from pvegen.support.textfile import MAX_KEY_SIZE, normalize_text_bytes, read_limited
from pvegen.support.wrapping import print_wrapped
from pvegen.targets import Targets

_NODE_SUFFIX = ".packages"


def _parse_mirror(_context: click.Context, option: click.Parameter, value: str | None) -> PackageRepository | None:
    """Accepts the URLs that the key of the same name accepts. The error does not repeat a password."""
    if value is None:
        return None
    value_type = SOURCE if option.name in ("proxmox", "ceph") else MIRROR
    if "://" not in value or not is_valid_for_value_type(value_type, value):
        raise click.BadParameter(medium_message("invalid_url"))
    mirror: PackageRepository = SOURCE.parse(value)
    return mirror


def _parse_repositories(_context: click.Context, _option: click.Parameter, values: tuple[str, ...]) -> dict[str, str]:
    urls = {}
    for value in values:
        name, _, url = value.partition("=")
        urls[name] = url
    if not all(is_valid_for_value_type(MIRROR, url) for url in urls.values()):
        raise click.BadParameter(medium_message("invalid_url"))
    return {name: MIRROR.parse(url) for name, url in urls.items()}


def _parse_mount(_context: click.Context, _option: click.Parameter, path: str) -> str:
    if not is_valid_for_value_type(MIRROR, f"file://{path}"):
        raise click.BadParameter(medium_message("invalid_mount"))
    return path.rstrip("/")


@click.command("medium")
@click.argument("reports", nargs=-1, type=options.FILE_PATH, metavar="[REPORT]")
@click.argument("folder", type=options.FOLDER_PATH, metavar="DIR")
@click.option("--first-visit", is_flag=True, help="Without REPORT: only the described packages, with all dependencies.")
@click.option(
    "--keyring",
    "keyrings",
    multiple=True,
    type=options.FILE_PATH,
    metavar="FILE",
    help="With --first-visit: a vendor's public keys; can be repeated.",
)
@click.option("--system", metavar="URL", callback=_parse_mirror, help="A mirror of Debian.")
@click.option("--security", metavar="URL", callback=_parse_mirror, help="Default: that URL, with -security added.")
@click.option("--proxmox", metavar="URL", callback=_parse_mirror, help="The Proxmox VE repository.")
@click.option("--ceph", metavar="URL", callback=_parse_mirror, help="Default: ceph-RELEASE beside that repository.")
@click.option(
    "--repository",
    multiple=True,
    metavar="NAME=URL",
    callback=_parse_repositories,
    help="The origin of a [[packages.repository]]; can be repeated.",
)
@click.option(
    "--auth",
    multiple=True,
    type=options.FILE_PATH,
    metavar="FILE",
    help="Passwords, in the format of APT's auth.conf; can be repeated.",
)
@click.option("--mount", default="/usb", metavar="PATH", callback=_parse_mount, help="DIR on the nodes. Default: /usb.")
@click.option("--description", type=options.FILE, default=DEFAULT, metavar="FILE", help="Default: cluster.toml.")
def command(
    reports: tuple[Path, ...],
    folder: Path,
    *,
    first_visit: bool,
    keyrings: tuple[Path, ...],
    repository: dict[str, str],
    auth: tuple[Path, ...],
    mount: str,
    description: str,
    **vendors: PackageRepository | None,
) -> int:
    """Download the packages that air-gapped nodes need.

    REPORT is that of a bundle's run, or of `pvegen update --report`. For a node that has yet to join, it is the file
    NODE.packages with the output of `sh update.sh package-data`. A new site needs none: use --first-visit. DIR is the
    mounted medium. A described HTTP mirror needs no option. After a failure or Ctrl+C, run the same command again.

    Exit status: 0 the medium is complete; 4 the report lacks a node; 1 it has failed.
    """
    # A forgotten report must not replace the medium of an update.
    if len(reports) != (0 if first_visit else 1):
        raise click.UsageError(medium_message("report_or_first_visit"))
    if keyrings and not first_visit:
        raise click.UsageError(medium_message("keyring_with_report"))
    targets = Targets()
    view = load_description_or_exit(description, targets)
    target = targets.load(view.description.cluster.target)
    if target.release["package_manager"] != "dpkg" or not has_update_script(view, target):
        raise medium_error("unsupported", target=target.name)
    if unknown := sorted(repository.keys() - {entry.name for entry in view.description.packages.repository}):
        raise click.UsageError(medium_message("unknown_repository", name=unknown[0]))
    if first_visit and not has_described_packages(view):
        print_wrapped(medium_message("not_needed"))
        return 0
    if not shutil.which("apt-get"):
        raise medium_error("no_apt", folder=shlex.quote(f"{folder.absolute()}:/medium"))
    is_for_one_node = not first_visit and reports[0].suffix == _NODE_SUFFIX and load_report(reports[0]) is None
    if first_visit:
        nodes = assume_empty_nodes(view, target, keyrings)
    elif is_for_one_node:
        nodes = [_read_node(reports[0], view)]
    else:
        nodes = _read_nodes(reports[0], view)
    if not folder.is_dir():
        raise medium_error("no_folder", path=folder)

    mirrors = Mirrors({key: mirror for key, mirror in vendors.items() if mirror}, repository)
    passwords = [normalize_text_bytes(read_limited(path, MAX_KEY_SIZE)) for path in auth]
    request = Request(folder, mount, mirrors, passwords, first_visit)
    # A node's APT reads the medium as an unprivileged user.
    previous_umask = os.umask(0o022)
    try:
        create_medium(view, target, load_previous_target(target, targets), nodes, request)
    finally:
        os.umask(previous_umask)

    names = {"cluster": view.description.cluster.name, "mount": mount}
    if first_visit:
        print_wrapped(medium_message("complete_for_first_visit", **names))
        return 0
    if is_for_one_node:
        print_wrapped(medium_message("complete_for_node", node=nodes[0].name, mount=mount))
        return 0
    print_wrapped(medium_message("unjoined", mount=mount))
    reported = {node.name for node in nodes}
    if absent := [node.name for node in view.nodes if node.name not in reported]:
        print_wrapped(medium_message("absent", nodes=", ".join(absent), **names))
        return errors.EXIT_CHANGES
    print(medium_message("complete", **names))
    return 0


def _read_node(path: Path, view: View) -> NodeData:
    """Returns the data in the file NODE.packages, for a node that no run of all_nodes.sh has reached."""
    if view.node(path.stem) is None:
        raise medium_error("unknown_node", path=path, nodes=", ".join(node.name for node in view.nodes))
    with path.open("rb") as stream:
        data = stream.read(MAX_SIZE)
    return parse_package_data(str(path), data, path.stem, view.description.cluster.name)


def _read_nodes(path: Path, view: View) -> list[NodeData]:
    """Returns the data of the described nodes that the report has."""
    report = load_report(path)
    if report is None:
        raise medium_error("no_report", path=path)
    print(report.format_heading())
    files, cluster = dict(report.list_files("packages")), view.description.cluster.name
    nodes = []
    for node in view.nodes:
        source = f"{path}:{node.name}{_NODE_SUFFIX}"
        if source in files:
            nodes.append(parse_package_data(source, files[source], node.name, cluster))
    if not nodes:
        raise medium_error("other_cluster", path=path, cluster=cluster)
    return nodes
