# Generated from the chart by render.sh; see docs/operate/kubernetes.md. "kubectl delete -f" also deletes the volume, with its key.
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: meshpay-authority
  labels:
    app.kubernetes.io/name: meshpay-authority
    app.kubernetes.io/component: authority
    app.kubernetes.io/part-of: meshpay
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: meshpay-authority}
  ingress:
    - ports:
        - {port: 7400, protocol: TCP}
        - {port: 7400, protocol: UDP}
    # Without a token, these ports answer only probes.
    - from:
        - podSelector: {}
      ports: [{port: 7401}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: authority
  labels: {app.kubernetes.io/part-of: meshpay}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise a pod that is not ready blocks every drain of its node.
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/component, operator: In, values: [authority, authority-guard]}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: meshpay-authority-scripts
  labels:
    app.kubernetes.io/name: meshpay-authority
    app.kubernetes.io/component: authority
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
  name: meshpay-authority
  labels:
    app.kubernetes.io/name: meshpay-authority
    app.kubernetes.io/component: authority
    app.kubernetes.io/part-of: meshpay
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOncePod] # No second pod can start with the same key.
  resources:
    requests: {storage: 20Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-authority
  labels:
    app.kubernetes.io/name: meshpay-authority
    app.kubernetes.io/component: authority
    app.kubernetes.io/part-of: meshpay
    meshpay/scrape: "true"
spec:
  publishNotReadyAddresses: true # Peers must reach a member that is not ready, or none would ever be.
  selector: {"app.kubernetes.io/name":"meshpay-authority"}
  ports:
    - {"name":"status","port":7401}
    - {"name":"tcp","port":7400,"protocol":"TCP","targetPort":7400}
    - {"name":"udp","port":7400,"protocol":"UDP","targetPort":7400}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-authority-public
  labels:
    app.kubernetes.io/name: meshpay-authority
    app.kubernetes.io/component: authority
    app.kubernetes.io/part-of: meshpay
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # Keeps the clients' addresses, to which limits apply.
  publishNotReadyAddresses: true
  selector: {"app.kubernetes.io/name":"meshpay-authority"}
  ports:
    - {"name":"tcp","port":7400,"protocol":"TCP","targetPort":7400}
    - {"name":"udp","port":7400,"protocol":"UDP","targetPort":7400}
---
# A budget sees only pods, and the other members may run anywhere. This pod is not ready, and so uses up the budget, while the
# committee cannot spare the authority.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: meshpay-authority-guard
  labels:
    app.kubernetes.io/name: meshpay-authority-guard
    app.kubernetes.io/component: authority-guard
    app.kubernetes.io/part-of: meshpay
spec:
  strategy: {type: Recreate} # A second pod would enlarge the budget.
  selector:
    matchLabels: {app.kubernetes.io/name: meshpay-authority-guard}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: meshpay-authority-guard
        app.kubernetes.io/component: authority-guard
        app.kubernetes.io/part-of: meshpay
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
      containers:
        - name: guard
          image: busybox:1.37-musl
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 32Mi}}
          command: [sh, -c, "trap exit TERM; while :; do sleep 3600 & wait; done"]
          readinessProbe:
            exec: {command: [wget, -q, -O, /dev/null, "http://meshpay-authority:7401/ready?require=canStop"]}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 1
            successThreshold: 3
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshpay-authority
  labels:
    app.kubernetes.io/name: meshpay-authority
    app.kubernetes.io/component: authority
    app.kubernetes.io/part-of: meshpay
spec:
  replicas: 1
  serviceName: meshpay-authority
  podManagementPolicy: Parallel # No member is ready without the others.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: meshpay-authority}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: meshpay-authority
        app.kubernetes.io/component: authority
        app.kubernetes.io/part-of: meshpay
      annotations: {kubectl.kubernetes.io/default-container: authority}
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
      terminationGracePeriodSeconds: 120
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/component: authority}}}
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
            - {name: MESHPAY_AUTHORITY_HTTP_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_AUTHORITY_HTTP_PORT, value: "7401"}
            - {name: MESHPAY_AUTHORITY_MESH_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_AUTHORITY_MESH_PORT, value: "7400"}
            - {name: MESHPAY_LOG_FORMAT, value: "json"}
            - {name: PATH, value: "/tools:/opt/meshpay/runtime/bin"}
            - {name: SERVICE, value: "authority"}
          volumeMounts: &mounts
            - {name: data, mountPath: /var/lib/meshpay}
            - {name: secrets, mountPath: /run/secrets, readOnly: true}
            - {name: suspended, mountPath: /run/suspended, readOnly: true}
            - {name: tools, mountPath: /tools, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: authority
          image: meshpay:1.3.0
          securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command: [java, "@/opt/meshpay/image-small.jvmargs"]
          args: [authority, run, --config, authority/authority.toml, --passphrase-file, /run/secrets/authority-passphrase]
          resources: {"limits":{"memory":"1Gi"},"requests":{"cpu":"500m","memory":"1Gi"}}
          env: *env
          volumeMounts: *mounts
          ports:
            - {name: status, containerPort: 7401}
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
            httpGet: {path: "/ready?require=inSync", port: status}
            periodSeconds: 2
            timeoutSeconds: 5
            successThreshold: 3
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: meshpay-authority}}
        - {name: tmp, emptyDir: {sizeLimit: 128Mi}}
        - {name: tools, emptyDir: {sizeLimit: 16Mi}}
        - {name: scripts, configMap: {name: meshpay-authority-scripts, defaultMode: 365}} # 0555
        - {name: suspended, configMap: {name: meshpay-suspended, optional: true}}
        # Never the key: it would outlive a lost volume, and vote twice.
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources:
              - secret:
                  name: meshpay-authority
                  items:
                    - {key: authority-passphrase, path: authority-passphrase}
