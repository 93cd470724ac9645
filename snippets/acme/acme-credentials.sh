# ---------------------------------------------------------------------------
# The credentials of ACME DNS plugins. They are read from a file, and reach Proxmox VE on standard input.
# In the command "secret", $secret is the name that it was given, and $data_file its option --data-file.
# CHAPTER acme-credentials {{ digest }}
{!# The file has lines NAME=VALUE. read_secret_file reads it into $file_text, or sets $wrong to the fault and
    $wrong_do to the fix. The advice names this script ($again), or the node that creates the plugins ($maker). #!}

# want_acme_credentials ID: ensures that the DNS plugin has credentials. Only "secret acme/ID" sets them.
want_acme_credentials() {
    thing=acme/$1
    secret_do="sh $again secret $thing --data-file FILE"
    if [ "$phase" = need ] && [ "${secret:-}" = "$thing" ]; then need_acme_credentials "$1"; fi
    if [ "$phase" = need ] || ! in_its_cluster "$thing"; then return 0; fi
    actual=''
    if [ "${secret:-}" = "$thing" ] && ! has_acme_credentials "$1"; then
        stop_without_quorum
        differs {{ m("acme.credentials", id=v("$1")) }} {{ m("secret.set") }} '' set_acme_credentials "$1"
    elif has_acme_plugin_option "$1" data; then
        same {{ m("acme.credentials", id=v("$1")) }}
    elif is_made_here; then
        request_secret "$thing" {{ fault("acme.no_credentials", id=v("$1")) }} \
            "$thing" {{ m("unit.to_run", command=v("$secret_do")) }} {{ m("acme.credentials_do", command=v("$secret_do")) }} false
    fi
}

# need_acme_credentials ID: reads --data-file into $file_text. Requires that it has only lines that the plugin can use
# (_load_plugin_config in proxmox-acme), that no value is empty, and that the plugin exists.
need_acme_credentials() {
    if [ -z "$data_file" ]; then
        need_failed {{ fault("acme.no_file") }} {{ m("acme.credentials_do", command=v("$secret_do")) }}
    elif ! read_data_file; then
        need_failed "$wrong" "$wrong_do"
    elif data_line=$(find_data_line -v -e '^([A-Za-z_][A-Za-z0-9_]*=.*)?$'); then
        need_failed {{ fault("acme.bad_line", file=v("$data_file"), line=v("$data_line")) }} \
            {{ m("acme.credentials_do", command=v("$secret_do")) }}
    elif data_line=$(find_data_line -e "^[^=]*=(\"\"|'')?\$"); then
        need_failed {{ fault("acme.empty_value", file=v("$data_file"), line=v("$data_line")) }} {{ m("acme.empty_value_do") }}
    elif data_line=$(find_data_line -e "^[^=]*=[\"']" -e '[[:blank:]]'); then
        announce {{ m("acme.quoted_line", file=v("$data_file"), line=v("$data_line")) }}
    fi
    need {{ check("acme.plugin", id=v("$1")) }} {{ m("acme.objects_do", maker=v("$maker")) }} has_acme_plugin_option "$1" type
}

# read_data_file: works like read_secret_file for --data-file, but empties comment lines and removes trailing spaces.
read_data_file() {
    read_secret_file "$data_file" || return 1
    file_text=$(printf '%s\n' "$file_text" | sed 's/^[[:blank:]]*#.*//; s/[[:blank:]]*$//')
    wrong={{ m("acme.no_variables", file=v("$data_file")) }} wrong_do={{ m("acme.credentials_do", command=v("$secret_do")) }}
    [ -n "$file_text" ]
}

# find_data_line OPTION...: prints the number of the first line of $file_text that grep selects; fails if there is none.
find_data_line() {
    printf '%s\n' "$file_text" | grep -a -n -E "$@" | cut -d : -f 1 | grep -m 1 .
}

# has_acme_credentials ID: returns whether the plugin's credentials are $file_text. They are stored in base64url
# (encode_value in PVE::ACME::Challenge).
has_acme_credentials() {
    [ "$(cluster_values "priv/acme/plugins.cfg/$1" data | tr -d '=\n' | sha256sum)" = \
        "$(printf '%s\n' "$file_text" | base64 | tr -d '=\n' | tr '+/' '\055_' | sha256sum)" ]
}
