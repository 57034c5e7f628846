# A control plane of an older kubeadm. Cluster API itself asks for members, alarms and the status by gRPC.
metadata:
  annotations:
    job: |
      export ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 ETCDCTL_CACERT=/pki/ca.crt ETCDCTL_CERT=/pki/peer.crt ETCDCTL_KEY=/pki/peer.key
      etcdctl member list | grep ', m, '
      etcdctl alarm list
      etcdctl endpoint status | grep ', 3.5.33, '
spec:
  containers:
  - image: localhost/tenon:v3.5.33
    command: [etcd, --advertise-client-urls=https://192.0.2.10:2379, --cert-file=/pki/server.crt, --client-cert-auth=true, --data-dir=/var/lib/etcd,
      --experimental-initial-corrupt-check=true, --experimental-watch-progress-notify-interval=5s, --initial-advertise-peer-urls=https://192.0.2.10:2380,
      --initial-cluster=m=https://192.0.2.10:2380, --key-file=/pki/server.key, "--listen-client-urls=https://127.0.0.1:2379,https://192.0.2.10:2379",
      --listen-metrics-urls=http://127.0.0.1:2381, --listen-peer-urls=https://192.0.2.10:2380, --name=m, --peer-cert-file=/pki/peer.crt,
      --peer-client-cert-auth=true, --peer-key-file=/pki/peer.key, --peer-trusted-ca-file=/pki/ca.crt, --snapshot-count=10000, --trusted-ca-file=/pki/ca.crt]
    livenessProbe: {httpGet: {host: 127.0.0.1, port: 2381, path: "/health?exclude=NOSPACE&serializable=true"}}
    startupProbe: {httpGet: {host: 127.0.0.1, port: 2381, path: "/health?serializable=false"}}
    volumeMounts: [{mountPath: /var/lib/etcd}, {mountPath: /pki}]
