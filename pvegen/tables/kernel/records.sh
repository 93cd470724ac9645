# The records of these two steps are printed with their files, by print_written_settings.
print_kernel_record() { :; }
print_sysctl_record() { :; }
