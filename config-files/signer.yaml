# Configuration of a remote signer, which holds the BLS key and its slashing protection database outside the operator's
# node (docs/operators/keys.md). Start it with:
#   espresso signer run --config signer.yaml
# Relative paths are resolved from this file's directory. The file contains no secrets. An unknown key is an error.

# The deployment file of the network that the key signs for. See deployments/.
deployment: deployments/devnet.json

# The BLS keystore, in EIP-2335 format.
keystore: keys/bls.json

# The file whose first line is the keystore's password. If this key is omitted, the signer prompts for the password at
# startup.
password_file: keys/bls.password

# The directory of the slashing protection database, which `espresso keys new --vault` creates. Only this process may
# use it. Never restore it from a backup, and only copy it in a move (docs/operators/keys.md).
vault: vault

# The address to which the node connects. The connection uses mutual TLS 1.3, but you should still open the port to the
# node only.
listen: 127.0.0.1:9480

# Address that serves /healthz and /metrics over plain HTTP (docs/running/monitoring.md).
# Leave it empty to disable them.
health_listen: 127.0.0.1:9481

# The TLS files, which `espresso signer certs` generates.
tls:
  # The signer's certificate.
  certificate: certs/signer.crt
  # The private key of the signer's certificate.
  key: certs/signer.key
  # The certificate of the only node that may connect.
  node_certificate: certs/node.crt

# Set this only after the safety record was lost. The signer then recovers by trusting the node's report of a quorum of
# operators. Set it back to false afterward. If an attacker has had control of the node, replace the key instead.
comeback: false

# The log level: debug, info, warn or error.
log_level: info
