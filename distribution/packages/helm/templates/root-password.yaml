{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $present := lookup "v1" "Secret" .Release.Namespace (include "tenon.rootSecret" .) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "tenon.name" . }}-root
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
  annotations:
    # The volumes outlive the release, and their data has this password.
    helm.sh/resource-policy: keep
data:
  password: {{ dig "data" "password" (randAlphaNum 32 | b64enc) $present | quote }}
  token-key: {{ dig "data" "token-key" (randAlphaNum 64 | b64enc) $present | quote }}
{{- end }}
