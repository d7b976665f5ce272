global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
# Alerts reach a person only through an Alertmanager:
# alerting: {alertmanagers: [{static_configs: [{targets: ["alertmanager.example:9093"]}]}]}
scrape_configs: # the rules and the dashboards look for these names
  - {job_name: parterre, static_configs: [{targets: ["n1:9080", "n2:9080", "n3:9080"]}]}
  - {job_name: parterre-shop, static_configs: [{targets: ["shop:9290"]}]}
  # - {job_name: parterre-relay, static_configs: [{targets: ["relay:9190"]}]}
