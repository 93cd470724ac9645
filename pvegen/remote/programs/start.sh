# Starts the script in its own session, with its output in a file, so that it survives the end of this login.
# The folder keeps its name, because released scripts recognize a run from the workstation by it.
umask 077
mkdir -p /run/pvegen/desk && cd /run/pvegen/desk || exit
lock_runs
require_own_uploads
# A running script may still read or write the plan.
case "$* " in *'.plan '*) if is_folder_in_use "$1"; then exit 253; fi ;; esac
[ -z "$receipt" ] || rm -f "$receipt"
# Remove the files of old runs that the workstation never collected.
find . -type f -name '*.status' -mmin +15 | while read -r ended; do rm -f "${ended%.status}".*; done
find . -type f -mmin +1440 -exec rm -f '{}' +
true >"$id.lines"
echo "${1%/*}" >"$id.folder"
# The script asks for new logins only if this file exists.
[ -z "$answers" ] || true >"$id.answers"
# The script then leaves line wrapping and the access for a join to pvegen.
export PVEGEN_RUN=yes
[ -z "$no_members" ] || export PVEGEN_NO_MEMBERS=yes
[ -z "$asked" ] || export PVEGEN_ASKED=yes
# snippets/engine/returns.runtime.sh explains these.
PVEGEN_RETURNS=$(printf '%s\n' "$returns" | awk '{ for (i = 1; i < NF; i += 3) print $i, $(i + 1), $(i + 2) }')
export PVEGEN_RETURNS PVEGEN_TIME="$now" PVEGEN_APPLIES="$apply_follows"
# The script gets only the first $input_lines lines of standard input; the rest is for follow.sh. A background job has
# /dev/null as standard input unless it is redirected.
head -n "$input_lines" | {
    # shellcheck disable=SC2016
    setsid sh -c '
        id=$1 receipt=$2
        shift 2
        trap : TERM
        sh "$@"
        status=$?
        # Another run may replace the receipt before the workstation fetches it.
        [ -z "$receipt" ] || cp "$receipt" "$id.receipt" 2>/dev/null || rm -f "$id.receipt"
        echo "$status" >"$id.new" && mv -f "$id.new" "$id.status"
    ' run "$id" "$receipt" "$@" <&3 3<&- 8<&- >>"$id.lines" 2>&1 &
    echo "$!" >"$id.pid"
} 3<&0
exec 8<&-
