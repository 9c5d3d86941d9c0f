# Prometheus alerts for all Espresso programs (docs/running/monitoring.md). Every alert has a test in alerts_test.yml.
groups:
  - name: espresso-services
    rules:
      - alert: EspressoOperatorDown
        expr: up{job="espresso-operator"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The operator node {{ $labels.instance }} is down"
          description: >-
            Check its exit code and the last line of its log (docs/reference/exit-codes.md). Never start a second machine with the
            same key.
      - alert: EspressoServiceDown
        expr: up{job=~"espresso-.+", job!="espresso-operator"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} is down"
          description: >-
            Prometheus cannot reach the service. Check its exit code and the last line of its log (docs/reference/exit-codes.md).
      - alert: EspressoDiskFailing
        expr: espresso_disk_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.job }} on {{ $labels.instance }} has stalled or cannot be written"
          description: >-
            The service rejects submissions. /healthz names the directory. Check its free space and the kernel's log.
      - alert: EspressoLogLinesDropped
        expr: increase(espresso_log_dropped_lines_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} cannot write its log"
          description: >-
            The service keeps working, but drops log lines. Check the terminal, pipe or file that receives its output.
      - alert: EspressoArchiveIncomplete
        expr: espresso_archive_missing_blocks > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The archive {{ $labels.instance }} lacks the data of up to {{ $value }} blocks"
          description: >-
            It requests the data in the background. Make sure that it succeeds before the operators prune that data
            (docs/running/troubleshooting.md).
      - alert: EspressoHistoryNotArchived
        expr: '{__name__=~"espresso_.+_unarchived_namespaces"} > 0'
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "No node of {{ $labels.job }} on {{ $labels.instance }} permanently keeps its history"
          description: >-
            The service's log names the missing settings. Add an archive before the operators prune the data
            (docs/rollups/rollup-node.md).
      - alert: EspressoUnhealthy
        expr: espresso_healthy == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} on {{ $labels.instance }} cannot do its job"
          description: >-
            Its health check has failed for 10 minutes. Request /healthz for the reason (docs/running/monitoring.md).
  - name: espresso-operator
    rules:
      - alert: EspressoChainStalled
        expr: time() - consensus_last_decided_time > 120 and consensus_last_decided_time > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not decided a block for two minutes"
          description: >-
            If only this node is affected, check its peer count and system clock. If all nodes are affected, the network
            has lost its quorum. It resumes automatically once more than two thirds of the stake is online with intact
            safety records.
      - alert: EspressoStakeTableOld
        expr: espresso_stake_table_age_ratio > 0.25
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "The newest stake table of {{ $labels.instance }} has used over a quarter of its lifetime"
          description: >-
            The chain does not renew its stake table, and stops ordering transactions when the table expires. Check that
            this node can read Ethereum's state, and that the leaders' views succeed.
      - alert: EspressoBeaconMissed
        expr: espresso_beacon_output_missed == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "An epoch of {{ $labels.instance }} has begun without an output of the randomness beacon"
          description: >-
            Its leaders were predictable, and applications get no random value. That is expected under load before
            protocol 6.
      - alert: EspressoBeaconLate
        expr: espresso_beacon_wait_seconds > 12 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen no output of the randomness beacon for 12 hours"
          description: >-
            The chain continues, but its leaders are predictable, and applications get no random value.
      - alert: EspressoOutdated
        expr: consensus_protocol_outdated == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not support the announced protocol version"
          description: "Install the announced release before its deadline (docs/running/upgrading.md)."
      - alert: EspressoEraTimeouts
        expr: increase(consensus_eras_given_up_total[15m]) > 2
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} timed out of {{ $value | humanize }} eras in 15 minutes"
          description: >-
            The cause is "{{ $labels.reason }}" (docs/running/troubleshooting.md). Leaders may be offline or censoring.
            If only this node is affected, run `espresso operator doctor`.
      - alert: EspressoFewPeers
        expr: espresso_p2p_connected_operators < 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is connected to only {{ $value }} operators"
          description: >-
            Check that its p2p port is reachable from the internet, and that its registered socket is correct. `espresso
            operator doctor` tests both.
      - alert: EspressoClockSkew
        expr: abs(espresso_p2p_clock_offset_seconds) > 5
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            The clock of {{ $labels.instance }} differs from the other operators by {{ $value | humanizeDuration }}
          description: >-
            It can lose votes, blocks and connections. Synchronize the clock with chrony or systemd-timesyncd.
      - alert: EspressoSlowCommits
        expr: consensus_commit_latency_p99_seconds > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Blocks take {{ $value | humanizeDuration }} to commit on {{ $labels.instance }}"
          description: >-
            The usual cause is a slow disk, because every vote is written to the slashing protection database first.
            Run `espresso operator doctor` to measure the disk, and use a local SSD.
      - alert: EspressoMempoolBacklog
        expr: consensus_outstanding_transactions_memory_size > 200e6
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize1024 }}B of transactions are pending on {{ $labels.instance }}"
          description: >-
            Transactions arrive faster than the chain includes them. The node rejects new ones when it reaches
            payload.mempool_bytes. Check that the chain is deciding blocks, and find the client that sends the load.
      - alert: EspressoMissesVotes
        expr: |-
          sum by (instance) (increase(consensus_votes_missed_total[15m]))
          > on (instance) 20 + increase(consensus_votes_total[15m])
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} misses more votes than it casts"
          description: >-
            The label "reason" of consensus_votes_missed_total has the causes (docs/reference/reasons.md). `espresso operator
            doctor` detects a slow disk, a wrong clock and network problems.
      - alert: EspressoEthereumStale
        expr: espresso_l1_lag_seconds > 1500
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} has not read a new finalized Ethereum block for {{ $value | humanizeDuration }}
          description: "Check the endpoints in l1_rpc. Without Ethereum, the stake tables expire and the chain stalls."
      # Fires for one day after the slashed fraction increases, even if the instance label changes or the node was down.
      # It also fires for one day if Prometheus sees a slashed operator for the first time. The last line is for release
      # 0.2.0, which only exports whether the operator was ever slashed.
      - alert: EspressoSlashed
        expr: |-
          max by (operator) (espresso_slashed_fraction)
            > min by (operator) (min_over_time(espresso_slashed_fraction[1d]))
          or (max by (operator) (espresso_slashed_fraction) > 0
            unless max by (operator) (max_over_time(espresso_slashed_fraction[30d] offset 1d))
            >= max by (operator) (espresso_slashed_fraction))
          or (changes(eigen_slashing_status[1d]) > 0 unless on (instance) espresso_slashed_fraction)
        labels: {severity: critical}
        annotations:
          summary: "The operator {{ or $labels.operator $labels.instance }} was slashed"
          description: >-
            This AVS or another one has slashed it. Stop signing with this key until you know the cause. `espresso
            operator status` shows the amount, and the node's web page shows the evidence.
      - alert: EspressoSlashingNotMonitored
        expr: eigen_slashing_status == 1 unless on (instance) espresso_slashed_fraction
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The operator of {{ $labels.instance }} has been slashed, and further slashing cannot be detected"
          description: >-
            This node does not export espresso_slashed_fraction. Check `espresso operator status`, and upgrade the node.
      - alert: EspressoEjectionPending
        expr: espresso_ejection_deadline_block > 0
        labels: {severity: critical}
        annotations:
          summary: 'The operator of {{ $labels.instance }} can be ejected after L1 block {{ printf "%.0f" $value }}'
          description: >-
            Run `espresso operator contest --broadcast` before that block. If the stake is below the minimum, add stake
            first.
      - alert: EspressoLeavesStakeTable
        expr: espresso_epochs_left{change="leaves"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} leaves the stake table in {{ $value }} epochs"
          description: >-
            The operator has deregistered, or was ejected because it was unresponsive or had too little stake. `espresso
            operator status` shows which (docs/operators/stake.md).
  - name: espresso-storage
    rules:
      - alert: EspressoDiskFull
        expr: espresso_disk_free_bytes < 10e9 and espresso_disk_free_bytes > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B of free disk space"
          description: >-
            The node exits when its disk is full. Enlarge the disk, or set storage.shares_only. Never remove the
            directory blobs (docs/operators/storage.md).
      - alert: EspressoBlobReceiptsFailing
        expr: espresso_blob_receipts_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} signs no receipts for blobs"
          description: >-
            The network accepts no blobs if a third of the stake has this problem. /healthz has the cause, which is
            usually a lack of disk space (docs/operators/blobs.md).
      - alert: EspressoBlobSharesMissing
        expr: espresso_blob_missing_shares + espresso_blob_unchecked_blocks > 0
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has not finished restoring its shares of blobs for a day"
          description: >-
            Check its free disk space, its peers and blobs.fetch_mb_per_second (docs/operators/blobs.md).
      - alert: EspressoStoreDamaged
        expr: espresso_store_damaged == 1
        labels: {severity: critical}
        annotations:
          summary: "The store of {{ $labels.instance }} is damaged"
          description: >-
            The node cannot repair its database. /healthz and `espresso operator doctor` name the directory to remove
            (docs/operators/storage.md). Never remove the vault.
      - alert: EspressoStoreRepairStalled
        expr: espresso_store_pending_repairs > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot repair {{ $value }} damaged payloads"
          description: >-
            No reachable peer has provided them for 30 minutes. Check the node's log and its peers (docs/operators/storage.md).
      # increase() would miss damage that is found before the first scrape.
      - alert: EspressoStoreDamageFound
        expr: |-
          espresso_store_damage_found_total > 0
          unless espresso_store_damage_found_total == espresso_store_damage_found_total offset 6h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damaged data on its disk"
          description: >-
            The node repairs this data automatically. Unless the machine has lost power, check its disk and memory for
            hardware errors.
      - alert: EspressoDecryptionFailing
        expr: |-
          increase(espresso_decryption_expired_total[15m]) > 0
          or increase(espresso_decryption_signer_errors_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports failures to decrypt transactions"
          description: >-
            A decryption key was not ordered in time, or the signer failed. Check the node's log (docs/rollups/encryption.md).
  - name: espresso-aggregator
    rules:
      - alert: EspressoCheckpointsFailing
        expr: increase(espresso_aggregator_checkpoints_failed_total[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Checkpoint transactions from {{ $labels.instance }} are failing"
          description: >-
            Check the aggregator's log, and whether account.max_cost_gwei is high enough for the current gas price.
      - alert: EspressoCheckpointsStalled
        expr: |-
          espresso_aggregator_provable_height > espresso_aggregator_l1_height
          and changes(espresso_aggregator_l1_height[1h]) == 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "No checkpoint has reached Ethereum for an hour"
          description: >-
            Check the aggregator's /healthz. If the stake table on Ethereum has expired, run `espresso aggregator
            resume` (docs/services/checkpoints.md).
      - alert: EspressoCheckpointFundLow
        expr: espresso_aggregator_fund_payments_left < 200
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The checkpoint fund {{ $labels.fund }} can pay for fewer than 200 more checkpoints"
          description: >-
            Fill it with `espresso fund fill`. Once it is empty, the aggregator pays for its checkpoints itself.
      - alert: EspressoLightClientConflict
        expr: espresso_aggregator_conflict > 0
        labels: {severity: critical}
        annotations:
          summary: "The nodes of {{ $labels.instance }} and the light client have conflicting final blocks"
          description: >-
            The chain has forked. Notify the AVS admin, keep the nodes' data, and run a slasher with nodes of both
            branches.
  - name: espresso-stake-tables
    rules:
      - alert: EspressoFalseStakeTable
        expr: espresso_stake_tables_false > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has found a certified stake table that differs from EigenLayer"
          description: >-
            The service's /healthz names the epoch. Stop relying on new blocks, and notify the AVS admin, who must
            replace the light client if it has accepted the table.
      - alert: EspressoStakeTableUnchecked
        expr: espresso_stake_tables_unchecked > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not compare a certified stake table with EigenLayer"
          description: >-
            The log has the reason. If the state was pruned, restart the service with archive endpoints in l1_rpc.
  - name: espresso-slasher
    rules:
      - alert: EspressoChallengeUnanswered
        expr: espresso_marketplace_unanswered_challenges > 0
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: "The slasher {{ $labels.instance }} has not answered a challenge of a preconfirmation"
          description: >-
            If no one answers within a day, the preconfer's bond pays. Read the slasher's /healthz, and check that it
            may send transactions.
      - alert: EspressoPreconfirmationBroken
        expr: espresso_marketplace_broken_rounds > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The slasher {{ $labels.instance }} has found a broken preconfirmation"
          description: >-
            Its log names the preconfer and the round. If the preconfer is yours, stop it and find the cause.
  - name: espresso-attester
    rules:
      - alert: EspressoBridgeWrongRoot
        expr: espresso_attester_unconfirmed_roots > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The bridge has accepted a state root that {{ $labels.instance }} cannot confirm"
          description: >-
            Check that the attester's rollup node is in sync. If it is, funds are at risk: ask the other attesters to
            retract the root before its exit delay ends (docs/rollups/bridge.md).
      - alert: EspressoBridgeStalling
        expr: espresso_attester_stall_ratio > 0.5
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "No state root has settled on the bridge for half of its stall delay"
          description: >-
            Find out which attesters have stopped. At the end of the delay, deposits close and recovery opens
            (docs/rollups/bridge.md).
      - alert: EspressoBridgeWeightLow
        expr: espresso_attester_remaining_weight_ratio > 0 < 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The bridge's attesters have only {{ $value | humanizePercentage }} of their weight left"
          description: >-
            Withdrawals stop at two thirds. Run `espresso rollup attesters show`, and replace the attesters that have
            lost their stake (docs/rollups/bridge.md).
      - alert: EspressoBridgeWeightUnsecured
        expr: espresso_attester_unsecured_weight_ratio > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The attesters' own stake does not back {{ $value | humanizePercentage }} of the bridge's weight"
          description: >-
            In this older bridge, delegators can take away votes and vetoes. At one third they can stop withdrawals, and
            above two thirds the guardian can then take the funds. Run `espresso rollup attesters show`, and raise each
            attester's own stake to its cap (docs/rollups/bridge.md).
      - alert: EspressoBridgeProposalPending
        expr: espresso_attester_proposal_pending == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "New attesters have been proposed for the bridge"
          description: >-
            They will control the bridge's funds. Review them with `espresso rollup attesters show`, and run `espresso
            rollup attesters veto` if you did not expect this proposal or its weights (docs/rollups/bridge.md).
  - name: espresso-accounts
    rules:
      - alert: EspressoBalanceLow
        expr: espresso_l1_account_balance_ether < 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The account {{ $labels.account }} has only {{ $value | humanize }} ETH left"
          description: >-
            {{ $labels.instance }} cannot send transactions once the account is empty. Send ETH to the account.
      - alert: EspressoBalanceRunningOut
        expr: predict_linear(espresso_l1_account_balance_ether[6h], 3 * 24 * 3600) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The account {{ $labels.account }} will be empty within three days"
          description: >-
            This estimate uses what {{ $labels.instance }} has spent in the last six hours. Send ETH to the account.
  - name: espresso-rollup
    rules:
      - alert: EspressoRollupNeedsPrunedBlocks
        expr: espresso_rollup_pruned_height > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The rollup node {{ $labels.instance }} needs sequencer blocks that the operators have pruned"
          description: >-
            Add an archive node to `operators`, or set `sync_from` and start with an empty data directory
            (docs/rollups/rollup-node.md).
      - alert: EspressoRollupSequencerOutage
        expr: espresso_rollup_outage == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The rollup of {{ $labels.instance }} only executes deposits and forced transactions"
          description: >-
            No checkpoint of the sequencer has reached Ethereum in time. Check the aggregators, or give the rollup node
            an `account` so that it posts checkpoints itself.
      - alert: EspressoRollupFinalityStalled
        expr: changes(espresso_rollup_finalized_block[3h]) == 0 and espresso_rollup_finalized_block offset 3h
        labels: {severity: warning}
        annotations:
          summary: "The rollup node {{ $labels.instance }} has not finalized a block for three hours"
          description: >-
            Withdrawals need finalized blocks. Check that checkpoints reach Ethereum, and that the endpoints in `l1_rpc`
            have the logs that the node requests.
      - alert: EspressoRollupRPCRejectsRequests
        expr: rate(espresso_rpc_rejected_total[5m]) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps rejecting JSON-RPC requests because of rpc.{{ $labels.limit }}"
          description: >-
            If the requests are legitimate, change that setting. If the node is behind a reverse proxy, list the proxy
            in `rpc.proxies`, or all users share the limits of one client.
      - alert: EspressoRollupRPCSlow
        expr: histogram_quantile(0.9, rate(espresso_rpc_request_seconds_bucket[5m])) > 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "More than 10% of the JSON-RPC requests to {{ $labels.instance }} take over a second"
          description: >-
            Lower `rpc.log_blocks`, `rpc.call_gas` or `rpc.rate_per_second`, or add more nodes.
      - alert: EspressoRollupDiscardedReceipts
        expr: increase(espresso_rollup_broken_rounds_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The rollup node {{ $labels.instance }} has discarded preconfirmed receipts"
          description: >-
            A preconfer broke its promises, so users may have seen results that have changed. Check that a slasher
            claims their covers (docs/markets/preconfer.md).
  - name: espresso-preconfer
    rules:
      - alert: EspressoPreconferLosingCovers
        expr: delta(espresso_preconfer_lost_ether[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Preconfirmations of {{ $labels.instance }} may have been broken"
          description: >-
            They did not become final in time, or the preconfer crashed while they were pending. Check its connection to
            the operators. If blocks are full, set `builder.url`.
      - alert: EspressoPreconferNearLossLimit
        expr: espresso_preconfer_lost_ether / espresso_preconfer_max_loss_ether > 0.5
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The preconfer {{ $labels.instance }} has used {{ $value | humanizePercentage }} of max_loss"
          description: >-
            It stops signing at the limit. Find out why promises were broken, check the bond, and raise `max_loss`.
      - alert: EspressoPreconferHasNoRounds
        expr: >-
          increase(espresso_preconfer_rounds_total[2h]) == 0
          and increase(espresso_preconfer_rounds_total[2h] offset 2h) > 0
        labels: {severity: warning}
        annotations:
          summary: "The preconfer {{ $labels.instance }} has had no round for two hours"
          description: >-
            It has probably been outbid. Compare `max_price` with the bids in `espresso marketplace status`.
  - name: espresso-altda
    rules:
      - alert: EspressoAltDAReadsFail
        expr: rate(espresso_altda_requests_total{operation="get", code=~"400|404|503"}[5m]) > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The alt-DA server {{ $labels.instance }} keeps answering reads with status {{ $labels.code }}"
          description: >-
            op-node cannot continue past an input that it cannot read. The server's log has the cause. If the block is
            pruned, add a full node that keeps your namespace to `operators` (docs/rollups/op-stack.md).
  - name: espresso-reservation
    rules:
      - alert: EspressoReservationLapsed
        expr: espresso_reservation_active_operators == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no reserved rate"
          description: >-
            It submits free data, which a flood can delay or lock out. Request /healthz for the reason.
      - alert: EspressoReservationDegraded
        expr: espresso_reservation_failing_operators > 0 or rate(espresso_reservation_fallbacks_total[2m]) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "An operator does not renew or serve the reservation of {{ $labels.instance }}"
          description: >-
            Check the log before the term ends, or before the other operators fail too.
      - alert: EspressoReservationNearLimit
        expr: espresso_reservation_spent_gwei / espresso_reservation_limit_gwei > 0.8
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has spent {{ $value | humanizePercentage }} of reservation.limit_gwei"
          description: >-
            It stops renewing at the limit. Raise the limit, and check the deposit.
