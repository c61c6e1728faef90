# docs/operate/kubernetes.md explains how to use this chart. No value may hold a key, a passphrase or a token.

image:
  repository: meshpay
  tag: "" # Default: the chart's appVersion.
  pullSecrets: [] # Names of Secrets.
  # A statically linked BusyBox, which gives the pods a shell. It can read the volumes, so mirror it or add its digest.
  tools: busybox:1.37-musl

# Creates a committee with play money, and without passphrases. trial.yaml sets it.
trial: false

authority:
  enabled: true
  # One pod for each of these members of the committee. Decide before you install whether there is more than one pod.
  members: [authority]
  # If 3 or more, the only member is a cluster with this many pods.
  machines: 0
  # "large" suits more than a thousand payments per second, and needs more than 2 GiB.
  profile: small
  # "preferred" lets authorities share a node.
  spread: required
  # Refuses drains and upgrades while the committee cannot spare this member.
  guard: true
  # With OnDelete, a pod is updated only by "kubectl meshpay restart".
  updateStrategy: RollingUpdate

  # The gateway and the web node have the following values too.
  name: "" # Of its objects and its Secret. Default: RELEASE-authority.
  storage: {size: 20Gi, className: ""}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  env: {} # Settings, such as MESHPAY_AUTHORITY_LIMITS_ACCOUNTS_MAX: "2000000".
  nodeSelector: {}
  tolerations: []
  # The public Service. On GKE, an authority's needs loadBalancerClass: networking.gke.io/l4-regional-external.
  service: {type: LoadBalancer, loadBalancerClass: "", annotations: {}}
  # The budget of a single pod covers all such pods of the namespace, so only one release in it may create it.
  # To adopt a second, renamed authority there, give its release that `name` and set this to false.
  disruptionBudget: true
  # To a second volume of each pod. With several pods, decide before you install.
  backup: {enabled: true, schedule: "17 * * * *", size: 20Gi, className: ""}

gateway:
  enabled: false
  name: ""
  storage: {size: 5Gi, className: ""}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  env: {}
  nodeSelector: {}
  tolerations: []
  service: {type: LoadBalancer, loadBalancerClass: "", annotations: {}}
  disruptionBudget: true
  backup: {enabled: true, schedule: "47 * * * *", size: 50Gi, className: "", keepDays: 7}

web:
  enabled: false
  # Serves a cash desk with the gateway beside it.
  desk: true
  # A Secret with tls.crt and tls.key, as cert-manager writes it. Default: NAME-tls.
  tlsSecret: ""
  # Replaces the public Service. The controller terminates TLS, and must append to X-Forwarded-For.
  ingress:
    enabled: false
    host: ""
    className: ""
    annotations: {} # Such as cert-manager.io/cluster-issuer.
    controllerNamespace: ""
    trustedProxies: [] # The addresses of the controller's pods, as CIDR blocks.
  name: ""
  storage: {size: 1Gi, className: ""}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  env: {}
  nodeSelector: {}
  tolerations: []
  service: {type: LoadBalancer, loadBalancerClass: "", annotations: {}}
  disruptionBudget: true

monitoring:
  # Creates ServiceMonitors, which need the Prometheus Operator and the Secret RELEASE-status.
  enabled: false
  # The PrometheusRule and the dashboards' ConfigMaps. One release for each Prometheus is enough.
  rules: true
  dashboards: true
  committee: main # The label "committee" of all metrics.
  labels: {} # Those by which your Prometheus selects ServiceMonitors and PrometheusRules.
  prometheusNamespace: monitoring # The network policies admit its pods to the status ports.
