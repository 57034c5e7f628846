# vcluster.
spec:
  containers:
  - image: localhost/tenon:v3.6.14
    command: [etcd, --cert-file=/run/config/pki/etcd-server.crt, --client-cert-auth=true, --data-dir=/var/lib/etcd,
      --advertise-client-urls=https://$(NAME).etcd.svc:2379, --initial-advertise-peer-urls=https://$(NAME).etcd.svc:2380,
      --initial-cluster=$(NAME)=https://$(NAME).etcd.svc:2380, --initial-cluster-token=vcluster, --initial-cluster-state=new,
      --listen-client-urls=https://0.0.0.0:2379, --listen-metrics-urls=http://0.0.0.0:2381, --listen-peer-urls=https://0.0.0.0:2380,
      --key-file=/run/config/pki/etcd-server.key, --name=$(NAME), --peer-cert-file=/run/config/pki/etcd-peer.crt, --peer-client-cert-auth=true,
      --peer-key-file=/run/config/pki/etcd-peer.key, --peer-trusted-ca-file=/run/config/pki/etcd-ca.crt, --snapshot-count=10000,
      --trusted-ca-file=/run/config/pki/etcd-ca.crt]
    env: [{name: NAME, value: etcd-0}]
    livenessProbe: {httpGet: {port: 2381, path: /livez}}
    readinessProbe: {httpGet: {port: 2381, path: /readyz}}
    volumeMounts: [{mountPath: /var/lib/etcd}, {mountPath: /run/config/pki}]
