{{- $cluster := printf "%s/%s" .Release.Namespace (include "tenon.name" .) }}
{{- $job := printf "job=%q" $cluster }}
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
      {{- include "tenon.podLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
{{- end }}
{{- if .Values.monitoring.alertRules }}
{{- /* An AlertmanagerConfig matches only alerts with its own namespace, and an aggregation drops the labels of its series. */}}
{{- $labels := merge (dict "namespace" .Release.Namespace "job" $cluster) (.Values.monitoring.alertLabels | default dict) }}
{{- $warning := merge (dict "severity" "warning") $labels | toJson }}
{{- $critical := merge (dict "severity" "critical") $labels | toJson }}
{{- $members := int (.Values.members | default .Values.replicaCount) }}
{{- $pod := "{{ $labels.pod }}" }}
{{- /* The metrics of the alerts that a member can lose while it reports the others, if the values ask for their bundles. */}}
{{- $expected := list "tenon_problems" "tenon_membership_needs_operator" }}
{{- $names := .Values.extraBundles.names }}
{{- range $bundle, $metric := dict "corruption" "tenon_member_differs" "rollout" "tenon_rollout_differences" }}
{{- $runs := or (has $.Values.profile (list "full" "kubernetes")) (has $bundle $names) }}
{{- if and $runs (not (has (printf "-%s" $bundle) $names)) (gt $members 1) }}
{{- $expected = append $expected $metric }}
{{- end }}
{{- end }}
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
        # A pod that has not joined answers a scrape too, so this does not count "up".
        - alert: TenonMemberDown
          expr: (count(etcd_server_has_leader{ {{- $job -}} } == 1 unless etcd_server_is_learner{ {{- $job -}} } == 1) or vector(0)) < {{ $members }}
          for: 3m
          labels: {{ $warning }}
          annotations:
            summary: 'Only {{ "{{ $value }}" }} of the {{ $members }} members of {{ $cluster }} vote and have a leader.'
        # Members differ while an upgrade restarts them one after the other, so the configuration gets more time.
        - alert: TenonProblem
          expr: tenon_problems{ {{- $job -}} ,kind!="configuration"} > 0 or min_over_time(tenon_problems{ {{- $job -}} }[30m]) > 0 and tenon_problems{ {{- $job -}} } offset 30m
          for: 5m
          labels: {{ $warning }}
          annotations:
            summary: '{{ $pod }} has a problem of the kind {{ "{{ $labels.kind }}" }}. The command diag describes it.'
        {{- range $expected }}
        - alert: TenonMetricMissing
          expr: etcd_server_has_leader{ {{- $job -}} } == 1 unless on (job, pod) {{ . }}
          for: 30m
          labels: {{ merge (dict "severity" "warning" "metric" .) $labels | toJson }}
          annotations:
            summary: '{{ $pod }} does not report {{ . }}, so its alert cannot fire.'
        {{- end }}
        - alert: TenonNoLeader
          expr: etcd_server_has_leader{ {{- $job -}} } == 0
          for: 1m
          labels: {{ $critical }}
          annotations:
            summary: '{{ $pod }} has no leader.'
        - alert: TenonMembershipNeedsOperator
          expr: tenon_membership_needs_operator{ {{- $job -}} } == 1
          for: 2m
          labels: {{ $critical }}
          annotations:
            summary: '{{ $pod }} waits for an operator. Its log says what to do.'
        - alert: TenonCertificateExpires
          expr: tenon_tls_certificate_expiry_timestamp_seconds{ {{- $job -}} } - time() < 21 * 24 * 3600
          for: 10m
          labels: {{ $warning }}
          annotations:
            summary: 'The {{ "{{ $labels.use }} {{ $labels.kind }}" }} of {{ $pod }} expires in less than 21 days.'
        - alert: TenonCertificateExpires
          expr: tenon_tls_certificate_expiry_timestamp_seconds{ {{- $job -}} } - time() < 3 * 24 * 3600
          for: 10m
          labels: {{ $critical }}
          annotations:
            summary: 'The {{ "{{ $labels.use }} {{ $labels.kind }}" }} of {{ $pod }} expires in less than 3 days.'
        - alert: TenonSlowDisk
          expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{ {{- $job -}} }[5m])) > 0.1
          for: 10m
          labels: {{ $warning }}
          annotations:
            summary: 'The disk of {{ $pod }} needs more than 100 ms for a sync.'
        - alert: TenonStoreAlmostFull
          expr: etcd_mvcc_db_total_size_in_use_in_bytes{ {{- $job -}} } / (etcd_server_quota_backend_bytes > 0) > 0.8
          for: 10m
          labels: {{ $warning }}
          annotations:
            summary: 'The store of {{ $pod }} uses more than 80% of its quota.'
        - alert: TenonStateAlmostFull
          expr: tenon_state_heap_bytes{ {{- $job -}} } / tenon_state_heap_limit_bytes > 0.8
          for: 10m
          labels: {{ $warning }}
          annotations:
            summary: 'The keys, leases and users of {{ $pod }} take more than 80% of their part of the heap.'
        - alert: TenonHeapAlmostFull
          expr: min_over_time(jvm_memory_used_bytes{ {{- $job -}} ,area="heap"}[15m]) / jvm_memory_max_bytes > 0.7
          labels: {{ $warning }}
          annotations:
            summary: 'The heap of {{ $pod }} stays more than 70% full.'
        - alert: TenonStoreNotChecked
          expr: tenon_storage_check_age_seconds{ {{- $job -}} } > 24 * 3600
          for: 10m
          labels: {{ $warning }}
          annotations:
            summary: 'The store of {{ $pod }} was not checked for a day.'
        - alert: TenonVersionHeldBack
          expr: tenon_version_held_back{ {{- $job -}} } == 1
          for: 30m
          labels: {{ $warning }}
          annotations:
            summary: '{{ $pod }} does not follow the version of the other members.'
        - alert: TenonMemberDiffers
          expr: tenon_member_differs{ {{- $job -}} } == 1
          for: 5m
          labels: {{ $critical }}
          annotations:
            summary: 'The data of {{ $pod }} differ from those of the other members.'
        - alert: TenonConfigurationDiffers
          expr: max(tenon_rollout_differences{ {{- $job -}} }) > 0
          for: 30m
          labels: {{ $warning }}
          annotations:
            summary: 'The members of {{ $cluster }} differ in {{ "{{ $value }}" }} of their settings, bundles and engines.'
{{- end }}
