# A signer: holds the BLS key and the record of what it signed, outside the operator's node. Start it with
#   espresso signer run --config signer.yaml
# Relative paths are relative to this file. No secret stands here; an unknown key is an error. docs/keys.md has the
# procedure.

# Addresses of the contracts, see deployments/: what the key signs for.
deployment: deployments/devnet.json

# The BLS keystore, and the file whose first line is its password. Without password_file the signer asks at its start.
keystore: keys/bls.json
password_file: keys/bls.password

# The sign-once record, written by `espresso keys new --vault`. It belongs to this process alone: never copy it, never
# restore it.
vault: vault

# Where the node connects. Mutual TLS 1.3; still, open the port to the node only.
listen: 127.0.0.1:9480

# Address that serves /healthz and /metrics over plain HTTP (docs/monitoring.md). Leave it empty to disable them.
health_listen: 127.0.0.1:9481

# Made by `espresso signer certs`: the signer's own pair, and the one certificate that may connect.
tls:
  certificate: certs/signer.crt
  key: certs/signer.key
  node_certificate: certs/node.crt

# After a lost record only: let the node say what a quorum of operators answered. Set it back afterwards.
comeback: false

# debug, info, warn or error.
log_level: info
