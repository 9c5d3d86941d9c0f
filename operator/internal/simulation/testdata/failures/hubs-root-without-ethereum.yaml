# Ethereum is unreachable at an epoch root.
seed: 1000000000007003
network: n=6,closed=2,epoch=24,protocol=5,skew=-0.3,mbit=50,far=0
joiners: 0
pruned_l1: false
slow_history: false
checkpoint: 20
traffic: [ordinary, blobs]
operators:
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}', signer: true}
    - {config: '{start_from: genesis, storage: {}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 17, do: bad-blobs, for: 20, nodes: [2]}
    - {at: 44, do: junk, for: 20, nodes: [4], rate: 8}
    - {at: 51, do: l1-unreachable, for: 173}
    - {at: 52, do: bad-batches, for: 40, nodes: [0]}
    - {at: 52, do: load, for: 10, nodes: [0], rate: 3, bytes: 200}
    - {at: 53, do: crash, for: 27, nodes: [5]}
    - {at: 54, do: hubs-off}
    - {at: 56, do: load, for: 15, nodes: [2, 3], rate: 20, bytes: 16, namespaces: 1}
    - {at: 57, do: slow-indexer, for: 24, nodes: [0]}
    - {at: 57, do: load, for: 24, nodes: [1], rate: 12, bytes: 500}
    - {at: 58, do: load, for: 4, nodes: [0, 1, 2, 3, 5], rate: 20, bytes: 5000}
    - {at: 60, do: crash, for: 18, nodes: [0, 1, 2, 3, 5]}
    - {at: 64, do: l1-no-finality, for: 168}
    - {at: 65, do: full-disk, for: 23, nodes: [2]}
    - {at: 79, do: restart, for: 1, nodes: [4]}
    - {at: 92, do: restart, for: 1, nodes: [2, 3, 4, 5]}
    - {at: 162, do: full-node}
