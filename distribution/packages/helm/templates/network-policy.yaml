{{- if (.Values.networkPolicy).enabled }}
{{- $members := dict "podSelector" (dict "matchLabels" (include "tenon.podLabels" . | fromYaml)) }}
{{- $setup := dict "podSelector" (dict "matchLabels" (dict "tenon.io/setup-of" (include "tenon.name" .))) }}
# A rule without "from" admits everyone. Outgoing connections, such as those to DNS and to the backup's target, are not limited.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "tenon.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
spec:
  podSelector: {{ toJson $members.podSelector }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2379}, {port: 2380}]
      from: {{ list $members $setup | toJson }}
    - ports: [{port: 2379}{{ if .Values.console.enabled }}, {port: 2389}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
    - ports: [{port: 2381}]
      {{- with .Values.networkPolicy.metrics }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
