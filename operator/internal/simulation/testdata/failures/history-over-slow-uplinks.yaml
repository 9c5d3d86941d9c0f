# Clients download the history through slow uplinks.
seed: 904780753769
network: n=5,epoch=32,protocol=6,skew=0.3,mbit=4,slow=0,far=0
joiners: 3
pruned_l1: true
slow_history: false
da_draws: 3
checkpoint: 60
traffic: [ordinary, fair, reserved]
operators:
    - {config: '{start_from: checkpoint, storage: {archive: true, shares_only: false}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 46, recent_payloads: 20s}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 46, recent_payloads: 20s}}', signer: true}
    - {config: '{start_from: genesis, storage: {prune_blocks: true, retention_l1_blocks: 46, recent_payloads: 20s}, consensus: {no_vote_broadcast: true}}'}
    - {config: '{start_from: checkpoint, storage: {prune_blocks: true, retention_l1_blocks: 46, recent_payloads: 20s}}'}
events:
    - {at: 6, do: join, nodes: [0]}
    - {at: 8, do: join, nodes: [2]}
    - {at: 10, do: leave, nodes: [3]}
    - {at: 10, do: abandon, for: 5, nodes: [3]}
    - {at: 10, do: leave, nodes: [4]}
    - {at: 10, do: abandon, for: 1, nodes: [4]}
    - {at: 10, do: load, for: 50, nodes: [1, 3, 4], rate: 250, bytes: 2000, namespaces: 1}
    - {at: 10, do: flood, for: 10, rate: 100, bytes: 16, namespaces: 64, fair: true}
    - {at: 58, do: archive}
    - {at: 185, do: join, nodes: [1]}
    - {at: 217, do: restart, for: 1, nodes: [0]}
