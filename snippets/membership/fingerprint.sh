# ---------------------------------------------------------------------------
# The "fingerprint" command. Nodes that join through the API identify this node by its output.
# CHAPTER fingerprint {{ digest }}

# call_fingerprint: prints the fingerprint of the web interface's certificate. Joining replaces the certificate, so this
# node must be a member.
call_fingerprint() {
    begin_call fingerprint
    if ! is_member; then end_call 1 {{ m("api.not_member", node=v("$node"), cluster=v("$cluster")) }}; fi
    if ! find_certificate; then end_call 1 {{ m("api.no_own_certificate", path=v("$certificate")) }}; fi
    # If pveproxy does not listen on the loopback address, rely on the file alone.
    if ! shows_certificate 127.0.0.1 "$print" && [ -n "$shown_print" ]; then
        end_call 1 {{ m("api.not_shown", path=v("$certificate"), shown=v("$shown_print")) }}
    fi
    printf '# [[node]] %s\nfingerprint = "%s"\n# %s\n' "$node" "$print" {{ m("api.option", fingerprint=v("$print")) }}
}
