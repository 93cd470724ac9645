"""Checks and plans [[storage.download]]."""

from typing import Any

from pvegen.describe.checks.context import CheckContext
from pvegen.describe.derivation.views import NodeView, View
from pvegen.document.source import Path
from pvegen.pve import storage as pve_storage
from pvegen.script import Step
from pvegen.tables.storage.model import Download, Storage
from pvegen.targets import Target


def check_downloads(context: CheckContext) -> None:
    """Check that each storage can hold its downloads."""
    for number, storage in enumerate(context.description.storage):
        here: Path = ("storage", number)
        if (
            not context.is_valid((*here, "type"), (*here, "content"))
            or "download" not in pve_storage.TYPES[storage.type].takes
        ):
            continue
        for place, download in enumerate(storage.download):
            _check_download(context, (*here, "download", place), storage, download)


def _check_download(context: CheckContext, here: Path, storage: Storage, download: Download) -> None:
    path = (*here, "filename" if download.filename else "url")
    if not context.is_valid((*here, "filename"), path):
        return
    name = download.identify()
    kind = pve_storage.find_download_kind(name)
    since = pve_storage.get_download_min_version(download)
    if kind is None:
        context.report("invalid_download_name", path, value=name, extensions=list(pve_storage.DOWNLOADS))
    elif kind.content not in pve_storage.get_content_types(storage):
        context.report("download_without_content_type", path, value=name, content=kind.content, id=storage.id)
    elif context.is_valid((*here, "url")) and context.target_lacks_feature(since):
        context.report("target_lacks_option", path, key=name if download.filename else download.url, since=since)


def plan_download_step(view: View, _: Target, node: NodeView) -> list[Step]:
    """Return the step `downloads`, if a storage of the node has any.

    `maker` is the node that downloads the files. For a shared storage, that is the first node that has it.
    """
    storages = []
    for storage in view.description.storage:
        storage_nodes = [member.name for member in view.nodes if storage.is_enabled_on(member.name)]
        if storage.download and node.name in storage_nodes:
            is_shared = storage.shared or storage.type in pve_storage.MOUNTED_TYPES
            downloads = [_plan_download(download) for download in storage.download]
            storages.append(
                {"id": storage.id, "maker": storage_nodes[0] if is_shared else node.name, "downloads": downloads}
            )
    return [Step(name="downloads", snippet="downloads", values={"storages": storages})] if storages else []


def _plan_download(download: Download) -> dict[str, Any]:
    name = download.identify()
    kind = pve_storage.find_download_kind(name)
    # comparison/trace.py also plans descriptions with altered values, so the name may be invalid here.
    content = kind.content if kind else ""
    return {"content": content, "name": name, "url": download.url, "sha256": download.sha256}
