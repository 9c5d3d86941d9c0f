# Ethereum fails before the members have read a new operator's registration.
seed: 266583823573
network: n=4,epoch=64,protocol=6,skew=0,mbit=4,slow=0,far=0
joiners: 3
pruned_l1: true
slow_history: false
checkpoint: 5
traffic: [ordinary, blobs]
operators:
    - {config: '{start_from: genesis, storage: {shares_only: false}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: genesis, storage: {}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: genesis, storage: {shares_only: false}}', signer: true}
    - {config: '{start_from: checkpoint, storage: {}, consensus: {no_vote_broadcast: true}}'}
events:
    - {at: 4, do: join, nodes: [2]}
    - {at: 5, do: load, for: 50, nodes: [0, 1], rate: 250, bytes: 2000, namespaces: 1}
    - {at: 6, do: join, nodes: [0]}
    - {at: 12, do: leave, nodes: [3]}
    - {at: 232, do: junk, for: 20, nodes: [2], rate: 2}
    - {at: 287, do: join, nodes: [1]}
    - {at: 293, do: stalled-disk, for: 76, nodes: [0]}
    - {at: 304, do: l1-unreachable, for: 165}
    - {at: 332, do: restart, for: 1, nodes: [0, 2]}
