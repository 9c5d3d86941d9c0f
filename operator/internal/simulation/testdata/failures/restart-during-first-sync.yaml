# A node restarts with batches during its first sync.
seed: 454339436072
network: n=5,epoch=16384,protocol=2,skew=-0.3,mbit=50,slow=0,far=0
joiners: 0
pruned_l1: false
slow_history: true
checkpoint: 20
traffic: [ordinary]
operators:
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}', signer: true}
events:
    - {at: 141, do: full-node}
    - {at: 153, do: junk, for: 20, nodes: [0], rate: 8}
    - {at: 263, do: lose-store, for: 1, nodes: [4]}
    - {at: 265, do: load, for: 15, nodes: [1, 3, 4], rate: 1, bytes: 65536, namespaces: 1}
    - {at: 271, do: restart, for: 94, nodes: [0, 1, 2, 4]}
