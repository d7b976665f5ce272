# The contents of the .deb and .rpm that `make packages` builds.
name: parterre
arch: ${ARCH}
platform: linux
version: ${PACKAGE_VERSION}
version_schema: none
section: net
priority: optional
maintainer: Parterre maintainers <maintainers@parterre.example>
description: Seat-allocation core of ticketing, replicated with Raft
homepage: https://github.com/parterre/parterre
license: Apache-2.0
depends:
  - systemd
contents:
  - {src: bin/static/parterre, dst: /usr/bin/parterre}
  - {src: bin/static/parterre-bench, dst: /usr/bin/parterre-bench} # `parterre bench` and `parterre demo` run it
  - {src: bin/static/parterre-compare, dst: /usr/bin/parterre-compare} # `parterre-bench compare` runs it
  - {src: bin/static/parterre-faults, dst: /usr/bin/parterre-faults} # `parterre-bench chaos` breaks its disk and clock
  - {src: bin/static/parterre-relay, dst: /usr/bin/parterre-relay}
  - {src: deploy/systemd/parterre.service, dst: /usr/lib/systemd/system/parterre.service}
  - {src: deploy/systemd/sysusers.conf, dst: /usr/lib/sysusers.d/parterre.conf}
  - {src: deploy/systemd/parterre.yaml, dst: /etc/parterre/parterre.yaml, type: config|noreplace}
  - {src: LICENSE, dst: /usr/share/doc/parterre/copyright}
scripts:
  postinstall: deploy/packages/postinstall.sh
  preremove: deploy/packages/preremove.sh
