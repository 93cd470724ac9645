"""[[step]]: a site's own steps. They have no fixed position, so `compose/table_steps.py` calls their planner."""

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.keys import Deletion, Outline, TableKeys
from pvegen.tables.site_steps.model import SiteStep


class Keys(TableKeys):
    step: tuple[SiteStep, ...] = declare_table_array(SiteStep, "Steps of your own, for what no table describes.")

    OUTLINE = Outline(deletions=(Deletion("step", fate="not-undone"),))
