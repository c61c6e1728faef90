{{/* The enabled services by kind, as YAML. Each is its values and what follows from them; every other template starts here. */}}
{{- define "meshpay.services" -}}
{{- $ports := dict
  "authority" (dict "status" 7401 "public" (list (dict "name" "tcp" "port" 7400 "targetPort" 7400 "protocol" "TCP") (dict "name" "udp" "port" 7400 "targetPort" 7400 "protocol" "UDP")))
  "gateway" (dict "status" 7502 "public" (list (dict "name" "tcp" "port" 7440 "targetPort" 7440 "protocol" "TCP")))
  "web" (dict "status" 7601 "public" (list (dict "name" "https" "port" 443 "targetPort" 7600 "protocol" "TCP"))) }}
{{- $services := dict }}
{{- range $kind, $own := $ports }}
  {{- $service := deepCopy (get $.Values $kind) }}
  {{- if $service.enabled }}
    {{- $name := include "meshpay.name" (list $ $kind) }}
    {{- $count := int ($service.machines | default (len ($service.members | default (list $kind)))) }}
    {{- /* Each pod has a Service, whose address outlasts the pod's. */}}
    {{- $hosts := list $name }}
    {{- if gt $count 1 }}
      {{- $hosts = list }}
      {{- range until $count }}{{ $hosts = append $hosts (printf "%s-%d" $name .) }}{{ end }}
    {{- end }}
    {{- range $key, $value := dict "kind" $kind "name" $name "hosts" $hosts "ports" $own "hasBackup" (dig "backup" "enabled" false $service) "hasIngress" (dig "ingress" "enabled" false $service) }}
      {{- $_ := set $service $key $value }}
    {{- end }}
    {{- $_ := set $services $kind $service }}
  {{- end }}
{{- end }}
{{- if and .Values.authority.machines (gt (len .Values.authority.members) 1) }}
  {{- fail "authority.machines makes one member a cluster, so authority.members must have one name" }}
{{- end }}
{{- if and .Values.trial (or .Values.authority.machines (lt (len .Values.authority.members) 2) (not .Values.gateway.enabled) (not .Values.gateway.backup.enabled)) }}
  {{- fail "a trial needs the values of trial.yaml" }}
{{- end }}
{{- toYaml $services }}
{{- end }}

{{/* Arguments: the root and a kind. */}}
{{- define "meshpay.name" -}}
{{- $root := first . }}
{{- (get $root.Values (last .)).name | default (printf "%s-%s" $root.Release.Name (last .)) }}
{{- end }}

{{- define "meshpay.labels" -}}
app.kubernetes.io/name: {{ .name }}
app.kubernetes.io/component: {{ .kind }}
app.kubernetes.io/part-of: meshpay
{{- end }}
