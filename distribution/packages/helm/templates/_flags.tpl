{{/* The flags of every member. None depends on the number of members, so scaling restarts no pod. */}}
{{- define "tenon.flags" -}}
{{- $client := include "tenon.clientScheme" . -}}
{{- $peer := include "tenon.peerScheme" . -}}
{{- $host := printf "$(POD_NAME).%s" (include "tenon.domain" .) -}}
{{- $bundles := concat (list "api-json" "metrics") .Values.extraBundles.names -}}
{{- if has .Values.storageEngine (list "mvstore" "rocksdb" "bolt" "memory") -}}
{{- $bundles = append $bundles (printf "storage-%s" .Values.storageEngine) -}}
{{- end -}}
- --name=$(POD_NAME)
- --data-dir=/var/lib/etcd/data
- --tenon-peers=file:/etc/tenon/peers/list
{{- /* Only the Job creates this file. Without the Job, its absence would not prove a first start. */}}
{{- if include "tenon.setupEnabled" . }}
- --tenon-founded-file=/etc/tenon/state/founded
{{- end }}
{{- /* The rest of the grace period is for the preStop hook and an orderly stop. */}}
- --tenon-stop-wait={{ sub (include "tenon.graceSeconds" .) 30 }}s
- --initial-cluster-token={{ include "tenon.name" . }}.{{ .Release.Namespace }}
- --initial-advertise-peer-urls={{ $peer }}://{{ $host }}:2380
- --advertise-client-urls={{ $client }}://{{ $host }}:2379
- --listen-peer-urls={{ $peer }}://0.0.0.0:2380
- --listen-client-urls={{ $client }}://0.0.0.0:2379
- --listen-metrics-urls=http://0.0.0.0:2381
- --tenon-compat={{ .Values.etcdVersion }}
- --profile={{ .Values.profile }}
- {{ printf "--tenon-bundles=%s" ($bundles | uniq | join ",") | quote }}
- --tenon-storage-engine={{ .Values.storageEngine }}
- {{ printf "--auto-compaction-retention=%v" .Values.autoCompactionRetention | quote }}
{{- if not .Values.foundCluster }}
- --initial-cluster-state=existing
{{- end }}
{{- if .Values.auth.enabled }}
- --tenon-root-password-file=/etc/tenon/root/password
{{- if eq .Values.auth.tokens "jwt" }}
- --auth-token=jwt,priv-key=/etc/tenon/root/token-key,sign-method=HS256,ttl=8h
{{- end }}
{{- end }}
{{- if .Values.tls.client.enabled }}
- --cert-file=/etc/tenon/client-tls/tls.crt
- --key-file=/etc/tenon/client-tls/tls.key
{{- if .Values.tls.client.requireCertificates }}
- --client-cert-auth
- --trusted-ca-file=/etc/tenon/client-{{ if .Values.tls.client.trustedConfigMap }}trust{{ else }}tls{{ end }}/ca.crt
{{- end }}
{{- end }}
{{- if .Values.tls.peer.enabled }}
- --peer-cert-file=/etc/tenon/peer-tls/tls.crt
- --peer-key-file=/etc/tenon/peer-tls/tls.key
- --peer-trusted-ca-file=/etc/tenon/peer-{{ if .Values.tls.peer.trustedConfigMap }}trust{{ else }}tls{{ end }}/ca.crt
- --peer-client-cert-auth
{{- /* The address of a pod has no reliable reverse name. The authority and the common name identify a member instead. */}}
- --{{ if eq (toString .Values.etcdVersion) "3.5" }}experimental-{{ end }}peer-skip-client-san-verification
{{- with .Values.tls.peer.existingSecret | empty | ternary (include "tenon.peerCommonName" .) .Values.tls.peer.allowedCommonName }}
- {{ printf "--peer-cert-allowed-cn=%s" . | quote }}
{{- end }}
{{- end }}
{{- with .Values.rollout }}
{{- /* YAML reads off without quotes as false. */}}
{{- $accept := dig "accept" "verified" . | default "off" }}
{{- if ne $accept "verified" }}
- --tenon-rollout={{ $accept }}
{{- end }}
{{- with .locked }}
- --tenon-rollout-locked={{ join "," . }}
{{- end }}
{{- if .signersConfigMap }}
- --tenon-rollout-signers-file=/etc/tenon/signers/signers.pem
{{- end }}
{{- end }}
{{- if .Values.console.enabled }}
- --tenon-console-url=https://0.0.0.0:2389
{{- end }}
{{- with include "tenon.keyEntry" . }}
- --tenon-encryption-key-file=/etc/tenon/encryption/{{ . }}
{{- end }}
{{- with (.Values.encryption).oldKeyEntry }}
- --tenon-encryption-old-key-file=/etc/tenon/encryption/{{ . }}
{{- end }}
{{- with .Values.backup }}
{{- if .url }}
- {{ printf "--tenon-backup-url=%s" .url | quote }}
- --tenon-backup-keep={{ .keep }}
{{- end }}
{{- if and .keySecret (or .url (and (ne .snapshots.every "0s") ($.Values.encryption).existingSecret)) }}
- --tenon-backup-key-file=/etc/tenon/backup-key/key
{{- end }}
{{- if ne .snapshots.every "0s" }}
- --tenon-snapshot-every={{ .snapshots.every }}
- --tenon-snapshot-keep={{ .snapshots.keep }}
{{- end }}
{{- end }}
{{- with include "tenon.restoreFlags" . }}
{{ . }}
{{- end }}
{{- range .Values.extraArgs }}
- {{ quote . }}
{{- end }}
{{- end -}}
