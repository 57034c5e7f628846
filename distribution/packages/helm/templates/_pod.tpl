{{/* The pod template of the StatefulSet. Each change of it restarts the members. */}}
{{- define "tenon.pod" -}}
{{- $container := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) -}}
metadata:
  labels:
    {{- include "tenon.podLabels" . | fromYaml | mergeOverwrite (deepCopy .Values.podLabels) | toYaml | nindent 4 }}
  annotations: {{ toJson .Values.podAnnotations }}
spec:
  {{- with .Values.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ quote . }}
  {{- end }}
  {{- with include "tenon.pullSecrets" . | fromJsonArray }}
  imagePullSecrets: {{ toJson . }}
  {{- end }}
  automountServiceAccountToken: false
  # A Service called etcd or tenon would add variables that look like settings.
  enableServiceLinks: false
  # A member delays its stop while the others would be no quorum without it. Otherwise it stops within seconds.
  terminationGracePeriodSeconds: {{ .Values.maintenance | ternary 1 (include "tenon.graceSeconds" .) }}
  nodeSelector: {{ toJson .Values.nodeSelector }}
  tolerations: {{ toJson .Values.tolerations }}
  topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
  affinity: {{ include "tenon.affinity" . }}
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
    {{- with .Values.runAsUser }}
    runAsUser: {{ int64 . }}
    runAsGroup: {{ int64 . }}
    fsGroup: {{ int64 . }}
    {{- end }}
    fsGroupChangePolicy: OnRootMismatch
  {{- if .Values.extraBundles.volume }}
  initContainers:
    # A node deploys only files of its own user, from a folder that no other user can write.
    - name: copy-bundles
      image: {{ include "tenon.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [sh, -ec, "mkdir -p /copy/jars; chmod 755 /copy/jars; cp /bundles/*.jar /copy/jars; chmod 644 /copy/jars/*"]
      securityContext: {{ toJson $container }}
      resources: {{ toJson .Values.resources }}
      volumeMounts:
        - {name: bundles, mountPath: /bundles, readOnly: true}
        - {name: deploy, mountPath: /copy}
  {{- end }}
  containers:
    - name: tenon
      image: {{ include "tenon.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- if .Values.maintenance }}
      command: [sleep, infinity]
      {{- else }}
      command: [etcd]
      args:
        {{- include "tenon.flags" . | nindent 8 }}
      readinessProbe:
        httpGet: {path: /readyz, port: metrics}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 3
      # A restart helps neither a pod that waits for its cluster, nor one that loads a large store. So these probes only ask whether the process hangs.
      # A process that hangs serves no quorum, so it does not get the long grace period of the pod.
      startupProbe:
        httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 150
        terminationGracePeriodSeconds: 60
      livenessProbe:
        httpGet: {path: "/livez?exclude=serializable_read", port: metrics}
        periodSeconds: 10
        timeoutSeconds: 10
        failureThreshold: 6
        terminationGracePeriodSeconds: 60
      lifecycle:
        # The Service stops sending new connections here before the member closes its port.
        preStop:
          exec: {command: [sleep, "5"]}
      {{- end }}
      env:
        - name: POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        # With these, etcdctl works in "kubectl exec" without flags.
        {{- if .Values.tls.client.enabled }}
        - {name: ETCDCTL_CACERT, value: /etc/tenon/client-tls/ca.crt}
        {{- if .Values.tls.client.requireCertificates }}
        - {name: ETCDCTL_CERT, value: /etc/tenon/client-tls/tls.crt}
        - {name: ETCDCTL_KEY, value: /etc/tenon/client-tls/tls.key}
        {{- end }}
        {{- end }}
        {{- if .Values.auth.enabled }}
        - {name: ETCDCTL_USER, value: root}
        - name: ETCDCTL_PASSWORD
          valueFrom: {secretKeyRef: {name: {{ include "tenon.rootSecret" . | quote }}, key: password}}
        {{- end }}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.backup.credentialsSecret }}
      envFrom:
        - secretRef: {name: {{ quote . }}}
      {{- end }}
      ports:
        - {name: client, containerPort: 2379}
        - {name: peer, containerPort: 2380}
        - {name: metrics, containerPort: 2381}
        {{- if .Values.console.enabled }}
        - {name: console, containerPort: 2389}
        {{- end }}
      securityContext: {{ toJson $container }}
      resources: {{ toJson .Values.resources }}
      {{- $secrets := dict }}
      {{- if .Values.auth.enabled }}{{ $_ := set $secrets "root" (include "tenon.rootSecret" .) }}{{ end }}
      {{- if .Values.tls.client.enabled }}{{ $_ := set $secrets "client-tls" (include "tenon.clientSecret" .) }}{{ end }}
      {{- if .Values.tls.peer.enabled }}{{ $_ := set $secrets "peer-tls" (include "tenon.peerSecret" .) }}{{ end }}
      {{- with .Values.backup.keySecret }}{{ $_ := set $secrets "backup-key" . }}{{ end }}
      {{- with (.Values.encryption).existingSecret }}{{ $_ := set $secrets "encryption" . }}{{ end }}
      {{- $trusted := dict }}
      {{- with .Values.tls.client.trustedConfigMap }}{{ $_ := set $trusted "client-trust" . }}{{ end }}
      {{- with .Values.tls.peer.trustedConfigMap }}{{ $_ := set $trusted "peer-trust" . }}{{ end }}
      {{- with (.Values.rollout | default dict).signersConfigMap }}{{ $_ := set $trusted "signers" . }}{{ end }}
      volumeMounts:
        - {name: data, mountPath: /var/lib/etcd}
        - {name: tmp, mountPath: /tmp}
        - {name: peers, mountPath: /etc/tenon/peers, readOnly: true}
        - {name: state, mountPath: /etc/tenon/state, readOnly: true}
        {{- range $name, $_ := merge (dict) $secrets $trusted }}
        - {name: {{ $name }}, mountPath: /etc/tenon/{{ $name }}, readOnly: true}
        {{- end }}
        {{- if .Values.extraBundles.volume }}
        - {name: deploy, mountPath: /opt/tenon/deploy, subPath: jars}
        {{- end }}
        {{- if include "tenon.restoreVolume" . }}
        - {name: restore, mountPath: /etc/tenon/restore, readOnly: true}
        {{- end }}
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: tmp
      emptyDir: {}
    - name: peers
      configMap: {name: {{ include "tenon.name" . }}-peers}
    # This ConfigMap appears after the bootstrap, and forbids another one.
    - name: state
      configMap: {name: {{ include "tenon.name" . }}-state, optional: true}
    {{- range $name, $map := $trusted }}
    - name: {{ $name }}
      configMap: {name: {{ quote $map }}}
    {{- end }}
    {{- range $name, $secret := $secrets }}
    - name: {{ $name }}
      secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
    {{- end }}
    {{- with .Values.extraBundles.volume }}
    - name: deploy
      emptyDir: {}
    - name: bundles
      {{- toYaml . | nindent 6 }}
    {{- end }}
    {{- with include "tenon.restoreVolume" . }}
    - name: restore
      {{- . | nindent 6 }}
    {{- end }}
    {{- with .Values.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}

{{/* Not empty if this rendering has other pods than the StatefulSet that lookup has returned, for a dictionary of "root" and "set". */}}
{{- define "tenon.restartsPods" -}}
{{- if ne (dig "metadata" "annotations" "tenon.io/pod-hash" "" .set) (include "tenon.pod" .root | sha256sum) }}true{{ end -}}
{{- end -}}

{{/* Not empty if the pod that lookup has returned is ready. */}}
{{- define "tenon.isReady" -}}
{{- range dig "status" "conditions" list . }}{{ if and (eq .type "Ready") (eq .status "True") }}true{{ end }}{{ end -}}
{{- end -}}

{{- define "tenon.graceSeconds" -}}{{ .Values.terminationGracePeriodSeconds | default 259200 | int64 }}{{- end -}}

{{/* The value affinity as JSON, with the chart's podAntiAffinity unless it has one. */}}
{{- define "tenon.affinity" -}}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "tenon.podLabels" . | fromYaml)) -}}
{{- $apart := dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term)) -}}
{{- if eq .Values.podAntiAffinity "required" -}}
{{- $apart = dict "requiredDuringSchedulingIgnoredDuringExecution" (list $term) -}}
{{- end -}}
{{- $affinity := dict "podAntiAffinity" $apart -}}
{{- range $kind, $rules := .Values.affinity -}}
{{- $_ := set $affinity $kind $rules -}}
{{- end -}}
{{- toJson $affinity -}}
{{- end -}}
