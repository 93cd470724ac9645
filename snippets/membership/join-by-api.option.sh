fingerprint=''

# option_fingerprint FP: parses --fingerprint, the fingerprint of the member's certificate.
option_fingerprint() {
    fingerprint=$(printf '%s\n' "$1" | tr a-f A-F)
    case $1 in
        *"$line_break"*) false ;;
        *) printf '%s\n' "$fingerprint" 2>/dev/null | grep -q -x -E -e '[0-9A-F]{2}(:[0-9A-F]{2}){31}' ;;
    esac
}
