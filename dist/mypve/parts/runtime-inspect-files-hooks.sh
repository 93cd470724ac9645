# --- Hook scripts of backup jobs

# print_default_hook: prints the hook of the jobs that have none of their own (new in PVE::VZDump).
print_default_hook() {
    query_file /etc/vzdump.conf | sed -n 's/^script:[[:space:]]*\(.*[^[:space:]]\).*/\1/p' | tail -n 1
}

