# Kamaji's chart: data below /var/run, and jobs that need bash and etcdctl.
metadata:
  annotations:
    job: |
      export ETCDCTL_ENDPOINTS=https://etcd-0.etcd.svc:2379 ETCDCTL_CACERT=/etc/etcd/pki/ca.crt
      export ETCDCTL_CERT=/etc/etcd/pki/server.pem ETCDCTL_KEY=/etc/etcd/pki/server-key.pem
      etcdctl user add --no-password=true root; etcdctl role add root; etcdctl user grant-role root root; etcdctl auth enable
      etcdctl put k v; etcdctl defrag
spec:
  containers:
  - image: localhost/tenon:v3.5.33
    command: [etcd, --data-dir=/var/run/etcd, --name=$(POD_NAME), --initial-cluster-state=new, --initial-cluster=$(POD_NAME)=https://etcd-0.etcd.svc:2380,
      --initial-advertise-peer-urls=https://etcd-0.etcd.svc:2380, --advertise-client-urls=https://etcd-0.etcd.svc:2379, --initial-cluster-token=kamaji,
      --listen-client-urls=https://0.0.0.0:2379, --listen-metrics-urls=http://0.0.0.0:2381, --listen-peer-urls=https://0.0.0.0:2380, --client-cert-auth=true,
      --peer-client-cert-auth=true, --trusted-ca-file=/etc/etcd/pki/ca.crt, --cert-file=/etc/etcd/pki/server.pem, --key-file=/etc/etcd/pki/server-key.pem,
      --peer-trusted-ca-file=/etc/etcd/pki/ca.crt, --peer-cert-file=/etc/etcd/pki/peer.pem, --peer-key-file=/etc/etcd/pki/peer-key.pem,
      --auto-compaction-mode=periodic, --auto-compaction-retention=5m, --snapshot-count=10000, --quota-backend-bytes=8589934592, --v=8]
    env: [{name: POD_NAME, value: etcd-0}]
    livenessProbe: {httpGet: {port: 2381, path: /livez}}
    volumeMounts: [{mountPath: /var/run/etcd}, {mountPath: /etc/etcd/pki}]
