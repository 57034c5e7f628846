{{/* The certificates that cert-manager, the Job or the chart makes, as a JSON array. Only those of cert-manager have an issuer. */}}
{{- define "tenon.certificates" -}}
{{- $wanted := list -}}
{{- if and .Values.tls.peer.enabled (not .Values.tls.peer.existingSecret) -}}
{{- $peer := dict "use" "peer" "secret" (include "tenon.peerSecret" .) "commonName" (include "tenon.peerCommonName" .) "addresses" (list) -}}
{{- $_ := set $peer "issuer" .Values.tls.certManager.peerIssuerRef -}}
{{- $wanted = append $wanted (set $peer "names" (list (printf "*.%s" (include "tenon.domain" .)))) -}}
{{- end -}}
{{- if and .Values.tls.client.enabled (not .Values.tls.client.existingSecret) -}}
{{- $client := dict "use" "client" "secret" (include "tenon.clientSecret" .) "commonName" (include "tenon.name" .) "addresses" (list "127.0.0.1") -}}
{{- $_ := set $client "issuer" .Values.tls.certManager.issuerRef -}}
{{- $wanted = append $wanted (set $client "names" (include "tenon.clientNames" . | fromJsonArray)) -}}
{{- end -}}
{{- toJson $wanted -}}
{{- end -}}

{{/* Not empty if the Job made this Secret, which lookup has returned. Helm refuses to take over an object of another owner. */}}
{{- define "tenon.madeBySetup" -}}
{{- if eq (dig "metadata" "labels" "app.kubernetes.io/managed-by" "" .) "tenon-setup" }}true{{ end -}}
{{- end -}}

{{/*
The type of a Secret that the chart renders, for the result of lookup. A type cannot change, and the Job and older charts use other ones.
So the API server refuses to replace their Secrets by a rendering that could not see them.
*/}}
{{- define "tenon.secretType" -}}{{ .type | default "tenon.io/rendered" }}{{- end -}}

{{/* The pod of the Job, for a dictionary of "root" and "plan". No Service selects its labels. */}}
{{- define "tenon.setupPod" -}}
{{- $plan := .plan -}}
{{- with .root -}}
{{- $setup := .Values.setup | default dict -}}
{{- $labels := dict "app.kubernetes.io/name" "tenon-setup" "tenon.io/setup-of" $plan.name -}}
{{- /* Other flags start a new Job, which records a cluster that was restored or bootstrapped again. */ -}}
{{- $flags := dict "tenon.io/flags" (include "tenon.flags" . | sha256sum | trunc 16) -}}
metadata:
  labels: {{ merge $labels ($setup.podLabels | default dict) | toJson }}
  annotations: {{ merge $flags ($setup.podAnnotations | default dict) | toJson }}
spec:
  serviceAccountName: {{ $plan.name }}-setup
  restartPolicy: OnFailure
  enableServiceLinks: false
  imagePullSecrets: {{ include "tenon.pullSecrets" . }}
  nodeSelector: {{ toJson .Values.nodeSelector }}
  tolerations: {{ toJson .Values.tolerations }}
  {{- with (.Values.affinity).nodeAffinity }}
  affinity: {{ dict "nodeAffinity" . | toJson }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
    {{- with .Values.runAsUser }}
    runAsUser: {{ int64 . }}
    runAsGroup: {{ int64 . }}
    {{- end }}
  containers:
    - name: setup
      image: {{ include "tenon.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [tenon, util, chart-setup]
      args: [/var/run/secrets/kubernetes.io/serviceaccount, {{ toJson $plan | toJson }}]
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      resources:
        requests: {cpu: 50m, memory: 256Mi}
        limits:
          memory: 256Mi
          {{- /* A ResourceQuota that demands this limit of the members demands it of the Job too. */}}
          {{- with ((.Values.resources).limits).cpu }}
          cpu: {{ quote . }}
          {{- end }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
  volumes:
    # A rotation writes keys here.
    - name: tmp
      emptyDir: {medium: Memory}
{{- end -}}
{{- end -}}
