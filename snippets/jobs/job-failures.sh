# ---------------------------------------------------------------------------
# Failed backup and replication jobs. Only their next run can fix them, so they never hold up a change.
# CHAPTER job-failures {{ digest }}

# report_job_failure --fault ID TEXT ERROR ADVICE: fails verify, and only warns in other runs.
report_job_failure() {
    fail_or_warn jobs "$@"
}
