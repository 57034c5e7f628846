# cozystack's operator: not root, no capabilities, and a restore by etcdutl before the start.
metadata:
  annotations:
    before: /usr/local/bin/etcdutl snapshot restore /var/lib/etcd/snapshot.db --data-dir /var/lib/etcd/data --name etcd-0
      --initial-cluster etcd-0=http://etcd-0.etcd.svc:2380 --initial-advertise-peer-urls http://etcd-0.etcd.svc:2380
    job: test "$(etcdctl get saved --print-value-only)" = yes
spec:
  containers:
  - image: localhost/tenon:v3.6.14
    command: [etcd]
    args: [--name=etcd-0, --data-dir=/var/lib/etcd/data, --listen-peer-urls=http://0.0.0.0:2380, --listen-client-urls=http://0.0.0.0:2379,
      --listen-metrics-urls=http://0.0.0.0:2381, --initial-advertise-peer-urls=http://etcd-0.etcd.svc:2380, --advertise-client-urls=http://etcd-0.etcd.svc:2379,
      --initial-cluster=etcd-0=http://etcd-0.etcd.svc:2380, --quota-backend-bytes=1020054732, --auto-compaction-mode=periodic, --auto-compaction-retention=5m]
    securityContext: {runAsUser: 65532, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    livenessProbe: {tcpSocket: {port: 2380}}
    readinessProbe: {httpGet: {port: 2381, path: /health}}
    volumeMounts: [{mountPath: /var/lib/etcd}]
