# A summary of the steps of node pve3, which follow.
step_names='host time bridge names ssh root-login services trust join manager health'
# On a cluster member, rollback undoes only the files, and the units, of these steps.
member_undoes_files='time'
member_undoes_units='time'
cluster_build='22fbe49e73541699' # the checksum of the cluster-wide settings

