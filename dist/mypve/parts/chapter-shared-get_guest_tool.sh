# ---------------------------------------------------------------------------
# CHAPTER shared-get_guest_tool 6480cd00c0c9b179a32f96d0a3a72188162a5edd266c188f8d54ba18524d9a4c

# get_guest_tool FILE: prints the command that manages the guest with this configuration.
get_guest_tool() {
    case $1 in
        */lxc/*) echo pct ;;
        *) echo qm ;;
    esac
}

