# Free traffic saturates slow uplinks, also next to a reservation.
seed: 8
network: n=4,epoch=24,protocol=6,skew=0,mbit=4,slow=0,far=1
joiners: 3
pruned_l1: false
slow_history: false
window: 120
da_draws: 3
checkpoint: 60
traffic: [ordinary, encrypted, reserved, blobs]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}', signer: true}
    - {config: '{start_from: genesis, storage: {prune_blocks: false, recent_payloads: 20s}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: false}}'}
events:
    - {at: 1, do: join, nodes: [2]}
    - {at: 8, do: join, nodes: [0]}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 2000, namespaces: 4096}
    - {at: 17, do: leave, nodes: [3]}
    - {at: 17, do: turn-off, nodes: [3]}
    - {at: 43, do: archive}
    - {at: 63, do: junk, for: 20, nodes: [0], rate: 2}
    - {at: 76, do: bad-blobs, for: 20, nodes: [0]}
    - {at: 126, do: join, nodes: [1]}
    - {at: 128, do: partition, for: 9, nodes: [0, 2]}
    - {at: 129, do: no-checkpoints, for: 6}
    - {at: 138, do: l1-stall, for: 11}
    - {at: 143, do: restart, for: 1, nodes: [0, 3]}
