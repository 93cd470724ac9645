"""Template values for the `units` step, which applies [[service]]."""

import re

from pvegen.describe.derivation.views import NodeView, View
from pvegen.describe.model.node_scope import select_node_entries
from pvegen.pve.host_paths import is_apt_path
from pvegen.script import Step
from pvegen.tables.files.model import File
from pvegen.tables.files.template import has_secret
from pvegen.tables.units.model import Service
from pvegen.targets import Target

# The directories of the system's unit files (systemd.unit(5)).
_UNIT_DIRECTORIES = ("/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib")


def list_node_services(view: View, node: NodeView) -> list[Service]:
    """Return the [[service]] entries that apply to a node."""
    return select_node_entries(view.description.service, node.name, "name")


def plan_units(view: View, _: Target, node: NodeView) -> list[Step]:
    """Return the step that sets the state of the node's described units, if it has any."""
    files = select_node_entries(view.description.file, node.name, "path")
    paths = {file.path for file in files if not file.absent and not file.lines}
    # Units are stopped first, so that one can take over the port of another.
    services = sorted(list_node_services(view, node), key=lambda service: service.state == "running")
    entries = [
        {
            "name": service.name,
            "state": service.state,
            "file": _find_unit_file(service, paths),
            "secret_files": _list_secret_files(service, files),
        }
        for service in services
    ]
    return [Step(name="units", snippet="units", values={"services": entries})] if entries else []


def _list_secret_files(service: Service, files: list[File]) -> list[str]:
    """Return the secret files that a service may need to start: those that name it, and those that name no unit."""
    if service.state != "running":
        return []
    units = (None, service.name, service.file_name)
    secrets = (file for file in files if has_secret(file) and not is_apt_path(file.path))
    return [file.path for file in secrets if (file.restart or file.reload) in units]


def _find_unit_file(service: Service, paths: set[str]) -> str:
    """Return the path among `paths` that is the unit's file or its template, or "" if there is none."""
    template_name = re.sub(r"@.*(\.[a-z]+)$", r"@\1", service.file_name)  # getty@.service for getty@tty1.service
    names = (service.file_name, template_name)
    candidates = (f"{directory}/systemd/system/{name}" for name in names for directory in _UNIT_DIRECTORIES)
    return next((path for path in candidates if path in paths), "")
