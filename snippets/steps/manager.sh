step_manager() {
{% for some in after | rows %}
    want_units present run {{ some }}
{% endfor %}
{% if onboot %}
    want_units present boot {{ onboot }}
{% endif %}
    want_certificate
    api_address=$(get_web_address {{ address }})
    expect {{ check("manager.api", address=v("$api_address")) }} "$limit_api" \
        {{ m("manager.api_do") }} api_answers {{ address }}
    expect_pvedaemon
{% if others %}
    expect {{ check("manager.shows") }} "$limit_api" \
        {{ m("manager.shows_do") }} shows_own_certificate {{ address }}
    expect_logins
{% endif %}
    if ! is_word storage "$step_names"; then report_other_storages; fi
}
