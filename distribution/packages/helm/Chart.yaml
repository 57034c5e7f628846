apiVersion: v2
name: tenon
description: A cluster of Tenon, a key-value store that is compatible with etcd. Its members bootstrap and repair the cluster themselves
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.25.0-0"
keywords: [etcd, key-value, raft]
