#!/bin/sh
# Keeps backups of a shop's database in /backup. It runs in PostgreSQL's image, since Parterre's image has no pg_dump.
# The variables PGHOST, PGUSER, PGPASSWORD and PGDATABASE name the database.
#
#   backup.sh                  writes a backup, reads it back, and then deletes backups older than 30 days
#   backup.sh nightly          does so at the first start, and after 03:00 UTC; retries every ten minutes
#   backup.sh restore [FILE]   loads the newest backup, or FILE, into an empty database
set -eu
umask 077
script=$(realpath "$0")
cd /backup

fail() {
	echo "backup.sh: $1" >&2
	exit 1
}

has_shop() { [ -n "$(psql --no-password -XAtc 'select name from shop')" ]; }

case ${1:-now} in
now)
	has_shop || fail "the database is unreachable or has no shop: nothing was written or deleted"
	file=shop-$(date -u +%FT%H%M%S.%3NZ).backup
	trap 'rm -f ".$file.partial"' EXIT
	pg_dump --no-password --format=custom --file=".$file.partial"
	pg_restore --file=/dev/null ".$file.partial"
	mv ".$file.partial" "$file"
	sync .
	echo "wrote and checked $file; restoring it needs shop.keys"
	find . -maxdepth 1 \( -name 'shop-*.backup' -mtime +30 -o -name '.shop-*.partial' -mtime +0 \) -delete
	psql --no-password -Xqc "update shop set backed_up = $(date +%s)000" ||
		echo "backup.sh: the backup's time was not recorded, so staff may get a warning" >&2
	;;
nightly)
	until has_shop; do sleep 3; done
	while true; do
		night="$(date -u -d '3 hours ago' +%F) 03:00 UTC"
		find . -maxdepth 1 -name 'shop-*.backup' -newermt "$night" | grep -q . || sh "$script" ||
			echo "backup.sh: the backup failed; the next try is in ten minutes" >&2
		sleep 600
	done
	;;
restore)
	file=${2:-$(printf '%s\n' shop-*.backup | tail -n 1)}
	[ -f "$file" ] || fail "there is no $file. /backup has: $(ls)"
	! has_shop 2>/dev/null || fail "the database has a shop: rename it, and create an empty database"
	pg_restore --no-password --single-transaction --no-owner --no-privileges --dbname="$PGDATABASE" "$file"
	echo "restored $file; run parterre-shop recover before you start a shop"
	;;
*) fail "$1 is no command: give nightly, restore or nothing" ;;
esac
