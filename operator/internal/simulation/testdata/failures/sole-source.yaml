# An operator that is a quorum alone is the only source for three other nodes.
seed: 266583823556
network: n=5,epoch=24,protocol=6,skew=1,mbit=4,slow=1,far=1
joiners: 3
pruned_l1: true
slow_history: false
da_draws: 3
checkpoint: 20
traffic: [ordinary, encrypted, reserved, blobs]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {recent_payloads: 20s}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: genesis, storage: {recent_payloads: 20s}}'}
    - {config: '{start_from: genesis, storage: {recent_payloads: 20s}}'}
    - {config: '{start_from: checkpoint, storage: {recent_payloads: 20s}, consensus: {no_vote_broadcast: true}}'}
events:
    - {at: 4, do: join, nodes: [0]}
    - {at: 5, do: join, nodes: [2]}
    - {at: 11, do: leave, nodes: [4]}
    - {at: 13, do: load, for: 50, nodes: [0, 2, 3, 4], rate: 250, bytes: 2000, namespaces: 4096}
    - {at: 16, do: leave, nodes: [3]}
    - {at: 20, do: junk, for: 20, nodes: [0], rate: 2}
    - {at: 155, do: bad-blobs, for: 20, nodes: [0]}
    - {at: 174, do: load, for: 5, nodes: [0, 2], rate: 20, bytes: 16, namespaces: 8}
    - {at: 175, do: full-node}
    - {at: 181, do: join, nodes: [1]}
    - {at: 181, do: flood, for: 20, rate: 250, bytes: 2000, namespaces: 4096}
    - {at: 191, do: restart, for: 1, nodes: [0, 4]}
    - {at: 216, do: move, for: 1, nodes: [2]}
