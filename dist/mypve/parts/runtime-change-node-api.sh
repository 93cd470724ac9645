# --- The record of the last successful load of the API

# load_api: returns whether pvesh loads the API, and records a success for does_api_load. The record has the time at
# which the load began, so that it does not cover a file that changes meanwhile. verify takes no lock.
load_api() {
    api_attempt=/run/pvegen/api-loading.$$
    (umask 077 && mkdir -p /run/pvegen && : >"$api_attempt") 2>/dev/null
    if ! try_query timeout 60 pvesh get /version </dev/null >/dev/null; then
        rm -f "$api_attempt"
        return 1
    fi
    # Without a record, the next run only loads the API again.
    mv -f "$api_attempt" /run/pvegen/api-loaded 2>/dev/null || :
}

