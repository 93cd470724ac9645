# This does not call want_state.
[ -d /srv/data ] || mkdir /srv/data
echo 1 >/srv/data/ready
want_directory /srv/cache
want_state /srv/logs mkdir /srv/logs
need 'the UPS responds' 'Check its cable.' works upsc ups
