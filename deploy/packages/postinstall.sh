#!/bin/sh
# An upgrade starts, restarts and enables nothing: an operator restarts one node after the other.
set -e
systemd-sysusers ${DPKG_ROOT:+--root="$DPKG_ROOT"} parterre.conf
# The shop's unit can hide this directory only if it exists.
mkdir -p "${DPKG_ROOT:-}/var/lib/parterre-backup"
[ ! -d /run/systemd/system ] || systemctl daemon-reload

settings="${DPKG_ROOT:-}/etc/parterre"
last_copy="${DPKG_ROOT:-}/var/lib/parterre-send/last"

# start_timer starts a timer, now and at each boot, unless an operator has masked it.
start_timer() {
  if systemctl ${DPKG_ROOT:+--root="$DPKG_ROOT"} enable "$1" && [ -d /run/systemd/system ]; then
    systemctl start "$1"
  fi
}

# lacks_own_settings succeeds if the node's settings are the package's, or missing: dpkg restores no deleted file.
lacks_own_settings() {
  [ -e "$settings/parterre.yaml" ] || return 0
  [ "$(cat "$settings/parterre.yaml")" = "$(cat "${DPKG_ROOT:-}/usr/share/parterre/parterre.yaml")" ]
}

# report_lost_settings succeeds, and prints the remedy, if a removal has taken the settings of this host's node away.
report_lost_settings() {
  lost="The removal of the package has taken this host's settings away, so its node will not start."
  for copy in "$settings/parterre.yaml.saved" "$settings/parterre.yaml.rpmsave"; do
    if [ -e "$copy" ]; then
      echo "$lost Put them back: sudo mv $copy $settings/parterre.yaml"
      return 0
    fi
  done
  [ -e "$settings/authority.pem" ] || [ -e "$last_copy" ] || return 1
  echo "$lost Take $settings/parterre.yaml from the hourly copy: see the manual's page \"Remove Parterre\"."
}

# advise prints the next step after a first installation.
advise() {
  if lacks_own_settings && report_lost_settings; then
    echo "Only then enable and start the services."
    return
  fi
  saved="$settings/parterre.yaml.saved"
  if [ -e "$saved" ] && [ "$(cat "$saved")" = "$(cat "$settings/parterre.yaml")" ]; then
    rm -f "$saved" # the settings are in place, so this copy would grow stale
  fi

  if [ -e "$settings/shop.yaml" ]; then
    echo "To start this server's shop again, run: sudo systemctl enable --now parterre parterre-shop"
  elif [ -e "$settings/authority.pem" ] || [ -e "${DPKG_ROOT:-}/var/lib/parterre/node.json" ]; then
    echo "To start this host's node again, run: sudo systemctl enable --now parterre"
  else
    echo "To found a cluster on this host, run: sudo parterre setup. To join one, add its token."
    echo "To sell tickets from this server, run with your own address: sudo parterre-shop setup https://tickets.example"
  fi
}

# A removal has disabled the timers, so the next installation counts as a first one.
if [ "$1" = configure ] && [ -e "$settings/was-removed" ]; then
  set -- configure
fi

# At a first installation, dpkg passes "configure" without an earlier version, and rpm passes 1.
case "$1 ${2:-}" in
  "configure " | "1 ")
    start_timer parterre-backup.timer
    [ ! -e "$last_copy" ] || start_timer parterre-send.timer
    rm -f "$settings/was-removed"
    advise
    ;;
esac
