want_directory /srv/data
