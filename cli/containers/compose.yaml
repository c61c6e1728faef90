# An authority, a gateway and a web node. Start only those that you host: docker compose up --detach authority
# docs/operate/containers.md explains the directories and secrets that go beside this file.
# The project is named after this directory. A second one on the same host also needs other ports, from a file .env.

x-service: &service
  image: localhost/meshpay:1.3.0
  pull_policy: never # Load it with "docker load".
  user: "10000:10000"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: ["/tmp:exec,size=128m,mode=1777"] # Native libraries are loaded from here.
  mem_limit: 1g
  restart: unless-stopped
  stop_grace_period: 2m

x-environment: &environment
  MALLOC_ARENA_MAX: "2"
  MESHPAY_LOG_FORMAT: json

x-volume: &volume
  type: bind
  target: /var/lib/meshpay
  bind: {create_host_path: false}

# A directory, because Compose binds each of its own "secrets" as a single file, which never shows a replacement.
x-secrets: &secrets
  type: bind
  target: /run/secrets
  read_only: true
  bind: {create_host_path: false}

x-healthcheck: &healthcheck
  interval: 30s
  timeout: 15s
  start_period: 2m

services:
  authority:
    <<: *service
    entrypoint: [java, "@/opt/meshpay/image-small.jvmargs"]
    command: [authority, run, --config, authority.toml, --passphrase-file, /run/secrets/authority-passphrase]
    environment:
      <<: *environment
      MESHPAY_AUTHORITY_MESH_HOST: 0.0.0.0
      MESHPAY_AUTHORITY_MESH_PORT: "7400"
      MESHPAY_AUTHORITY_HTTP_HOST: 0.0.0.0
      MESHPAY_AUTHORITY_HTTP_PORT: "7401"
    # The encrypted key stays with the data, and is never a secret: with an empty volume, it could vote twice.
    volumes:
      - {<<: *volume, source: ./authority}
      - {<<: *secrets, source: ./secrets/authority}
    ports: ["${AUTHORITY_PORT:-7400}:7400/tcp", "${AUTHORITY_PORT:-7400}:7400/udp", "127.0.0.1:${AUTHORITY_STATUS_PORT:-7401}:7401"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, java, "@/opt/meshpay/image-probe.jvmargs", "http://127.0.0.1:7401/ready"]

  gateway:
    <<: *service
    entrypoint: [java, "@/opt/meshpay/image-gateway.jvmargs"]
    command: [gateway, run, --config, gateway.toml]
    environment:
      <<: *environment
      MESHPAY_GATEWAY_PASSPHRASE_FILE: /run/secrets/gateway-passphrase
      MESHPAY_GATEWAY_HTTP_HOST: 0.0.0.0
      MESHPAY_GATEWAY_HTTP_PORT: "7500"
      MESHPAY_GATEWAY_HTTP_TOKEN_FILE: /run/secrets/gateway-token
      MESHPAY_GATEWAY_SCOPES_DESK: /run/secrets/desk-token
      MESHPAY_GATEWAY_TLS_IDENTITY: /run/secrets/gateway-identity.pem
      MESHPAY_GATEWAY_MESH_WITHDRAWALS: 0.0.0.0:7440
    volumes:
      - {<<: *volume, source: ./gateway}
      - {<<: *secrets, source: ./secrets/gateway}
    ports: ["${GATEWAY_PORT:-7440}:7440", "127.0.0.1:${GATEWAY_STATUS_PORT:-7500}:7500"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, java, "@/opt/meshpay/image-probe.jvmargs", "http://127.0.0.1:7500/ready"]

  web:
    <<: *service
    entrypoint: [java, "@/opt/meshpay/image-web.jvmargs"]
    command: [web, run, --config, web.toml]
    environment:
      <<: *environment
      MESHPAY_WEB_HTTP_HOST: 0.0.0.0
      MESHPAY_WEB_HTTP_PORT: "7600"
      MESHPAY_WEB_STATUS_HOST: 0.0.0.0
      MESHPAY_WEB_STATUS_PORT: "7601"
      MESHPAY_WEB_TLS_CERTIFICATE: /run/secrets/tls.crt
      MESHPAY_WEB_TLS_KEY: /run/secrets/tls.key
      MESHPAY_WEB_DESK_CERTIFICATE: /run/secrets/gateway-certificate.pem
      MESHPAY_WEB_DESK_GATEWAY: https://gateway:7501
      MESHPAY_WEB_DESK_TOKEN_FILE: /run/secrets/desk-token
    volumes:
      - {<<: *volume, source: ./web}
      - {<<: *secrets, source: ./secrets/web}
    ports: ["${WEB_PORT:-443}:7600", "127.0.0.1:${WEB_STATUS_PORT:-7601}:7601"]
    healthcheck:
      <<: *healthcheck
      test: [CMD, java, "@/opt/meshpay/image-probe.jvmargs", "http://127.0.0.1:7601/ready"]
