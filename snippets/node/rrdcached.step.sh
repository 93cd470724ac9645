step_rrdcached() {
    on_change rrdcached
    want_copy {{ sysconfig }} \
        {{ templates }}
{% for directory in directories %}
    want_directory {{ directory }}
{% endfor %}
    look_at_unit rrdcached # reads the state of the unit
    if [ "$unit_load" = loaded ]; then settle rrdcached systemctl restart rrdcached; fi
}
