# Controls the services that docs/admin/launch.md has started in this shell, as a supervisor would.

api() { echo "http://127.0.0.1:$((API_PORT + $1))"; }

# stop NAME... ends services with SIGTERM.
stop() {
  local name pid
  for name; do
    pid=$(pgrep -P $$ -f "run --config $name")
    kill "$pid"
    wait "$pid"
  done
}

# start NAME... starts services with their existing configuration files.
start() {
  local name
  for name; do
    case $name in
      operator*) espresso operator run --config "$name/operator.yaml" >> "$name.log" 2>&1 & ;;
      aggregator) espresso aggregator run --config aggregator.yaml >> aggregator.log 2>&1 & ;;
      slasher) espresso slasher run --config slasher.yaml --broadcast >> slasher.log 2>&1 & ;;
    esac
  done
}

# healthy N... waits until these operators vote.
healthy() {
  local i
  for i; do
    until espresso health --url "$(api "$i")/healthz" > /dev/null 2>&1; do sleep 1; done
  done
}

# finalize N LEVEL TEXT submits a transaction to an operator, and waits until it is final at that level.
finalize() {
  local tx
  tx=$(espresso client submit --url "$(api "$1")" --namespace 42 --text "$3")
  espresso client final --tx "$tx" --by "$2" --url "$(api "$1")" "${chain[@]}"
}
