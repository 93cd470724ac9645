# ---------------------------------------------------------------------------
# CHAPTER shared-get_ha_status bdf9ee655ad310b7a04485c19e10c42a698d0b3be81dcea3d8c72bdfe190484a

# get_ha_status PATH: prints a value of the manager's status.
get_ha_status() {
    read_ha_status | select_value "$1"
}

