{{- $job := printf "job=\"%s/%s\"" .Release.Namespace (include "tenon.name" .) }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "tenon.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "tenon.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
{{- if .Values.monitoring.alertRules }}
---
# The job is the one that the operator makes of the PodMonitor. docs/production.md says what to do about each alert.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "tenon.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "tenon.labels" . | nindent 4 }}
    {{- with .Values.monitoring.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    - name: tenon
      rules:
        - alert: TenonMemberDown
          expr: (count(up{ {{- $job -}} } == 1) or vector(0)) < {{ .Values.members | default .Values.replicaCount }}
          for: 3m
        - alert: TenonNoLeader
          expr: etcd_server_has_leader{ {{- $job -}} } == 0
          for: 1m
        - alert: TenonMembershipNeedsOperator
          expr: tenon_membership_needs_operator{ {{- $job -}} } == 1
          for: 2m
        - alert: TenonSlowDisk
          expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{ {{- $job -}} }[5m])) > 0.1
          for: 10m
        - alert: TenonStoreAlmostFull
          expr: etcd_mvcc_db_total_size_in_use_in_bytes{ {{- $job -}} } / (etcd_server_quota_backend_bytes > 0) > 0.8
          for: 10m
        - alert: TenonHeapAlmostFull
          expr: min_over_time(jvm_memory_used_bytes{ {{- $job -}} ,area="heap"}[15m]) / jvm_memory_max_bytes > 0.7
        - alert: TenonStoreNotChecked
          expr: tenon_storage_check_age_seconds{ {{- $job -}} } > 24 * 3600
          for: 10m
        - alert: TenonVersionHeldBack
          expr: tenon_version_held_back{ {{- $job -}} } == 1
          for: 30m
        - alert: TenonMemberDiffers
          expr: tenon_member_differs{ {{- $job -}} } == 1
          for: 5m
{{- end }}
