# ---------------------------------------------------------------------------
# Joining over SSH with an older pvecm.
# CHAPTER rsync {{ digest }}

# need_rsync_copies VERSION: requires that pvecm is compatible with the installed rsync. Before this pve-cluster
# version, pvecm passes two sources in one argument. rsync 3.2.4 and later read that as one file name, after the member
# has added the node.
need_rsync_copies() {
    if [ "$phase" = want ] || ! package_older pve-cluster "$1" || is_member; then return 0; fi
    rsync_version=$(rsync --version 2>/dev/null | awk 'NR == 1 { print $3 }')
    case $rsync_version in
        '' | [12].* | 3.[01].* | 3.2.[0-3]) rsync_copies=true ;;
        *) rsync_copies=false ;;
    esac
    need {{ check("join.rsync", version=v("${rsync_version:--}")) }} {{ m("join.rsync_do", wanted=v("$1")) }} "$rsync_copies"
}
