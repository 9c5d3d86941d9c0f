# A flood keeps the transactions of expired batches at a former hub.
seed: 1000000000003509
network: n=10,closed=0,epoch=24,protocol=5,skew=0,mbit=10,far=0
joiners: 0
pruned_l1: true
slow_history: false
checkpoint: 60
traffic: [ordinary, reserved]
operators:
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 5000, namespaces: 64}
    - {at: 48, do: junk, for: 20, nodes: [6], rate: 5}
    - {at: 54, do: load, for: 5, nodes: [3, 6], rate: 1, bytes: 65536, namespaces: 1}
    - {at: 66, do: partition, for: 16, nodes: [2, 5, 8]}
    - {at: 68, do: crash, for: 6, nodes: [0, 2, 3, 4, 5, 6, 7, 8, 9]}
    - {at: 71, do: no-checkpoints, for: 45}
    - {at: 96, do: hubs-off}
