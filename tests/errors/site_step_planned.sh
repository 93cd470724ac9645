site_has_data() { [ -d /srv/data ]; }
irreversible want_state /srv/data site_has_data mkdir /srv/data
