# Runs an operator node with Prometheus and Grafana (http://127.0.0.1:3000). docs/operators/containers.md has the steps
# that create etc, keys and .env in this directory. Before you register a new key, create its slashing protection
# database. The command fails for a key that may have signed, even if the volume is empty.
#   docker compose run --rm operator operator init-vault
#   docker compose up -d
# Never scale this service or run another node with the same keystore, because the operator can then be slashed.
name: espresso
services:
  operator:
    image: ${ESPRESSO_IMAGE:-espresso}
    build:
      context: ../..
      dockerfile: packaging/docker/Dockerfile
      args: {VERSION: "${VERSION:-}"}
    env_file:
      - {path: .env, required: false} # Variables such as ESPRESSO_OPERATOR_L1_RPC override etc/operator.yaml.
    restart: unless-stopped # With on-failure, the node would stay down after a reboot.
    stop_grace_period: 1m
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits: {nofile: 65536}
    ports:
      - "9470:9470" # The p2p port for other operators.
      - "127.0.0.1:8770:8770" # The API and web page. Put a reverse proxy in front before you make it public.
    volumes:
      - state:/var/lib/espresso
      - ./etc:/etc/espresso:ro
    secrets: [bls.json, bls.password]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../../config-files/monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.1
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true" # Anyone who can reach the port can view the dashboards.
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/dashboard.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana/datasource.yml:/etc/grafana/provisioning/datasources/espresso.yml:ro
      - ./grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/espresso.yml:ro
      - ../../config-files/monitoring/dashboard.json:/dashboards/dashboard.json:ro
      - grafana:/var/lib/grafana

secrets:
  bls.json: {file: ./keys/bls.json}
  bls.password: {file: ./keys/bls.password}

volumes:
  state: # This holds the slashing protection database, which `docker compose down --volumes` deletes.
  prometheus:
  grafana:
