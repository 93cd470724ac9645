step_downloads() {
    # Runs "pvesh create .../download-url", and removes the partial files of killed downloads, NAME.tmp_dwnl.*.
    # A file:/// URL is copied instead.
    # The checksums are recorded in /etc/pve/local/pvegen-downloads.
{% for storage in storages %}
    set_maker {{ storage.maker }}
{% for download in storage.downloads %}
    want_download {{ storage.id }} {{ download.content }} {{ download.name }} \
        {{ download.url }} \
        {{ download.sha256 }}
{% endfor %}
{% endfor %}
}
