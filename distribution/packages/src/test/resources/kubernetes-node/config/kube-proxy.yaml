apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clientConnection: {kubeconfig: /etc/kubernetes/kubeconfig}
mode: iptables
clusterCIDR: 10.244.0.0/16
oomScoreAdj: 0
# The size of the table of connections is a setting of the whole machine, and 0 leaves it alone.
conntrack: {maxPerCore: 0}
