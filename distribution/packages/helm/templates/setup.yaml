{{- /* The Job that makes what a rendering cannot keep: Secrets, and the record that the cluster was bootstrapped (ADR 70). */ -}}
{{- if include "tenon.setupEnabled" . }}
{{- $name := include "tenon.name" . }}
{{- $setup := .Values.setup | default dict }}
{{- $rotation := $setup.rotation | default dict }}
{{- $secrets := list }}
{{- if and .Values.auth.enabled (not .Values.auth.existingSecret) }}
{{- $secrets = append $secrets (dict "name" (include "tenon.rootSecret" .) "use" "ROOT") }}
{{- end }}
{{- $generated := dict }}
{{- range include "tenon.certificates" . | fromJsonArray }}
{{- if not .issuer }}
{{- $_ := set $generated .use true }}
{{- $secret := dict "name" .secret "use" (upper .use) "commonName" .commonName "hosts" (concat .names .addresses) }}
{{- $secrets = append $secrets (merge $secret (dict "rotation" (get $rotation .use | int64) "trusted" ($rotation.clientsTrust | int64))) }}
{{- end }}
{{- end }}
{{- $writable := list }}
{{- range $use := list "peer" "client" }}
{{- if get $rotation $use | int64 }}
{{- if or (not (get $generated $use)) (get $.Values.tls $use).trustedConfigMap }}
{{- fail (printf "setup.rotation.%s is only for a generated Secret without trustedConfigMap. docs/clusters.md has the steps for other certificates" $use) }}
{{- end }}
{{- $writable = append $writable (printf "%s-%s-tls" $name $use) }}
{{- end }}
{{- end }}
{{- if gt ($rotation.clientsTrust | int64) ($rotation.client | int64) }}
{{- fail "setup.rotation.clientsTrust must not be greater than setup.rotation.client: clients cannot trust an authority that does not exist yet" }}
{{- end }}
{{- /* Argo CD and Helm must not take the objects of the Job for their own, so these lack the label of the release. */}}
{{- $labels := dict "app.kubernetes.io/managed-by" "tenon-setup" "tenon.io/setup-of" $name }}
{{- $plan := dict "name" $name "labels" $labels "secrets" $secrets "regenerate" ($setup.regenerate | default list) "maintenance" .Values.maintenance "clientPort" 2379 }}
{{- $pod := include "tenon.setupPod" (dict "root" . "plan" $plan) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}-setup
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-setup
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [get], resourceNames: [{{ $name }}-0, {{ $name }}-1, {{ $name }}-2]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get], resourceNames: [{{ $name }}-peers]}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, update], resourceNames: [{{ $name }}-state]}
  # Kubernetes cannot limit a creation to a name.
  - {apiGroups: [""], resources: [configmaps{{ if $secrets }}, secrets{{ end }}], verbs: [create]}
  {{- range $secrets }}
  - {apiGroups: [""], resources: [secrets], verbs: [get{{ if has .name $writable }}, update{{ end }}], resourceNames: [{{ .name }}]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-setup
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-setup}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-setup, namespace: {{ .Release.Namespace | quote }}}
---
# The pod of a Job cannot change, so each version has a name of its own. A hook would not do: the members need the Secrets, and the Job waits for the members.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-setup-{{ sha256sum $pod | trunc 10 }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
spec:
  # After a refusal the container restarts, so it goes on by itself when the cause is removed.
  backoffLimit: 10000
  template:
    {{- $pod | nindent 4 }}
{{- end }}
