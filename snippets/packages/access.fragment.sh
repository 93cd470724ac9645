{!# How APT reaches the repositories. Only the first of the steps for packages has "authorities": the PEM text of the
    described CAs, by the step that installs them. #!}
{% if proxy is defined %}
    described_proxy={{ proxy | string }}
{% endif %}
{% if authorities is defined %}
{% for authority in authorities %}
    # APT already trusts these CA certificates, if this run includes the later step that installs them.
    remember_apt_authorities {{ authority.step }} {{ authority.pem | heredoc }}
{% endfor %}
{% endif %}
