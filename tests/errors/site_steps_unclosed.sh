want_file /etc/motd <<END
Welcome
