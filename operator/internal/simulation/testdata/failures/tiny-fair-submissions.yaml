# Tiny fair submissions become padded lists.
seed: 726258764961
network: n=5,epoch=16384,protocol=6,skew=0,mbit=4,slow=0,far=1
joiners: 0
pruned_l1: true
slow_history: false
checkpoint: 20
traffic: [ordinary, reserved]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 139}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: true, retention_l1_blocks: 139, shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 139}}', signer: true}
    - {config: '{start_from: genesis, storage: {prune_blocks: true, retention_l1_blocks: 139, shares_only: false}}'}
events:
    - {at: 10, do: flood, for: 10, rate: 100, bytes: 16, namespaces: 1, fair: true}
    - {at: 11, do: full-node}
    - {at: 16, do: bad-batches, for: 40, nodes: [1]}
    - {at: 16, do: load, for: 10, nodes: [1], rate: 3, bytes: 200}
    - {at: 16, do: junk, for: 20, nodes: [2], rate: 2}
    - {at: 21, do: client}
    - {at: 94, do: load, for: 4, nodes: [4], rate: 20, bytes: 5000}
    - {at: 95, do: no-checkpoints, for: 20}
    - {at: 96, do: crash, for: 30, nodes: [4]}
    - {at: 97, do: lose-store, for: 1, nodes: [3]}
    - {at: 99, do: slow-indexer, for: 32, nodes: [0, 3]}
    - {at: 99, do: load, for: 32, nodes: [4], rate: 12, bytes: 500}
    - {at: 104, do: stalled-disk, for: 62, nodes: [0, 1, 2, 4], alone: true}
    - {at: 110, do: load, for: 4, nodes: [2, 3], rate: 20, bytes: 5000}
    - {at: 110, do: load, for: 3, nodes: [4], rate: 1, bytes: 1000000, namespaces: 4096}
    - {at: 112, do: crash, for: 8, nodes: [2, 3]}
    - {at: 112, do: restart, for: 58, nodes: [0, 1, 3, 4], alone: true}
    - {at: 122, do: archive}
    - {at: 129, do: restart, for: 1, nodes: [2]}
