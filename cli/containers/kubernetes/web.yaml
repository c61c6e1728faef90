# Generated from the chart by render.sh; see docs/operate/kubernetes.md. "kubectl delete -f" also deletes the volume, with its key.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: meshpay-web
  labels:
    app.kubernetes.io/name: meshpay-web
    app.kubernetes.io/component: web
    app.kubernetes.io/part-of: meshpay
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: meshpay-web}
  ingress:
    - ports:
        - {port: 7600, protocol: TCP}
    # Without a token, these ports answer only probes.
    - from:
        - podSelector: {}
      ports: [{port: 7601}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
  labels: {app.kubernetes.io/part-of: meshpay}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise a pod that is not ready blocks every drain of its node.
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [web, web-guard]}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: meshpay-web-scripts
  labels:
    app.kubernetes.io/name: meshpay-web
    app.kubernetes.io/component: web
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
  name: meshpay-web
  labels:
    app.kubernetes.io/name: meshpay-web
    app.kubernetes.io/component: web
    app.kubernetes.io/part-of: meshpay
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOncePod] # No second pod can start with the same key.
  resources:
    requests: {storage: 1Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-web
  labels:
    app.kubernetes.io/name: meshpay-web
    app.kubernetes.io/component: web
    app.kubernetes.io/part-of: meshpay
    meshpay/scrape: "true"
spec:
  publishNotReadyAddresses: true # Peers must reach a member that is not ready, or none would ever be.
  selector: {"app.kubernetes.io/name":"meshpay-web"}
  ports:
    - {"name":"status","port":7601}
    - {"name":"pages","port":7600}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-web-public
  labels:
    app.kubernetes.io/name: meshpay-web
    app.kubernetes.io/component: web
    app.kubernetes.io/part-of: meshpay
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # Keeps the clients' addresses, to which limits apply.
  publishNotReadyAddresses: true
  selector: {"app.kubernetes.io/name":"meshpay-web"}
  ports:
    - {"name":"https","port":443,"protocol":"TCP","targetPort":7600}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshpay-web
  labels:
    app.kubernetes.io/name: meshpay-web
    app.kubernetes.io/component: web
    app.kubernetes.io/part-of: meshpay
spec:
  replicas: 1
  serviceName: meshpay-web
  podManagementPolicy: Parallel # No member is ready without the others.
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app.kubernetes.io/name: meshpay-web}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: meshpay-web
        app.kubernetes.io/component: web
        app.kubernetes.io/part-of: meshpay
      annotations: {kubectl.kubernetes.io/default-container: web}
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
            - {name: MESHPAY_LOG_FORMAT, value: "json"}
            - {name: MESHPAY_WEB_DESK_CERTIFICATE, value: "/run/secrets/gateway-certificate.pem"}
            - {name: MESHPAY_WEB_DESK_GATEWAY, value: "https://meshpay-gateway:7501"}
            - {name: MESHPAY_WEB_DESK_TOKEN_FILE, value: "/run/secrets/desk-token"}
            - {name: MESHPAY_WEB_HTTP_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_WEB_HTTP_PORT, value: "7600"}
            - {name: MESHPAY_WEB_STATUS_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_WEB_STATUS_PORT, value: "7601"}
            - {name: MESHPAY_WEB_TLS_CERTIFICATE, value: "/run/secrets/tls.crt"}
            - {name: MESHPAY_WEB_TLS_KEY, value: "/run/secrets/tls.key"}
            - {name: PATH, value: "/tools:/opt/meshpay/runtime/bin"}
            - {name: SERVICE, value: "web"}
          volumeMounts: &mounts
            - {name: data, mountPath: /var/lib/meshpay}
            - {name: secrets, mountPath: /run/secrets, readOnly: true}
            - {name: suspended, mountPath: /run/suspended, readOnly: true}
            - {name: tools, mountPath: /tools, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: web
          image: meshpay:1.3.0
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command: [java, "@/opt/meshpay/image-web.jvmargs"]
          args: [web, run, --config, web/web.toml]
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"500m","memory":"1Gi"}}
          env: *env
          volumeMounts: *mounts
          ports:
            - {name: status, containerPort: 7601}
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
        - {name: data, persistentVolumeClaim: {claimName: meshpay-web}}
        - {name: tmp, emptyDir: {sizeLimit: 128Mi}}
        - {name: tools, emptyDir: {sizeLimit: 16Mi}}
        - {name: scripts, configMap: {name: meshpay-web-scripts, defaultMode: 365}} # 0555
        - {name: suspended, configMap: {name: meshpay-suspended, optional: true}}
        # Never the key: it would outlive a lost volume, and vote twice.
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources:
              - secret:
                  name: meshpay-web
                  items:
                    - {key: gateway-certificate.pem, path: gateway-certificate.pem}
                    - {key: desk-token, path: desk-token}
              - secret:
                  name: meshpay-web-tls
                  items:
                    - {key: tls.crt, path: tls.crt}
                    - {key: tls.key, path: tls.key}
