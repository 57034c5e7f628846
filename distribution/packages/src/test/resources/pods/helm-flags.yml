# A chart or Compose file as Milvus has it: flags with one dash, a health check by etcdctl. Here with the image's own user.
metadata:
  annotations:
    job: |
      test "$(id -u)" = 65532 -a -d /var/lib/etcd/grüße.etcd
      grep -q '\.aot$' /proc/1/maps
spec:
  containers:
  - image: localhost/tenon:v3.5.33-nonroot
    command: [etcd, -advertise-client-urls=http://127.0.0.1:2379, -listen-client-urls, http://0.0.0.0:2379, --name, grüße]
    env: [{name: ETCD_AUTO_COMPACTION_MODE, value: revision}, {name: ETCD_AUTO_COMPACTION_RETENTION, value: "1000"}]
    readinessProbe: {exec: {command: [etcdctl, endpoint, health]}}
