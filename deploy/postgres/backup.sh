#!/bin/sh
# Keeps backups of a shop's database in /backup. It runs in PostgreSQL's image, since Parterre's image has no pg_dump.
# The variables PGHOST, PGUSER, PGPASSWORD and PGDATABASE name the database. If they lead to a pooler such as PgBouncer,
# PARTERRE_SHOP_BACKUP_DATABASE must lead past it, as postgres://db.example:5432/shop. PGPASSWORD is used there, too.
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

direct=${PARTERRE_SHOP_BACKUP_DATABASE:-${PGDATABASE:-}}
case $direct in
*://*:*@* | *password*=*)
	fail "move the password from PARTERRE_SHOP_BACKUP_DATABASE to PGPASSWORD: other users can read a command line"
	;;
esac

ask() { psql --no-password -XAtq --dbname="$direct" "$@"; }

has_shop() { [ -n "$(ask -c 'select name from shop')" ]; }

# pg_dump and pg_restore empty the search_path of their session, which a pooler would hand to the shop. Without a
# pooler, each connection gets a new session, and keeps it. A pooler opens new sessions only now and then.
refuse_pooler() {
	previous=0
	for _ in 0 1 2 3 4 5 6 7 8; do
		answers=$(ask -F ' ' -c 'select pg_backend_pid()' -c "set local role none;
			select pid, extract(epoch from backend_start) > $previous, extract(epoch from clock_timestamp())
			from pg_stat_get_activity(pg_backend_pid())") ||
			fail "the database is unreachable: nothing was written or deleted"
		# shellcheck disable=SC2086 # the answers are four words
		set -- $answers
		first_id=$1 second_id=$2 is_new=$3 previous=$4
		if [ "$first_id" != "$second_id" ] || [ "$is_new" != t ]; then
			fail "a connection pooler answers: set PARTERRE_SHOP_BACKUP_DATABASE to PostgreSQL's direct URL"
		fi
	done
}

refuse_other_database() {
	location='select extract(epoch from pg_postmaster_start_time()), current_database()'
	own=$(psql --no-password -XAtc "$location") || fail "PGHOST is unreachable: nothing was written or deleted"
	[ "$own" = "$(ask -c "$location")" ] ||
		fail "PARTERRE_SHOP_BACKUP_DATABASE leads to another database than PGHOST and PGDATABASE: name the same one"
}

case ${1:-now} in
now)
	refuse_pooler
	refuse_other_database
	has_shop || fail "the database is unreachable or has no shop: nothing was written or deleted"
	file=shop-$(date -u +%FT%H%M%S.%3NZ).backup
	trap 'rm -f ".$file.partial"' EXIT
	pg_dump --no-password --format=custom --dbname="$direct" --file=".$file.partial"
	pg_restore --file=/dev/null ".$file.partial"
	mv ".$file.partial" "$file"
	sync .
	echo "wrote and checked $file; restoring it needs shop.keys"
	find . -maxdepth 1 \( -name 'shop-*.backup' -mtime +30 -o -name '.shop-*.partial' -mtime +0 \) -delete
	ask -c "update shop set backed_up = $(date +%s)000" ||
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
	refuse_pooler
	refuse_other_database
	! has_shop 2>/dev/null || fail "the database has a shop: rename it, and create an empty database"
	pg_restore --no-password --single-transaction --no-owner --no-privileges --dbname="$direct" "$file"
	echo "restored $file; run parterre-shop recover before you start a shop"
	;;
*) fail "$1 is no command: give nightly, restore or nothing" ;;
esac
