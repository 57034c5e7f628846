apiVersion: v1
kind: ConfigMap
metadata: {name: pay}
data: {tag: "{{ .Values.tag }}", note: "{{ .Values.note }}"}
---
# An upgrade to another tag deletes this object and creates another one.
apiVersion: v1
kind: ConfigMap
metadata: {name: "pay-for-{{ .Values.tag }}"}
---
apiVersion: v1
kind: Secret
metadata: {name: pay}
data: {password: "{{ ternary .Values.tag `fixed` .Values.rotates | b64enc }}"}
---
apiVersion: v1
kind: Service
metadata: {name: pay}
spec: {clusterIP: "{{ .Values.ip }}", selector: {app: pay}, ports: [{port: 80, targetPort: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: pay}
spec:
  replicas: 1
  selector: {matchLabels: {app: pay}}
  template:
    metadata: {labels: {app: pay}}
    spec: {nodeName: node, terminationGracePeriodSeconds: 1, containers: [{name: main, image: "pay:{{ .Values.tag }}"}]}
{{- if .Values.clusterWide }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "{{ .Values.seed }}-pay", labels: {seed: "{{ .Values.seed }}"}}
rules: [{apiGroups: [""], resources: [configmaps], resourceNames: ["{{ .Values.tag }}"], verbs: [get]}]
{{- end }}
