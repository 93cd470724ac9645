        # Reads the output of "apt-cache policy", followed by that of "apt-cache policy PACKAGE...", and prints lines
        # for check_repositories. Mirrors rename their suites, so a repository is judged by its packages if possible.
        # Variables: major, debian and suite, the wanted release; older_suite and newer_suite, the releases before and
        # after the upgrade; uses_ceph.
        function get_major(version) {
            sub(/^[0-9]+:/, "", version)
            sub(/[^0-9].*/, "", version)
            return version
        }
        function get_index_name(    name) {
            name = $0
            sub(/^ *-?[0-9]+ /, "", name)
            return name
        }
        function get_release_field(index_name, key,    text) {
            text = "," Release[index_name]
            return sub(".*," key "=", "", text) && sub(/,.*|$/, "", text) ? text : ""
        }

        # Reports why the package cannot be updated within the wanted major version. APT lists the newest version first.
        function check_package(name, wanted, title, fix,    row, best) {
            for (row = Count[name]; row > 0; row--)
                if (Indexes[name, row] != "" && get_major(Version[name, row]) == wanted) best = row
            if (!best)
                print "gap no enabled APT repository offers " title " " wanted " (" fix ")"
            else if (InstalledRow[name] && InstalledRow[name] < best)
                print "gap the APT repositories have only " name " " Version[name, best] ", older than installed"
            else if (!CandidateRow[name] || CandidateRow[name] > best)
                print "gap an APT pin excludes " name " " Version[name, best] " (see: apt-cache policy " name ")"
        }

        # Returns the codename of an index of Debian or Proxmox that belongs to another release.
        function get_foreign_codename(index_name,    codename, stem) {
            if (suite == "" || index_name in IsRight) return ""
            if (get_release_field(index_name, "o") !~ /^(Debian|Proxmox)/) return ""
            codename = stem = get_release_field(index_name, "n")
            sub(/[-\/].*/, "", stem)
            # aptly writes the name that the site has chosen into both fields.
            if (codename == get_release_field(index_name, "a") && stem != older_suite && stem != newer_suite) return ""
            return stem == suite ? "" : stem
        }

        # Returns whether a package would come from this index, and no index of the right release has that version.
        function is_only_source(index_name,    name, sources, n, is_used) {
            for (name in CandidateRow) {
                if (CandidateRow[name] == InstalledRow[name]) continue
                is_used = 0
                n = split(Indexes[name, CandidateRow[name]], sources, "\n") - 1
                for (; n > 0 && Foreign[sources[n]] != ""; n--)
                    if (sources[n] == index_name) is_used = 1
                if (is_used && n == 0) return 1
            }
            return 0
        }

        # The packages of an older release are superseded, and a lower priority shows that the mix is intended.
        function check_releases(    n, name, word, text, version, usual) {
            for (n = 1; n <= IndexCount; n++) {
                name = IndexAt[n]
                Foreign[name] = get_foreign_codename(name)
                if (name in IsRight && Priority[name] > usual) usual = Priority[name]
            }
            for (n = 1; n <= IndexCount; n++) {
                name = IndexAt[n]
                if (Foreign[name] == "") continue
                split(name, word, " ")
                sub(/\/[^\/]*$/, "", word[2])
                text = "the APT repository " word[1] " " word[2] " is for " Foreign[name] ", not " suite
                version = get_major(get_release_field(name, "v"))
                if (Foreign[name] == older_suite || version != "" && version + 0 < debian + 0)
                    print "notice " text
                else if (Priority[name] >= (usual ? usual : 500) && is_only_source(name))
                    print "error " text " (correct its suite, or disable it)"
                else
                    print "notice " text
            }
        }

        # Only the archive of Debian, or an exact copy, is known to lack the security updates.
        function check_security(    n, name, base, security) {
            for (n = 1; n <= IndexCount; n++) {
                name = IndexAt[n]
                if (Foreign[name] != "") continue
                if (tolower(name " " Release[name]) ~ /security/) {
                    if (security == "" || Priority[name] > security) security = Priority[name]
                } else if (Release[name] ~ /(^|,)o=Debian,a=(old)*stable,/ && name in IsRight)
                    base = Priority[name]
            }
            if (base != "" && security == "")
                print "notice no enabled APT repository offers the security updates of Debian " debian
            else if (base != "" && security < base)
                print "notice the security updates have a lower APT priority than Debian (see: apt-cache policy)"
        }

        /^Package files:/ { Section = "files"; next }
        /^[^ ]/ {
            Section = NF == 1 ? "package" : ""
            Package = $1
            sub(/:$/, "", Package)
            next
        }
        Section == "files" && $1 == "release" { Release[IndexAt[IndexCount]] = substr($0, index($0, "release") + 8) }
        Section == "files" && $1 ~ /^-?[0-9]+$/ { Priority[IndexAt[++IndexCount] = get_index_name()] = $1 + 0 }
        Section != "package" { next }
        $1 == "Candidate:" { Candidate = $2 }
        /^ (\*\*\*|   ) [^ ]/ {
            Row = ++Count[Package]
            Version[Package, Row] = $1 == "***" ? $2 : $1
            if ($1 == "***") InstalledRow[Package] = Row
            if (Version[Package, Row] == Candidate "") CandidateRow[Package] = Row
        }
        /^       +-?[0-9]+ [^\/]/ {
            Indexes[Package, Row] = Indexes[Package, Row] get_index_name() "\n"
            if (Package == "pve-manager" && get_major(Version[Package, Row]) == major ||
                Package == "base-files" && get_major(Version[Package, Row]) == debian) IsRight[get_index_name()] = 1
        }
        END {
            Base = get_major(Version["base-files", CandidateRow["base-files"]])
            if (Base + 0 > debian + 0 && CandidateRow["base-files"] != InstalledRow["base-files"])
                print "error the APT repositories offer Debian " Base ", but Proxmox VE " major " needs Debian " debian
            check_package("pve-manager", major, "Proxmox VE", "enable a Proxmox repository, or a mirror of one")
            check_package("base-files", debian, "Debian", "enable a Debian repository, or a mirror of one")
            if (uses_ceph && InstalledRow["ceph-base"])
                check_package("ceph-base", get_major(Version["ceph-base", CandidateRow["ceph-base"]]), "Ceph",
                    "enable the repository of that Ceph release")
            check_releases()
            check_security()
        }
