# All holders of a certified batch restart just after a change of hubs.
seed: 1000000000003021
network: n=5,closed=2,epoch=32,protocol=5,skew=0.3,mbit=50,far=0
joiners: 2
pruned_l1: true
slow_history: false
checkpoint: 5
traffic: [ordinary, reserved]
operators:
    - {config: '{start_from: genesis, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 15, do: join, nodes: [0]}
    - {at: 18, do: rotate-key, nodes: [3]}
    - {at: 66, do: load, for: 4, nodes: [0, 4], rate: 20, bytes: 5000}
    - {at: 68, do: crash, for: 178, nodes: [0, 4]}
    - {at: 70, do: slow-indexer, for: 171, nodes: [0, 2]}
    - {at: 71, do: join, nodes: [1]}
    - {at: 76, do: l1-no-finality, for: 169}
    - {at: 79, do: partition, for: 166, nodes: [0]}
    - {at: 84, do: l1-stall, for: 17}
    - {at: 85, do: no-checkpoints, for: 27}
    - {at: 85, do: crash, for: 59, nodes: [0, 4]}
    - {at: 90, do: move, for: 10, nodes: [2, 4]}
    - {at: 95, do: lose-store, for: 1, nodes: [2]}
    - {at: 97, do: hubs-off}
    - {at: 104, do: restart, for: 1, nodes: [0, 2, 3]}
    - {at: 113, do: restart, for: 1, nodes: [0, 1, 2, 3]}
    - {at: 115, do: full-node}
    - {at: 167, do: archive}
    - {at: 264, do: lower-retention, for: 60, nodes: [4]}
