# docs/clusters.md explains these values. values.schema.json refuses unknown ones.

# The number of pods. Change it with "helm upgrade", not with "kubectl scale".
replicaCount: 3
# How many of the first pods are members; 0 for all. Lower it first to remove half of the members or more.
members: 0
# Whether pods whose volumes are all empty found a new cluster. After the installation, false turns such a loss into an outage.
foundCluster: true
# The version of etcd that the members behave as: "3.5", "3.6" or "3.7".
etcdVersion: "3.6"

image:
  repository: localhost/tenon
  # The default is the non-root tag of etcdVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# full, kubernetes or minimal. The bundles for probes, metrics and the storage engine are added to each.
profile: full
# The engine of new volumes: mvstore, rocksdb, bolt or memory. Existing volumes keep theirs.
storageEngine: mvstore
extraBundles:
  # Bundles of the image that the profile lacks, such as shell or storage-rocksdb.
  names: []
  # A volume with jars of your own, which each pod deploys at its start, such as {configMap: {name: my-bundles}}.
  volume: {}
# How long the history of keys is kept; "0" if the application compacts it, as Kubernetes does.
autoCompactionRetention: 1h
# More flags, each as --name=value.
extraArgs: []
extraEnv: []

auth:
  # Enables authentication before the first request is served, with the user root.
  enabled: true
  # A Secret with root's password under "password", and for jwt 32 or more random characters under "token-key". Without it, the chart makes one.
  existingSecret: ""
  # jwt: a token lasts eight hours, also over restarts. simple: it lasts while it is used, until its member restarts.
  tokens: jwt

tls:
  # Each existingSecret has tls.crt, tls.key and ca.crt. Without one, cert-manager or the chart makes it.
  client:
    enabled: true
    existingSecret: ""
    # Clients must show a certificate of the authority in ca.crt.
    requireCertificates: false
    # More DNS names for a certificate that cert-manager or the chart makes.
    extraNames: []
  peer:
    enabled: true
    existingSecret: ""
    # The common name that members must have. Set it if the authority of existingSecret also signs for others.
    allowedCommonName: ""
  certManager:
    # An issuer that fills ca.crt, such as {kind: Issuer, name: my-ca}. Every user who can get certificates from it can act as a member.
    issuerRef: {}

persistence:
  size: 16Gi
  # Empty for the default class.
  storageClass: ""

# The heap is a quarter of the memory limit. A limit on the processor would delay heartbeats, so there is none.
resources:
  requests:
    cpu: 250m
    memory: 2Gi
  limits:
    memory: 2Gi

backup:
  # The target of the continuous backup, such as s3://bucket/prod.
  url: ""
  keep: 7d
  # A Secret with variables for the target, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
  credentialsSecret: ""
  # A Secret with the key that encrypts the backup, under the key "key".
  keySecret: ""
  # Snapshots on each member's own volume, such as every: 6h.
  snapshots:
    every: 0s
    keep: 3

console:
  # The web console at port 2389, for etcd's users. It needs auth and TLS for clients.
  enabled: false

# These need the Prometheus Operator.
monitoring:
  podMonitor: false
  alertRules: false
  # The labels by which your Prometheus selects them.
  labels: {}

# "preferred" or "required": whether two members may share a node.
podAntiAffinity: preferred
podDisruptionBudget: true
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
serviceAccountName: ""
# The user and the group of the process and its volume. Set it to null where the platform chooses them.
runAsUser: 65532

clusterDomain: cluster.local
fullnameOverride: ""
# The pods sleep instead of serving, so that tools can work on their volumes.
maintenance: false
