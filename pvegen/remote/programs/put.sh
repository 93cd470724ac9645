# Atomically replaces $file with standard input, if its SHA-256 checksum is $sum. A running script may still read its
# file, so that is not replaced.
umask 077
new=$file.new.$$
trap 'rm -f "$new"' EXIT
# The disk may be full.
cat >"$new" || exit 1
if [ "$(sha256sum <"$new")" != "$sum  -" ]; then
    echo "$file was truncated in transit" >&2
    exit 1
fi
lock_runs
# An unchanged file keeps its modification time.
if cmp -s "$new" "$file"; then exit 0; fi
if [ -e "$file" ] && is_folder_in_use "$file"; then exit 253; fi
mv -f "$new" "$file"
