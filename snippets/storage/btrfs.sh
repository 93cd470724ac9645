# ---------------------------------------------------------------------------
# The requirement of a btrfs storage (assert_btrfs in PVE::Storage::BTRFSPlugin).
# CHAPTER btrfs {{ digest }}

# need_btrfs STORAGE PATH: requires that the path is on a btrfs file system.
need_btrfs() {
    need {{ check("storage.btrfs", path=v("$2"), id=v("$1")) }} {{ m("storage.btrfs_do") }} is_on_btrfs "$2"
}

# is_on_btrfs PATH: returns whether PATH, or its nearest existing parent, is on a btrfs file system.
is_on_btrfs() {
    btrfs_path=$1
    while [ ! -e "${btrfs_path:-/}" ]; do btrfs_path=${btrfs_path%/*}; done
    [ "$(stat -f -c %T "${btrfs_path:-/}")" = btrfs ]
}
