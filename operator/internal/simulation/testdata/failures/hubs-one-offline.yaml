# One of four hubs is offline for many epochs.
seed: 1000000000002001
network: n=6,closed=2,epoch=24,protocol=5,skew=0,mbit=50,far=0
joiners: 1
pruned_l1: false
slow_history: false
checkpoint: 20
traffic: [ordinary, reserved, encrypted]
operators:
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 12, do: bad-batches, for: 40, nodes: [2]}
    - {at: 12, do: load, for: 10, nodes: [2], rate: 3, bytes: 200}
    - {at: 16, do: join, nodes: [0]}
    - {at: 52, do: flood, for: 20, rate: 250, bytes: 16, namespaces: 4096}
    - {at: 54, do: no-checkpoints, for: 176}
    - {at: 56, do: crash, for: 177, nodes: [1]}
    - {at: 58, do: restart, for: 105, nodes: [0, 1, 2, 4, 5], alone: true}
    - {at: 59, do: partition, for: 8, nodes: [3]}
    - {at: 60, do: slow-indexer, for: 36, nodes: [4, 5]}
    - {at: 60, do: load, for: 36, nodes: [0], rate: 12, bytes: 500}
    - {at: 65, do: hubs-off}
    - {at: 69, do: stalled-disk, for: 106, nodes: [0], alone: true}
    - {at: 70, do: load, for: 3, nodes: [1], rate: 1, bytes: 1000000, namespaces: 4096}
    - {at: 82, do: full-node}
