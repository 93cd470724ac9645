# ---------------------------------------------------------------------------
# Failed backup and replication jobs. Only their next run can fix them, so they never hold up a change.
# CHAPTER job-failures 929d08e7a5861511e4bcbdfef4e5ce1c28fd925c62700eb8eff574856b6c3e11

# report_job_failure --fault ID TEXT ERROR ADVICE: fails verify. With --job-warnings, and in other runs, it only warns.
report_job_failure() {
    fail_or_warn jobs "$@"
}

