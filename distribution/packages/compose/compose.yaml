# Three members of Tenon on one machine: docker compose up --detach --wait
# The members bootstrap their cluster, and replace a member whose volume is empty. docs/clusters.md says how to change their number.
#
# The ports have neither TLS nor authentication, so they are published on the loopback address only.
name: tenon

x-member: &member
  image: ${TENON_IMAGE:-localhost/tenon:v3.6.14-nonroot}
  command:
    - etcd
    - --tenon-peers=tenon-1,tenon-2,tenon-3
    - --tenon-founded-file=/var/lib/etcd-state/founded
    - --data-dir=/var/lib/etcd
    - --initial-advertise-peer-urls=http://{hostname}:2380
    - --listen-peer-urls=http://0.0.0.0:2380
    - --auto-compaction-retention=1h
  # "etcdctl --cluster" and clients that sync their endpoints use the advertised URLs, and localhost is the only name that every host knows. So each member
  # advertises a port of its own there. In a container, these lines lead that name to the members as well, and a client takes the address that has the port.
  extra_hosts: &members-at-localhost
    - localhost:${TENON_NETWORK:-10.237.9}.201
    - localhost:${TENON_NETWORK:-10.237.9}.202
    - localhost:${TENON_NETWORK:-10.237.9}.203
  healthcheck:
    test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:2379/readyz"]
    interval: 5s
    timeout: 5s
    retries: 3
    start_period: 2m
  restart: unless-stopped
  # A member delays its stop for up to a minute while the quorum needs it.
  stop_grace_period: 90s
  mem_limit: ${TENON_MEMORY:-1g}
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]

services:
  tenon-1:
    <<: *member
    hostname: tenon-1
    environment:
      ETCD_ADVERTISE_CLIENT_URLS: http://localhost:12379
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379,http://0.0.0.0:12379
    networks: {default: {ipv4_address: "${TENON_NETWORK:-10.237.9}.201"}}
    ports: ["127.0.0.1:2379:2379", "127.0.0.1:12379:12379"]
    volumes: ["data-1:/var/lib/etcd", "state:/var/lib/etcd-state"]
  tenon-2:
    <<: *member
    hostname: tenon-2
    environment:
      ETCD_ADVERTISE_CLIENT_URLS: http://localhost:22379
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379,http://0.0.0.0:22379
    networks: {default: {ipv4_address: "${TENON_NETWORK:-10.237.9}.202"}}
    ports: ["127.0.0.1:22379:22379"]
    volumes: ["data-2:/var/lib/etcd", "state:/var/lib/etcd-state"]
  tenon-3:
    <<: *member
    hostname: tenon-3
    environment:
      ETCD_ADVERTISE_CLIENT_URLS: http://localhost:32379
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379,http://0.0.0.0:32379
    networks: {default: {ipv4_address: "${TENON_NETWORK:-10.237.9}.203"}}
    ports: ["127.0.0.1:32379:32379"]
    volumes: ["data-3:/var/lib/etcd", "state:/var/lib/etcd-state"]

networks:
  default:
    ipam:
      config: [{subnet: "${TENON_NETWORK:-10.237.9}.0/24"}]

volumes:
  data-1:
  data-2:
  data-3:
  # Records that the cluster was bootstrapped, so that the loss of all data is an outage and not an empty store.
  state:
