# --- State-changing functions of APT repositories

# does_apt_accept PATH CONTENT: returns whether APT accepts all its sources with this content at PATH. It tests a
# temporary copy.
does_apt_accept() {
    apt_copy=/run/pvegen-apt
    { rm -rf "$apt_copy" && mkdir -m 700 "$apt_copy" && cp -R /etc/apt/sources.list* "$apt_copy" &&
        printf '%s' "${2%x}" >"$apt_copy/${1#/etc/apt/}"; } || cannot_write "$apt_copy"
    apt_wrong=$(apt-get -o "Dir::Etc::SourceList=$apt_copy/sources.list" \
        -o "Dir::Etc::SourceParts=$apt_copy/sources.list.d" \
        --print-uris update 2>&1 >/dev/null </dev/null)
    apt_status=$?
    rm -rf "$apt_copy"
    if [ "$apt_status" -ne 0 ]; then out "$(margin '    #   ' "$apt_wrong")" lines; fi
    return "$apt_status"
}
