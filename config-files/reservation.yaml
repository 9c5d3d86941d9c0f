# A reserved rate for the command line (docs/rollups/reservations.md). Use it with
#   espresso client submit --reservation reservation.yaml --namespace 42 --text hello
# Relative paths are relative to this file. An unknown key is an error.

# The deployment file with the sequencer's contract addresses. See deployments/.
deployment: ../my-net/deployment.json

# The directory in which the payments are recorded. Only one process can use it at a time.
data_dir: client-data

# The rate to buy. The rollup node, the preconfer and the alt-DA server have the same section.
reservation:
  operators: [http://127.0.0.1:8770, http://127.0.0.1:8771] # The APIs of the operators to buy from.
  kb_per_second: 20 # The rate to hold at each of those operators.
  term: 10m # How far ahead the rate is paid, from 10s to 1h. It is renewed when half of that is left.
  keystore: keys/reservation.json # The keystore of the account that pays, and that signs the submissions.
  password_file: keys/reservation.password # The file with the keystore's password.
  max_price_per_mb_gwei: 1000 # The highest price to accept. `espresso client offers` shows the prices.
  limit_gwei: 100000000 # The most to ever pay all operators together. With 0, only free rates are used.
