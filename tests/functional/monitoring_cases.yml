# For `promtool test rules`: what the real faults of console/alerts.test.mjs do not show. These are
# the true durations, two ledgers in one job, and short troubles that must wake no operator.
rule_files: [../../packaging/monitoring/alerts.yml]
evaluation_interval: 1m

tests:
  - name: a restart of a minute is silent, and a longer absence is not
    interval: 1m
    input_series:
      - series: up{job="holdfast", ledger="main", instance="a"}
        values: 1 0 0 1 1 0 0 0
      - series: up{job="holdfast", ledger="main", instance="b"}
        values: 1+0x7
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[1h])
        eval_time: 6m
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples: [{labels: '{alertname="HoldfastNodeDown", instance="a"}', value: 1}]

  - name: a healthy ledger does not hide one without a quorum, nor does an overloaded node
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", ledger="main", instance="a"}', values: 1+0x5}
      - {series: 'holdfast_quorum{job="holdfast", ledger="main", instance="a"}', values: 1+0x5}
      - series: holdfast_engine_role{job="holdfast", ledger="main", instance="a", engine="raft"}
        values: 1+0x5
      - {series: 'holdfast_quorum{job="holdfast", ledger="side", instance="b"}', values: 0+0x5}
      - series: holdfast_engine_role{job="holdfast", ledger="side", instance="b", engine="bft"}
        values: 1+0x5
      - {series: 'holdfast_quorum{job="holdfast", ledger="side", instance="c"}', values: 1+0x5}
      - series: holdfast_engine_role{job="holdfast", ledger="side", instance="c", engine=""}
        values: 1+0x5
    promql_expr_test:
      - expr: count by (alertname, ledger) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: [{labels: '{alertname="HoldfastNoQuorum", ledger="side"}', value: 1}]

  - name: views of bft are no elections
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast", ledger="b"}', values: 1+0x20}
      - {series: 'holdfast_quorum{job="holdfast", ledger="b"}', values: 1+0x20}
      - {series: 'holdfast_engine_view{job="holdfast", ledger="b"}', values: 0+60x20}
      - {series: 'holdfast_engine_role{job="holdfast", ledger="b", engine="bft"}', values: 1+0x20}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 20m

  - name: a node that is cut off does not put the archive at risk
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast"}', values: 1+0x1}
      - {series: 'holdfast_quorum{instance="a"}', values: 1+0x1}
      - {series: 'holdfast_archive_at_risk{instance="a"}', values: 0 1}
      - {series: 'holdfast_archive_out_of_reach{instance="a"}', values: 0+0x1}
      - {series: 'holdfast_quorum{instance="b"}', values: 0+0x1}
      - {series: 'holdfast_archive_at_risk{instance="b"}', values: 0+0x1}
      - {series: 'holdfast_archive_out_of_reach{instance="b"}', values: 9+0x1}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 0m
      - expr: count by (alertname) (ALERTS)
        eval_time: 1m
        exp_samples: [{labels: '{alertname="HoldfastArchiveAtRisk"}', value: 1}]

  - name: a disk that is full in a month is silent
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast"}', values: 1+0x10}
      - {series: 'holdfast_disk_full_in_seconds{instance="a"}', values: 2592000+0x10}
      - {series: 'holdfast_disk_full_in_seconds{instance="b"}', values: 259200+0x10}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="HoldfastDiskFillsUp", instance="b"}', value: 1}]

  - name: a backup may lag for two minutes, and a lag that is not known is not zero
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast"}', values: 1+0x4}
      - {series: 'holdfast_backup_lag_seconds{instance="started"}', values: Inf 1 0 1 0}
      - {series: 'holdfast_backup_lag_seconds{instance="failing"}', values: 1+60x4}
      - {series: 'holdfast_backup_lag_seconds{instance="unknown"}', values: 1 Inf Inf Inf Inf}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="HoldfastBackupBehind", instance="failing"}', value: 1}
          - {labels: '{alertname="HoldfastBackupBehind", instance="unknown"}', value: 1}

  - name: a replaced store is reported at once, and an incomplete one after half an hour
    interval: 1m
    input_series:
      - {series: 'up{job="holdfast"}', values: 1+0x70}
      - {series: 'holdfast_store_replaced{instance="a"}', values: 1+0x65 0+0x4}
      - {series: 'holdfast_store_incomplete{instance="a"}', values: 1+0x65 0+0x4}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: [{labels: '{alertname="HoldfastStoreReplaced"}', value: 1}]
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 62m
        exp_samples: [{labels: '{}', value: 2}]
      - expr: ALERTS{alertstate="firing"}
        eval_time: 68m

  - name: a proposal may wait for an hour, and its alert has the deadline if there is one
    interval: 1m
    input_series:
      - {series: 'holdfast_proposals_waiting{instance="a"}', values: 1+0x60}
      - {series: 'holdfast_proposal_seconds_left{instance="a"}', values: 90000-60x60}
      - {series: 'holdfast_proposals_waiting{instance="b"}', values: 1+0x60}
    alert_rule_test:
      - {alertname: HoldfastApprovalWaiting, eval_time: 59m}
      - alertname: HoldfastApprovalWaiting
        eval_time: 60m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: A proposal waits for the operator of node a, and expires in 1d 0h 0m 0s.
              description: &respond >-
                `holdfast proposals list --waiting` lists it. Read it with
                `holdfast proposals show`, and approve or reject it.
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: A proposal waits for the operator of node b.
              description: *respond

  - name: an observer that catches up does not hide a lost quorum
    interval: 1m
    input_series:
      - {series: 'holdfast_quorum{instance="a"}', values: 0+0x5}
      - {series: 'holdfast_engine_role{instance="a", engine="bft"}', values: 1+0x5}
      - {series: 'holdfast_quorum{instance="b"}', values: 1+0x5}
      - {series: 'holdfast_engine_role{instance="b", engine="bft"}', values: 1+0x5}
      - {series: 'holdfast_is_observer{instance="b"}', values: 1+0x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: [{labels: '{alertname="HoldfastNoQuorum"}', value: 1}]
