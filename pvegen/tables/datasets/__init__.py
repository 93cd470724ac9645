"""[[dataset]]: ZFS datasets and their properties."""

from pvegen.describe.model.declarations import declare_table_array
from pvegen.tables.datasets.model import Dataset
from pvegen.tables.keys import Deletion, Outline, TableKeys


class Keys(TableKeys):
    dataset: tuple[Dataset, ...] = declare_table_array(Dataset, "ZFS datasets and their properties.")

    # A zfspool storage gets its dataset without a [[dataset]].
    OUTLINE = Outline(deletions=(Deletion("dataset", fate="stays"),), also_used_by=("storage",))
