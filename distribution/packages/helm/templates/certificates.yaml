{{- range include "tenon.certificates" . | fromJsonArray }}
{{- if .issuer }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .secret }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" $ | nindent 4 }}
spec:
  secretName: {{ .secret }}
  commonName: {{ .commonName }}
  dnsNames: {{ toJson .names }}
  ipAddresses: {{ toJson .addresses }}
  usages: [digital signature, key encipherment, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256}
  issuerRef: {{ toJson .issuer }}
{{- else if not (include "tenon.setupEnabled" $) }}
{{- $present := lookup "v1" "Secret" $.Release.Namespace .secret }}
{{- if not (include "tenon.madeBySetup" $present) }}
---
# Each certificate has an authority of its own, whose key is not kept. An upgrade keeps both.
apiVersion: v1
kind: Secret
type: {{ include "tenon.secretType" $present }}
metadata:
  name: {{ .secret }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" $ | nindent 4 }}
  annotations:
    # Clients trust this authority, and running pods mount it even after an upgrade has named another Secret.
    helm.sh/resource-policy: keep
{{- if or (not $present) $present.immutable }}
# A rendering without access to the cluster has other data each time. The API server then refuses it.
immutable: true
{{- end }}
data:
  {{- with $present }}
  {{- toYaml .data | nindent 2 }}
  {{- else }}
  {{- $authority := genCA (printf "%s-ca" .commonName) 3650 }}
  {{- $certificate := genSignedCert .commonName .addresses .names 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
{{- end }}
{{- end }}
