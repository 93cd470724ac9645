# ---------------------------------------------------------------------------
# Many calls of pveum, pvesm and pvesh in one step. These programs spend most of their time loading Perl modules, so a
# helper process loads them once, and forks for each command.
# CHAPTER batch {{ digest }}

# in_batch STEP-FUNCTION: runs the step, and lets helper processes run its Proxmox VE commands. They end with the step.
in_batch() {
    if is_applying && is_batch_supported; then
        begin_batch
        "$1"
        end_batch_helpers
    else
        "$1"
    fi
}

# is_batch_supported: returns whether a contract test has compared the helper with the programs of this version.
is_batch_supported() {
    read_pve_version
    case $pve_version in 9.2.* | 9.3.*) ;; *) return 1 ;; esac
}
