# This does not call want_state.
[ -d /srv/data ] || mkdir /srv/data
