#!/bin/sh
# dpkg passes "remove" or "upgrade"; rpm passes the number of remaining versions. Data, settings and backups are kept.
set -e
case "$1" in
  remove | 0)
    # A purge deletes the settings, although the data that needs them stays.
    settings="${DPKG_ROOT:-}/etc/parterre/parterre.yaml"
    if [ -e "$settings" ] && [ "$(cat "$settings")" != "$(cat "${DPKG_ROOT:-}/usr/share/parterre/parterre.yaml")" ]; then
      cp -p "$settings" "$settings.saved" || echo "$settings was not saved: copy it before a purge" >&2
    fi
    [ ! -d /run/systemd/system ] || systemctl disable --now parterre-backup.timer parterre-shop.service \
      parterre-send.timer parterre-relay-webhooks.service parterre-relay.service parterre.service
    ;;
esac
