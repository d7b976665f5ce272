# Three nodes, the shop, PostgreSQL, HAProxy, Prometheus and Grafana on one machine. README.md has the first start.
name: parterre

x-hardened: &hardened
  restart: unless-stopped
  user: "65532:65532"
  read_only: true
  tmpfs: ["/tmp:mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  logging: {driver: local} # it rotates its files
  ulimits: {nofile: 262144} # each waiting visitor has connections

x-parterre: &parterre
  <<: *hardened
  image: ${PARTERRE_IMAGE:-parterre:1.1.0}
  stop_grace_period: 30s

x-node: &node
  <<: *parterre
  environment:
    PARTERRE_DATA: /data/parterre
    PARTERRE_HTTP: ":8080"
    PARTERRE_ADMIN: ":9080"
    PARTERRE_CLUSTER: n1=172.29.81.11:7080,n2=172.29.81.12:7080,n3=172.29.81.13:7080
    PARTERRE_AUTH: "on"
    PARTERRE_TRUSTED_PROXIES: 172.29.80.20,172.29.80.21 # shop and proxy
    PARTERRE_ARCHIVE: file:///backup
  healthcheck:
    # Many events, or a disk that fills, must not stop an upgrade or a restore.
    test: [CMD, /usr/bin/parterre, status, --ignore=limit, --ignore=space]
    interval: 10s
    start_period: 1m

x-archive: &archive
  type: bind
  source: ${BACKUPS:?run prepare.sh first}/nodes
  target: /backup
  bind: {create_host_path: false} # a missing directory means that its disk is not mounted

x-shop-database: &shop-database
  PGHOST: postgres # with a pooler here, add PARTERRE_SHOP_BACKUP_DATABASE: postgres://postgres:5432/shop
  PGDATABASE: shop
  PGUSER: shop
  PGPASSWORD: ${SHOP_PASSWORD:?run prepare.sh first}

services:
  n1:
    <<: *node
    command: [serve, --node=n1, "--peer=172.29.81.11:7080", "--advertise-http=n1:8080"]
    volumes: ["n1:/data", *archive]
    networks: {default: {ipv4_address: 172.29.80.11}, peers: {ipv4_address: 172.29.81.11}}
  n2:
    <<: *node
    command: [serve, --node=n2, "--peer=172.29.81.12:7080", "--advertise-http=n2:8080"]
    volumes: ["n2:/data", *archive]
    networks: {default: {ipv4_address: 172.29.80.12}, peers: {ipv4_address: 172.29.81.12}}
  n3:
    <<: *node
    command: [serve, --node=n3, "--peer=172.29.81.13:7080", "--advertise-http=n3:8080"]
    volumes: ["n3:/data", *archive]
    networks: {default: {ipv4_address: 172.29.80.13}, peers: {ipv4_address: 172.29.81.13}}

  shop:
    <<: *parterre
    entrypoint: # flags here also count for `docker compose run shop recover`
      - /usr/bin/parterre-shop
      - --url=${SHOP_URL:?run prepare.sh first}
      - --endpoints=http://n1:8080,http://n2:8080,http://n3:8080
      - --database=postgres:// # the variables have the rest
      - --keys=/run/secrets/shop.keys
      - --address-header=X-Real-IP
    command: [serve, "--http=:8090", "--metrics=:9290"]
    environment:
      <<: *shop-database
      PARTERRE_KEY: ${SHOP_KEY:-} # the nodes start first, and make it
    secrets: [shop.keys]
    volumes: # a restore repeats the erasures that are noted here
      - {<<: *archive, source: "${BACKUPS:?run prepare.sh first}/erasures", target: /run/secrets/shop.keys.erasures}
    networks: {default: {ipv4_address: 172.29.80.20}}
    depends_on: {postgres: {condition: service_healthy}}

  relay:
    <<: *parterre
    profiles: [relay]
    entrypoint: [/usr/bin/parterre-relay]
    command: [postgres, "--endpoints=http://n1:8080,http://n2:8080,http://n3:8080", "--metrics=:9190"]
    environment:
      PARTERRE_DATABASE: postgres://relay@postgres/relay
      PGPASSWORD: ${RELAY_PASSWORD:?run prepare.sh first}
      PARTERRE_KEY: ${RELAY_KEY:-}
    depends_on: {postgres: {condition: service_healthy}}

  postgres:
    <<: *hardened
    image: &postgres postgres:17-bookworm
    user: "999:999" # the image's user postgres
    environment:
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?run prepare.sh first}
      SHOP_PASSWORD: ${SHOP_PASSWORD:?run prepare.sh first}
      RELAY_PASSWORD: ${RELAY_PASSWORD:?run prepare.sh first}
    volumes:
      - postgres:/var/lib/postgresql/data
      - ./databases.sql:/docker-entrypoint-initdb.d/databases.sql:ro
    tmpfs: ["/tmp:mode=1777", "/var/run/postgresql:uid=999,gid=999"]
    shm_size: 256mb
    stop_grace_period: 1m
    healthcheck: # by TCP, which is closed while the image creates the databases
      test: [CMD, pg_isready, --host=127.0.0.1]
      interval: 5s
      start_period: 5m

  backup:
    <<: *hardened
    image: *postgres
    entrypoint: [sh, /backup.sh]
    command: [nightly]
    init: true
    stop_signal: SIGTERM
    environment: *shop-database
    volumes:
      - ../postgres/backup.sh:/backup.sh:ro
      - {<<: *archive, source: "${BACKUPS:?run prepare.sh first}/shop"}
    healthcheck: # the newest backup is at most 26 hours old
      test: [CMD, sh, -c, "find /backup -name 'shop-*.backup' -mmin -1560 | grep -q ."]
      start_period: 5m
    depends_on: {postgres: {condition: service_healthy}}

  proxy:
    <<: *hardened
    image: haproxy:3.2
    command: [haproxy, -f, /usr/local/etc/haproxy/haproxy.cfg]
    environment:
      SHOP: 172.29.80.20:8090
      N1: 172.29.80.11:8080
      N2: 172.29.80.12:8080
      N3: 172.29.80.13:8080
      CERTIFICATE: /run/secrets/tickets.pem
    volumes: ["../haproxy/shop.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    secrets: [tickets.pem]
    sysctls: {net.ipv4.ip_unprivileged_port_start: "0"}
    ports: ["0.0.0.0:80:80", "0.0.0.0:443:443"] # over IPv6, Docker would give all buyers one address
    networks: {default: {ipv4_address: 172.29.80.21}}

  prometheus:
    <<: *hardened
    image: prom/prometheus:v3.5.0
    user: "65534:65534" # the image's user nobody
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus]
    volumes:
      - prometheus:/prometheus
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../prometheus/alerts.yml:/etc/prometheus/alerts.yml:ro

  grafana:
    <<: *hardened
    image: grafana/grafana:12.1.1
    user: "472:0" # the image's user grafana
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:?run prepare.sh first}
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    volumes:
      - grafana:/var/lib/grafana
      - ./grafana-source.yaml:/etc/grafana/provisioning/datasources/parterre.yaml:ro
      - ./grafana-dashboards.yaml:/etc/grafana/provisioning/dashboards/parterre.yaml:ro
      - ../grafana:/etc/grafana/parterre:ro
    ports: ["127.0.0.1:3000:3000"]

# Addresses are fixed, since nodes trust proxies by address. If your network uses 172.29., replace it before the first
# start.
networks:
  default:
    ipam: {config: [{subnet: 172.29.80.0/24, ip_range: 172.29.80.128/25}]}
  peers: # nodes trust any client that reaches their peer port
    internal: true
    ipam: {config: [{subnet: 172.29.81.0/24}]}

volumes: {n1: {}, n2: {}, n3: {}, postgres: {}, prometheus: {}, grafana: {}}

secrets:
  shop.keys: {file: secrets/shop.keys}
  tickets.pem: {file: secrets/tickets.pem}
