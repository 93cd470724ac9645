"""The functions of this table that the engines call."""

from pvegen.tables.declaration import Declaration
from pvegen.tables.site_steps import checks

DECLARATION = Declaration(
    checks=(checks.check_site_steps,),
)
