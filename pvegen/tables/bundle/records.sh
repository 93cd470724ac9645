# print_bundle_record STORE FINGERPRINT: prints the record of a bundle signer with its public key, if it is installed.
print_bundle_record() {
    awk -v key="$2" '$1 == key { print "record bundle", $0 }' "$1/bundle-signers" 2>/dev/null || true
}
