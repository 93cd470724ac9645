# Runs the script "$@" with two values, which arrive as lines of base64, on standard input and descriptor 4. A token
# that it writes to descriptor 3 is the standard output. The values stay in memory and in pipes.
require_own_uploads
# Root's login shell may trace commands, export variables or lack a built-in printf, so sh does the work.
# With PVEGEN_RUN, the script leaves line wrapping to pvegen.
# shellcheck disable=SC2016
exec env -i PATH="$PATH" PVEGEN_RUN=yes SSH_CONNECTION="${SSH_CONNECTION:-}" sh -c '
    ulimit -c 0
    # After stop.sh, both shells wait for the script.
    trap : TERM
    # A line without its end was cut off by a lost connection.
    read -r first && read -r second || exit 1
    echo pvegen-secret
    printf "%s\n" "$second" | base64 -d | {
        trap : TERM
        printf "%s\n" "$first" | base64 -d | sh "$@" 3>&1 >&2
    } 4<&0
' secret "$@"
