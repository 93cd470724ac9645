"""[watch]: drift detection."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.keys import Deletion, Outline, TableKeys
from pvegen.tables.watch.model import Watch


class Keys(TableKeys):
    watch: Watch = declare_table(
        Watch, "Drift detection: scheduled checks that report when a node no longer matches the description."
    )

    OUTLINE = Outline(deletions=(Deletion("watch", fate="ends"),))
