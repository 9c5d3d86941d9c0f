# Free traffic saturates slow uplinks, also next to a reservation.
seed: 578949111863
network: n=4,epoch=16384,protocol=6,skew=1,mbit=4,slow=1,far=0
joiners: 0
pruned_l1: false
slow_history: false
checkpoint: 60
traffic: [ordinary, reserved, blobs]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}, consensus: {no_vote_broadcast: true}}', relay: true}
    - {config: '{start_from: genesis, storage: {}}', relay: true}
    - {config: '{start_from: genesis, storage: {shares_only: false}}', relay: true}
    - {config: '{start_from: genesis, storage: {}}', relay: true}
events:
    - {at: 2, do: full-node}
    - {at: 9, do: load, for: 50, nodes: [3], rate: 250, bytes: 2000, namespaces: 4096}
    - {at: 10, do: flood, for: 10, rate: 100, bytes: 16, namespaces: 4096, fair: true}
    - {at: 23, do: bad-blobs, for: 20, nodes: [3]}
    - {at: 73, do: load, for: 15, nodes: [0, 1, 2], rate: 1, bytes: 65536, namespaces: 4096}
    - {at: 77, do: load, for: 4, nodes: [0, 2, 3], rate: 20, bytes: 5000}
    - {at: 79, do: crash, for: 8, nodes: [0, 2, 3]}
    - {at: 81, do: partition, for: 3, nodes: [0, 1]}
    - {at: 82, do: slow-indexer, for: 31, nodes: [0, 3]}
    - {at: 82, do: l1-no-finality, for: 38}
    - {at: 89, do: l1-stall, for: 17}
    - {at: 95, do: crash, for: 101, nodes: [1, 3]}
    - {at: 101, do: restart, for: 1, nodes: [1, 3]}
    - {at: 108, do: lose-store, for: 1, nodes: [2]}
    - {at: 135, do: lower-retention, for: 60, nodes: [2, 3]}
