# ---------------------------------------------------------------------------
# CHAPTER shared-query_disks 756584aea305188264b7f7b5da0794099d28c6db03461c3f120b5103277f8a0a

# query_disks COMMAND...: prints the command's output, or ends with status 124 after 30 seconds. A process that a dead
# disk blocks holds neither the pipe of this function, nor the locks and the log of a script (descriptors 7 to 9).
query_disks() {
    # shellcheck disable=SC2016 # for the inner shell
    timeout 30 sh -c 'text=$("$@"); status=$?; printf "%s\n" "$text"; exit "$status"' sh "$@" \
        </dev/null 2>/dev/null 7>&- 8>&- 9>&-
}

