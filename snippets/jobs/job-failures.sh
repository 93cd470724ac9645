# ---------------------------------------------------------------------------
# Failed backup and replication jobs. Only their next run can fix them, so they never hold up a change.
# CHAPTER job-failures {{ digest }}

# report_job_failure --fault ID TEXT ERROR ADVICE: fails verify. With --job-warnings, and in other runs, it only warns.
report_job_failure() {
    fail_or_warn jobs "$@"
}
