# Free traffic saturates slow uplinks, also next to a reservation.
seed: 261859992440
network: n=7,epoch=64,protocol=6,skew=0.3,mbit=4,slow=0,far=1
joiners: 2
pruned_l1: true
slow_history: false
checkpoint: 5
traffic: [ordinary, paid, encrypted, reserved]
operators:
    - {config: '{start_from: genesis, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 48}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 48, shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 48}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 48, shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 48, shares_only: false}}'}
events:
    - {at: 6, do: load, for: 50, nodes: [0, 1, 2, 3, 4, 5, 6], rate: 250, bytes: 2000, namespaces: 1}
    - {at: 10, do: flood, for: 10, rate: 100, bytes: 16, namespaces: 4096, fair: true}
    - {at: 11, do: join, nodes: [0]}
    - {at: 65, do: junk, for: 20, nodes: [5], rate: 2}
    - {at: 91, do: bad-batches, for: 40, nodes: [0, 5]}
    - {at: 91, do: load, for: 10, nodes: [0, 5], rate: 3, bytes: 20000}
    - {at: 94, do: full-disk, for: 36, nodes: [0]}
    - {at: 96, do: partition, for: 34, nodes: [3, 4, 5]}
    - {at: 98, do: load, for: 3, nodes: [0, 2, 4], rate: 1, bytes: 1000000, namespaces: 4096}
    - {at: 99, do: join, nodes: [1]}
