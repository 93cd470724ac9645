"""[ceph] and the nodes' OSDs."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.ceph.model import Ceph
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    ceph: Ceph = declare_table(Ceph, "Ceph on the cluster's own nodes. Without this table, Ceph is left unchanged.")

    OUTLINE = Outline(
        deletions=(
            Deletion("ceph", fate="stays"),
            Deletion("node.ceph_disks", fate="stays"),
            Deletion("node.osd", fate="stays"),
        ),
        further_keys=("node.ceph_disks", "node.osd"),
    )
