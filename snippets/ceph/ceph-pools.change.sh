# --- Creating and changing a Ceph pool

# change_ceph_pool: runs $pool_commands up to the first failure. The caller reads the pool again and reports the result.
change_ceph_pool() {
    thing_had=$differs_shown thing_lacks=$differs_shown thing_ran=''
    while IFS= read -r pool_command; do
        thing_ran=${thing_ran:+$thing_ran; }$pool_command
        # shellcheck disable=SC2086 # split into words on purpose
        run "$thing" timeout 300 $pool_command || break
    done <<END
$pool_commands
END
    differs_how='' differs_shown=''
    read_osd_map || true
}
