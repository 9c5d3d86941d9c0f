# Five of six operators leave, and the last one is then offered as much as its uplink can send. It waits for no vote,
# and must not outrun the nodes that follow it.
seed: 5
network: n=6,epoch=64,protocol=2,skew=0,mbit=4,slow=0,far=1
da_draws: 3
checkpoint: 5
traffic: [ordinary]
operators: [{config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}]
events:
  - {at: 2, do: leave, nodes: [1, 2, 3, 4, 5]}
  - {at: 2, do: load, for: 45, nodes: [0], rate: 10, bytes: 16, namespaces: 1}
  - {at: 50, do: load, for: 50, nodes: [0], rate: 250, bytes: 2000, namespaces: 1}
