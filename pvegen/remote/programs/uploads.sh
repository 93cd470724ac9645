# Another run may have replaced this run's uploads since. Ends the command unless the files have their $checksums.
require_own_uploads() {
    printf '%s\n' "$checksums" | tr , '\n' | sha256sum -c >/dev/null 2>&1 || exit 253
}
