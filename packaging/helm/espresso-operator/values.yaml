# The chart always runs exactly one node, because a key that signs on two machines can be slashed. The StatefulSet only
# starts a new pod after the old one has terminated, and only one pod at a time can mount its volume. Never install this
# chart twice with the same secret, and never delete a pod with --force while its machine may still be running.

# `make image` builds espresso:APPVERSION. A chart from the release workflow names the published image instead.
image:
  repository: espresso
  tag: "" # The default is the chart's appVersion.
  pullPolicy: IfNotPresent

# The name of a Secret with the keystore (bls.json, from `espresso keys new`) and its password (bls.password):
#   kubectl create secret generic espresso-keys --from-file=keys/bls.json --from-file=keys/bls.password
keys:
  secret: espresso-keys
  # Set this for a new key, and install the chart before you register the key. An init container then creates the key's
  # slashing protection database, without which the node does not vote. It never creates one for a key that may have
  # signed, even if the volume is empty. Turn it off after the first start, because a pod that has lost its volume would
  # otherwise not start (docs/operators/containers.md).
  initVault: false

# The contracts' addresses: --set-file deployment=config-files/deployments/CHAIN.json
deployment: ""

# The first stake table, which the node needs if its Ethereum endpoints have pruned old logs (docs/running/ethereum.md):
#   --set-file genesis=CHAIN.genesis.json
genesis: ""

# Any other keys of config-files/operator.yaml. l1_rpc is required, here or in env. If an endpoint's URL contains an API
# key, treat the resulting ConfigMap as a secret. api.eigen_services is object, except in a release that already exists
# without that key.
#
# For a new release, also pass --set config.storage.shares_only=true, which the sample configuration has. It is not a
# default of the chart, because `helm upgrade` would then delete the payloads of existing nodes.
config:
  name: operator
  l1_rpc: []

# Environment variables, which override config (docs/running/flags.md). For example:
#   - name: ESPRESSO_OPERATOR_L1_RPC
#     valueFrom: {secretKeyRef: {name: ethereum, key: urls}}
env: []

# The Service through which other operators reach the node. Register its address with `espresso operator register
# --socket`.
p2p:
  type: LoadBalancer
  port: 9470
  annotations: {}

# The volume for the slashing protection database, the evidence and the chain. The claim is retained after the Helm
# release is removed. Deleting it destroys the safety record.
storage:
  size: 200Gi
  className: ""
  accessMode: ReadWriteOncePod

# The number of pods that can be evicted at once. With 0, `kubectl drain` waits until you delete the pod yourself. With
# 1, the node is offline and misses votes while its volume moves.
podDisruptionBudget:
  maxUnavailable: 0

resources:
  requests: {cpu: "1", memory: 1Gi}
  limits: {memory: 4Gi}

# For the Prometheus operator.
serviceMonitor: false

nodeSelector: {}
tolerations: []
affinity: {}
