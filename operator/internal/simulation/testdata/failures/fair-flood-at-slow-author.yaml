# The flood is longer than any that the generator creates, and one overloaded node is slower than the others.
seed: 1
network: n=7,epoch=24,protocol=5,mbit=4,slow=1,slowmbit=3.2
checkpoint: 5
traffic: [ordinary, fair, encrypted, reserved]
operators: [{config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'}, {config: '{}'},
  {config: '{}'}]
events:
  - {at: 5, do: load, for: 80, nodes: [1, 2, 6], rate: 250, bytes: 2000, namespaces: 1}
  - {at: 10, do: flood, for: 40, rate: 200, bytes: 16, namespaces: 64, fair: true}
