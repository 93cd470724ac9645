# create_cluster NAME [OPTION...]: runs pvecm create. The result is read from the cluster state, because pvecm's status
# is unreliable.
create_cluster() {
    before_pvecm stop 'names root-login'
    need_no_cluster_elsewhere
    pause_for_silent_nodes
    run_pvecm create "$@"
    within "$limit_unit" pmxcfs_is_up # its last step restarts pmxcfs
    is_member || stop {{ m("create.failed") }} {{ m("create.failed_do", said=v("$run_output")) }}
    # "pvegen run" authorizes the joining nodes itself.
    if [ -n "${open_minutes:-}" ] && [ -z "${PVEGEN_RUN:-}" ]; then
        then_join={{ m("end.others", again=v("$again")) }}
    fi
}
