{{/* The name of the StatefulSet. It leaves space for the suffixes of pods, Services and revisions. */}}
{{- define "tenon.name" -}}
{{- $name := contains "tenon" .Release.Name | ternary .Release.Name (printf "%s-tenon" .Release.Name) -}}
{{- .Values.fullnameOverride | default $name | replace "." "-" | trunc 44 | trimSuffix "-" -}}
{{- end -}}

{{/* The labels that the members of all clusters in this release have. */}}
{{- define "tenon.selector" -}}
app.kubernetes.io/name: tenon
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Selects the members of this cluster. The selector of a StatefulSet cannot change, so it has only the labels above. */}}
{{- define "tenon.podLabels" -}}
{{ include "tenon.selector" . }}
tenon.io/cluster: {{ include "tenon.name" . | quote }}
{{- end -}}

{{- define "tenon.labels" -}}
{{ include "tenon.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{/* The domain below which each pod has its name. */}}
{{- define "tenon.domain" -}}
{{ include "tenon.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "tenon.image" -}}
{{- $tags := dict "3.5" "v3.5.33-nonroot" "3.6" "v3.6.14-nonroot" "3.7" "v3.7.1-nonroot" "3.8" "v3.8.0-alpha.0-nonroot" -}}
{{- $repository := .Values.image.repository -}}
{{- with (.Values.global).imageRegistry -}}
{{- /* The first part of a repository is a registry if it has a dot or a port, or is localhost. */ -}}
{{- $repository = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" $repository "") -}}
{{- end -}}
{{- /* The chart of a release has this annotation. It is no value, because --reuse-values would keep that of the release before. */ -}}
{{- $suffix := index .Chart.Annotations "tenon.io/tag-suffix" | default "" -}}
{{ $repository }}:{{ .Values.image.tag | default (print (get $tags (toString .Values.etcdVersion)) $suffix) }}
{{- end -}}

{{/* The imagePullSecrets of a pod, as a JSON array. Parent charts list the global ones as names or as objects. */}}
{{- define "tenon.pullSecrets" -}}
{{- $secrets := list -}}
{{- range concat ((.Values.global).imagePullSecrets | default list) (.Values.image.pullSecrets | default list) -}}
{{- $secrets = append $secrets (kindIs "map" . | ternary . (dict "name" .)) -}}
{{- end -}}
{{- $secrets | uniq | toJson -}}
{{- end -}}

{{/* Not empty if the Job of the setup runs. The values of an older release lack the key. */}}
{{- define "tenon.setupEnabled" -}}{{ if dig "enabled" true (.Values.setup | default dict) }}true{{ end }}{{- end -}}

{{/* The entry of encryption.existingSecret with the key for new data; empty without encryption. The values of an older release lack the key. */}}
{{- define "tenon.keyEntry" -}}{{ if (.Values.encryption).existingSecret }}{{ dig "keyEntry" "key" .Values.encryption }}{{ end }}{{- end -}}

{{- define "tenon.clientScheme" -}}{{ .Values.tls.client.enabled | ternary "https" "http" }}{{- end -}}
{{- define "tenon.peerScheme" -}}{{ .Values.tls.peer.enabled | ternary "https" "http" }}{{- end -}}

{{- define "tenon.clientSecret" -}}{{ .Values.tls.client.existingSecret | default (printf "%s-client-tls" (include "tenon.name" .)) }}{{- end -}}
{{- define "tenon.peerSecret" -}}{{ .Values.tls.peer.existingSecret | default (printf "%s-peer-tls" (include "tenon.name" .)) }}{{- end -}}
{{- define "tenon.rootSecret" -}}{{ .Values.auth.existingSecret | default (printf "%s-root" (include "tenon.name" .)) }}{{- end -}}

{{/* The common name in the certificate of members, if the chart or cert-manager makes it. X.509 allows 64 characters. */}}
{{- define "tenon.peerCommonName" -}}
{{ include "tenon.name" . }}-peer-{{ .Release.Namespace | sha256sum | trunc 12 }}
{{- end -}}

{{/* Where the authority of the members comes from. Members with different authorities cannot reach each other. */}}
{{- define "tenon.peerAuthority" -}}
{{- if not .Values.tls.peer.enabled }}none
{{- else if and .Values.tls.certManager.peerIssuerRef (not .Values.tls.peer.existingSecret) }}issuer {{ .Values.tls.certManager.peerIssuerRef.name }}
{{- else }}secret {{ include "tenon.peerSecret" . }}
{{- end -}}
{{- end -}}

{{/* The DNS names of the certificate for clients, as a JSON array. */}}
{{- define "tenon.clientNames" -}}
{{- $service := printf "%s.%s" (include "tenon.name" .) .Release.Namespace -}}
{{- $names := list (include "tenon.name" .) $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service .Values.clusterDomain) -}}
{{- concat $names (list (printf "*.%s" (include "tenon.domain" .)) "localhost") .Values.tls.client.extraNames | toJson -}}
{{- end -}}

{{/* The bytes of a quantity. The API server rewrites 1.5Gi as 1536Mi, so texts cannot be compared. */}}
{{- define "tenon.bytes" -}}
{{- $units := dict "" 1 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 -}}
{{- $number := regexFind "^[0-9.]+" . -}}
{{- mulf $number (get $units (trimPrefix $number .)) -}}
{{- end -}}
