step_backup() {
    made_by {{ maker }}
{% if since %}
    need_version_for_job_names {{ since }}
{% endif %}
{% if jobs %}
    # Runs "pvesh create /cluster/backup"{% if has_names %} or "pvesh set", which edit /etc/pve/jobs.cfg{% else %}, which edits /etc/pve/vzdump.cron{% endif %}.
{% endif %}
{% if jobs | selectattr("names_guests") | list %}
    # /etc/pve/pvegen-guests records the listed guests, so that deleted ones are left out.
{% endif %}
{% for job in jobs %}
{% set function = "want_job_for_all_guests" if job.is_for_all_guests is defined else "want_job" if has_names else "want_nameless_job" %}
    {{ "with_backup_guests " | sh if job.names_guests }}{{ function | sh }} {{ job.id }} {{ job.words }}
{% if job.may_ignore_mailto is defined and job.may_ignore_mailto %}
    note_unused_mailto {{ job.id }}
{% endif %}
{% endfor %}
{% if has_names %}
    tell_others job
{% else %}
    tell_old_jobs
{% endif %}
{% for file in files %}
    want_named_file {{ file.object }} {{ file.kind }} {{ file.path }}
{% endfor %}
}
