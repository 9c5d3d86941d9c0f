# Free traffic saturates slow uplinks, also next to a reservation.
seed: 22
network: n=5,epoch=24,protocol=6,skew=-0.3,mbit=4,slow=0,far=1
joiners: 1
pruned_l1: true
slow_history: false
window: 120
da_draws: 3
checkpoint: 60
traffic: [ordinary, encrypted, reserved, blobs]
operators:
    - {config: '{start_from: genesis, storage: {archive: true, shares_only: false}}', relay: true}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, recent_payloads: 20s}, consensus: {no_vote_broadcast: true}}', relay: true}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, recent_payloads: 20s}, consensus: {no_vote_broadcast: true}}', relay: true}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, recent_payloads: 20s}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}', relay: true}
events:
    - {at: 2, do: join, nodes: [0]}
    - {at: 3, do: leave, nodes: [4]}
    - {at: 3, do: turn-off, nodes: [4]}
    - {at: 6, do: load, for: 50, nodes: [4], rate: 250, bytes: 2000, namespaces: 1}
    - {at: 8, do: bad-blobs, for: 20, nodes: [3]}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 2000, namespaces: 4096}
    - {at: 14, do: junk, for: 20, nodes: [2], rate: 2}
    - {at: 20, do: full-node}
    - {at: 45, do: load, for: 3, nodes: [1, 2], rate: 1, bytes: 1000000, namespaces: 1}
    - {at: 61, do: no-checkpoints, for: 15}
    - {at: 65, do: crash, for: 4, nodes: [2]}
    - {at: 67, do: full-disk, for: 25, nodes: [0, 3]}
