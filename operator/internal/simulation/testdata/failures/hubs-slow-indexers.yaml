# The indexers of two hubs are several epochs behind.
seed: 1000000000003502
network: n=10,closed=1,epoch=32,protocol=5,skew=-0.3,mbit=50,far=0
joiners: 0
pruned_l1: true
slow_history: false
checkpoint: 60
traffic: [ordinary, reserved]
operators:
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}', signer: true}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 16, namespaces: 1}
    - {at: 78, do: load, for: 4, nodes: [1], rate: 20, bytes: 5000}
    - {at: 80, do: crash, for: 5, nodes: [1]}
    - {at: 81, do: crash, for: 168, nodes: [6, 8]}
    - {at: 86, do: slow-indexer, for: 164, nodes: [4, 7]}
    - {at: 86, do: load, for: 40, nodes: [2], rate: 12, bytes: 500}
    - {at: 87, do: load, for: 5, nodes: [1], rate: 10, bytes: 200, namespaces: 1}
    - {at: 119, do: lose-store, for: 1, nodes: [2]}
    - {at: 128, do: client}
