# Alert rules for Prometheus. They expect one cluster, in a job with the name "vantage".
groups:
  - name: vantage
    rules:
      - alert: VantageNoMajority
        expr: sum(up{job="vantage"}) <= count(up{job="vantage"}) / 2 or min(vantage_alarms{kind="no-majority"}) > 0
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "Most replicas are down or cut off, so nothing can change. The switches keep their rules."
      - alert: VantageReplicaDown
        expr: up{job="vantage"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer."
      - alert: VantageReplicaNotReady
        expr: vantage_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready. Its /health says why."
      - alert: VantageSwitchDisconnected
        expr: min(vantage_switches - vantage_switches_connected) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} switches are not connected."
      - alert: VantageAlarm
        expr: max by (kind) (vantage_alarms{kind!~"no-majority|unreachable"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "There is an alarm of the kind {{ $labels.kind }}. See 'vantage alarm list'."
      - alert: VantageSlowCommits
        expr: histogram_quantile(0.99, sum by (le) (rate(vantage_commit_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One commit in a hundred takes more than half a second. Check the disks and the network."
      - alert: VantageAppFailing
        expr: sum by (app) (rate(vantage_app_failures_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The app {{ $labels.app }} keeps throwing exceptions. See 'vantage app log'."
      - alert: VantageCertificateExpires
        expr: vantage_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within two weeks."
