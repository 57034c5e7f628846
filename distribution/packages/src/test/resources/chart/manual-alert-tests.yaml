# For "promtool test rules". ChartAlertsIT copies the rules of docs/production.md and docs/backup.md.
rule_files: [production.yaml, backup.yaml]
tests:
  - name: a healthy member raises no alert
    interval: 1m
    input_series:
      - {series: 'up{job="tenon",instance="m1"}', values: 1x40}
      - {series: 'tenon_problems{job="tenon",instance="m1",kind="alarm"}', values: 0x40}
      - {series: 'tenon_member_differs{job="tenon",instance="m1",member="1"}', values: 0x40}
      - {series: 'tenon_rollout_differences{job="tenon",instance="m1"}', values: 0x40}
      - {series: 'tenon_backup_last_success_timestamp_seconds{job="tenon",instance="m1"}', values: 0x40}
      - {series: 'tenon_backup_recoverable{job="tenon",instance="m1"}', values: 1x40}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[40m])', eval_time: 40m, exp_samples: []}

  - name: a member without the metrics of its bundles raises their alerts
    interval: 1m
    input_series:
      - {series: 'up{job="tenon",instance="m1"}', values: 1x40}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="TenonBackupTooOld"}', value: 1}
          - {labels: '{alertname="TenonBackupMissing"}', value: 1}
          - {labels: '{alertname="TenonMetricMissing"}', value: 3}

  - name: an old snapshot, a problem and a job without targets raise their alerts
    interval: 1m
    input_series:
      - {series: 'up{job="tenon",instance="m1"}', values: 1x140 stale}
      - {series: 'tenon_problems{job="tenon",instance="m1",kind="alarm"}', values: 1x140}
      - {series: 'tenon_backup_last_success_timestamp_seconds{job="tenon",instance="m1"}', values: 0x140}
    alert_rule_test:
      - {alertname: TenonBackupTooOld, eval_time: 140m, exp_alerts: [{exp_labels: {job: tenon, instance: m1}}]}
      - {alertname: TenonProblem, eval_time: 6m, exp_alerts: [{exp_labels: {job: tenon, instance: m1, kind: alarm}}]}
      - {alertname: TenonMemberDown, eval_time: 150m, exp_alerts: [{exp_labels: {job: tenon}}]}
