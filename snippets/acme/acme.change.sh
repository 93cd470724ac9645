# --- Contacting an ACME server

# query_acme_server DIRECTORY: reads the server's metadata into $run_output, or reports why it cannot and fails. Without
# this test, Proxmox VE would wait three minutes for a server that does not respond.
query_acme_server() {
    acme_endpoint=/cluster/acme/meta
    if package_older pve-manager 8.1; then acme_endpoint=/cluster/acme/tos; fi
    if run "$1" timeout --foreground 30 pvesh get "$acme_endpoint" --directory "$1" --output-format json; then return 0; fi
    case $run_output in
        *'certificate verify failed'* | *'hostname verification failed'*)
            fail_acme_change {{ fault("acme.untrusted", directory=v("$1")) }} {{ m("acme.untrusted_do") }} "$run_output"
            ;;
        *) fail_acme_change {{ fault("acme.unreachable", directory=v("$1")) }} {{ m("acme.unreachable_do") }} "$run_output" ;;
    esac
    return 1
}
