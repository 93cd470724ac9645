"""[web]: access rules for the web interface."""

from pvegen.describe.model.declarations import declare_table
from pvegen.tables.keys import Deletion, Outline, TableKeys
from pvegen.tables.web.model import Web


class Keys(TableKeys):
    web: Web = declare_table(Web, "Access rules for the web interface.")

    OUTLINE = Outline(deletions=(Deletion("web", fate="stays"),))
