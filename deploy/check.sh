#!/bin/sh
# Checks each file here with the tool that reads it. Debian: apt install prometheus haproxy systemd
set -eu
cd "$(dirname "$0")"
promtool check config prometheus/prometheus.yml
promtool test rules prometheus/alerts_test.yml
haproxy -c -f haproxy/haproxy.cfg
haproxy -c -f haproxy/shop.cfg

# systemd requires the program to exist.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
sed 's#/usr/bin/parterre#/bin/true#' systemd/parterre.service >"$work/parterre.service"
systemd-analyze verify "$work/parterre.service"
systemd-analyze security --offline=true --threshold=20 --no-pager "$work/parterre.service" >"$work/report" ||
	{ cat "$work/report"; exit 1; }
tail -1 "$work/report"
