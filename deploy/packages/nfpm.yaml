# The .deb and .rpm of `make packages` and `make release`. tools/release adds version, processor, programs and notices.
name: parterre
platform: linux
version_schema: none
section: net
priority: optional
maintainer: Parterre maintainers <maintainers@parterre.example>
description: Ticket shop and seat inventory, replicated with Raft
homepage: https://github.com/parterre/parterre
license: Apache-2.0
rpm:
  buildhost: localhost # the machine's name would change the bytes
  compression: gzip:6
depends:
  - systemd
  - ca-certificates
contents:
  - {src: deploy/systemd/parterre.service, dst: /usr/lib/systemd/system/parterre.service}
  - {src: deploy/systemd/parterre-shop.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-relay.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-relay-webhooks.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-backup.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-shop-backup.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-backup.timer, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-fence.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-replaced.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-send.service, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/parterre-send.timer, dst: /usr/lib/systemd/system/}
  - {src: deploy/systemd/nightly-backup, dst: /usr/lib/parterre/nightly-backup, file_info: {mode: 0755}}
  - {src: deploy/systemd/sysusers.conf, dst: /usr/lib/sysusers.d/parterre.conf}
  # Both setups edit this file. So any change to it, even of a comment, makes dpkg ask each operator at the next upgrade.
  - {src: deploy/systemd/parterre.yaml, dst: /etc/parterre/parterre.yaml, type: config|noreplace}
  # The scripts compare the settings with this copy.
  - {src: deploy/systemd/parterre.yaml, dst: /usr/share/parterre/parterre.yaml}
  - {src: deploy/packages/needrestart.conf, dst: /etc/needrestart/conf.d/parterre.conf, type: config|noreplace}
  - {src: deploy/prometheus/alerts.yml, dst: /usr/share/parterre/prometheus/}
  - {src: deploy/grafana/parterre.json, dst: /usr/share/parterre/grafana/}
  - {src: deploy/grafana/on-sale.json, dst: /usr/share/parterre/grafana/}
  - {src: deploy/haproxy/haproxy.cfg, dst: /usr/share/parterre/haproxy/}
  - {src: deploy/haproxy/shop.cfg, dst: /usr/share/parterre/haproxy/}
  - {src: LICENSE, dst: /usr/share/doc/parterre/copyright}
scripts:
  preinstall: deploy/packages/preinstall.sh
  postinstall: deploy/packages/postinstall.sh
  preremove: deploy/packages/preremove.sh
