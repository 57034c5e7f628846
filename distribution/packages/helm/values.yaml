# docs/clusters.md explains these values. values.schema.json refuses unknown ones.
# "helm upgrade --reuse-values" ignores this file, so the templates need their own default for each value that an older chart lacks.

# The number of pods. Change it with "helm upgrade", not with "kubectl scale".
replicaCount: 3
# How many of the first pods are members; 0 for all. Lower it first to remove half of the members or more.
members: 0
# Whether pods whose volumes are all empty bootstrap a new cluster. After the installation, false turns such a loss into an outage.
foundCluster: true
# The version of etcd that the members behave as: "3.5", "3.6", "3.7" or "3.8". Tenon follows a development version of 3.8.
etcdVersion: "3.6"

# A parent chart shares these with its subcharts.
global:
  # Replaces the registry of image.repository.
  imageRegistry: ""
  # Added to image.pullSecrets.
  imagePullSecrets: []
  # The default of persistence.storageClass.
  storageClass: ""

image:
  repository: localhost/tenon
  # The default is the non-root tag of etcdVersion; in the chart of a release, with the version of Tenon.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# full, kubernetes or minimal. The bundles for probes, metrics and the storage engine are added to each.
profile: full
# The engine of new volumes: mvstore, rocksdb, bolt or memory. Existing volumes keep theirs.
storageEngine: mvstore
extraBundles:
  # Changes the profile: name adds a bundle of the image, @group adds a group of profiles.conf, and -name leaves a bundle out.
  # YAML needs quotes around @, as in [storage-rocksdb, "@shell", -raft-checkquorum].
  names: []
  # A volume with jars of your own, which each pod deploys at its start, such as {configMap: {name: my-bundles}}.
  volume: {}
# The command "rollout" changes all members without a restart. Its choices override a value of this chart until you change that value.
# See docs/bundles.md.
rollout:
  # From which peers a member accepts choices: verified, insecure or "off". Without tls.peer.enabled, verified accepts none.
  accept: verified
  # Flags and bundles that no rollout may change, such as [tenon-audit, audit]. storage stands for the engine.
  # A name that the members do not have ends their start, unless it is written as future:NAME.
  locked: []
  # A ConfigMap whose signers.pem has the certificates of the keys that may sign jars. Without it, no jar is accepted.
  signersConfigMap: ""
# How long the history of keys is kept; "0" if the application compacts it, as Kubernetes does.
autoCompactionRetention: 1h
# More flags, each as --name=value.
extraArgs: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

setup:
  # A Job makes the missing Secrets, and records that the cluster was bootstrapped. Its Role allows that in this namespace.
  enabled: true
  # Raise peer or client by one to replace that authority of the generated Secrets. docs/clusters.md has the steps.
  rotation:
    peer: 0
    client: 0
    # Set it to the number of client when all clients have the new ca.crt.
    clientsTrust: 0
  # The names of lost Secrets that may be generated again. Empty the list afterwards.
  regenerate: []
  # For the pod of the Job, for example to keep the sidecar of a service mesh out of it.
  podLabels: {}
  podAnnotations: {}

restore:
  # A backup URL or a snapshot file from which a new cluster gets its data. It has no effect on a cluster that exists.
  # The variables of backup.credentialsSecret and the key of backup.keySecret apply to it.
  from: ""
  # The point in time of the backup; empty for its end. The pods refuse a state from which a recovered cluster has gone on in backup.url.
  time: ""
  # More options of "tenon util recover", such as --timeline=NAME. --discard-timeline=NAME gives up the data of that recovered cluster.
  options: []
  # A volume in which "from" is a path, such as {persistentVolumeClaim: {claimName: snapshots}}. All pods mount it, so several nodes must be able to.
  volume: {}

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
    # A ConfigMap whose ca.crt has the authorities of clients, in place of that of the Secret.
    trustedConfigMap: ""
  peer:
    enabled: true
    existingSecret: ""
    # The common name that members must have. Set it if the authority of existingSecret also signs for others.
    allowedCommonName: ""
    # A ConfigMap whose ca.crt has the authorities of members, in place of that of the Secret. A rotation with cert-manager needs it.
    trustedConfigMap: ""
  certManager:
    # The issuer for the client port. It has to fill ca.crt, such as {kind: Issuer, name: my-ca}.
    issuerRef: {}
    # Another issuer, which signs only for the members. Every user who can get certificates from it can act as a member.
    peerIssuerRef: {}

# The Service for clients.
service:
  type: ClusterIP
  annotations: {}

networkPolicy:
  # Only the members reach the port for peers.
  enabled: false
  # Who else reaches the port for clients and the console, such as [{podSelector: {matchLabels: {app: apisix}}}]. Empty for all.
  clients: []
  # Who reaches the port for metrics. Empty for all.
  metrics: []

persistence:
  size: 16Gi
  # Empty for the default class.
  storageClass: ""

# Encrypts the data on the volumes. docs/clusters.md has the steps to turn it on, to rotate the key, and to turn it off.
encryption:
  # A Secret whose entries are keys of 32 random bytes. The chart never makes it: keep a copy, because the data are lost without the key.
  existingSecret: ""
  # The entry with the key for new data. Empty to turn encryption off.
  keyEntry: key
  # The entry with the key that the volumes had before the last change of keyEntry. It may stay set.
  oldKeyEntry: ""

# From 1Gi on, the heap is a quarter of the memory limit. A limit on the processor would delay heartbeats, so there is none.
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
  # A Secret with the key that encrypts the backup, under the key "key". With encryption, a backup and snapshots need it.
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
  # More labels on each alert, by which Alertmanager routes it.
  alertLabels: {}

# "preferred" or "required": whether two members may share a node.
podAntiAffinity: preferred
# The pods' affinity. Its podAntiAffinity, if it has one, replaces that of the chart.
affinity: {}
podDisruptionBudget: true
# How long a pod may take to stop: three days. A member keeps serving for that long while the others would be no quorum without it.
terminationGracePeriodSeconds: 259200
# Skips the chart's checks of the pods before an upgrade. The members still protect their quorum.
skipReadinessChecks: false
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
