# For "promtool test rules". ChartAlertsIT renders rules.yaml with the label team=storage for the three members of default/tenon.
rule_files: [rules.yaml]
tests:
  - name: a healthy cluster raises no alert, whatever another cluster does
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-0"}', values: 1x40}
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-1"}', values: 1x40}
      # This member restarts.
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-2"}', values: 1x36 stale _ 0 1}
      - {series: 'etcd_server_is_learner{job="default/tenon",pod="tenon-0"}', values: 0x40}
      - {series: 'tenon_membership_needs_operator{job="default/tenon",pod="tenon-0"}', values: 0x40}
      - {series: 'tenon_membership_needs_operator{job="default/tenon",pod="tenon-1"}', values: 0x40}
      - {series: 'tenon_membership_needs_operator{job="default/tenon",pod="tenon-2"}', values: 0x40}
      - {series: 'tenon_problems{job="default/tenon",pod="tenon-0"}', values: 0x40}
      - {series: 'tenon_problems{job="default/tenon",pod="tenon-1"}', values: 0x40}
      - {series: 'tenon_problems{job="default/tenon",pod="tenon-2"}', values: 0x40}
      - {series: 'tenon_member_differs{job="default/tenon",pod="tenon-0"}', values: 0x40}
      - {series: 'tenon_member_differs{job="default/tenon",pod="tenon-1"}', values: 0x40}
      - {series: 'tenon_member_differs{job="default/tenon",pod="tenon-2"}', values: 0x40}
      - {series: 'tenon_rollout_differences{job="default/tenon",pod="tenon-0"}', values: 0x40}
      - {series: 'tenon_rollout_differences{job="default/tenon",pod="tenon-1"}', values: 0x40}
      - {series: 'tenon_rollout_differences{job="default/tenon",pod="tenon-2"}', values: 0x40}
      # The members differ during an upgrade.
      - {series: 'tenon_problems{job="default/tenon",pod="tenon-0",kind="configuration"}', values: 0x5 1x20 0x14}
      - {series: 'tenon_tls_certificate_expiry_timestamp_seconds{job="default/tenon",pod="tenon-0",use="peer",kind="certificate"}', values: 2592000x40}
      - {series: 'etcd_server_has_leader{job="default/other",pod="other-0"}', values: 0x40}
      - {series: 'tenon_membership_needs_operator{job="default/other",pod="other-0"}', values: 1x40}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', eval_time: 40m, exp_samples: []}

  - name: a pod that has not joined and a learner are no members
    interval: 1m
    input_series:
      - {series: 'up{job="default/tenon",pod="tenon-0"}', values: 1x5}
      - {series: 'up{job="default/tenon",pod="tenon-1"}', values: 1x5}
      - {series: 'up{job="default/tenon",pod="tenon-2"}', values: 1x5}
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-0"}', values: 1x5}
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-1"}', values: 1x5}
      - {series: 'etcd_server_is_learner{job="default/tenon",pod="tenon-1"}', values: 1x5}
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-2"}', values: 0x5}
    alert_rule_test:
      - alertname: TenonMemberDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {namespace: default, job: default/tenon, team: storage, severity: warning}
            exp_annotations: {summary: Only 1 of the 3 members of default/tenon vote and have a leader.}

  - name: a cluster without any series is down
    interval: 1m
    alert_rule_test:
      - alertname: TenonMemberDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: {namespace: default, job: default/tenon, team: storage, severity: warning}
            exp_annotations: {summary: Only 0 of the 3 members of default/tenon vote and have a leader.}

  - name: a stopped bundle does not silence its alert
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-0"}', values: 1x40}
      - {series: 'tenon_problems{job="default/tenon",pod="tenon-0",kind="alarm"}', values: 0x40}
      - {series: 'tenon_membership_needs_operator{job="default/tenon",pod="tenon-0"}', values: 0x40}
      - {series: 'tenon_rollout_differences{job="default/tenon",pod="tenon-0"}', values: 0x40}
      - {series: 'tenon_member_differs{job="default/tenon",pod="tenon-0"}', values: 0x3 stale}
    alert_rule_test:
      - alertname: TenonMetricMissing
        eval_time: 40m
        exp_alerts:
          - exp_labels: {namespace: default, job: default/tenon, team: storage, severity: warning, pod: tenon-0, metric: tenon_member_differs}
            exp_annotations: {summary: 'tenon-0 does not report tenon_member_differs, so its alert cannot fire.'}

  - name: a problem of the configuration has more time than others
    interval: 1m
    input_series:
      - {series: 'tenon_problems{job="default/tenon",pod="tenon-0",kind="backup"}', values: 0 1x40}
      - {series: 'tenon_problems{job="default/tenon",pod="tenon-0",kind="configuration"}', values: 1x41}
    promql_expr_test:
      - expr: count by (kind) (ALERTS{alertname="TenonProblem",alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{kind="backup"}', value: 1}]
      - expr: count by (kind) (ALERTS{alertname="TenonProblem",alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{kind="backup"}', value: 1}, {labels: '{kind="configuration"}', value: 1}]

  - name: a certificate becomes critical three days before its expiry
    interval: 1m
    input_series:
      - {series: 'tenon_tls_certificate_expiry_timestamp_seconds{job="default/tenon",pod="tenon-0",use="peer",kind="authority"}', values: 1728000x15}
      - {series: 'tenon_tls_certificate_expiry_timestamp_seconds{job="default/tenon",pod="tenon-0",use="client",kind="certificate"}', values: 172800x15}
    alert_rule_test:
      - alertname: TenonCertificateExpires
        eval_time: 15m
        exp_alerts:
          - exp_labels: {namespace: default, job: default/tenon, team: storage, severity: warning, pod: tenon-0, use: peer, kind: authority}
            exp_annotations: {summary: The peer authority of tenon-0 expires in less than 21 days.}
          - exp_labels: {namespace: default, job: default/tenon, team: storage, severity: warning, pod: tenon-0, use: client, kind: certificate}
            exp_annotations: {summary: The client certificate of tenon-0 expires in less than 21 days.}
          - exp_labels: {namespace: default, job: default/tenon, team: storage, severity: critical, pod: tenon-0, use: client, kind: certificate}
            exp_annotations: {summary: The client certificate of tenon-0 expires in less than 3 days.}

  - name: a lasting difference of the configuration raises one alert
    interval: 1m
    input_series:
      - {series: 'tenon_rollout_differences{job="default/tenon",pod="tenon-0"}', values: 2x35}
      - {series: 'tenon_rollout_differences{job="default/tenon",pod="tenon-1"}', values: 2x35}
    alert_rule_test:
      - {alertname: TenonConfigurationDiffers, eval_time: 20m, exp_alerts: []}
      - alertname: TenonConfigurationDiffers
        eval_time: 35m
        exp_alerts:
          - exp_labels: {namespace: default, job: default/tenon, team: storage, severity: warning}
            exp_annotations: {summary: 'The members of default/tenon differ in 2 of their settings, bundles and engines.'}

  - name: each fault of a member raises its alert
    interval: 1m
    input_series:
      - {series: 'etcd_server_has_leader{job="default/tenon",pod="tenon-0"}', values: 0x35}
      - {series: 'tenon_membership_needs_operator{job="default/tenon",pod="tenon-0"}', values: 1x35}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="default/tenon",pod="tenon-0",le="0.512"}', values: 0+10x35}
      - {series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="default/tenon",pod="tenon-0",le="+Inf"}', values: 0+10x35}
      - {series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="default/tenon",pod="tenon-0"}', values: 81x35}
      - {series: 'etcd_server_quota_backend_bytes{job="default/tenon",pod="tenon-0"}', values: 100x35}
      - {series: 'tenon_state_heap_bytes{job="default/tenon",pod="tenon-0"}', values: 81x35}
      - {series: 'tenon_state_heap_limit_bytes{job="default/tenon",pod="tenon-0"}', values: 100x35}
      - {series: 'jvm_memory_used_bytes{job="default/tenon",pod="tenon-0",area="heap"}', values: 71x35}
      - {series: 'jvm_memory_max_bytes{job="default/tenon",pod="tenon-0",area="heap"}', values: 100x35}
      - {series: 'tenon_storage_check_age_seconds{job="default/tenon",pod="tenon-0"}', values: 90000x35}
      - {series: 'tenon_version_held_back{job="default/tenon",pod="tenon-0"}', values: 1x35}
      - {series: 'tenon_member_differs{job="default/tenon",pod="tenon-0"}', values: 1x35}
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing",namespace="default",team="storage",pod="tenon-0"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="TenonNoLeader",severity="critical"}', value: 1}
          - {labels: '{alertname="TenonMembershipNeedsOperator",severity="critical"}', value: 1}
          - {labels: '{alertname="TenonSlowDisk",severity="warning"}', value: 1}
          - {labels: '{alertname="TenonStoreAlmostFull",severity="warning"}', value: 1}
          - {labels: '{alertname="TenonStateAlmostFull",severity="warning"}', value: 1}
          - {labels: '{alertname="TenonHeapAlmostFull",severity="warning"}', value: 1}
          - {labels: '{alertname="TenonStoreNotChecked",severity="warning"}', value: 1}
          - {labels: '{alertname="TenonVersionHeldBack",severity="warning"}', value: 1}
          - {labels: '{alertname="TenonMemberDiffers",severity="critical"}', value: 1}
