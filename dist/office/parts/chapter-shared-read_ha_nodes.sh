# ---------------------------------------------------------------------------
# CHAPTER shared-read_ha_nodes a3a2c16b1c2e8639ef4abc56491c9fac93c5db320774b8915cc95c5103343600

# read_ha_nodes: prints "NODE STATE" for each node that the manager knows, as in "pve1 maintenance".
read_ha_nodes() {
    read_ha_status | sed -n 's|^/node_status/||p'
}

