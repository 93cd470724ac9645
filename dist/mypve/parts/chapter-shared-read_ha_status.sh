# ---------------------------------------------------------------------------
# CHAPTER shared-read_ha_status 5f98dfd206bff384cd38f302c7ab000a24b4772b78bec3dff2bd06bb54e1fd6f

# read_ha_status: prints the manager's status as flatten_json does. It fails if there is none, or it cannot be read.
read_ha_status() {
    read_json /etc/pve/ha/manager_status
}

