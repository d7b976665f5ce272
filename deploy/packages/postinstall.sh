#!/bin/sh
# An upgrade starts, restarts and enables nothing: an operator restarts one node after the other.
set -e
systemd-sysusers ${DPKG_ROOT:+--root="$DPKG_ROOT"} parterre.conf
# The shop's unit can hide this directory only if it exists.
mkdir -p "${DPKG_ROOT:-}/var/lib/parterre-backup"
[ ! -d /run/systemd/system ] || systemctl daemon-reload

# At a first installation, dpkg passes "configure" without an earlier version, and rpm passes 1.
case "$1 ${2:-}" in
  "configure " | "1 ")
    # An operator may have masked the timer.
    if systemctl ${DPKG_ROOT:+--root="$DPKG_ROOT"} enable parterre-backup.timer && [ -d /run/systemd/system ]; then
      systemctl start parterre-backup.timer
    fi
    echo "To sell tickets from this server, run with your own address: sudo parterre-shop setup https://tickets.example"
    ;;
esac
