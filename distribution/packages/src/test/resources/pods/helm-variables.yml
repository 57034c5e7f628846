# A Helm chart that sets variables, with a user that the image does not know, and limits.
metadata:
  annotations:
    job: |
      tr '\0' ' ' </proc/1/cmdline | grep -e ' -Xmx200m '
      tr '\0' ' ' </proc/1/cmdline | grep '^/usr/local/bin/etcd '
      grep -x etcd /proc/1/comm
      tenon shell -c status | grep rocksdb
spec:
  containers:
  - image: localhost/tenon:v3.6.14-nonroot
    env:
    - {name: ETCD_NAME, value: etcd-0}
    - {name: ETCD_DATA_DIR, value: /data/etcd}
    - {name: ETCD_LISTEN_CLIENT_URLS, value: http://0.0.0.0:2379}
    - {name: ETCD_ADVERTISE_CLIENT_URLS, value: http://etcd-0.etcd.svc:2379}
    - {name: ETCD_TENON_STORAGE_ENGINE, value: rocksdb}
    securityContext: {runAsUser: 999, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    resources: {limits: {memory: 400Mi, cpu: 1}}
    livenessProbe: {exec: {command: [/usr/local/bin/etcdctl, endpoint, health]}}
    volumeMounts: [{mountPath: /data}]
