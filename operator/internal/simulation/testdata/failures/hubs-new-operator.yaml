# A new operator becomes a hub before it has fetched the previous epoch.
seed: 1000000000001010
network: n=5,closed=2,epoch=32,protocol=5,skew=-0.3,mbit=10,far=0
joiners: 2
pruned_l1: true
slow_history: false
checkpoint: 60
traffic: [ordinary, reserved]
operators:
    - {config: '{start_from: genesis, storage: {shares_only: false}}', signer: true}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}', signer: true}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 8, do: join, nodes: [0]}
    - {at: 9, do: full-node}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 5000, namespaces: 1}
    - {at: 67, do: no-checkpoints, for: 20}
    - {at: 67, do: offline, for: 20, nodes: [0], alone: true}
    - {at: 73, do: join, nodes: [1]}
    - {at: 73, do: crash, for: 160, nodes: [0]}
    - {at: 78, do: offline, for: 46, nodes: [0, 2, 4], alone: true}
    - {at: 78, do: lose-store, for: 1, nodes: [2]}
    - {at: 81, do: crash, for: 164, nodes: [2]}
    - {at: 236, do: client}
