# An operator is offline in the fallback eras of several epoch roots.
seed: 1000000000007041
network: n=5,closed=2,epoch=24,protocol=5,skew=0,mbit=10,far=1
joiners: 1
pruned_l1: true
slow_history: false
checkpoint: 20
traffic: [ordinary, reserved]
operators:
    - {config: '{start_from: genesis, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: genesis, storage: {archive: true}}'}
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}', signer: true}
    - {config: '{start_from: checkpoint, storage: {archive: true}}'}
    - {config: '{start_from: genesis, storage: {archive: true, shares_only: false}, consensus: {no_vote_broadcast: true}}'}
events:
    - {at: 0, do: hubs-on}
    - {at: 4, do: rotate-key, for: 5, nodes: [3]}
    - {at: 10, do: flood, for: 20, rate: 250, bytes: 5000, namespaces: 1}
    - {at: 13, do: join, nodes: [0]}
    - {at: 32, do: bad-batches, for: 40, nodes: [2]}
    - {at: 32, do: load, for: 10, nodes: [2], rate: 3, bytes: 20000}
    - {at: 54, do: stalled-disk, for: 52, nodes: [0, 1, 4], alone: true}
    - {at: 57, do: full-disk, for: 179, nodes: [0]}
    - {at: 59, do: l1-no-finality, for: 168}
    - {at: 60, do: slow-indexer, for: 172, nodes: [1, 4]}
    - {at: 60, do: load, for: 40, nodes: [3], rate: 12, bytes: 500}
    - {at: 60, do: lose-store, for: 1, nodes: [4]}
    - {at: 61, do: offline, for: 43, nodes: [0, 1, 4], alone: true}
    - {at: 87, do: restart, for: 1, nodes: [0, 1, 3, 4]}
    - {at: 93, do: hubs-off}
    - {at: 116, do: full-node}
