# A node accepts a fair transaction, and then syncs through old epochs with hubs.
seed: 1000000000003009
network: n=10,closed=0,epoch=32,protocol=5,skew=-0.3,mbit=10,far=1
joiners: 2
pruned_l1: false
slow_history: false
checkpoint: 60
traffic: [ordinary, fair]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, retention_l1_blocks: 43}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 43, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 43}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: true, retention_l1_blocks: 43, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 43}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, retention_l1_blocks: 43, shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 43}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, retention_l1_blocks: 43, shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, retention_l1_blocks: 43}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 3, do: join, nodes: [0]}
    - {at: 13, do: bad-batches, for: 40, nodes: [3]}
    - {at: 13, do: load, for: 10, nodes: [3], rate: 3, bytes: 200}
    - {at: 50, do: junk, for: 20, nodes: [9], rate: 5}
    - {at: 68, do: move, for: 9, nodes: [3]}
    - {at: 72, do: join, nodes: [1]}
    - {at: 87, do: hubs-off}
    - {at: 87, do: restart, for: 1, nodes: [0, 2, 4, 5, 6]}
    - {at: 91, do: lower-retention, for: 60, nodes: [3, 5, 7]}
    - {at: 117, do: lose-store, for: 1, nodes: [6]}
