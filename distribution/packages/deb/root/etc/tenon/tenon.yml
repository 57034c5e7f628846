# The flags of the node, in the format of etcd's configuration file; "tenon --help" lists them. After a change: systemctl restart tenon
#
# As it stands, this is a cluster of one member for clients on this machine. Its first start decides which cluster a member belongs to. To join another
# cluster, stop the service, remove /var/lib/tenon/member, and set name, URLs and initial-cluster.

name: default

# The service may write below /var/lib/tenon only. For another place: "systemctl edit tenon", and add it to ReadWritePaths.
data-dir: /var/lib/tenon

listen-client-urls: http://localhost:2379
advertise-client-urls: http://localhost:2379
listen-peer-urls: http://localhost:2380
initial-advertise-peer-urls: http://localhost:2380

#initial-cluster: m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380,m3=https://10.0.0.3:2380
#initial-cluster-state: new

# The user tenon must be able to read these files.
#client-transport-security:
#  cert-file: /etc/tenon/server.crt
#  key-file: /etc/tenon/server.key
#  trusted-ca-file: /etc/tenon/ca.crt
#  client-cert-auth: true

#tenon-snapshot-every: 1h
#tenon-snapshot-keep: 24
