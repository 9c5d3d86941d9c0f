# Most hubs of a new epoch are on the other side of a partition.
seed: 1000000000000014
network: n=13,closed=3,epoch=32,protocol=5,skew=-1.5,mbit=50,far=0
joiners: 0
pruned_l1: true
slow_history: false
checkpoint: 20
traffic: [ordinary]
operators:
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}', signer: true}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {shares_only: false}, consensus: {no_vote_broadcast: true}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 6, do: bad-batches, for: 40, nodes: [8, 9]}
    - {at: 6, do: load, for: 10, nodes: [8, 9], rate: 3, bytes: 20000}
    - {at: 41, do: crash-hubs, for: 20}
    - {at: 63, do: load, for: 3, nodes: [1, 2, 8], rate: 1, bytes: 1000000, namespaces: 8}
    - {at: 69, do: move, for: 8, nodes: [1]}
    - {at: 71, do: partition, for: 165, nodes: [0, 1, 3, 11, 12]}
    - {at: 76, do: crash, for: 75, nodes: [4]}
    - {at: 78, do: l1-no-finality, for: 5}
    - {at: 80, do: restart, for: 1, nodes: [0, 1, 4, 6, 7, 10, 12]}
    - {at: 236, do: censor, nodes: [12], alone: true}
