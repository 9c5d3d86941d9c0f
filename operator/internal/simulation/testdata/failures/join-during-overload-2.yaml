# Nodes join during an overload.
seed: 726258764969
network: n=4,epoch=24,protocol=6,skew=0,mbit=4,slow=1,far=0
joiners: 1
pruned_l1: true
slow_history: false
da_draws: 3
checkpoint: 20
traffic: [ordinary, encrypted, blobs]
operators:
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {recent_payloads: 20s}}'}
    - {config: '{start_from: checkpoint, storage: {recent_payloads: 20s}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: genesis, storage: {archive: true, recent_payloads: 20s}}'}
events:
    - {at: 10, do: join, nodes: [0]}
    - {at: 13, do: load, for: 50, nodes: [3], rate: 250, bytes: 2000, namespaces: 4096}
    - {at: 26, do: junk, for: 20, nodes: [2], rate: 2}
    - {at: 88, do: partition, for: 169, nodes: [3]}
    - {at: 93, do: no-checkpoints, for: 8}
    - {at: 257, do: lose-disk, for: 3, nodes: [2, 3], alone: true}
