# k0smotron: a script of bash with grep and awk starts etcd, and the probe is etcdctl. Its init container removes a member that lacks
# member/snap/db, so the probe of this imitation also requires that file.
spec:
  containers:
  - image: localhost/tenon:v3.7.1
    command: [/bin/bash, -c]
    args:
    - |
      set -eu
      name=$(echo "$SVC_HOST" | grep '^etcd-[0-9]' | awk -F . '{print $1}')
      if [[ ! -f /var/lib/k0s/etcd/member/snap/db ]]; then state=new; else state=existing; fi
      exec etcd --name "$name" --data-dir /var/lib/k0s/etcd --initial-cluster-state $state --initial-cluster "$name=https://$SVC_HOST:2380" \
        --listen-peer-urls https://0.0.0.0:2380 --initial-advertise-peer-urls "https://$SVC_HOST:2380" --listen-client-urls https://0.0.0.0:2379 \
        --advertise-client-urls "https://$SVC_HOST:2379" --client-cert-auth=true --tls-min-version=TLS1.2 --trusted-ca-file "$ETCDCTL_CACERT" \
        --cert-file "$ETCDCTL_CERT" --key-file "$ETCDCTL_KEY" --peer-client-cert-auth=true --peer-trusted-ca-file "$ETCDCTL_CACERT" \
        --peer-cert-file "$ETCDCTL_CERT" --peer-key-file "$ETCDCTL_KEY" --enable-pprof=false
    env:
    - {name: SVC_HOST, value: etcd-0.etcd.svc}
    - {name: ETCDCTL_ENDPOINTS, value: https://etcd-0.etcd.svc:2379}
    - {name: ETCDCTL_CACERT, value: /var/lib/k0s/pki/ca.crt}
    - {name: ETCDCTL_CERT, value: /var/lib/k0s/pki/server.crt}
    - {name: ETCDCTL_KEY, value: /var/lib/k0s/pki/server.key}
    readinessProbe: {exec: {command: [/bin/bash, -c, 'test -f /var/lib/k0s/etcd/member/snap/db && etcdctl endpoint health']}}
    volumeMounts: [{mountPath: /var/lib/k0s/etcd}, {mountPath: /var/lib/k0s/pki}]
