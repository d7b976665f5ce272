#!/bin/sh
# Checks each file here with the tool that reads it. Debian: apt install prometheus haproxy systemd
set -eu
cd "$(dirname "$0")"
promtool check config prometheus/prometheus.yml
promtool test rules prometheus/alerts_test.yml
haproxy -c -f haproxy/haproxy.cfg
haproxy -c -f haproxy/shop.cfg
systemd/check.sh
