# A summary of the steps of node pve2, which follow.
step_names='host time bridge mirror names ssh root-login rrdcached stub services trust join manager health'
# On a cluster member, rollback undoes only the files, and the units, of these steps.
member_undoes_files='time mirror rrdcached'
member_undoes_units='time'
cluster_build='22fbe49e73541699' # the checksum of the cluster-wide settings

