# A node restarts without the files of payloads that still need a soundness certificate.
seed: 1000000700008
network: n=6,closed=2,epoch=24,protocol=6,skew=0.7,mbit=10,far=0,cpu=1,sync=10
joiners: 0
pruned_l1: false
slow_history: false
beacon: 9
checkpoint: 5
traffic: [ordinary, blobs]
operators:
    - {config: '{}'}
    - {config: '{}'}
    - {config: '{storage: {shares_only: false}}'}
    - {config: '{}'}
    - {config: '{}'}
    - {config: '{start_from: genesis}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 14, do: damage, for: 1, nodes: [2], crashes: [repair]}
    - {at: 53, do: full-node}
    - {at: 65, do: overload, for: 25, nodes: [0], hardware: sync=700}
    - {at: 69, do: load, for: 2, nodes: [2], rate: 10, bytes: 5000}
    - {at: 70, do: crash, for: 6, nodes: [2]}
    - {at: 101, do: restart, for: 3, nodes: [0, 1, 2, 3, 4, 5]}
    - {at: 101, do: restart, for: 19, nodes: [3]}
    - {at: 120, do: lose-disk, for: 1, nodes: [3], crashes: [sync, blob-repair], alone: true}
