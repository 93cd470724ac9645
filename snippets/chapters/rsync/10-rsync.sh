# ---------------------------------------------------------------------------
# A join over ssh with an older pvecm.
# CHAPTER rsync {{ digest }}

# need_rsync_copies VERSION: pvecm can copy the member's files. Before this pve-cluster it names two sources in one
# word, which rsync 3.2.4 and later take for one: the member has let the node in by then.
need_rsync_copies() {
    if [ "$phase" = want ] || ! package_older pve-cluster "$1" || is_member; then return 0; fi
    rsync_version=$(rsync --version 2>/dev/null | awk 'NR == 1 { print $3 }')
    case $rsync_version in
        '' | [12].* | 3.[01].* | 3.2.[0-3]) rsync_copies=true ;;
        *) rsync_copies=false ;;
    esac
    need {{ check("join.rsync", version=v("${rsync_version:--}")) }} {{ m("join.rsync_do", wanted=v("$1")) }} "$rsync_copies"
}
