# One web node. docs/operate/containers.md explains how to fill its volume and create its secrets.
#
# The volume holds the committee file, which the node rewrites after a committee change, and the stalls' names.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: meshpay-web
spec:
  accessModes: [ReadWriteOncePod]
  resources:
    requests: {storage: 1Gi}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshpay-web
spec:
  replicas: 1
  serviceName: meshpay-web
  podManagementPolicy: Parallel # Replaces a pod even if it is not ready.
  selector:
    matchLabels: {app.kubernetes.io/name: meshpay-web}
  template:
    metadata:
      labels: {app.kubernetes.io/name: meshpay-web, app.kubernetes.io/component: web}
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
        - name: web
          image: meshpay:1.2.0
          command: [java, "@/opt/meshpay/image-web.jvmargs"]
          args: [web, run, --config, web/web.toml]
          env:
            - {name: MALLOC_ARENA_MAX, value: "2"}
            - {name: MESHPAY_LOG_FORMAT, value: "json"}
            - {name: MESHPAY_WEB_HTTP_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_WEB_HTTP_PORT, value: "7600"}
            - {name: MESHPAY_WEB_STATUS_HOST, value: "0.0.0.0"}
            - {name: MESHPAY_WEB_STATUS_PORT, value: "7601"}
            - {name: MESHPAY_WEB_TLS_CERTIFICATE, value: "/run/secrets/tls.crt"}
            - {name: MESHPAY_WEB_TLS_KEY, value: "/run/secrets/tls.key"}
            - {name: MESHPAY_WEB_DESK_CERTIFICATE, value: "/run/secrets/gateway-certificate.pem"}
            - {name: MESHPAY_WEB_DESK_GATEWAY, value: "https://meshpay-gateway:7501"}
            - {name: MESHPAY_WEB_DESK_TOKEN_FILE, value: "/run/secrets/desk-token"}
          ports:
            - {name: status, containerPort: 7601}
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
          persistentVolumeClaim: {claimName: meshpay-web}
        - name: tmp
          emptyDir: {sizeLimit: 128Mi}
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
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-web-public
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # Keeps the clients' addresses, to which limits apply.
  publishNotReadyAddresses: true # Phones need the pages even while no quorum is reachable.
  selector: {app.kubernetes.io/name: meshpay-web}
  ports:
    - {name: https, port: 443, targetPort: 7600, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata:
  name: meshpay-web
spec:
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: meshpay-web}
  ports:
    - {name: status, port: 7601}
---
# Only this namespace reaches the other ports. Add your Prometheus.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: meshpay-web
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: meshpay-web}
  ingress:
    - ports:
        - {port: 7600, protocol: TCP}
    - from:
        - podSelector: {}
---
# One budget covers every web node in this namespace.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise a lone pod that is not ready blocks every drain of its node.
  selector:
    matchLabels: {app.kubernetes.io/component: web}
