step_time() {
    need_clock {{ released }} # requires a system time after {{ released_day }}
    need_time_zone {{ timezone }}
    want_link /etc/localtime {{ "/usr/share/zoneinfo/" ~ timezone }}
{% if packages_by == "rpm" %}
    want_setting /etc/sysconfig/clock ZONE {{ timezone }}
{% endif %}
{% if timezone_file %}
    want_file /etc/timezone {{ (timezone ~ "\n") | heredoc }}
{% endif %}
{% include 'steps/time/service.sh' %}
}
