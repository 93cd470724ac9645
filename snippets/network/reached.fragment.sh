{% for gateway in gateways %}
    expect_gateway {{ gateway.address }}{% if gateway.on %} {{ gateway.on }}{% endif %}

{% endfor %}
{% for server in nameservers %}
    expect_nameserver {{ server }}
{% endfor %}
{% if nameservers %}
    expect_nameservers_first {{ bridge }} {{ nameservers }}
{% endif %}
{% if nameservers and search %}
    expect_search_domains {{ search | string }}
{% endif %}
