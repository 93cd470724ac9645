step_time() {
    need_clock {{ released }} # {{ released_day }}
    need {{ check("time.zone_known", zone=timezone) }} {{ m("time.zone_do") }} test -f {{ "/usr/share/zoneinfo/" ~ timezone }}
    want_link /etc/localtime {{ "/usr/share/zoneinfo/" ~ timezone }}
{% if packages_by == "rpm" %}
    want_setting /etc/sysconfig/clock ZONE {{ timezone }}
{% endif %}
{% if timezone_file %}
    want_file /etc/timezone {{ (timezone ~ "\n") | heredoc }}
{% endif %}
{% include 'steps/time/service.sh' %}
}
