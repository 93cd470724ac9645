step_datasets() {
    # Runs "zfs create" and "zfs set". No dataset is ever destroyed.
{% for dataset in datasets %}
{% if dataset.is_implied %}
    want_implied_dataset {{ dataset.name }}
{% elif dataset.properties %}
    want_dataset {{ dataset.name }} \
{% for property in dataset.properties[:-1] %}
        {{ property }} \
{% endfor %}
        {{ dataset.properties[-1] }}
{% else %}
    want_dataset {{ dataset.name }}
{% endif %}
{% endfor %}
}
