# ---------------------------------------------------------------------------
# CHAPTER shared-has_ha 346fd2a0d47ab4169964335842ae1b09587dc9ff90c9e317281624a58ecf78ac

# has_ha: returns whether the cluster has HA resources.
has_ha() {
    [ -n "$(read_ha_resources)" ]
}

