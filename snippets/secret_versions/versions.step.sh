{!# "versions" has a word NAME=VERSION for each secret. The command "secret" reads them without running this step. #!}
{% for version in versions %}
secret_versions={% if not loop.first %}$secret_versions{% endif %}{{ (("" if loop.first else " ") ~ version) | string }}
{% endfor %}
step_versions() {
    want_secret_versions {{ maker }} "$secret_versions"
}
