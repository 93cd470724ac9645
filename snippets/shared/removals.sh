# The lists of what applies have removed. LIST has lines "SCRIPT STEP NAME", and LIST.dates has "TIME STEP NAME" for the
# items that give access. pvegen 0.11.0 reads only LIST, and rejects any other form of line there.

# awk_access_items: is_access_item returns whether a step's record of this name gives access. A user's permission to log
# in, which "enable = false" takes away, is the item "user/NAME/enabled".
# shellcheck disable=SC2016 # awk text
awk_access_items='
    function is_access_item(step, name) {
        if (step == "access") return name ~ /^(user|token|acl)\// && name !~ /^acl\/.*:NoAccess$/
        if (step !~ /^(accounts|root-keys|bundle)$/) return 0
        # The others are files, the options of a key, and the shell and comment of an account.
        return name !~ /^\/|:options$|^[^\/:]*\/-[cs]$/
    }
'

# read_removed_access LIST: prints "TIME STEP NAME" for each item that gives access. TIME is in seconds, and 0 for a
# user who was never enabled. An item without a date, as 0.11.0 lists it, gets the time of the list's last change.
read_removed_access() {
    removal_names=$1 removal_dates=$1.dates
    if [ ! -f "$removal_names" ] && [ ! -f "$removal_dates" ]; then return 0; fi
    [ -f "$removal_names" ] || removal_names=/dev/null
    [ -f "$removal_dates" ] || removal_dates=/dev/null
    # shellcheck disable=SC2016 # awk text
    run_query awk "$awk_access_items"'
        list_time != "" { $1 = list_time }
        NF == 3 && $1 ~ /^[0-9]+$/ && is_access_item($2, $3) && !seen[$2, $3]++
    ' "$removal_dates" list_time="$(run_query stat -c %Y "$removal_names")" "$removal_names"
}
