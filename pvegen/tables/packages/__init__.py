"""[packages]: APT repositories, and the packages to install or remove."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.keys import Deletion, Outline, TableKeys, UndoStep
from pvegen.tables.packages.model import Packages

_REPOSITORY = """
[[packages.repository]]
name = "vendor"
url = "file:///srv/vendor"
key = "vendor.asc"
"""


class Keys(TableKeys):
    packages: Packages = declare_table(Packages, "Packages and APT repositories.")

    OUTLINE = Outline(
        deletions=(
            Deletion("packages", fate="stays"),
            Deletion("packages.repository", fate="undone", example=_REPOSITORY),
            Deletion("packages.install", fate="installed"),
        ),
        undo_steps=(UndoStep(stage="packages", name="repositories"), UndoStep(stage="packages", name="install")),
        further_keys=("node.packages",),
    )
