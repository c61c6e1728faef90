# One gateway. docs/operate/containers.md explains how to fill its volume and create its secrets.
#
# The volume holds the encrypted wallet with the ledger.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: meshpay-gateway
spec:
  accessModes: [ReadWriteOncePod]
  resources:
    requests: {storage: 5Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshpay-gateway
spec:
  replicas: 1
  serviceName: meshpay-gateway
  podManagementPolicy: Parallel # Replaces a pod even if it is not ready.
  selector:
    matchLabels: {app.kubernetes.io/name: meshpay-gateway}
  template:
    metadata:
      labels: {app.kubernetes.io/name: meshpay-gateway, app.kubernetes.io/component: gateway}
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
      containers:
        - name: gateway
          image: meshpay:1.2.0
          command: [java, "@/opt/meshpay/image-gateway.jvmargs"]
          args: [gateway, run, --config, gateway/gateway.toml]
          env:
            - {name: MALLOC_ARENA_MAX, value: "2"}
            - {name: MESHPAY_LOG_FORMAT, value: "json"}
            - {name: MESHPAY_GATEWAY_PASSPHRASE_FILE, value: "/run/secrets/gateway-passphrase"}
            - {name: MESHPAY_GATEWAY_HTTP_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_GATEWAY_HTTP_PORT, value: "7500"}
            - {name: MESHPAY_GATEWAY_HTTP_TOKEN_FILE, value: "/run/secrets/gateway-token"}
            - {name: MESHPAY_GATEWAY_SCOPES_DESK, value: "/run/secrets/desk-token"}
            - {name: MESHPAY_GATEWAY_TLS_IDENTITY, value: "/run/secrets/gateway-identity.pem"}
            - {name: MESHPAY_GATEWAY_MESH_WITHDRAWALS, value: "0.0.0.0:7440"}
          ports:
            - {name: status, containerPort: 7500}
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
          persistentVolumeClaim: {claimName: meshpay-gateway}
        - name: tmp
          emptyDir: {sizeLimit: 128Mi}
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
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-gateway-public
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # Keeps the clients' addresses, to which limits apply.
  publishNotReadyAddresses: true # A gateway that is not ready tells clients why.
  selector: {app.kubernetes.io/name: meshpay-gateway}
  ports:
    - {name: tcp, port: 7440, targetPort: 7440, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-gateway
spec:
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: meshpay-gateway}
  ports:
    - {name: status, port: 7500}
    - {name: api, port: 7501}
---
# Only this namespace reaches the other ports. Add your Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: meshpay-gateway
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: meshpay-gateway}
  ingress:
    - ports:
        - {port: 7440, protocol: TCP}
    - from:
        - podSelector: {}
---
# One budget covers every gateway in this namespace.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gateway
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise a lone pod that is not ready blocks every drain of its node.
  selector:
    matchLabels: {app.kubernetes.io/component: gateway}
