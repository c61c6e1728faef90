# One authority. docs/operate/containers.md explains how to fill its volume and create its secrets.
#
# The volume holds the encrypted key with the data. Never put the key in a Secret: with an empty volume, it could vote twice.
# The claim is not a template, so a second replica gets no volume, and a deleted claim is not created again.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: meshpay-authority
spec:
  accessModes: [ReadWriteOncePod]
  resources:
    requests: {storage: 20Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshpay-authority
spec:
  replicas: 1
  serviceName: meshpay-authority
  podManagementPolicy: Parallel # Replaces a pod even if it is not ready.
  selector:
    matchLabels: {app.kubernetes.io/name: meshpay-authority}
  template:
    metadata:
      labels: {app.kubernetes.io/name: meshpay-authority, app.kubernetes.io/component: authority}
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
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/component: authority}
      containers:
        - name: authority
          image: meshpay:1.2.0
          command: [java, "@/opt/meshpay/image-small.jvmargs"]
          args: [authority, run, --config, authority/authority.toml, --passphrase-file, /run/secrets/authority-passphrase]
          env:
            - {name: MALLOC_ARENA_MAX, value: "2"}
            - {name: MESHPAY_LOG_FORMAT, value: "json"}
            - {name: MESHPAY_AUTHORITY_MESH_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_AUTHORITY_MESH_PORT, value: "7400"}
            - {name: MESHPAY_AUTHORITY_HTTP_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_AUTHORITY_HTTP_PORT, value: "7401"}
          ports:
            - {name: status, containerPort: 7401}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          startupProbe:
            httpGet: {path: /health, port: status}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
          livenessProbe:
            httpGet: {path: /health, port: status}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: status}
            timeoutSeconds: 5
          volumeMounts:
            - {name: data, mountPath: /var/lib/meshpay}
            - {name: secrets, mountPath: /run/secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: data
          persistentVolumeClaim: {claimName: meshpay-authority}
        - name: tmp
          emptyDir: {sizeLimit: 128Mi}
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources:
              - secret:
                  name: meshpay-authority
                  items:
                    - {key: authority-passphrase, path: authority-passphrase}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-authority-public
spec:
  type: LoadBalancer
  # GKE accepts TCP and UDP together only from 1.34.1-gke.2190000, and with this class ("Create a mixed-protocol load balancer"):
  # loadBalancerClass: networking.gke.io/l4-regional-external
  externalTrafficPolicy: Local # Keeps the clients' addresses, to which limits apply.
  publishNotReadyAddresses: true # Peers must reach a member that does not vote, as in a committee change.
  selector: {app.kubernetes.io/name: meshpay-authority}
  ports:
    - {name: tcp, port: 7400, targetPort: 7400, protocol: TCP}
    - {name: udp, port: 7400, targetPort: 7400, protocol: UDP}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-authority
spec:
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: meshpay-authority}
  ports:
    - {name: status, port: 7401}
---
# Only this namespace reaches the other ports. Add your Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: meshpay-authority
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: meshpay-authority}
  ingress:
    - ports:
        - {port: 7400, protocol: TCP}
        - {port: 7400, protocol: UDP}
    - from:
        - podSelector: {}
---
# One budget covers every authority in this namespace.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: authority
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise a lone pod that is not ready blocks every drain of its node.
  selector:
    matchLabels: {app.kubernetes.io/component: authority}
