# ---------------------------------------------------------------------------
# CHAPTER shared-read_ha_resources f80570521dd3dda0d7fde7ccbe6afa052695b3a70e29bfe0595f3200c6ac3c26

# read_ha_resources: prints "SID STATE GROUP" for each resource, as in "vm:100 started -". STATE is the requested one;
# "enabled" is an alias of the default, "started" (checked_resources_config).
read_ha_resources() {
    [ -r /etc/pve/ha/resources.cfg ] || return 0
    awk "$awk_sections"'
        { sid = SectionType ":" SectionId }
        Key == "" { sids[++count] = sid }
        !((sid, Key) in option) { option[sid, Key] = Value }
        END {
            for (number = 1; number <= count; number++) {
                state = option[sids[number], "state"]
                group = option[sids[number], "group"]
                print sids[number], (state ~ /^(enabled)?$/ ? "started" : state), (group == "" ? "-" : group)
            }
        }' /etc/pve/ha/resources.cfg
}

