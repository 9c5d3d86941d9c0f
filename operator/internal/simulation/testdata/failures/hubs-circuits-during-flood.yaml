# After hubs, the operators of a quorum need circuits during a flood.
seed: 1000000000007037
network: n=13,closed=3,epoch=32,protocol=5,skew=-1.5,mbit=10,far=1
joiners: 0
pruned_l1: true
slow_history: false
checkpoint: 20
traffic: [ordinary, reserved, encrypted]
operators:
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}, consensus: {no_vote_broadcast: true}}', signer: true}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}, consensus: {no_vote_broadcast: true}}', signer: true}
    - {config: '{start_from: genesis, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 5000, namespaces: 64}
    - {at: 15, do: junk, for: 20, nodes: [3], rate: 5}
    - {at: 18, do: crash-hubs, for: 100}
    - {at: 20, do: bad-batches, for: 40, nodes: [3, 7, 9]}
    - {at: 20, do: load, for: 10, nodes: [3, 7, 9], rate: 3, bytes: 20000}
    - {at: 44, do: load, for: 4, nodes: [0, 1, 2, 4, 5, 6, 7, 8, 9, 10, 11, 12], rate: 20, bytes: 5000}
    - {at: 46, do: crash, for: 11, nodes: [9]}
    - {at: 46, do: crash, for: 33, nodes: [0, 1, 2, 4, 5, 6, 7, 8, 9, 10, 11, 12]}
    - {at: 48, do: no-checkpoints, for: 45}
    - {at: 54, do: crash-hubs, for: 35}
    - {at: 54, do: l1-stall, for: 22}
    - {at: 61, do: hubs-off}
