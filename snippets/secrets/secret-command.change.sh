# record_secret_version FILE LINES NAME VERSION: writes the record with these lines, and this version for the secret.
record_secret_version() {
    new_version_lines=$(printf '%s\n' "$2" | name=$3 version=$4 awk '
        { name = $0; sub(/=[^=]*$/, "", name) }
        NF && name != ENVIRON["name"] { print }
        END { print ENVIRON["name"] "=" ENVIRON["version"] }') || return 1
    case $1 in
        /etc/pve/*) write_cluster_record "$1" "$new_version_lines" ;;
        *) save "$1" "$new_version_lines$line_break" ;;
    esac
}
