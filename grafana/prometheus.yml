# Scrapes the authorities in targets/, the gateways in gateway-targets/, the web nodes in web-targets/ and the load
# generators in load-targets/, and evaluates the rules in rules/. Load generators have no alerts.
#
# All rules and dashboards identify a target by two labels from its target file: `committee`, a name that you choose, and
# `authority` (or `gateway` or `web`), its name. meshpay_authority_info shows which authority actually
# responded; its own `committee` label, the committee ID, is renamed to exported_committee.
#
# Keep native histograms disabled: with them Prometheus drops the classic buckets, which the rules read.
global:
  scrape_interval: 5s
  evaluation_interval: 15s

rule_files:
  - rules/recording.yml
  - rules/alerts.yml

scrape_configs:
  - job_name: meshpay-authority
    # Beyond loopback, each job needs the token from "meshpay mesh key token mesh.key".
    # authorization: {credentials_file: status-token}
    # For status ports with TLS. These settings apply to all targets of the job.
    # scheme: https
    # tls_config: {ca_file: status-ca.pem}
    file_sd_configs:
      - files:
          - targets/*.yml
  - job_name: meshpay-gateway
    # authorization: {credentials_file: status-token}
    file_sd_configs:
      - files:
          - gateway-targets/*.yml
  - job_name: meshpay-web
    # authorization: {credentials_file: status-token}
    file_sd_configs:
      - files:
          - web-targets/*.yml
  # Available only while meshpay bench --metrics-port runs.
  - job_name: meshpay-load
    file_sd_configs:
      - files:
          - load-targets/*.yml

# To receive notifications, configure an Alertmanager:
# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["127.0.0.1:9093"]
