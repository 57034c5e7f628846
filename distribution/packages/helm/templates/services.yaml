# Clients reach the members that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "tenon.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
  {{- with (.Values.service).annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ (.Values.service).type | default "ClusterIP" }}
  selector:
    {{- include "tenon.podLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
---
# Each pod has a name here from its start, because it becomes ready only after the others have reached it.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "tenon.name" . }}-members
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "tenon.podLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 2379, targetPort: client}
    - {name: peer, port: 2380, targetPort: peer}
