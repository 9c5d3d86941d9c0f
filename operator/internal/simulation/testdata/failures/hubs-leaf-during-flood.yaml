# A leaf competes with the clients of its hubs during a flood.
seed: 1000000000007013
network: n=7,closed=2,epoch=32,protocol=5,skew=-0.3,mbit=10,far=1
joiners: 0
pruned_l1: true
slow_history: false
checkpoint: 20
traffic: [ordinary, reserved, encrypted]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 155}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 155, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 155}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 155, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 155}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: true, retention_l1_blocks: 155, shares_only: false}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 5000, namespaces: 64}
    - {at: 51, do: full-node}
    - {at: 56, do: junk, for: 20, nodes: [5], rate: 5}
    - {at: 65, do: bad-batches, for: 40, nodes: [2]}
    - {at: 65, do: load, for: 10, nodes: [2], rate: 3, bytes: 200}
    - {at: 71, do: no-checkpoints, for: 25}
    - {at: 73, do: l1-unreachable, for: 40}
    - {at: 82, do: crash, for: 29, nodes: [0, 2, 3, 4, 5, 6], alone: true}
    - {at: 83, do: offline, for: 119, nodes: [2, 3, 4, 5], alone: true}
    - {at: 85, do: hubs-off}
    - {at: 87, do: lose-store, for: 1, nodes: [4]}
    - {at: 87, do: move, for: 5, nodes: [2, 3, 4]}
    - {at: 93, do: restart, for: 1, nodes: [0, 1, 2, 3, 5, 6]}
    - {at: 97, do: archive}
    - {at: 105, do: restart, for: 1, nodes: [1, 4]}
