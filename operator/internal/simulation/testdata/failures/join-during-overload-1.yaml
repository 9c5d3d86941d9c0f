# Nodes join during an overload.
seed: 454339436066
network: n=7,epoch=64,protocol=2,skew=-0.3,mbit=4,slow=0,far=1
joiners: 6
pruned_l1: false
slow_history: false
da_draws: 3
checkpoint: 5
traffic: [ordinary, encrypted, reserved]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 53}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, retention_l1_blocks: 53, recent_payloads: 20s}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, retention_l1_blocks: 53, recent_payloads: 20s}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: true, retention_l1_blocks: 53, recent_payloads: 20s}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, retention_l1_blocks: 53, recent_payloads: 20s}}'}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, retention_l1_blocks: 53, recent_payloads: 20s}}'}
events:
    - {at: 2, do: join, nodes: [0]}
    - {at: 7, do: join, nodes: [3]}
    - {at: 7, do: join, nodes: [5]}
    - {at: 8, do: load, for: 50, nodes: [0, 2, 3, 6], rate: 250, bytes: 2000, namespaces: 1}
    - {at: 9, do: join, nodes: [2]}
    - {at: 9, do: join, nodes: [4]}
    - {at: 10, do: leave, nodes: [6]}
    - {at: 10, do: abandon, for: 60, nodes: [6]}
    - {at: 30, do: upgrade}
    - {at: 208, do: full-node}
    - {at: 262, do: junk, for: 20, nodes: [2], rate: 2}
    - {at: 316, do: join, nodes: [1]}
    - {at: 316, do: slow-indexer, for: 11, nodes: [0, 4]}
    - {at: 316, do: load, for: 11, nodes: [6], rate: 12, bytes: 500}
    - {at: 316, do: flood, for: 20, rate: 250, bytes: 2000, namespaces: 1}
    - {at: 320, do: partition, for: 42, nodes: [2, 3]}
    - {at: 321, do: move, for: 2, nodes: [4, 5]}
    - {at: 322, do: load, for: 40, nodes: [0, 3], rate: 20, bytes: 200, namespaces: 8}
    - {at: 325, do: l1-unreachable, for: 27}
    - {at: 327, do: l1-no-finality, for: 16}
    - {at: 357, do: restart, for: 1, nodes: [1, 5, 6]}
