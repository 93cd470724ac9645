# --- State-changing functions for a custom certificate that the administrator supplies

# install_certificate ADDRESS FINGERPRINT: installs $new_chain and $new_key as the files $web_certificate and $web_key.
# Unless the web interface then presents them, the run stops, and $undo restores the previous files. Those are kept only
# in memory, because no backup may contain the key.
install_certificate() {
    installed_address=$1 installed_print=$2
    { old_chain=$(cat "$(existing "$web_certificate")") && old_key=$(cat "$(existing "$web_key")"); } || return 1
    undo=restore_certificate is_reload_begun=''
    if ! store_certificate || [ "$(print_fingerprint <"$(existing "$web_certificate")")" != "$installed_print" ]; then
        stop {{ m("certificate.rejected") }} {{ m("certificate.rejected_do") }} "$run_output"
    fi
    is_reload_begun=yes
    load_web_certificate "$installed_address" ||
        stop {{ m("certificate.not_loaded") }} {{ m("certificate.not_loaded_do") }} "$run_output"
    undo=''
}

# store_certificate: passes $new_chain and $new_key to Proxmox VE. Signals are ignored meanwhile, because it writes the
# two files one after the other.
store_certificate() {
    trap '' HUP INT TERM
    run pvenode with_certificate_pipes timeout -s KILL "$limit_api" pvenode cert set /dev/fd/3 /dev/stdin --force 1
    trap 'interrupted 129' HUP
    trap 'interrupted 130' INT
    trap 'interrupted 143' TERM
    return "$run_status"
}

# with_certificate_pipes COMMAND...: runs the command with $new_chain on descriptor 3 and $new_key on standard input.
with_certificate_pipes() {
    printf '%s\n' "$new_chain" 2>/dev/null | { printf '%s\n' "$new_key" 2>/dev/null | "$@"; } 3<&0
}

# restore_certificate: restores the files that install_certificate has replaced, and restarts pveproxy if it may
# have loaded the new ones.
restore_certificate() {
    undo=''
    if ! { restore_pem_file "$web_key" "$old_key" && restore_pem_file "$web_certificate" "$old_chain"; } 2>/dev/null; then
        remark {{ m("certificate.not_restored") }}
        return 0
    fi
    # A failed set_cert_files (PVE/CertHelpers.pm) leaves its copies behind.
    rm -f "$web_certificate.old" "$web_key.old"
    if [ -n "$is_reload_begun" ]; then
        # After several failed starts, systemd refuses another one.
        systemctl reset-failed pveproxy >/dev/null 2>&1
        timeout "$limit_unit" systemctl restart pveproxy >/dev/null 2>&1 8>&-
    fi
    if within "$limit_api" presents_current_certificate; then
        remark {{ m("certificate.restored") }}
    else
        remark {{ m("certificate.restored_silent") }}
    fi
}

# presents_current_certificate: returns whether the web interface presents the certificate that its files select.
presents_current_certificate() {
    find_certificate && shows_certificate "$(get_web_address "$installed_address")" "$print" # its fingerprint
}

# restore_pem_file PATH TEXT: atomically writes the text to a file in /etc/pve, or removes the file if TEXT is empty.
restore_pem_file() {
    if [ -z "$2" ]; then
        rm -f "$1"
    else
        printf '%s\n' "$2" >"$1.new" && mv "$1.new" "$1"
    fi
}
