# Unit tests for alerts.yml. Run them with: promtool test rules alerts_test.yml alerts_long_test.yml
# Each alert needs one check in which it fires and one in which it does not. Series have one sample per minute.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: the operator stops
    interval: 1m
    input_series:
      - {series: 'up{job="espresso-operator",instance="a"}', values: '1x5 0x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoOperatorDown", alertstate="firing"})
        eval_time: 7m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoOperatorDown", alertstate="firing"})
        eval_time: 9m
        exp_samples: [{value: 1}]
  - name: every other service stops
    interval: 1m
    input_series:
      - {series: 'up{job="espresso-aggregator",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="espresso-slasher",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="espresso-node",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="espresso-relay",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="espresso-builder",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="espresso-signer",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="espresso-rollup",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="espresso-operator",instance="a"}', values: '1x5 0x130'}
      - {series: 'up{job="grafana",instance="a"}', values: '1x5 0x130'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoServiceDown", alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoServiceDown", alertstate="firing"})
        eval_time: 12m
        exp_samples: [{value: 7}]
      - expr: count(ALERTS{alertname="EspressoServiceDown", alertstate="firing"})
        eval_time: 135m
        exp_samples: [{value: 7}]
  - name: an archive does not fill its gaps
    interval: 1m
    input_series:
      - {series: 'espresso_archive_missing_blocks{instance="a"}', values: '0 1x70'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoArchiveIncomplete", alertstate="firing"})
        eval_time: 55m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoArchiveIncomplete", alertstate="firing"})
        eval_time: 65m
        exp_samples: [{value: 1}]
  - name: no node keeps the history of a rollup
    interval: 1m
    input_series:
      - {series: 'espresso_rollup_unarchived_namespaces{instance="a"}', values: '0 1x70'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoHistoryNotArchived", alertstate="firing"})
        eval_time: 25m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoHistoryNotArchived", alertstate="firing"})
        eval_time: 35m
        exp_samples: [{value: 1}]
  - name: a restart is ignored, and a lasting failure is not
    interval: 1m
    input_series:
      - {series: 'espresso_healthy{instance="a"}', values: '1 0x3 1x10 0x15'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoUnhealthy", alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoUnhealthy", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoUnhealthy", alertstate="firing"})
        eval_time: 26m
        exp_samples: [{value: 1}]
  - name: decisions stop after 10 minutes
    interval: 1m
    input_series:
      - {series: 'consensus_last_decided_time{instance="a"}', values: '0+60x10 600x10'}
      - {series: 'consensus_last_decided_time{instance="just-started"}', values: '0x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoChainStalled", alertstate="firing"})
        eval_time: 11m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoChainStalled", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{value: 1}]
  - name: a new protocol is announced
    interval: 1m
    input_series:
      - {series: 'consensus_protocol_outdated{instance="a"}', values: '0x5 1x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoOutdated", alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoOutdated", alertstate="firing"})
        eval_time: 12m
        exp_samples: [{value: 1}]
  - name: one era times out, and later many
    interval: 1m
    input_series:
      - {series: 'consensus_eras_given_up_total{instance="a"}', values: '0x10 1x20 2+1x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoEraTimeouts", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoEraTimeouts", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{value: 1}]
  - name: peers disconnect
    interval: 1m
    input_series:
      - {series: 'espresso_p2p_connected_operators{instance="a"}', values: '2x10 1x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoFewPeers", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoFewPeers", alertstate="firing"})
        eval_time: 17m
        exp_samples: [{value: 1}]
  - name: the clock falls behind
    interval: 1m
    input_series:
      - {series: 'espresso_p2p_clock_offset_seconds{instance="a"}', values: '4x10 -6x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoClockSkew", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoClockSkew", alertstate="firing"})
        eval_time: 17m
        exp_samples: [{value: 1}]
  - name: commits become slow
    interval: 1m
    input_series:
      - {series: 'consensus_commit_latency_p99_seconds{instance="a"}', values: '1x10 6x15'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoSlowCommits", alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoSlowCommits", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{value: 1}]
  - name: the mempool grows
    interval: 1m
    input_series:
      - {series: 'consensus_outstanding_transactions_memory_size{instance="a"}', values: '0+20000000x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoMempoolBacklog", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoMempoolBacklog", alertstate="firing"})
        eval_time: 17m
        exp_samples: [{value: 1}]
  - name: the node stops voting
    interval: 1m
    input_series:
      - {series: 'consensus_votes_total{instance="a"}', values: '0+100x20 2000x20'}
      - {series: 'consensus_votes_missed_total{instance="a",reason="late"}', values: '0+5x40'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoMissesVotes", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoMissesVotes", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{value: 1}]
  - name: Ethereum is unreachable
    interval: 1m
    input_series:
      - {series: 'espresso_l1_lag_seconds{instance="a"}', values: '0+60x30'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoEthereumStale", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoEthereumStale", alertstate="firing"})
        eval_time: 26m
        exp_samples: [{value: 1}]
  - name: a slashed operator returns in a new Kubernetes pod
    interval: 1m
    input_series:
      - {series: 'espresso_slashed_fraction{instance="10.0.0.1:8770",operator="0x1"}', values: '0x10 stale'}
      - {series: 'espresso_slashed_fraction{instance="10.0.0.2:8770",operator="0x1"}', values: '_x14 0.1x40'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]
  - name: a node of release 0.2.0 is slashed for the first time
    interval: 1m
    input_series:
      - {series: 'eigen_slashing_status{instance="a"}', values: '0x10 1x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoSlashed", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{value: 1}]
  - name: only a node without the fraction is reported
    interval: 1m
    input_series:
      - {series: 'eigen_slashing_status{instance="a"}', values: '1x60'}
      - {series: 'eigen_slashing_status{instance="b"}', values: '1x60'}
      - {series: 'espresso_slashed_fraction{instance="b",operator="0x1"}', values: '0.1x60'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoSlashingNotMonitored", alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoSlashingNotMonitored", alertstate="firing"})
        eval_time: 55m
        exp_samples: [{value: 1}]
  - name: the operator joins and later leaves
    interval: 1m
    input_series:
      - {series: 'espresso_epochs_left{instance="a",change="joins"}', values: '2x20'}
      - {series: 'espresso_epochs_left{instance="a",change="leaves"}', values: '_x10 2x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoLeavesStakeTable", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoLeavesStakeTable", alertstate="firing"})
        eval_time: 15m
        exp_samples: [{value: 1}]
  - name: an ejection is started and contested
    interval: 1m
    input_series:
      - {series: 'espresso_ejection_deadline_block{instance="a"}', values: '0x5 7300x5 0x5'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoEjectionPending", alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoEjectionPending", alertstate="firing"})
        eval_time: 14m
        exp_samples: []
  - name: the disk fills up
    interval: 1m
    input_series:
      - {series: 'espresso_disk_free_bytes{instance="a"}', values: '50000000000x10 9000000000x15'}
      - {series: 'espresso_disk_free_bytes{instance="unknown"}', values: '0x25'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoDiskFull", alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoDiskFull", alertstate="firing"})
        eval_time: 22m
        exp_samples: [{value: 1}]
  - name: a disk stalls briefly, and then for minutes
    interval: 1m
    input_series:
      - {series: 'espresso_disk_failing{instance="a"}', values: '0 0 1 0 0 1x5'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoDiskFailing", alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoDiskFailing", alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]
  - name: the reader of the log pauses
    interval: 1m
    input_series:
      - {series: 'espresso_log_dropped_lines_total{instance="a"}', values: '0x5 40x25'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoLogLinesDropped", alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoLogLinesDropped", alertstate="firing"})
        eval_time: 25m
        exp_samples: []
  - name: a table is corrupt
    interval: 1m
    input_series:
      - {series: 'espresso_store_damaged{instance="a"}', values: '0x5 1x5'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoStoreDamaged", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoStoreDamaged", alertstate="firing"})
        eval_time: 6m
        exp_samples: [{value: 1}]
  - name: one repair succeeds and another does not
    interval: 1m
    input_series:
      - {series: 'espresso_store_pending_repairs{instance="a"}', values: '0 5x10 0x10 1x40'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoStoreRepairStalled", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoStoreRepairStalled", alertstate="firing"})
        eval_time: 40m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoStoreRepairStalled", alertstate="firing"})
        eval_time: 60m
        exp_samples: [{value: 1}]
  - name: an operator stops signing receipts for blobs
    interval: 1m
    input_series:
      - {series: 'espresso_blob_receipts_failing{instance="a"}', values: '0 1x5 0 1x15'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoBlobReceiptsFailing", alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBlobReceiptsFailing", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{value: 1}]
  - name: damage is found at the start
    interval: 1m
    input_series:
      - {series: 'espresso_store_damage_found_total{instance="a"}', values: '1x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoStoreDamageFound", alertstate="firing"})
        eval_time: 5m
        exp_samples: [{value: 1}]
  - name: an encrypted transaction gets no key
    interval: 1m
    input_series:
      - {series: 'espresso_decryption_expired_total{instance="a"}', values: '0x5 1x5'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoDecryptionFailing", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoDecryptionFailing", alertstate="firing"})
        eval_time: 7m
        exp_samples: [{value: 1}]
  - name: checkpoints start to fail
    interval: 1m
    input_series:
      - {series: 'espresso_aggregator_checkpoints_failed_total{instance="a"}', values: '0x30 1+1x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoCheckpointsFailing", alertstate="firing"})
        eval_time: 31m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoCheckpointsFailing", alertstate="firing"})
        eval_time: 40m
        exp_samples: [{value: 1}]
  - name: the checkpoint fund runs low
    interval: 1m
    input_series:
      - {series: 'espresso_aggregator_fund_payments_left{instance="a",fund="0x1"}', values: '220-1x60'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoCheckpointFundLow", alertstate="firing"})
        eval_time: 40m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoCheckpointFundLow", alertstate="firing"})
        eval_time: 55m
        exp_samples: [{value: 1}]
  - name: the light client is on a different chain
    interval: 1m
    input_series:
      - {series: 'espresso_aggregator_conflict{instance="a"}', values: '0x4 1x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoLightClientConflict", alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoLightClientConflict", alertstate="firing"})
        eval_time: 6m
        exp_samples: [{value: 1}]
  - name: a stake table is false
    interval: 1m
    input_series:
      - {series: 'espresso_stake_tables_false{instance="a"}', values: '0x4 1x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoFalseStakeTable", alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoFalseStakeTable", alertstate="firing"})
        eval_time: 6m
        exp_samples: [{value: 1}]
  - name: a stake table stays unchecked
    interval: 1m
    input_series:
      - {series: 'espresso_stake_tables_unchecked{instance="a"}', values: '0x4 1x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoStakeTableUnchecked", alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoStakeTableUnchecked", alertstate="firing"})
        eval_time: 17m
        exp_samples: [{value: 1}]
  - name: checkpoints stop
    interval: 1m
    input_series:
      - {series: 'espresso_aggregator_provable_height{instance="a"}', values: '5+1x100'}
      - {series: 'espresso_aggregator_l1_height{instance="a"}', values: '1+1x10 11x90'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoCheckpointsStalled", alertstate="firing"})
        eval_time: 60m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoCheckpointsStalled", alertstate="firing"})
        eval_time: 85m
        exp_samples: [{value: 1}]
  - name: the account is nearly empty
    interval: 1m
    input_series:
      - {series: 'espresso_l1_account_balance_ether{instance="a",account="0x1"}', values: '1x10 0.01x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoBalanceLow", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBalanceLow", alertstate="firing"})
        eval_time: 17m
        exp_samples: [{value: 1}]
  - name: the balance lasts for two days
    interval: 1m
    input_series:
      - {series: 'espresso_l1_account_balance_ether{instance="a",account="0x1"}', values: '3-0.001x120'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoBalanceRunningOut", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBalanceRunningOut", alertstate="firing"})
        eval_time: 120m
        exp_samples: [{value: 1}]
  - name: the balance lasts for a week
    interval: 1m
    input_series:
      - {series: 'espresso_l1_account_balance_ether{instance="a",account="0x1"}', values: '10-0.001x120'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoBalanceRunningOut", alertstate="firing"})
        eval_time: 120m
        exp_samples: []
  - name: a rollup node needs a pruned block
    interval: 1m
    input_series:
      - {series: 'espresso_rollup_pruned_height{instance="a"}', values: '0x5 17x5'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoRollupNeedsPrunedBlocks", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoRollupNeedsPrunedBlocks", alertstate="firing"})
        eval_time: 10m
        exp_samples: [{value: 1}]
  - name: a rollup is in a sequencer outage
    interval: 1m
    input_series:
      - {series: 'espresso_rollup_outage{instance="a"}', values: '0x5 1x5'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoRollupSequencerOutage", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoRollupSequencerOutage", alertstate="firing"})
        eval_time: 10m
        exp_samples: [{value: 1}]
  - name: a rollup stops finalizing
    interval: 1m
    input_series:
      - {series: 'espresso_rollup_finalized_block{instance="a"}', values: '0+1x10 10x190'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoRollupFinalityStalled", alertstate="firing"})
        eval_time: 185m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoRollupFinalityStalled", alertstate="firing"})
        eval_time: 195m
        exp_samples: [{value: 1}]
  - name: a rollup node rejects many requests
    interval: 1m
    input_series:
      - {series: 'espresso_rpc_rejected_total{instance="a",limit="batch"}', values: '0+10x20 200+600x25'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoRollupRPCRejectsRequests", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoRollupRPCRejectsRequests", alertstate="firing"})
        eval_time: 45m
        exp_samples: [{value: 1}]
  - name: a rollup node responds slowly
    interval: 1m
    input_series:
      - {series: 'espresso_rpc_request_seconds_bucket{instance="a",le="1"}', values: '0+100x20 2050+50x25'}
      - {series: 'espresso_rpc_request_seconds_bucket{instance="a",le="5"}', values: '0+100x46'}
      - {series: 'espresso_rpc_request_seconds_bucket{instance="a",le="+Inf"}', values: '0+100x46'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoRollupRPCSlow", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoRollupRPCSlow", alertstate="firing"})
        eval_time: 45m
        exp_samples: [{value: 1}]
  - name: a slasher finds a broken promise, and cannot answer a challenge
    interval: 5m
    input_series:
      - {series: 'espresso_marketplace_unanswered_challenges{instance="a"}', values: '0x2 1x10'}
      - {series: 'espresso_marketplace_broken_rounds{instance="a"}', values: '0x2 1x10'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoChallengeUnanswered", alertstate="firing"})
        eval_time: 40m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoChallengeUnanswered", alertstate="firing"})
        eval_time: 50m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoPreconfirmationBroken", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoPreconfirmationBroken", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{value: 1}]
  - name: an attester reports problems with its bridge
    interval: 1m
    input_series:
      - {series: 'espresso_attester_unconfirmed_roots{instance="a"}', values: '0x10 1x20'}
      - {series: 'espresso_attester_stall_ratio{instance="a"}', values: '0.3x10 0.6x20'}
      - {series: 'espresso_attester_remaining_weight_ratio{instance="a"}', values: '1x10 0.75x20'}
      - {series: 'espresso_attester_unsecured_weight_ratio{instance="a"}', values: '0x10 0.1x20'}
      - {series: 'espresso_attester_proposal_pending{instance="a"}', values: '0x10 1x20'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoBridgeWrongRoot", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBridgeWrongRoot", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoBridgeStalling", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBridgeStalling", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoBridgeWeightLow", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBridgeWeightLow", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoBridgeWeightUnsecured", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBridgeWeightUnsecured", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoBridgeProposalPending", alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBridgeProposalPending", alertstate="firing"})
        eval_time: 25m
        exp_samples: [{value: 1}]
  - name: a preconfer breaks promises, and then wins no more rounds
    interval: 5m
    input_series:
      - {series: 'espresso_rollup_broken_rounds_total{instance="a"}', values: '0x4 1x60'}
      - {series: 'espresso_preconfer_lost_ether{instance="b"}', values: '0.01x4 0.06x60'}
      - {series: 'espresso_preconfer_max_loss_ether{instance="b"}', values: '0.1x65'}
      - {series: 'espresso_preconfer_rounds_total{instance="b"}', values: '0+25x5 125x60'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoRollupDiscardedReceipts", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoRollupDiscardedReceipts", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoPreconferLosingCovers", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoPreconferLosingCovers", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoPreconferNearLossLimit", alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoPreconferNearLossLimit", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoPreconferHasNoRounds", alertstate="firing"})
        eval_time: 2h
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoPreconferHasNoRounds", alertstate="firing"})
        eval_time: 150m
        exp_samples: [{value: 1}]
  - name: an alt-DA server cannot return an input
    interval: 1m
    input_series:
      - series: espresso_altda_requests_total{operation="get", code="503"}
        values: 0x10 1+1x30
      - series: espresso_altda_requests_total{operation="get", code="200"}
        values: 0+1x40
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoAltDAReadsFail", alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoAltDAReadsFail", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{value: 1}]
  - name: a reservation reaches its limit and lapses
    interval: 1m
    input_series:
      - {series: espresso_reservation_active_operators, values: '2x10 0x10'}
      - {series: espresso_reservation_failing_operators, values: '0x10 2x10'}
      - {series: espresso_reservation_spent_gwei, values: '0+10x10 100x10'}
      - {series: espresso_reservation_limit_gwei, values: '100x21'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoReservationLapsed", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoReservationLapsed", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoReservationDegraded", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoReservationDegraded", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoReservationNearLimit", alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoReservationNearLimit", alertstate="firing"})
        eval_time: 20m
        exp_samples: [{value: 1}]
  - name: the chain keeps its stake table, and the beacon has no output
    interval: 1m
    input_series:
      - {series: espresso_stake_table_age_ratio, values: '0.05x40 0.3x40'}
      - {series: 'espresso_beacon_output_missed{instance="a"}', values: '0x40 1x40'}
      - {series: 'espresso_beacon_wait_seconds{instance="b"}', values: '40000+60x80'}
    promql_expr_test:
      - expr: count(ALERTS{alertname="EspressoStakeTableOld", alertstate="firing"})
        eval_time: 40m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoStakeTableOld", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoBeaconLate", alertstate="firing"})
        eval_time: 40m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBeaconLate", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{value: 1}]
      - expr: count(ALERTS{alertname="EspressoBeaconMissed", alertstate="firing"})
        eval_time: 40m
        exp_samples: []
      - expr: count(ALERTS{alertname="EspressoBeaconMissed", alertstate="firing"})
        eval_time: 80m
        exp_samples: [{value: 1}]
