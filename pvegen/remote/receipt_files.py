"""The receipts that runs over ssh save on the workstation, in one folder for each cluster."""

from collections.abc import Mapping, Sequence
from pathlib import Path

from pvegen.bundle.file import write_atomically
from pvegen.node_output.built import load_build
from pvegen.node_output.receipts.parser import BrokenReceipt, load_receipt
from pvegen.remote.nodes import Cluster


def get_receipt_path(folder: Path, node: str, call: str) -> Path:
    """Return the path at which a node's receipt is saved.

    The receipt of `check` is kept in a separate file, because it does not prove that anything was applied.
    """
    return folder / (f"{node}.check.receipt" if call == "check" else f"{node}.receipt")


def save_receipts(receipts: Mapping[str, bytes], folder: Path, call: str) -> None:
    """Write each node's receipt to the folder. A node that has returned none keeps its earlier one."""
    for name, data in receipts.items():
        if data:
            write_atomically(get_receipt_path(folder, name, call), data)


def list_outdated_nodes(cluster: Cluster, chosen: Sequence[str], folder: Path) -> list[str]:
    """Return the nodes outside a run for which no saved receipt shows that they have the whole current build."""

    def is_current(name: str) -> bool:
        try:
            receipt = load_receipt(get_receipt_path(folder, name, "apply"))
        except BrokenReceipt, OSError:
            return False
        return receipt.status == 0 and not receipt.part and receipt.script == load_build(cluster.folder).digests[name]

    return [name for name in cluster.names if name not in chosen and not is_current(name)]
