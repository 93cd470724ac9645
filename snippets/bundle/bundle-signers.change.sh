# add_bundle_signer FINGERPRINT KEY: records the key, and adds it to the signers.
add_bundle_signer() {
    record_entry "$1"
    touch "$state_dir/bundle-signers" || cannot_write
    add_line bundle-signers "$1 $2"
}
