#!/bin/sh
{{ ("Runs the node scripts of " ~ cluster ~ " on all nodes. Run it as root on any member, or on the first node of a new cluster.") | comment }}
#   sh all_nodes.sh COMMAND [OPTION...]
#   check             show what would change (the default)
#   plan              the same, and save the plans in the report
#   apply             show the plans, ask, apply them in order, and verify;
#                     it creates the cluster, and joins new nodes
#   verify            test that the nodes are as described, and look for faults
#   update [DIR]      copy the scripts to /root, and show the next step of a
#                     rolling update; DIR has the APT source files of a medium
#   update --all      update and reboot all nodes in turn, from DIR or from a
#                     medium beside the bundle; the same command resumes
#   --node NAME       only this node; can be repeated
#   --only STEP       only this step
#   --yes             with apply: do not ask, and leave removals pending
#   --allow-removals  with --yes: make the removals too
#   --plan REPORT     with apply: apply the reviewed plans of this report
#   --take-back       revert a newer build, or give back removed access
#   --overwrite       override a refusal, e.g. discard manual edits
# All but check write a report, which you carry to the workstation.
# Exit status: 0 done; 4 something is left to do; 1 failed; 2 usage error.
set -u
export PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root
unset CDPATH SSH_AUTH_SOCK # only the cluster's own key may log in
umask 077

cluster={{ cluster | string }}
is_cluster={{ ("yes" if is_cluster else "") | string }}
# In the order of applying. Only the first node changes cluster-wide objects.
described_nodes={{ nodes | join(" ") | string }}
first_node=${described_nodes%% *}
described_addresses={{ addresses | join(" ") | string }} # NODE=ADDRESS, or NODE= if none is described
joined_members={{ joined_members | join(" ") | string }} # NODE=MEMBER through which it joins
described_host_keys={{ host_keys | join(",") | string }} # NODE TYPE DATA, separated by commas
joins_by_api={{ ("yes" if by_api else "") | string }} admits_keys={{ ("yes" if admits_keys else "") | string }}
join_minutes={{ join_minutes }} apply_minutes={{ apply_minutes }} # the longest times that a join and an apply can take
qdevice_address={{ qdevice_address | string }}
described_secret_versions={{ secret_versions | join(" ") | string }} # NAME=VERSION
here=$(uname -n)
here=${here%%.*}
# Each node keeps the files of this run here. On this node, $results has the plans, receipts and output of all nodes.
run_folder=/run/pvegen/all-nodes.$here.$$
results=/run/pvegen/all-nodes

{% include 'all_nodes/main.sh' %}

{% include 'all_nodes/arguments.sh' %}

{% include 'all_nodes/date.sh' %}

{% include 'all_nodes/members.sh' %}

{% include 'all_nodes/manual-steps.sh' %}

{% include 'all_nodes/outsiders.sh' %}

{% include 'all_nodes/joins.sh' %}

{% include 'all_nodes/qdevice.sh' %}

{% include 'all_nodes/detached.sh' %}

{% include 'all_nodes/site.sh' %}

{% include 'all_nodes/plans.sh' %}

{% include 'all_nodes/summary.sh' %}

{% include 'all_nodes/consoles.sh' %}

{% include 'all_nodes/trials.sh' %}

{% include 'all_nodes/apply.sh' %}

{% include 'all_nodes/secrets.sh' %}

{% include 'all_nodes/sealed.sh' %}

{% include 'all_nodes/update.sh' %}

{% include 'all_nodes/rolling-update.sh' %}

{% include 'all_nodes/update-dialog.sh' %}

{% include 'all_nodes/medium.sh' %}

{% include 'all_nodes/verdict.sh' %}

{% include 'all_nodes/report.sh' %}

{% include 'all_nodes/nodes.sh' %}

{% include 'all_nodes/progress.sh' %}

{% include 'all_nodes/output.sh' %}

{% include 'secrets/messages.fragment.sh' %}

{% include 'console/screen.runtime.sh' %}

{% include 'console/prompts.runtime.sh' %}

{% include 'console/trial.runtime.sh' %}

{% include 'engine/login.runtime.sh' %}

main "$@"
