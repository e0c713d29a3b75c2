# Tests of alerts.yaml: promtool test rules alerts_test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 10s
tests:
  - name: a healthy cluster raises no alert
    interval: 10s
    input_series:
      - {series: 'up{job="raftarium",instance="a"}', values: 1x60}
      - {series: 'up{job="raftarium",instance="b"}', values: 1x60}
      - {series: 'up{job="other",instance="c"}', values: 0x60}
      - {series: 'raftarium_leader{job="raftarium",instance="a"}', values: 2x60}
      - {series: 'raftarium_leader{job="raftarium",instance="b"}', values: 0x60}
      - {series: 'raftarium_voters{job="raftarium",instance="a"}', values: 2x60}
      - {series: 'raftarium_learners{job="raftarium",instance="a"}', values: 0x60}
      - {series: 'raftarium_leader_changes_total{job="raftarium",instance="a"}', values: 1x60}
    alert_rule_test:
      - {eval_time: 8m, alertname: RaftariumNoLeader}
      - {eval_time: 8m, alertname: RaftariumServerMissing}
      - {eval_time: 8m, alertname: RaftariumLeaderChanges}
  - name: one of three servers has gone from the list of targets
    interval: 10s
    input_series:
      - {series: 'up{job="raftarium",instance="a"}', values: 1x60}
      - {series: 'up{job="raftarium",instance="b"}', values: 1x60}
      - {series: 'raftarium_voters{job="raftarium",instance="a"}', values: 3x60}
      - {series: 'raftarium_learners{job="raftarium",instance="a"}', values: 0x60}
    alert_rule_test:
      - eval_time: 5m
        alertname: RaftariumServerMissing
        exp_alerts:
          - exp_labels: {job: raftarium, severity: warning}
            exp_annotations: {summary: Only 2 servers of the Raftarium cluster raftarium answer.}
  - name: the page of 'raftarium run' is one target with all its servers
    interval: 10s
    input_series:
      - {series: 'up{job="raftarium",instance="a"}', values: 1x60}
      - {series: 'raftarium_up{job="raftarium",instance="a",node="S1"}', values: 1x60}
      - {series: 'raftarium_up{job="raftarium",instance="a",node="S2"}', values: 1x60}
      - {series: 'raftarium_voters{job="raftarium",instance="a",node="S1"}', values: 2x60}
      - {series: 'raftarium_learners{job="raftarium",instance="a",node="S1"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 5m, alertname: RaftariumServerMissing}
  - name: no server answers
    interval: 10s
    input_series:
      - {series: 'up{job="raftarium",instance="a"}', values: 0x60}
      - {series: 'up{job="raftarium",instance="b"}', values: 0x60}
    alert_rule_test:
      - eval_time: 5m
        alertname: RaftariumServerMissing
        exp_alerts:
          - exp_labels: {job: raftarium, severity: warning}
            exp_annotations: {summary: Only 0 servers of the Raftarium cluster raftarium answer.}
  - name: servers without a leader
    interval: 10s
    input_series:
      - {series: 'raftarium_leader{job="raftarium",instance="a"}', values: 0x60}
    alert_rule_test:
      - eval_time: 1m
        alertname: RaftariumNoLeader
        exp_alerts:
          - exp_labels: {job: raftarium, severity: critical}
            exp_annotations: {summary: The Raftarium cluster raftarium has no leader and accepts no writes.}
  - name: certificates that expire in a day, and others that last a year
    interval: 10s
    input_series:
      - {series: 'raftarium_certificate_expiry_timestamp_seconds{job="raftarium",instance="a"}', values: 86460x60}
      - {series: 'raftarium_certificate_expiry_timestamp_seconds{job="raftarium",instance="b"}', values: 31536000x60}
      - {series: 'raftarium_authority_expiry_timestamp_seconds{job="raftarium",instance="a"}', values: 86460x60}
      - {series: 'raftarium_authority_expiry_timestamp_seconds{job="raftarium2",instance="c"}', values: 31536000x60}
    alert_rule_test:
      - eval_time: 1m
        alertname: RaftariumCertificateExpires
        exp_alerts:
          - exp_labels: {job: raftarium, instance: a, severity: warning}
            exp_annotations: {summary: The certificate of the Raftarium server a has 1d 0h 0m 0s left.}
      - eval_time: 1m
        alertname: RaftariumAuthorityExpires
        exp_alerts:
          - exp_labels: {job: raftarium, severity: warning}
            exp_annotations: {summary: The authority of the Raftarium cluster raftarium has 1d 0h 0m 0s left.}
  - name: one server closes idle connections
    interval: 10s
    input_series:
      - {series: 'raftarium_connections_shed_total{job="raftarium",instance="a",why="idle"}', values: 0+1x60}
      - {series: 'raftarium_connections_shed_total{job="raftarium",instance="b",why="idle"}', values: 7x60}
    alert_rule_test:
      - eval_time: 5m
        alertname: RaftariumTooManyConnections
        exp_alerts:
          - exp_labels: {job: raftarium, instance: a, severity: warning}
            exp_annotations: {summary: The Raftarium server a closes connections because it has too many.}
