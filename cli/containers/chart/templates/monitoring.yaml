{{- if .Values.monitoring.enabled }}
{{- range $service := include "meshpay.services" . | fromYaml }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .name }}
  labels: {{ toJson $.Values.monitoring.labels }}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: {{ .name }}, meshpay/scrape: "true"}
  endpoints:
    - port: status
      authorization: {credentials: {name: {{ $.Release.Name }}-status, key: status-token}}
      interval: 5s
      filterRunning: false
      # The job and the labels that grafana/prometheus.yml describes.
      relabelings:
        - {targetLabel: job, replacement: meshpay-{{ .kind }}}
        - {targetLabel: committee, replacement: {{ quote $.Values.monitoring.committee }}}
        {{- range $index, $member := .members | default (list .name) }}
        - sourceLabels: [__meta_kubernetes_pod_name]
          regex: {{ $service.name }}-{{ $service.machines | default 0 | int | lt 0 | ternary "[0-9]+" (toString $index) }}
          targetLabel: {{ $service.kind }}
          replacement: {{ quote $member }}
        {{- end }}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  groups:
    {{- range $file := list "recording" "alerts" }}
    {{- range ($.Files.Get (printf "files/rules/%s.yml" $file) | required "the chart lacks files/rules" | fromYaml).groups }}
    - {{ merge . (dict "interval" "15s") | toJson }}
    {{- end }}
    {{- end }}
{{- end }}
{{- if .Values.monitoring.dashboards }}
{{- range $path, $_ := .Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-dashboard-{{ base $path | trimSuffix ".json" }}
  labels: {grafana_dashboard: "1"}
data:
  meshpay-{{ base $path }}: {{ $.Files.Get $path | toJson }}
{{- end }}
{{- end }}
{{- end }}
