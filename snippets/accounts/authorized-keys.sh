# ---------------------------------------------------------------------------
# The described SSH keys of root and of accounts.
# CHAPTER authorized-keys {{ digest }}

# has_key OWNER FINGERPRINT: returns whether the main file has the key, or for an account any of its files. Root's other
# files count for one node only.
has_key() {
    list_keys_of "$1" | grep -q -e "^$2 " ||
        { [ "$1" != root ] && print_all_key_files_of "$1" | read_authorized_keys | grep -q -e "^$2 "; }
}

# grant_key OWNER FINGERPRINT LINE ENTRY: reports a missing key. apply adds it, and records it as ENTRY.
grant_key() {
    track_key granted "account/$1" "$2"
    differs {{ fault("key.missing", name=v("$1"), fingerprint=v("$2")) }} "$(name_key "$1" "$2")" {{ m("key.add") }} "+$3" \
        add_key_of "$1" "$3" "$4"
}

# describe_add_key_of OWNER LINE ENTRY: describes a new key, for a plan.
describe_add_key_of() {
    describe_key_file "$1"
}
