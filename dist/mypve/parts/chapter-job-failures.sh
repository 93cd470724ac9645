# ---------------------------------------------------------------------------
# Failed backup and replication jobs. Only their next run can fix them, so they never hold up a change.
# CHAPTER job-failures 2c713c59846d06a2679a92b03cccd8451573877226da6de2f5bd94d662609661

# report_job_failure --fault ID TEXT ERROR ADVICE: fails verify, and only warns in other runs.
report_job_failure() {
    fail_or_warn jobs "$@"
}

