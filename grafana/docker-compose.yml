# Runs Prometheus on http://127.0.0.1:9090 and Grafana on http://127.0.0.1:3000 for a committee on this machine:
#   docker compose up
# Runs only Grafana, for a Prometheus that is running already, such as that of meshpay monitor:
#   PROMETHEUS_URL=http://127.0.0.1:9090 GRAFANA_PORT=3000 docker compose up grafana
# Both use the host network, because authorities serve metrics only on the loopback address. This works on Linux; Docker
# Desktop needs "host networking" enabled. Anyone who can reach Grafana has read-only access.
services:
  prometheus:
    image: prom/prometheus:v3.13.1
    restart: unless-stopped
    network_mode: host
    command:
      - --config.file=/etc/meshpay/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=30d
      - --web.listen-address=127.0.0.1:9090
    volumes:
      - .:/etc/meshpay:ro
      - prometheus:/prometheus
  grafana:
    image: grafana/grafana:13.2.3
    restart: unless-stopped
    network_mode: host
    environment:
      GF_SERVER_HTTP_ADDR: 127.0.0.1
      GF_SERVER_HTTP_PORT: ${GRAFANA_PORT:-3000}
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      # No administrator is created, and both the login form and basic authentication are disabled.
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
      GF_PATHS_PROVISIONING: /etc/meshpay/provisioning
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/meshpay/dashboards/committee.json
      PROMETHEUS_URL: ${PROMETHEUS_URL:-http://127.0.0.1:9090}
      MESHPAY_DASHBOARDS: /etc/meshpay/dashboards
    volumes:
      - .:/etc/meshpay:ro
      - grafana:/var/lib/grafana
volumes:
  prometheus:
  grafana:
