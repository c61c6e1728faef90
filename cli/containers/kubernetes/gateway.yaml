# Generated from the chart by render.sh; see docs/operate/kubernetes.md. "kubectl delete -f" also deletes the volume, with its key.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: meshpay-gateway
  labels:
    app.kubernetes.io/name: meshpay-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: meshpay
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: meshpay-gateway}
  ingress:
    - ports:
        - {port: 7440, protocol: TCP}
    # Without a token, these ports answer only probes.
    - from:
        - podSelector: {}
      ports: [{port: 7502}, {port: 7500}, {port: 7501}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gateway
  labels: {app.kubernetes.io/part-of: meshpay}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise a pod that is not ready blocks every drain of its node.
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [gateway, gateway-guard]}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: meshpay-gateway-scripts
  labels:
    app.kubernetes.io/name: meshpay-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: meshpay
data:
  hold: |
    #!/tools/sh
    # Keeps the server from starting while its volume is empty or its pod is suspended.
    trap 'exit 1' TERM
    is_held() { [ ! -d "$SERVICE" ] || [ -e "/run/suspended/$(hostname)" ]; }
    is_held || exit 0
    echo "Waiting for \"kubectl meshpay move DIRECTORY $(hostname)\", or for \"resume\" if this pod is suspended."
    while is_held; do sleep 1; done
    sleep 3 # Lets the command that has filled the volume report its success.
  meshpay: |
    #!/tools/sh
    # Runs a command in the service's directory, with its passphrase.
    if [ -d "/var/lib/meshpay/$SERVICE" ]; then cd "/var/lib/meshpay/$SERVICE" || exit; fi
    if [ -e /run/secrets/authority-passphrase ]; then
      IFS= read -r MESHPAY_PASSPHRASE </run/secrets/authority-passphrase
      export MESHPAY_PASSPHRASE
    fi
    exec java @/opt/meshpay/image-command.jvmargs "$@"
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: meshpay-gateway
  labels:
    app.kubernetes.io/name: meshpay-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: meshpay
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOncePod] # No second pod can start with the same key.
  resources:
    requests: {storage: 5Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-gateway
  labels:
    app.kubernetes.io/name: meshpay-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: meshpay
    meshpay/scrape: "true"
spec:
  publishNotReadyAddresses: true # Peers must reach a member that is not ready, or none would ever be.
  selector: {"app.kubernetes.io/name":"meshpay-gateway"}
  ports:
    - {"name":"status","port":7502}
    - {"name":"tcp","port":7440,"protocol":"TCP","targetPort":7440}
    - {"name":"http","port":7500}
    - {"name":"api","port":7501}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-gateway-public
  labels:
    app.kubernetes.io/name: meshpay-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: meshpay
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # Keeps the clients' addresses, to which limits apply.
  publishNotReadyAddresses: true
  selector: {"app.kubernetes.io/name":"meshpay-gateway"}
  ports:
    - {"name":"tcp","port":7440,"protocol":"TCP","targetPort":7440}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshpay-gateway
  labels:
    app.kubernetes.io/name: meshpay-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: meshpay
spec:
  replicas: 1
  serviceName: meshpay-gateway
  podManagementPolicy: Parallel # No member is ready without the others.
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app.kubernetes.io/name: meshpay-gateway}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: meshpay-gateway
        app.kubernetes.io/component: gateway
        app.kubernetes.io/part-of: meshpay
      annotations: {kubectl.kubernetes.io/default-container: gateway}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10000
        runAsGroup: 10000
        fsGroup: 10000
        fsGroupChangePolicy: OnRootMismatch # Keeps the modes of private files.
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 30
      initContainers:
        - name: tools
          image: busybox:1.37-musl
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 32Mi}}
          command: [sh, -c, "cp /bin/busybox /scripts/* /tools && /tools/busybox --install -s /tools"]
          volumeMounts:
            - {name: tools, mountPath: /tools}
            - {name: scripts, mountPath: /scripts}
        # Offline commands run here, with the server's environment and volumes.
        - name: maintenance
          image: meshpay:1.3.0
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command: [hold]
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"500m","memory":"1Gi"}}
          env: &env
            - {name: MALLOC_ARENA_MAX, value: "2"}
            - {name: MESHPAY_GATEWAY_HTTP_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_GATEWAY_HTTP_PORT, value: "7500"}
            - {name: MESHPAY_GATEWAY_HTTP_TOKEN_FILE, value: "/run/secrets/gateway-token"}
            - {name: MESHPAY_GATEWAY_MESH_WITHDRAWALS, value: "0.0.0.0:7440"}
            - {name: MESHPAY_GATEWAY_PASSPHRASE_FILE, value: "/run/secrets/gateway-passphrase"}
            - {name: MESHPAY_GATEWAY_SCOPES_DESK, value: "/run/secrets/desk-token"}
            - {name: MESHPAY_GATEWAY_STATUS_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_GATEWAY_STATUS_PORT, value: "7502"}
            - {name: MESHPAY_GATEWAY_TLS_IDENTITY, value: "/run/secrets/gateway-identity.pem"}
            - {name: MESHPAY_LOG_FORMAT, value: "json"}
            - {name: PATH, value: "/tools:/opt/meshpay/runtime/bin"}
            - {name: SERVICE, value: "gateway"}
          volumeMounts: &mounts
            - {name: data, mountPath: /var/lib/meshpay}
            - {name: secrets, mountPath: /run/secrets, readOnly: true}
            - {name: suspended, mountPath: /run/suspended, readOnly: true}
            - {name: tools, mountPath: /tools, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: gateway
          image: meshpay:1.3.0
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command: [java, "@/opt/meshpay/image-gateway.jvmargs"]
          args: [gateway, run, --config, gateway/gateway.toml]
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"500m","memory":"1Gi"}}
          env: *env
          volumeMounts: *mounts
          ports:
            - {name: status, containerPort: 7502}
          startupProbe:
            httpGet: {path: /health, port: status}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /health, port: status}
            timeoutSeconds: 5
            failureThreshold: 6
          # Updates and drains go on when a pod is ready, so it must be in sync, and clients must have had time to reconnect.
          readinessProbe:
            httpGet: {path: "/ready", port: status}
            periodSeconds: 2
            timeoutSeconds: 5
            successThreshold: 3
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: meshpay-gateway}}
        - {name: tmp, emptyDir: {sizeLimit: 128Mi}}
        - {name: tools, emptyDir: {sizeLimit: 16Mi}}
        - {name: scripts, configMap: {name: meshpay-gateway-scripts, defaultMode: 365}} # 0555
        - {name: suspended, configMap: {name: meshpay-suspended, optional: true}}
        # Never the key: it would outlive a lost volume, and vote twice.
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources:
              - secret:
                  name: meshpay-gateway
                  items:
                    - {key: gateway-passphrase, path: gateway-passphrase}
                    - {key: gateway-token, path: gateway-token}
                    - {key: desk-token, path: desk-token}
                    - {key: gateway-identity.pem, path: gateway-identity.pem}
