# Three members of Tenon on one machine: docker compose up --detach --wait
# The members found their cluster, and replace a member whose volume is empty. docs/clusters.md says how to change their number.
#
# The ports have neither TLS nor authentication, so they are published on the loopback address only.
name: tenon

x-member: &member
  image: ${TENON_IMAGE:-localhost/tenon:v3.6.14-nonroot}
  command:
    - etcd
    - --tenon-peers=tenon-1,tenon-2,tenon-3
    - --data-dir=/var/lib/etcd
    - --initial-advertise-peer-urls=http://{hostname}:2380
    - --advertise-client-urls=http://{hostname}:2379
    - --listen-peer-urls=http://0.0.0.0:2380
    - --listen-client-urls=http://0.0.0.0:2379
    - --auto-compaction-retention=1h
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2379/readyz"]
    interval: 5s
    timeout: 5s
    retries: 3
    start_period: 2m
  restart: unless-stopped
  stop_grace_period: 30s
  mem_limit: ${TENON_MEMORY:-1g}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

services:
  tenon-1:
    <<: *member
    hostname: tenon-1
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["data-1:/var/lib/etcd"]
  tenon-2:
    <<: *member
    hostname: tenon-2
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["data-2:/var/lib/etcd"]
  tenon-3:
    <<: *member
    hostname: tenon-3
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["data-3:/var/lib/etcd"]

volumes:
  data-1:
  data-2:
  data-3:
