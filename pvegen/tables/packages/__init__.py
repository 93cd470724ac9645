"""[packages]: APT repositories, and the packages to install or remove."""

from __future__ import annotations

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.declaration import Declaration, Deferred, Deletion, Planner, TableKeys
from pvegen.tables.packages.model import Packages

_REPOSITORY = """
[[packages.repository]]
name = "vendor"
url = "file:///srv/vendor"
key = "vendor.asc"
"""


class Keys(TableKeys):
    packages: Packages = declare_table(Packages, "Packages and APT repositories.")

    DECLARATION = Declaration(
        deletions=(
            Deletion("packages", "stays"),
            Deletion("packages.repository", "undone", example=_REPOSITORY),
            Deletion("packages.install", "installed"),
        ),
        checks=(
            Deferred(__name__, "checks.check_apt_repositories"),
            Deferred(__name__, "checks.check_packages"),
        ),
        planners=(
            Planner("packages", Deferred(__name__, "plan.plan_package_steps"), undo_steps=("repositories", "install")),
        ),
        further_keys=("node.packages",),
        assess_risk=Deferred(__name__, "risks.assess"),
        import_records=Deferred(__name__, "probe.import_records"),
    )
