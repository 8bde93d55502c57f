# Alerts on the metrics of METRICS.md. What a node can say itself is in leasehold_alert; the others are known only
# outside, or after a while.
groups:
  - name: leasehold
    rules:
      - alert: LeaseholdCritical
        expr: max without (instance, text) (leasehold_alert{severity="critical", id!~"data-in-memory|passphrase-lost|secrets-missing|receivers-differ|no-majority|old-data|log-lost|partner-missing|no-main-server|no-failover|no-settings"}) == 1
        for: 30s
        annotations: &told
          summary: "{{ with printf `leasehold_alert{id=%q, network=%q, node=%q}` $labels.id $labels.network $labels.node | query | sortByLabel `instance` }}{{ . | first | label `text` }}{{ end }}"
          description: "{{ range printf `leasehold_alert{id=%q, network=%q, node=%q}` $labels.id $labels.network $labels.node | query | sortByLabel `instance` }}{{ .Labels.instance }} says: {{ .Labels.text }}. {{ end }}"
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id!~"data-in-memory|passphrase-lost|secrets-missing|receivers-differ|no-majority|old-data|log-lost|partner-missing|no-main-server|no-failover|no-settings"} or leasehold_alert{id="no-majority"}) == 1
        for: 2m
        labels: {severity: warning} # also where a single node has no quorum: the others serve
        annotations: *told
      - alert: LeaseholdNoMajority
        expr: max(leasehold_has_majority or 0 * up{job="leasehold"}) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: "no node has quorum: changes are refused, and clients may be served for a limited time at most"
          description: "Known clients are served until the end of their hold, or with no time limit under pair-serves-alone. Next step: bring back one of the nodes that up or leasehold_peer_up shows as 0."
      - alert: LeaseholdNodeDown
        expr: up{job="leasehold"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "The cluster continues to serve while a majority is up. Next step: systemctl status leasehold on that node."
      - alert: LeaseholdBackupAnswers
        expr: max by (network, node) (leasehold_threshold_seconds > leasehold_threshold_effective_seconds and leasehold_serving == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "node {{ $labels.node }} has taken over from a faster one (failover) in {{ $labels.network }}"
          description: "The node with the lowest delay-threshold does not serve this network. Next step: leasehold status."
      - alert: LeaseholdUpgradeUnfinished
        expr: max(leasehold_feature_level_possible) > max(leasehold_feature_level)
        for: 7d
        labels: {severity: warning}
        annotations:
          summary: "all nodes run a new version, but the upgrade is not finished"
          description: "Next step: leasehold upgrade finish, when you do not need the way back to the previous version."
      - alert: LeaseholdQueueNearlyFull
        expr: leasehold_exchanges_waiting > 1440 or leasehold_proposals_waiting > 1536
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} requests that wait for the log"
          description: "Clients wait or ask again. Next step: check the disks of the nodes and the network between them."
      - alert: LeaseholdNoResults
        expr: rate(leasehold_exchanges_total{reason="NO_RESULT"}[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "commits on {{ $labels.instance }} take longer than clients wait"
          description: "Next step: check the disks of the nodes and the network between them."
      # Generated from alerts.def, as are the delays and exceptions of the first three rules.
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id="data-in-memory"}) == 1
        for: 60m
        labels: {id: data-in-memory}
        annotations: *told
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id="passphrase-lost"}) == 1
        for: 60m
        labels: {id: passphrase-lost}
        annotations: *told
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id="secrets-missing"}) == 1
        for: 60m
        labels: {id: secrets-missing}
        annotations: *told
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id="receivers-differ"}) == 1
        for: 10m
        labels: {id: receivers-differ}
        annotations: *told
      - alert: LeaseholdCritical
        expr: max without (instance, text) (leasehold_alert{severity="critical", id="old-data"}) == 1
        for: 10s
        labels: {id: old-data}
        annotations: *told
      - alert: LeaseholdCritical
        expr: max without (instance, text) (leasehold_alert{severity="critical", id="log-lost"}) == 1
        for: 10s
        labels: {id: log-lost}
        annotations: *told
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id="partner-missing"}) == 1
        for: 60m
        labels: {id: partner-missing}
        annotations: *told
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id="no-main-server"}) == 1
        for: 60m
        labels: {id: no-main-server}
        annotations: *told
      - alert: LeaseholdWarning
        expr: max without (instance, text) (leasehold_alert{severity="warning", id="no-failover"}) == 1
        for: 10m
        labels: {id: no-failover}
        annotations: *told
      - alert: LeaseholdCritical
        expr: max without (instance, text) (leasehold_alert{severity="critical", id="no-settings"}) == 1
        for: 60m
        labels: {id: no-settings}
        annotations: *told
