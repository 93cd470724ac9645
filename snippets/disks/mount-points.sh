# ---------------------------------------------------------------------------
# The mount points of new pools and datasets.
# CHAPTER mount-points {{ digest }}

# is_free_mount_point PATH: returns whether it is missing, or an empty directory with no mount on it.
is_free_mount_point() {
    ! is_there "$1" || { [ -d "$1" ] && [ ! -L "$1" ] && ! is_mounted "$1" && [ -z "$(ls -A "$1")" ]; }
}
