# ---------------------------------------------------------------------------
# CHAPTER shared-get_corosync_option b6c049e746828643da8c4711ec5fa762746b5156240419afc40da410dca70f95

# get_corosync_option SECTION KEY <COROSYNC.CONF: prints the first value of an option, and fails if it is not set.
get_corosync_option() {
    load_corosync_conf
    while read -r option_section option_key option_value; do
        if [ "$option_section $option_key" = "$1 $2" ]; then
            printf '%s\n' "$option_value"
            return 0
        fi
    done <<END
$corosync_options
END
    return 1
}

