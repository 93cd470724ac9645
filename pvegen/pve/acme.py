"""Facts about ACME in Proxmox VE, from PVE::NodeConfig and PVE::API2::ACMEAccount of pve-manager."""

# Accounts and `acme: domains=` came with 5.2, but pvesh has --output-format only from 5.3.
SINCE = "5.3"
PLUGINS_SINCE = "6.2"
# A node has the options acmedomain0 to acmedomain5.
MAX_DOMAIN_ENTRIES = 6
DEFAULT_ACCOUNT = "default"
# The built-in plugin, which answers the http-01 challenge on this port.
STANDALONE = "standalone"
HTTP_PORT = 80

# The names of acme.sh's DNS scripts up to June 2026. Each release of proxmox-acme has some of them, and accepts no
# other (dns-challenge-schema.json).
_DNS_APIS = """
    1984hosting acmedns acmeproxy active24 ad ali alviy anx artfiles arvan aurora autodns aws azion azure baidu
    beget bh bhosted bookmyname bunny cf clouddns cloudns cn conoha constellix cpanel cpanel_uapi curanet cx cyon
    czechia da ddnss desec df dgon dnsexit dnshome dnsimple dnsservices do doapi domeneshop dp dpi dreamhost duckdns
    durabledns dyn dynu dynv6 easydns edgecenter edgedns efficientip eurodns euserv exoscale firestorm fornex
    freedns freemyip gandi_livedns gcloud gcore gd gdnsdk geoscaling gname googledomains he he_ddns hetzner
    hetznercloud hexonet hostingde hostup huaweicloud infoblox infoblox_uddi infomaniak infraws internetbs inwx
    ionos ionos_cloud ipprojects ipv64 ispconfig jd joker kappernet kas kinghost knot la leaseweb lexicon limacity
    linode linode_v4 loopia lua maradns me mgwm miab mijn_host mijnhost misaka myapi mydevil mydnsjp mythic_beasts
    namecheap namecom namesilo nanelo nederhost neodigit netcup netlify nic njalla nm nsd nsone nsupdate nw oci
    omglol one online openprovider openprovider_rest openstack opnsense opusdns ovh pdns pleskxml pointhq porkbun
    poweradmin qc rackcorp rackspace rage4 rcode0 regru scaleway schlundtech selectel selfhost servercow simply
    sitehost sotoon spaceship subreg technitium technitum tele3 tencent timeweb transip udr ultra unoeuro variomedia
    veesp vercel virakcloud vscale vultr websupport west west_cn world4you yandex yandex360 yc zilore zone zoneedit
    zonomi
"""
DNS_APIS = frozenset(_DNS_APIS.split())
DNS_API_OF_PROVIDER = {
    "alibaba": "ali", "aliyun": "ali", "cloudflare": "cf", "digitalocean": "dgon", "dnsmadeeasy": "me", "dnspod": "dp",
    "gandi": "gandi_livedns", "godaddy": "gd", "hurricane": "he", "luadns": "lua", "ns1": "nsone", "powerdns": "pdns",
    "rfc2136": "nsupdate", "route53": "aws",
}  # fmt: skip
