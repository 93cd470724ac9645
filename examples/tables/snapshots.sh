need 'the dataset exists' 'Create it first.' works zfs list "$site_dataset"
site_has_snapshots() { [ "$(zfs get -H -o value com.sun:auto-snapshot "$site_dataset")" = true ]; }
want_state 'automatic snapshots' site_has_snapshots zfs set com.sun:auto-snapshot=true "$site_dataset"
