"""[acme] and the nodes' ACME domains: certificates from an ACME server."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.acme.model import Acme
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep


class Keys(TableKeys):
    acme: Acme = declare_table(Acme, "ACME accounts and DNS plugins, for the certificates of the web interface.")

    OUTLINE = Outline(
        deletions=(
            Deletion("acme", fate="stays"),
            Deletion("acme.account.ca", fate="confirmed"),  # together with its account
            Deletion("node.acmedomain", fate="stays"),
        ),
        undo_steps=(UndoStep(stage="last", name="acme-ca"),),
        further_keys=("node.acme", "node.acmedomain"),
    )
