# --- Sealed secrets: the file CLUSTER.sealed of "pvegen bundle --seal"
# Its first line is the index, "pvegen-sealed 2 ENTRY=VERSION...", which only shows whether the key can help. The rest is
# encrypted like a copy of /etc/pve. That text is the line "pvegen-secrets 1 CLUSTER", and a line "ENTRY BASE64 VERSION"
# for each secret. ENTRY is the secret's name, or NAME/NODE if each node has its own value. The files of 0.16.0 have no
# index and no versions. The text and the key are only in this shell's memory and in pipes.
{!# Standard output is a terminal here. set_secret runs the node scripts, which validate each value. #!}

sealed_text='' has_asked_for_key='' used_entries=''
sealed_record=/etc/pve/pvegen-sealed # the checksum of the last file from which a secret was set

# offer_sealed_secret NAME NODES: sets the secret from the sealed file on those nodes that have no value, or one that is
# due. $unserved_nodes are those that still need a prompt.
offer_sealed_secret() {
    unserved_nodes=$2
    secret_form=$(get_secret_form "$1")
    if [ "$secret_form" = token ] || [ -z "$(find_sealed_file)" ]; then return 0; fi
    sealed_entry=$1
    if [ "$(get_secret_scope "$1")" = node ]; then sealed_entry=$1/$2; fi
    described_version=$(get_secret_version "$1" "$described_secret_versions")
    has_current_entry "$sealed_entry" "$described_version" || return 0
    vacant_nodes=''
    for candidate_node in $2; do
        if is_secret_due "$1" "$candidate_node" "$described_version" || is_secret_absent "$1" "$candidate_node"; then
            vacant_nodes=${vacant_nodes:+$vacant_nodes }$candidate_node
        else
            need_answer "$?" "$candidate_node"
            print_wrapped "$1: $candidate_node may already have a value. Only a higher version in the description lets a sealed one replace it."
        fi
    done
    if [ -z "$vacant_nodes" ] || ! open_sealed_file; then return 0; fi
    # Unlike the index, the decrypted text is authenticated.
    has_current_entry "$sealed_entry" "$described_version" || return 0
    if set_secret "$1" "$vacant_nodes" "$sealed_entry" "$(find_sealed_version "$sealed_entry")"; then
        has_new_secret=yes used_entries="$used_entries $sealed_entry"
        unserved_nodes=$(drop_words "$2" "$vacant_nodes")
        print_wrapped "$sealed_entry: set from the sealed file."
    else
        print_wrapped "$sealed_entry: could not be set from the sealed file."
    fi
}

# has_current_entry ENTRY VERSION: returns whether the sealed file has a value of at least that version. An older one
# may have leaked, so it does not even fill a gap.
has_current_entry() {
    sealed_version=$(find_sealed_version "$1") || return 1
    if [ "$sealed_version" -ge "$2" ]; then return 0; fi
    print_wrapped "$1: the sealed file has no value of version $2. Seal a new one with the present description."
    return 1
}

# find_sealed_version ENTRY: prints its version. Fails if the sealed file has no such entry.
find_sealed_version() {
    if sealed_entries=$(list_sealed_entries); then
        find_secret_version "$1" "$sealed_entries"
    else
        echo 1 # a file without an index may have any secret
    fi
}

# list_sealed_entries: prints a line ENTRY=VERSION for each. Fails if the file is not open, and has no index.
list_sealed_entries() {
    if [ -n "$sealed_text" ]; then
        printf '%s\n' "$sealed_text" | awk 'NR > 1 { print $1 "=" (NF > 2 ? $3 : 1) }'
    else
        print_sealed_index | tr ' ' '\n' | sed 1,2d | grep -e .
    fi
}

# print_sealed_index: prints the index, without control characters. Fails if the file has none.
print_sealed_index() {
    head -n 1 "$(find_sealed_file)" | tr -c -d '\n -~' | grep -e '^pvegen-sealed 2\( \|$\)'
}

has_sealed_index() {
    [ -n "$(find_sealed_file)" ] && print_sealed_index >/dev/null
}

# is_secret_due NAME NODE VERSION: returns whether the node has recorded a lower version for the secret.
is_secret_due() {
    if [ "$3" = 1 ]; then return 1; fi
    # shellcheck disable=SC2016 # for the node's shell
    recorded_versions=$(query_node "$2" sh -c '[ -L /etc/pve/local ] && { [ ! -e "$1" ] || cat "$1"; }' sh \
        "$(get_secret_version_file "$(get_secret_scope "$1")" "$cluster")" </dev/null) || {
        need_answer "$?" "$2"
        fail_on_node "$2" "the version of $1 cannot be read. $(print_last_error)"
    }
    [ "$(get_secret_version "$1" "$recorded_versions")" -lt "$3" ]
}

# report_unused_sealed_secrets: says what this run has not taken from a sealed file that is new to the site.
report_unused_sealed_secrets() {
    sealed_file=$(find_sealed_file)
    if [ -z "$sealed_file" ]; then return 0; fi
    sealed_checksum=$(sha256sum <"$sealed_file" | cut -c 1-64)
    if grep -q -s -x -F -e "$sealed_checksum" "$sealed_record"; then return 0; fi
    sealing_rule='A sealed value replaces another one only if [secret_versions] in the description has a higher version for it.'
    if [ -z "$used_entries" ]; then
        print_wrapped "$sealed_file was not used: no secret was set from this sealed file. $sealing_rule"
        return 0
    fi
    unused_entries=$(drop_words "$(list_sealed_entries | sed 's/=[0-9]*$//' | tr '\n' ' ')" "$used_entries")
    if [ -n "$unused_entries" ]; then
        print_wrapped "Not used from the sealed file: $(join_words "$unused_entries"). $sealing_rule"
    fi
    # A file in the unmounted folder would keep pmxcfs from starting. Without the record, the next run repeats a notice.
    if [ -L /etc/pve/local ]; then printf '%s\n' "$sealed_checksum" 2>/dev/null >"$sealed_record"; fi
}

# find_sealed_file: prints its path. It is beside the archive, or in an ISO image beside this script.
find_sealed_file() {
    for sealed_folder in "$(print_bundle_folder)" "$folder" "$printed_mount_point"; do
        [ -f "$sealed_folder/$cluster.sealed" ] || continue
        printf '%s\n' "$sealed_folder/$cluster.sealed"
        break
    done
}

# is_secret_absent NAME NODE: returns whether the node has no value at all. A script also requests its own secrets if a
# password is locked, a file was edited, or a certificate or subscription has expired. A package's unmodified
# configuration file is no secret. A cluster-wide secret that is not due is requested only if it is absent.
is_secret_absent() {
    if [ "$(get_secret_scope "$1")" = cluster ]; then return 0; fi
    # shellcheck disable=SC2016 # for the node's shell
    query_node "$2" sh -c '
        case $1 in
            account/*) getent shadow "${1#*/}" | grep -q -e "^[^:]*:[!*]*:" ;;
            certificate) [ -d /etc/pve/local ] && [ ! -e /etc/pve/local/pveproxy-ssl.pem ] ;;
            subscription) [ ! -e /etc/subscription ] ;;
            value/*) [ ! -e "/var/lib/pvegen/$2/values/${1#*/}" ] ;;
            file/*)
                path=${1#file}
                [ -e "$path" ] || exit 0
                checksum=$(md5sum <"$path") || exit 1
                dpkg-query -W -f "\${Conffiles}\n" | grep -q -x -F -e " $path ${checksum%% *}"
                ;;
            *) false ;;
        esac' sh "$1" "$cluster" </dev/null >/dev/null
}

# open_sealed_file: returns whether $sealed_text is available. The first call asks for the key, until it fits or the
# administrator gives up.
open_sealed_file() {
    if [ -z "$has_asked_for_key" ]; then
        has_asked_for_key=yes
        sealed_file=$(find_sealed_file)
        print_wrapped '' "Some secrets need a value. To open $sealed_file, type its key. Nothing is shown as you type."
        # shellcheck disable=SC3045 # all supported shells have it
        ulimit -c 0 # a core file would contain the secrets
        while typed_key=$(read_hidden_line 'Key of the sealed secrets (Enter to type each secret instead): '); do
            if [ -z "$typed_key" ] || try_typed_key "$sealed_file"; then break; fi
        done
        typed_key=''
    fi
    [ -n "$sealed_text" ]
}

# try_typed_key FILE: sets $sealed_text if $typed_key opens the file. It fails only if another key may help.
try_typed_key() {
    if ! printf '%s\n' "$typed_key" | normalize_sealing_key >/dev/null; then
        print_wrapped 'This key has a typing error. It has 25 characters, and none is 0, 1, I, L or O. Type it again.'
        return 1
    fi
    first_encrypted_line=1
    if has_sealed_index; then first_encrypted_line=2; fi
    sealed_text=$(tail -n "+$first_encrypted_line" "$1" >"$results/sealed" &&
        printf '%s\n' "$typed_key" | normalize_sealing_key | decrypt_copy "$results/sealed")
    case $? in
        0)
            if [ "$(printf '%s\n' "$sealed_text" | sed -n 1p)" = "pvegen-secrets 1 $cluster" ]; then return 0; fi
            print_wrapped "$1 does not have the secrets of the cluster $cluster, so it is not used."
            ;;
        3)
            print_wrapped "This key does not fit $1. Each cluster and each sealing has its own key."
            return 1
            ;;
        2 | 4) print_wrapped "$1 is damaged, so it is not used. Copy it again, and repeat this command." ;;
        *) print_wrapped "$1 cannot be read or decrypted, so it is not used." ;;
    esac
    sealed_text=''
}

# normalize_sealing_key <KEY: prints the key in capitals, without separators. Fails if its check digit is wrong: the sum
# of each character's value times its position must be a multiple of 31.
normalize_sealing_key() {
    awk '{
        key = toupper($0)
        gsub(/[- \t\r]/, "", key)
        if (length(key) != 25) exit 1
        for (position = 1; position <= 25; position++) {
            value = index("23456789ABCDEFGHJKMNPQRSTUVWXYZ", substr(key, position, 1)) - 1
            if (value < 0) exit 1
            sum += value * position
        }
        if (sum % 31) exit 1
        print key
    }'
}

# print_sealed_value ENTRY: prints its value in base64. Fails if the file has none.
print_sealed_value() {
    printf '%s\n' "$sealed_text" | entry=$1 awk '
        NR > 1 && $1 == ENVIRON["entry"] { print $2; is_found = 1 }
        END { exit !is_found }'
}

# encode_sealed_secret ENTRY: works like encode_secret. A certificate's value has both the chain and the key.
encode_sealed_secret() {
    print_sealed_value "$1" || return 1
    if [ "$secret_form" = certificate ]; then print_sealed_value "$1"; else echo; fi
}
