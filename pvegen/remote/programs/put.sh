# Atomically replaces $file with standard input, if its SHA-256 checksum is $sum.
umask 077
# The disk may be full.
cat >"$file.new" || { rm -f "$file.new"; exit 1; }
if [ "$(sha256sum <"$file.new")" != "$sum  -" ]; then
    rm -f "$file.new"
    echo "$file was truncated in transit" >&2
    exit 1
fi
# An unchanged file keeps its modification time.
if cmp -s "$file.new" "$file"; then rm -f "$file.new"; else mv -f "$file.new" "$file"; fi
