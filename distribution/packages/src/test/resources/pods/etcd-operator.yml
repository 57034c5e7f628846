# etcd's own operator: the tag is the version, the cluster comes in variables, and there are no probes.
metadata:
  annotations:
    job: |
      etcdctl endpoint status | grep ', 3.7.1, '
      test "$(etcd --version | grep Version | head -n 1 | cut -d ' ' -f 3)" = 3.7.1
      etcdutl version | grep 'etcdutl version: 3.7.1'
spec:
  containers:
  - image: localhost/tenon:v3.7.1
    command: [/usr/local/bin/etcd]
    args: [--name=$(POD_NAME), --listen-peer-urls=http://0.0.0.0:2380, --listen-client-urls=http://0.0.0.0:2379,
      --initial-advertise-peer-urls=http://$(POD_NAME).etcd.svc:2380, --advertise-client-urls=http://$(POD_NAME).etcd.svc:2379]
    env:
    - {name: POD_NAME, value: etcd-0}
    - {name: ETCD_INITIAL_CLUSTER, value: etcd-0=http://etcd-0.etcd.svc:2380}
    - {name: ETCD_INITIAL_CLUSTER_STATE, value: new}
    - {name: ETCD_DATA_DIR, value: /var/lib/etcd}
    volumeMounts: [{mountPath: /var/lib/etcd}]
