# One node is offered as much as its uplink can send, and all nodes then get tiny fair submissions.
seed: 888817283505
network: n=5,epoch=24,protocol=5,skew=0,mbit=4,slow=1,far=1
pruned_l1: true
da_draws: 3
checkpoint: 5
traffic: [ordinary, paid, reserved]
operators:
  - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
  - {config: '{start_from: genesis, storage: {}}'}
  - {config: '{start_from: checkpoint, storage: {shares_only: false}}'}
  - {config: '{start_from: genesis, storage: {archive: true, recent_payloads: 20s},
      consensus: {no_vote_broadcast: true}}'}
  - {config: '{start_from: checkpoint, storage: {recent_payloads: 20s}}'}
events:
  - {at: 5, do: load, for: 50, nodes: [1], rate: 250, bytes: 2000, namespaces: 1}
  - {at: 10, do: flood, for: 10, rate: 100, bytes: 16, namespaces: 64, fair: true}
