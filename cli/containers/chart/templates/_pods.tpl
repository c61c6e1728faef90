{{/* What every pod has, to meet the "restricted" Pod Security Standard. The argument is the root. */}}
{{- define "meshpay.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 10000
  runAsGroup: 10000
  fsGroup: 10000
  fsGroupChangePolicy: OnRootMismatch # Keeps the modes of private files.
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "meshpay.restricted" -}}
securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
{{- end }}

{{- define "meshpay.image" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{ include "meshpay.restricted" . }}
{{- end }}

{{/* A container that needs only BusyBox. */}}
{{- define "meshpay.busybox" -}}
image: {{ .Values.image.tools }}
{{ include "meshpay.restricted" . }}
resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 32Mi}}
{{- end }}

{{/* The init container that fills the volume "tools", because MeshPay's image has no shell. */}}
{{- define "meshpay.installTools" -}}
- name: tools
  {{- include "meshpay.busybox" . | nindent 2 }}
  command: [sh, -c, "cp /bin/busybox /scripts/* /tools && /tools/busybox --install -s /tools"]
  volumeMounts:
    - {name: tools, mountPath: /tools}
    - {name: scripts, mountPath: /scripts}
{{- end }}

{{/* The argument is a service's name. */}}
{{- define "meshpay.toolVolumes" -}}
- {name: tmp, emptyDir: {sizeLimit: 128Mi}}
- {name: tools, emptyDir: {sizeLimit: 16Mi}}
- {name: scripts, configMap: {name: {{ . }}-scripts, defaultMode: 365}} # 0555
{{- end }}

{{/* The environment of a service's containers. Arguments: the root and the service. */}}
{{- define "meshpay.env" -}}
{{- $root := first . }}
{{- $service := last . }}
{{- $gateway := include "meshpay.name" (list $root "gateway") }}
{{- $env := dict "PATH" "/tools:/opt/meshpay/runtime/bin" "SERVICE" $service.kind "MALLOC_ARENA_MAX" "2" "MESHPAY_LOG_FORMAT" "json" }}
{{- $settings := dict "HTTP_HOST" "0.0.0.0" "HTTP_PORT" (toString (int $service.ports.status)) }}
{{- if eq $service.kind "authority" }}
  {{- $_ := merge $settings (dict "MESH_HOST" "0.0.0.0" "MESH_PORT" "7400") }}
  {{- if $service.machines }}{{ $_ := set $settings "CLUSTER_HOST" "0.0.0.0" }}{{ end }}
{{- else if eq $service.kind "gateway" }}
  {{- $settings = dict "HTTP_HOST" "0.0.0.0" "HTTP_PORT" "7500" "STATUS_HOST" "0.0.0.0" "STATUS_PORT" "7502" "MESH_WITHDRAWALS" "0.0.0.0:7440" }}
  {{- if not $root.Values.trial }}
    {{- $_ := merge $settings (dict "PASSPHRASE_FILE" "/run/secrets/gateway-passphrase" "HTTP_TOKEN_FILE" "/run/secrets/gateway-token"
      "SCOPES_DESK" "/run/secrets/desk-token" "TLS_IDENTITY" "/run/secrets/gateway-identity.pem") }}
  {{- end }}
  {{- if $service.hasBackup }}{{ $_ := set $env "BACKUP_KEEP_DAYS" (toString (int $service.backup.keepDays)) }}{{ end }}
{{- else }}
  {{- $settings = dict "HTTP_HOST" "0.0.0.0" "HTTP_PORT" "7600" "STATUS_HOST" "0.0.0.0" "STATUS_PORT" "7601" }}
  {{- if $service.hasIngress }}
    {{- $_ := set $settings "HTTP_TRUSTED_PROXIES" (join "," $service.ingress.trustedProxies | required "an Ingress needs web.ingress.trustedProxies") }}
  {{- else if not $root.Values.trial }}
    {{- $_ := merge $settings (dict "TLS_CERTIFICATE" "/run/secrets/tls.crt" "TLS_KEY" "/run/secrets/tls.key") }}
  {{- end }}
  {{- if $service.desk }}
    {{- $_ := merge $settings (dict "DESK_GATEWAY" (printf "https://%s:7501" $gateway) "DESK_TOKEN_FILE" "/run/secrets/desk-token"
      "DESK_CERTIFICATE" "/run/secrets/gateway-certificate.pem") }}
  {{- end }}
{{- end }}
{{- range $key, $value := $settings }}{{ $_ := set $env (printf "MESHPAY_%s_%s" (upper $service.kind) $key) $value }}{{ end }}
{{- if $root.Values.trial }}
  {{- $_ := merge $env (dict "TRIAL_GATEWAY" $gateway "TRIAL_MEMBERS" (join " " $root.Values.authority.members)
    "TRIAL_PODS" (join " " (include "meshpay.services" $root | fromYaml).authority.hosts)) }}
{{- end }}
{{- range $key, $value := mergeOverwrite $env $service.env }}
- {name: {{ $key }}, value: {{ quote $value }}}
{{- end }}
{{- end }}

{{/* The sources of /run/secrets. Arguments: the root and the service. */}}
{{- define "meshpay.secrets" -}}
{{- $service := last . }}
{{- $files := dict }}
{{- if (first .).Values.trial }}
{{- else if eq $service.kind "authority" }}
  {{- $_ := set $files $service.name (list "authority-passphrase") }}
{{- else if eq $service.kind "gateway" }}
  {{- $_ := set $files $service.name (list "gateway-passphrase" "gateway-token" "desk-token" "gateway-identity.pem") }}
{{- else }}
  {{- if $service.desk }}{{ $_ := set $files $service.name (list "gateway-certificate.pem" "desk-token") }}{{ end }}
  {{- if not $service.hasIngress }}{{ $_ := set $files (include "meshpay.tlsSecret" $service) (list "tls.crt" "tls.key") }}{{ end }}
{{- end }}
{{- if or $service.hasBackup (first .).Values.trial }}{{ $_ := set $files (printf "%s-jobs" (first .).Release.Name) (list "job-token") }}{{ end }}
{{- range $secret, $keys := $files }}
- secret:
    name: {{ $secret }}
    items:
      {{- range $keys }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
{{- else }} []
{{- end }}
{{- end }}

{{/* The environment variable with which a pod starts jobs. The argument is the root. */}}
{{- define "meshpay.jobToken" -}}
{name: JOB_TOKEN, valueFrom: {secretKeyRef: {name: {{ .Release.Name }}-jobs, key: job-token}}}
{{- end }}

{{- define "meshpay.tlsSecret" -}}
{{- .tlsSecret | default (printf "%s-tls" .name) }}
{{- end }}

{{/* The specification of a volume claim with the argument's size and class. */}}
{{- define "meshpay.claim" -}}
accessModes: [ReadWriteOncePod] # No second pod can start with the same key.
{{- with .className }}
storageClassName: {{ . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end }}
