        # Reads the records of classify_apt_sources: those of the medium, an empty line, and those of the node. A copy
        # has another address than its original, so they are compared by suite and component. Vendors use the same
        # names as Debian, so the medium needs as many repositories with a name as the node has.
        function count_repository(side, name,    identity) {
            identity = $8 == "" ? $5 : $8
            if (!IsCounted[side, name, identity]++) Count[side, name]++
        }
        function list_components(component) {
            return split($7 == "" ? "-" : $7, component, " ")
        }
        function has_ceph_release(    release) {
            match($5, /\/ceph-[a-z]+/)
            release = substr($5, RSTART + 6, RLENGTH - 6)
            return index(CephUris, release) || HasUnnamedCeph
        }
        function find_omitted_components(    component, total, n, name, needed, omitted) {
            if ($8 == "ceph") return has_ceph_release() ? "" : " " $7
            total = list_components(component)
            for (n = 1; n <= total; n++) {
                name = $6 " " component[n]
                needed = $8 == "" ? Count["node", name] : 1
                if (Count["medium", name] < needed) omitted = omitted " " component[n]
            }
            return omitted
        }
        BEGIN { Side = "medium" }
        $0 == "" { Side = "node"; next }
        # check_package reports a medium without Proxmox VE.
        $4 !~ /(^| )deb( |$)/ || $5 ~ /^cdrom:/ || $8 == "proxmox" { next }
        Side == "medium" { IsOnMedium[$5, $6, $7] = 1 }
        Side == "medium" && $5 ~ /ceph/ {
            CephUris = CephUris " " $5
            if ($8 != "ceph") HasUnnamedCeph = 1
        }
        Side == "node" { Record[++RecordCount] = $0 }
        $8 != "ceph" { for (N = list_components(Component); N > 0; N--) count_repository(Side, $6 " " Component[N]) }
        END {
            for (N = 1; N <= RecordCount; N++) {
                $0 = Record[N]
                Omitted = find_omitted_components()
                if (Omitted == "" || ($5, $6, $7) in IsOnMedium) continue
                print $1 " (" $6 ($7 == "" ? "" : Omitted) ")"
            }
        }
