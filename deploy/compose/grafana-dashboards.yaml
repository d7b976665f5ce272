apiVersion: 1
providers:
  - {name: Parterre, folder: Parterre, type: file, options: {path: /etc/grafana/parterre}}
