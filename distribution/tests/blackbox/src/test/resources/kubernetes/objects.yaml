{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {test: "yes", team: retail}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: office, labels: {test: "yes"}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: shop}, stringData: {password: example}}
---
{apiVersion: v1, kind: Secret, metadata: {name: guarded, namespace: shop, finalizers: [example.com/cleanup]}, stringData: {token: example}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data: {mode: production, switch: "on", mask: "0755", script: "set -e\necho 'a: b' # c\n"}
---
{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {type: NodePort, selector: {app: web}, ports: [{port: 80, nodePort: 30080}]}}
---
{apiVersion: example.com/v1, kind: Widget, metadata: {name: guarded, namespace: shop, finalizers: [example.com/cleanup]}, spec: {text: "<a & b>"}}
---
{apiVersion: example.org/v1, kind: Mouse, metadata: {name: grey, namespace: office}, spec: {colour: grey}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: shop}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: nginx}]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: mail, namespace: office}
spec:
  replicas: 1
  selector: {matchLabels: {app: mail}}
  template:
    metadata: {labels: {app: mail}}
    spec:
      automountServiceAccountToken: false
      containers: [{name: mail, image: postfix, ports: [{containerPort: 25}], readinessProbe: {tcpSocket: {port: 25}}, resources: {limits: {cpu: 100m}}}]
      volumes: [{name: tmp, emptyDir: {}}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: shop-data, labels: {test: "yes"}}
spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], persistentVolumeReclaimPolicy: Retain, hostPath: {path: /srv/shop}}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data, namespace: shop}
spec: {accessModes: [ReadWriteOnce], storageClassName: "", resources: {requests: {storage: 1Gi}}}
