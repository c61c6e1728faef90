{{- range $service := include "meshpay.services" . | fromYaml }}
{{- $isSingle := eq (len .hosts) 1 }}
{{- $status := dict "name" "status" "port" (int .ports.status) }}
{{- $internal := concat (list $status) (eq .kind "web" | ternary (list (dict "name" "pages" "port" 7600)) .ports.public) }}
{{- if eq .kind "gateway" }}{{ $internal = concat $internal (list (dict "name" "http" "port" 7500) (dict "name" "api" "port" 7501)) }}{{ end }}
{{- if .machines }}{{ $internal = concat $internal (list (dict "name" "raft" "port" 7402) (dict "name" "machines" "port" 7403)) }}{{ end }}
{{- if or .hasBackup $.Values.trial }}{{ $internal = append $internal (dict "name" "jobs" "port" 7499) }}{{ end }}
{{- range $host := append .hosts .name | uniq }}
{{- $isAll := eq $host $service.name }}
{{- $selector := dict ($isAll | ternary "app.kubernetes.io/name" "statefulset.kubernetes.io/pod-name") $host }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $host }}
  labels: {{- include "meshpay.labels" $service | nindent 4 }}
    {{- if $isAll }}
    meshpay/scrape: "true"
    {{- end }}
spec:
  publishNotReadyAddresses: true # Peers must reach a member that is not ready, or none would ever be.
  selector: {{ toJson $selector }}
  ports:
    {{- range or $isSingle (not $isAll) | ternary $internal (list $status) }}
    - {{ toJson . }}
    {{- end }}
{{- if and (has $host $service.hosts) (not $service.hasIngress) (ne $service.service.type "ClusterIP") }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $host }}-public
  labels: {{- include "meshpay.labels" $service | nindent 4 }}
  {{- with $service.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ $service.service.type }}
  {{- with $service.service.loadBalancerClass }}
  loadBalancerClass: {{ . }}
  {{- end }}
  externalTrafficPolicy: Local # Keeps the clients' addresses, to which limits apply.
  publishNotReadyAddresses: true
  selector: {{ toJson $selector }}
  ports:
    {{- range $service.ports.public }}
    - {{ toJson . }}
    {{- end }}
{{- end }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .name }}
  labels: {{- include "meshpay.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: {{ .name }}}
  ingress:
    - ports:
        {{- range .ports.public }}
        - {port: {{ int .targetPort }}, protocol: {{ .protocol }}}
        {{- end }}
      {{- if .hasIngress }}
      from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ required "an Ingress needs web.ingress.controllerNamespace" .ingress.controllerNamespace }}}}
      {{- end }}
    # Without a token, these ports answer only probes.
    - from:
        - podSelector: {}
      ports: [{port: {{ int .ports.status }}}{{ if eq .kind "gateway" }}, {port: 7500}, {port: 7501}{{ end }}{{ if $.Values.trial }}, {port: 7499}{{ end }}]
    {{- if .machines }}
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: {{ .name }}}}
      ports: [{port: 7402}, {port: 7403}]
    {{- end }}
    {{- if .hasBackup }}
    - from:
        - podSelector: {matchLabels: {app.kubernetes.io/name: {{ .name }}-backup}}
      ports: [{port: 7499}]
    {{- end }}
    {{- if $.Values.monitoring.enabled }}
    - from:
        - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: {{ $.Values.monitoring.prometheusNamespace }}}}
      ports: [{port: {{ int .ports.status }}}]
    {{- end }}
{{- if .hasIngress }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .name }}
  labels: {{- include "meshpay.labels" . | nindent 4 }}
  annotations: {{ toJson .ingress.annotations }}
spec:
  {{- with .ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  tls:
    - {hosts: [{{ required "an Ingress needs web.ingress.host" .ingress.host | quote }}], secretName: {{ include "meshpay.tlsSecret" . }}}
  rules:
    - host: {{ quote .ingress.host }}
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: {{ .name }}, port: {name: pages}}}}
{{- end }}
{{- end }}
