# ---------------------------------------------------------------------------
# CHAPTER shared-read_json ec2cb0d869b918a2bc1cfbf530d4ae3b647785c1ae912980f42622a4fd52bd92

# read_json FILE: prints the file as flatten_json does, or fails. A missing file is no failed query.
read_json() {
    # One read: in /etc/pve a second one may get the end of a newer version.
    [ -e "$1" ] && run_query dd if="$1" bs=1M count=1 | flatten_json
}

