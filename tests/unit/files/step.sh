want_directory "/srv/fan-$site_limit"
