#!/bin/sh
# Creates what compose.yaml needs before its first start: passwords, shop.keys and the directories for backups.
set -eu

fail() {
	echo "prepare.sh: $1" >&2
	exit 1
}

[ $# = 3 ] || fail "give three arguments, as: https://tickets.example /mnt/backup tickets.pem"
[ "$(id -u)" = 0 ] || fail "run it as root, since it gives files to the containers' user"
printf '%s\n' "$1" | grep -qxE 'https://[A-Za-z0-9.-]+/?' || fail "write the URL as https://tickets.example, not $1"
[ -d "$2" ] || fail "the directory for backups, $2, does not exist: mount it first"
{ openssl x509 -noout -in "$3" && openssl pkey -noout -passin pass: -in "$3"; } 2>/dev/null ||
	fail "$3 must have the certificate and its key without a password, both as PEM"
backups=$(realpath "$2") certificate=$(realpath "$3")
case $backups in *[\':]*) fail "the directory for backups must have no colon or apostrophe in its path" ;; esac
cd "$(dirname "$0")"
[ ! -e .env ] || fail ".env exists, so this was done before: nothing was changed"
# A new shop's first backup would count as the newest, and its nightly runs would delete the others.
[ -z "$(find "$backups/nodes" "$backups/shop" -type f 2>/dev/null | head -n 1)" ] ||
	fail "$2 has the backups of another installation. To restore them, see README.md; otherwise name another directory"

# Containers read these files as other users, whatever the umask of the checkout was.
chmod -R a+rX ./*.sql ./*.yml grafana-*.yaml ../grafana ../haproxy/shop.cfg ../postgres/backup.sh ../prometheus
umask 077
install -d -o 65532 -g 65532 -m 700 "$backups/nodes" "$backups/shop" "$backups/erasures"
install -d -m 700 secrets
[ -s secrets/shop.keys ] || openssl rand -base64 32 >secrets/shop.keys
[ "$certificate" = "$(realpath secrets/tickets.pem)" ] || cp "$certificate" secrets/tickets.pem
chown 65532:65532 secrets/shop.keys secrets/tickets.pem
{
	printf "SHOP_URL=%s\nBACKUPS='%s'\n" "${1%/}" "$backups"
	for name in POSTGRES SHOP RELAY GRAFANA; do echo "${name}_PASSWORD=$(openssl rand -hex 24)"; done
} >.env
echo "Wrote .env and secrets/. After the start, copy them to a safe place, apart from the backups."
