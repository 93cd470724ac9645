step_time() {
    need_clock {{ released }} # requires a system time after {{ released_day }}
{% include 'steps/time/service.sh' %}
}
