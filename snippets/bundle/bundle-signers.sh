# ---------------------------------------------------------------------------
# The keys whose bundles pvegen-bundle runs.
# CHAPTER bundle-signers {{ digest }}

# want_bundle_signer FINGERPRINT KEY: ensures that pvegen-bundle accepts the key's signatures.
want_bundle_signer() {
    track_key_return "$1" "$2" has_bundle_signer "$1"
    if [ "$phase" != want ]; then return 0; fi
    if has_bundle_signer "$1"; then
        want_entry "bundle-signer/$1" "$1"
    else
        track_key granted bundle-signers "$1"
        differs {{ fault("signer.missing", fingerprint=v("$1")) }} "bundle-signer/$1" {{ m("signer.add") }} "+$2" \
            add_bundle_signer "$1" "$2"
    fi
}

# has_bundle_signer FINGERPRINT: returns whether the key is installed.
has_bundle_signer() {
    [ -n "$(print_bundle_signer "$1")" ]
}

# describe_add_bundle_signer FINGERPRINT KEY: describes a new signer as a grant, for a plan.
describe_add_bundle_signer() {
    signer_name=$(printf '%s\n' "$1 $2" | cut -d ' ' -f 1,4-)
    describe_call call add_bundle_signer "$1"
    printf '%s\n' 'mark grants-access' 'grants '{{ m("signer.grants", name=v("$signer_name")) }}
}
