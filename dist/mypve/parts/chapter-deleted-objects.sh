# ---------------------------------------------------------------------------
# Deleted objects: those that an applied description had, and this one lacks. The code of exclusive tables removes them.
# CHAPTER deleted-objects 67f67faa6d9a1fe74c8e7df8f13dbd3e7874623f8199919661c5563e0eadd567

# How each kind of object is removed, and the arguments for cluster_values. exclusive/model.awk explains the rules.
removal_rules='kind acl acl/ user.cfg acl
command acl pveum acldel {path} --{holders} {holder} --roles {role}
kind member member/ user.cfg member
command member pveum usermod {user} --groups <GROUPS>
kind token token/ user.cfg token
command token pveum user token remove {user} {token}
also token its secret and permissions
kind user user/ user.cfg user
command user pveum userdel {id}
also user its password, second factors, tokens, group memberships and permissions
built-in user/ root@pam
kind group group/ user.cfg group
command group pveum groupdel {id}
also group its memberships and permissions
kind role role/ user.cfg role
command role pveum roledel {id}
also role the permissions that grant it
built-in role/ Administrator NoAccess PVEAdmin PVEAuditor PVEDatastoreAdmin PVEDatastoreUser PVEPoolAdmin
built-in role/ PVESysAdmin PVETemplateUser PVEUserAdmin PVEVMAdmin PVEVMUser PVESDNAdmin PVEPoolUser
built-in role/ PVESDNUser PVEMappingAdmin PVEMappingUser
kind sync sync/ jobs.cfg realm-sync
command sync pvesh delete /cluster/jobs/realm-sync/{id}
also sync the protection of its realm'\''s users and groups, which a later plan may then remove
kind realm realm/ domains.cfg pam,pve,ad,ldap,openid
command realm pvesh delete /access/domains/{id}
also realm its bind password or client key
built-in realm/ pam pve
kind backup job/ jobs.cfg vzdump
command backup pvesh delete /cluster/backup/{id}
kind replication replication.cfg/ replication.cfg local
command replication pvesh delete /cluster/replication/{id} --keep 1
also replication its replication snapshots on the source node
kind ha.rule ha/rules.cfg/ ha/rules.cfg node-affinity,resource-affinity
command ha.rule pvesh delete /cluster/ha/rules/{id}
kind ha.resource ha/resources.cfg/ ha/resources.cfg vm,ct
command ha.resource pvesh delete /cluster/ha/resources/{type}:{id}
also ha.resource its entry in HA rules, and each rule that has no other guest
kind ha.group ha/groups.cfg/ ha/groups.cfg group
command ha.group pvesh delete /cluster/ha/groups/{id}
kind notifications.matcher notifications.cfg/ notifications.cfg matcher
command notifications.matcher pvesh delete /cluster/notifications/matchers/{id}
built-in notifications.cfg/ default-matcher
kind notifications.sendmail notifications.cfg/ notifications.cfg sendmail
command notifications.sendmail pvesh delete /cluster/notifications/endpoints/sendmail/{id}
built-in notifications.cfg/ mail-to-root
kind notifications.smtp notifications.cfg/ notifications.cfg smtp
command notifications.smtp pvesh delete /cluster/notifications/endpoints/smtp/{id}
also notifications.smtp its password
kind notifications.gotify notifications.cfg/ notifications.cfg gotify
command notifications.gotify pvesh delete /cluster/notifications/endpoints/gotify/{id}
also notifications.gotify its token
kind notifications.webhook notifications.cfg/ notifications.cfg webhook
command notifications.webhook pvesh delete /cluster/notifications/endpoints/webhook/{id}
also notifications.webhook its secrets
kind metrics.server status.cfg/ status.cfg graphite,influxdb,opentelemetry
command metrics.server pvesh delete /cluster/metrics/server/{id}
also metrics.server its token
kind pool pool/ user.cfg pool
command pool pvesh delete /pools/{id}
nested pool pvesh delete /pools --poolid {id}
also pool the permissions on it
kind storage storage/ storage.cfg dir,btrfs,lvm,lvmthin,zfspool,nfs,cifs,iscsi,iscsidirect,nvmeof,zfs,rbd,cephfs,pbs,esxi
command storage pvesm remove {id}
also storage its password and keys, its pool memberships and the permissions on it
built-in storage/ local
kind mapping.pci mapping/pci.cfg/ mapping/pci.cfg id
command mapping.pci pvesh delete /cluster/mapping/pci/{id}
kind mapping.usb mapping/usb.cfg/ mapping/usb.cfg id
command mapping.usb pvesh delete /cluster/mapping/usb/{id}
kind mapping.dir mapping/directory.cfg/ mapping/directory.cfg id
command mapping.dir pvesh delete /cluster/mapping/dir/{id}
kind sdn.subnet sdn/subnets.cfg/ sdn/subnets.cfg subnet
command sdn.subnet pvesh delete /cluster/sdn/vnets/{vnet}/subnets/{id}
also sdn.subnet its entry in the zone'\''s IPAM
kind sdn.vnet sdn/vnets.cfg/ sdn/vnets.cfg vnet
command sdn.vnet pvesh delete /cluster/sdn/vnets/{id}
kind sdn.zone sdn/zones.cfg/ sdn/zones.cfg simple,vlan,qinq,vxlan,evpn
command sdn.zone pvesh delete /cluster/sdn/zones/{id}
kind sdn.controller sdn/controllers.cfg/ sdn/controllers.cfg evpn,bgp,isis
command sdn.controller pvesh delete /cluster/sdn/controllers/{id}
kind sdn.ipam sdn/ipams.cfg/ sdn/ipams.cfg netbox,phpipam
command sdn.ipam pvesh delete /cluster/sdn/ipams/{id}
also sdn.ipam its token
built-in sdn/ipams.cfg/ pve
kind sdn.dns sdn/dns.cfg/ sdn/dns.cfg powerdns
command sdn.dns pvesh delete /cluster/sdn/dns/{id}
also sdn.dns its key
kind acme.plugin priv/acme/plugins.cfg/ priv/acme/plugins.cfg dns
command acme.plugin pvesh delete /cluster/acme/plugins/{id}
also acme.plugin its credentials
built-in priv/acme/plugins.cfg/ standalone
refers job/ storage storage/
refers job/ fleecing storage/
refers job/ pool pool/
refers job/ notification-target notifications.cfg/
refers storage/ base storage/
refers pool/ storages storage/
refers sdn/zones.cfg/ bridge sdn/vnets.cfg/
refers ha/resources.cfg/ group ha/groups.cfg/
refers ha/rules.cfg/ resources ha/resources.cfg/
refers notifications.cfg/ target notifications.cfg/
refers sdn/zones.cfg/ controller sdn/controllers.cfg/
refers sdn/zones.cfg/ ipam sdn/ipams.cfg/
refers sdn/zones.cfg/ dns sdn/dns.cfg/
refers sdn/zones.cfg/ reversedns sdn/dns.cfg/
refers sdn/zones.cfg/ secondary-controllers sdn/controllers.cfg/
refers sdn/vnets.cfg/ zone sdn/zones.cfg/
refers sdn/subnets.cfg/ vnet sdn/vnets.cfg/
locates storage/ path
locates job/ dumpdir
locates job/ tmpdir
locates job/ script
locates mapping/directory.cfg/ map'
removal_sources='ha/groups.cfg
ha/resources.cfg
ha/rules.cfg
job
mapping/directory.cfg
mapping/pci.cfg
mapping/usb.cfg
notifications.cfg
priv/acme/plugins.cfg
realm
replication.cfg
sdn/controllers.cfg
sdn/dns.cfg
sdn/ipams.cfg
sdn/subnets.cfg
sdn/vnets.cfg
sdn/zones.cfg
status.cfg
storage
sync
user'

# want_no_deleted_objects: ensures that no deleted object remains, and no undescribed one of an exclusive table.
want_no_deleted_objects() {
    deleted_objects=''
    if may_have_deleted_objects; then
        prefetch_dropped_verdicts
        deleted_objects=$(list_deleted_objects)
    fi
    if [ -n "$exclusive_kinds$deleted_objects" ]; then
        want_exclusive
    elif [ "$phase" = want ] && in_its_cluster ''; then
        same 'no object has to be removed'
    fi
    # A description without SDN objects has no step that activates the removal of the last ones.
    case $deleted_objects in *'deleted sdn/'*) is_word sdn-running "$step_names" || want_sdn_running ;; esac
}

# may_have_deleted_objects: returns whether an apply or an import has left names. It starts no process.
may_have_deleted_objects() {
    has_deleted_imports || has_described_record || [ -n "${last_objects:-}" ]
}

# list_deleted_objects: prints "deleted NAME" for each object that a plan may remove, and "revoked NAME" if any apply
# does. "unrecognized NAME" follows if its guest may be a later one with the same number, so that it must stay.
list_deleted_objects() {
    judge_dropped_objects | while read -r deleted_verdict deleted_name; do
        case "$deleted_verdict $deleted_name" in
            'deleted ha/resources.cfg/'* | 'deleted replication.cfg/'*) select_by_recorded_guest "$deleted_name" ;;
            'deleted '* | 'revoked '*) printf '%s\n' "$deleted_verdict $deleted_name" ;;
        esac
    done
}

# select_by_recorded_guest NAME: prints those lines for an HA resource or replication job, unless it is another guest's.
select_by_recorded_guest() {
    guest_of_object=${1##*/}
    guest_of_object=${guest_of_object%-*}
    case $(judge_recorded_guest "$1") in
        *=same) printf 'deleted %s\n' "$1" ;;
        # A container may have taken the number of a virtual machine.
        *=gone) if [ -z "$(print_guest_identities "$guest_of_object")" ]; then printf 'deleted %s\n' "$1"; fi ;;
        *=unknown) printf 'deleted %s\nunrecognized %s\n' "$1" "$1" ;;
    esac
}

# judge_recorded_guest NAME: prints "GUEST=same|gone|replaced|unknown", if the record has a guest for the object.
judge_recorded_guest() {
    recorded_reference=$(read_guest_record | awk -v name="$1" '$1 == name || $1 == "deleted:" name { print $1, $2 }')
    if [ -z "$recorded_reference" ]; then return 0; fi
    recorded_reference=${recorded_reference##*"$line_break"}
    # compare_references reads these. The object counts as missing, so that the verdict is about its guest.
    reference_kind=object reference_name=${recorded_reference% *} reference_guests=${recorded_reference#* }
    compare_references verdicts ''
}

