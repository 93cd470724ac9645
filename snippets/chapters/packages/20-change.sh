# --- What writes a copy of apt's sources, for apt to try.

# apt_reads PATH CONTENT: tries with a copy of apt's sources whether it could read them all with that there.
apt_reads() {
    apt_copy=/run/pvegen-apt
    { rm -rf "$apt_copy" && mkdir -m 700 "$apt_copy" && cp -R /etc/apt/sources.list* "$apt_copy" &&
        printf '%s' "${2%x}" >"$apt_copy/${1#/etc/apt/}"; } || cannot_write "$apt_copy"
    apt_wrong=$(apt-get -o "Dir::Etc::SourceList=$apt_copy/sources.list" -o "Dir::Etc::SourceParts=$apt_copy/sources.list.d" \
        --print-uris update 2>&1 >/dev/null </dev/null)
    apt_status=$?
    rm -rf "$apt_copy"
    if [ "$apt_status" -ne 0 ]; then out "$(margin '    #   ' "$apt_wrong")" lines; fi
    return "$apt_status"
}
