# Tests for alerts.yml that cover several days. They have one sample per hour, so that they run quickly.
rule_files: [alerts.yml]
evaluation_interval: 1h
tests:
  - name: an operator that was slashed before is slashed again
    interval: 1h
    input_series:
      - {series: 'espresso_slashed_fraction{instance="a",operator="0x1"}', values: '0.1x33 0.19x30'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 32h
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 35h
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 60h
        exp_samples: []
  - name: an operator checks its blocks, and then cannot restore some shares
    interval: 1h
    input_series:
      - {series: 'espresso_blob_unchecked_blocks{instance="a"}', values: '9000x10 0x20'}
      - {series: 'espresso_blob_missing_shares{instance="a"}', values: '0x5 7x25'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoBlobSharesMissing", alertstate="firing"})
        eval_time: 20h
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBlobSharesMissing", alertstate="firing"})
        eval_time: 26h
        exp_samples: [{value: 1}]
  - name: an operator is slashed while its node is down for two days
    interval: 1h
    input_series:
      - {series: 'espresso_slashed_fraction{instance="a",operator="0x1"}', values: '0.1x2 _x48 0.19x3'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 52h
        exp_samples: [{value: 1}]
  - name: damage is found while the node runs
    interval: 1h
    input_series:
      - {series: 'espresso_store_damage_found_total{instance="a"}', values: '0x7 3x8'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoStoreDamageFound", alertstate="firing"})
        eval_time: 7h
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoStoreDamageFound", alertstate="firing"})
        eval_time: 8h
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoStoreDamageFound", alertstate="firing"})
        eval_time: 15h
        exp_samples: []
