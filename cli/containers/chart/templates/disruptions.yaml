{{- range include "meshpay.services" . | fromYaml }}
{{- if .disruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .kind }}
  labels: {app.kubernetes.io/part-of: meshpay}
spec:
  {{- if eq (len .hosts) 1 }}
  maxUnavailable: 1
  {{- else }}
  # Unlike maxUnavailable, this does not shrink when the StatefulSet is scaled down (getExpectedPodCount in Kubernetes's disruption.go).
  minAvailable: {{ sub (len .hosts) (.guard | ternary 0 1) }}
  {{- end }}
  unhealthyPodEvictionPolicy: AlwaysAllow # Otherwise a pod that is not ready blocks every drain of its node.
  selector:
    matchExpressions:
      {{- if eq (len .hosts) 1 }}
      - {key: app.kubernetes.io/component, operator: In, values: [{{ .kind }}, {{ .kind }}-guard]}
      {{- else }}
      - {key: app.kubernetes.io/name, operator: In, values: [{{ .name }}, {{ .name }}-guard]}
      {{- end }}
{{- end }}
{{- if .guard }}
{{- $guard := dict "name" (printf "%s-guard" .name) "kind" "authority-guard" }}
---
# A budget sees only pods, and the other members may run anywhere. This pod is not ready, and so uses up the budget, while the
# committee cannot spare the authority.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $guard.name }}
  labels: {{- include "meshpay.labels" $guard | nindent 4 }}
spec:
  strategy: {type: Recreate} # A second pod would enlarge the budget.
  selector:
    matchLabels: {app.kubernetes.io/name: {{ $guard.name }}}
  template:
    metadata:
      labels: {{- include "meshpay.labels" $guard | nindent 8 }}
    spec:
      {{- include "meshpay.pod" $ | nindent 6 }}
      containers:
        - name: guard
          {{- include "meshpay.busybox" $ | nindent 10 }}
          command: [sh, -c, "trap exit TERM; while :; do sleep 3600 & wait; done"]
          readinessProbe:
            exec: {command: [wget, -q, -O, /dev/null, "http://{{ .name }}:7401/ready?require=canStop"]}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 1
            successThreshold: 3
{{- end }}
{{- end }}
