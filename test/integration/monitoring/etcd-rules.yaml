# Clusters as Prometheus sees them, and the alerts that docs/etcd-rules.yaml must raise: promtool test rules FILE
rule_files: [../../../docs/etcd-rules.yaml]
evaluation_interval: 5m
tests:
  - name: a healthy cluster that writes 400 changes a second raises nothing
    interval: 1m
    input_series:
      - { series: 'up{job="etcd", instance="m1"}', values: 1x120 }
      - { series: 'up{job="etcd", instance="m2"}', values: 1x120 }
      - { series: 'up{job="etcd", instance="m3"}', values: 1x120 }
      - { series: 'etcd_server_has_leader{job="etcd", instance="m1"}', values: 1x120 }
      - { series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="m1"}', values: 1x120 }
      - { series: 'etcd_server_quota_backend_bytes{job="etcd", instance="m1"}', values: 2147483648x120 }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="m1"}', values: 600000000x120 }
      - {
          series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="m1"}',
          values: 400000000x120,
        }
      - { series: 'etcd_server_proposals_committed_total{job="etcd", instance="m1"}', values: 0+24000x120 }
      # Scraped most of a minute later.
      - {
          series: 'etcd_server_proposals_committed_total{job="etcd", instance="m2"}',
          values: 20000+24000x120,
        }
      - { series: 'etcd_server_proposals_applied_total{job="etcd", instance="m1"}', values: 0+24000x120 }
      - { series: 'etcd_server_is_learner{job="etcd", instance="m1"}', values: 0x120 }
      - { series: 'etcd_server_version{job="etcd", instance="m1", server_version="3.6.16"}', values: 1x120 }
      - { series: 'process_open_fds{job="etcd", instance="m1"}', values: 90x120 }
      - { series: 'process_max_fds{job="etcd", instance="m1"}', values: 65536x120 }
      - { series: 'etcdscope_triage_exit_code{instance="m1"}', values: 0x120 }
      - { series: 'etcdscope_triage_time_seconds{instance="m1"}', values: 0+60x120 }
    promql_expr_test:
      - { expr: "ALERTS", eval_time: 2h, exp_samples: [] }

  - name: one of three members is down
    interval: 1m
    input_series:
      - { series: 'up{job="etcd", instance="m1"}', values: 1x30 }
      - { series: 'up{job="etcd", instance="m2"}', values: 1x30 }
      - { series: 'up{job="etcd", instance="m3"}', values: 0x30 }
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="EtcdMemberDown", instance="m3"}', value: 1 }]

  - name: two of four members are no majority
    interval: 1m
    input_series:
      - { series: 'up{job="etcd", instance="m1"}', values: 1x30 }
      - { series: 'up{job="etcd", instance="m2"}', values: 1x30 }
      - { series: 'up{job="etcd", instance="m3"}', values: 0x30 }
      - { series: 'up{job="etcd", instance="m4"}', values: 0x30 }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing", severity="critical"})'
        eval_time: 10m
        exp_samples: [{ labels: '{alertname="EtcdQuorumLost"}', value: 1 }]

  - name: no member is scraped
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: [{ labels: '{alertname="EtcdNotScraped"}', value: 1 }]

  - name: a database fills up, a disk is slow, a follower stands still, and a learner was forgotten
    interval: 1m
    input_series:
      - { series: 'up{job="etcd", instance="m1"}', values: 1x300 }
      - { series: 'up{job="etcd", instance="m2"}', values: 1x300 }
      - { series: 'etcd_server_has_leader{job="etcd", instance="m2"}', values: 0x300 }
      - { series: 'etcd_server_leader_changes_seen_total{job="etcd", instance="m1"}', values: 0+1x300 }
      - { series: 'etcd_server_quota_backend_bytes{job="etcd", instance="m1"}', values: 2000000000x300 }
      - {
          series: 'etcd_mvcc_db_total_size_in_bytes{job="etcd", instance="m1"}',
          values: 1000000000+3250000x300,
        }
      - {
          series: 'etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd", instance="m1"}',
          values: 100000000x300,
        }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="m1", le="0.512"}',
          values: 0+90x300,
        }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="m1", le="1.024"}',
          values: 0+100x300,
        }
      - {
          series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd", instance="m1", le="+Inf"}',
          values: 0+100x300,
        }
      - {
          series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="m1", le="0.256"}',
          values: 0+90x300,
        }
      - {
          series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="m1", le="0.512"}',
          values: 0+100x300,
        }
      - {
          series: 'etcd_disk_backend_commit_duration_seconds_bucket{job="etcd", instance="m1", le="+Inf"}',
          values: 0+100x300,
        }
      - {
          series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="m1", To="a1", le="0.1024"}',
          values: 0+0x300,
        }
      - {
          series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="m1", To="a1", le="0.2048"}',
          values: 0+2x300,
        }
      - {
          series: 'etcd_network_peer_round_trip_time_seconds_bucket{job="etcd", instance="m1", To="a1", le="+Inf"}',
          values: 0+2x300,
        }
      - { series: 'etcd_server_proposals_committed_total{job="etcd", instance="m1"}', values: 10000+600x300 }
      - { series: 'etcd_server_proposals_committed_total{job="etcd", instance="m2"}', values: 10000x300 }
      - { series: 'etcd_server_proposals_applied_total{job="etcd", instance="m1"}', values: 9000+600x300 }
      - { series: 'etcd_server_proposals_failed_total{job="etcd", instance="m1"}', values: 0+600x300 }
      - { series: 'etcd_server_is_learner{job="etcd", instance="m2"}', values: 1x300 }
      - { series: 'process_open_fds{job="etcd", instance="m1"}', values: 900x300 }
      - { series: 'process_max_fds{job="etcd", instance="m1"}', values: 1024x300 }
      - { series: 'etcdscope_triage_exit_code{instance="m1"}', values: 2x300 }
      - { series: 'etcdscope_triage_time_seconds{instance="m1"}', values: 0x300 }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5h
        exp_samples:
          - { labels: '{alertname="EtcdApplyLag"}', value: 1 }
          - { labels: '{alertname="EtcdDatabaseDiskSlow"}', value: 1 }
          - { labels: '{alertname="EtcdFewFilesLeft"}', value: 1 }
          - { labels: '{alertname="EtcdFragmented"}', value: 1 }
          - { labels: '{alertname="EtcdLeaderUnstable"}', value: 1 }
          - { labels: '{alertname="EtcdLearnerLeft"}', value: 1 }
          - { labels: '{alertname="EtcdLogDiskSlow"}', value: 1 }
          - { labels: '{alertname="EtcdMemberBehind"}', value: 1 }
          - { labels: '{alertname="EtcdNoLeader"}', value: 1 }
          - { labels: '{alertname="EtcdPeerSlow"}', value: 1 }
          - { labels: '{alertname="EtcdQuotaNearlyUsed"}', value: 1 }
          - { labels: '{alertname="EtcdQuotaSoonUsed"}', value: 1 }
          - { labels: '{alertname="EtcdQuotaUsed"}', value: 1 }
          - { labels: '{alertname="EtcdTriageBlind"}', value: 1 }
          - { labels: '{alertname="EtcdTriageCritical"}', value: 1 }
          - { labels: '{alertname="EtcdWritesFail"}', value: 1 }

  - name: an upgrade was never finished, and triage has warnings
    interval: 1m
    input_series:
      - { series: 'up{job="etcd", instance="m1"}', values: 1x1600 }
      - { series: 'etcd_server_version{job="etcd", instance="m1", server_version="3.5.25"}', values: 1x1600 }
      - { series: 'etcd_server_version{job="etcd", instance="m2", server_version="3.6.16"}', values: 1x1600 }
      - { series: 'etcdscope_triage_exit_code{instance="m1"}', values: 1x1600 }
      - { series: 'etcdscope_triage_time_seconds{instance="m1"}', values: 0+60x1600 }
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 26h
        exp_samples:
          - { labels: '{alertname="EtcdTriageWarning"}', value: 1 }
          - { labels: '{alertname="EtcdVersionsDiffer"}', value: 1 }
