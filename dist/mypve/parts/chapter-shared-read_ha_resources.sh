# ---------------------------------------------------------------------------
# CHAPTER shared-read_ha_resources 79a8b697fa372c5071c23cc31c8856fa531930b01ce4ba36eac19be2ecf31523

# read_ha_resources: prints "SID STATE GROUP" for each resource, as in "vm:100 started -". STATE is the requested one;
# "enabled" is an alias of the default, "started" (checked_resources_config).
read_ha_resources() {
    [ -r /etc/pve/ha/resources.cfg ] || return 0
    run_query awk "$awk_sections"'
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

