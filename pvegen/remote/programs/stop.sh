# The equivalent of Ctrl+C. It sends SIGTERM, because background jobs ignore SIGINT.
read -r pid <"/run/pvegen/desk/$id.pid" && kill -s TERM -- "-$pid"
