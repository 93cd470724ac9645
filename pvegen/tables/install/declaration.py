"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration
from pvegen.tables.install import checks

DECLARATION = Declaration(
    checks=(checks.check_installer_settings,),
)
