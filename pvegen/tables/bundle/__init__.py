"""[bundle]: the keys whose bundles the nodes accept, and the launcher that verifies them."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.accounts.model import LOGIN_KEY_EXAMPLE, split_login_key
from pvegen.tables.bundle.model import BundleSigning
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep


class Keys(TableKeys):
    bundle: BundleSigning = declare_table(BundleSigning, "The keys that may sign bundles for air-gapped nodes.")

    OUTLINE = Outline(
        deletions=(
            Deletion(
                "bundle.signers",
                fate="undone",
                name_item=split_login_key,
                example=f"bundle.signers = {LOGIN_KEY_EXAMPLE}",
            ),
        ),
        undo_steps=(UndoStep(stage="host", name="bundle"),),
    )
