# Two leaves of one group have two thirds of the stake, so their shares are twice as large as the payload.
seed: 1
network: n=12,closed=2,epoch=32,protocol=5,skew=-1.5,mbit=10
checkpoint: 20
traffic: [ordinary, reserved]
operators: [{config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'},
  {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}]
events:
  - {at: 0, do: hubs-on}
  - {at: 10, do: flood, for: 20, rate: 250, bytes: 5000, namespaces: 4096}
  - {at: 10, do: load, for: 1, nodes: [3], rate: 1, bytes: 1000000, namespaces: 1}
