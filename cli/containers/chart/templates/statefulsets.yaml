{{- range $service := include "meshpay.services" . | fromYaml }}
{{- $isSingle := eq (len .hosts) 1 }}
{{- $claims := dict "data" .storage }}
{{- if .hasBackup }}{{ $_ := set $claims "backup" .backup }}{{ end }}
{{- if $isSingle }}
{{- range $volume, $storage := $claims }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ printf "%s-%s" $service.name $volume | trimSuffix "-data" }}
  labels: {{- include "meshpay.labels" $service | nindent 4 }}
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "meshpay.claim" $storage | nindent 2 }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .name }}-scripts
  labels: {{- include "meshpay.labels" . | nindent 4 }}
data:
  {{- ($.Files.Glob "scripts/{meshpay,hold}").AsConfig | nindent 2 }}
  {{- if .hasBackup }}{{ ($.Files.Glob "scripts/{serve-jobs,require-token,backup.cgi}").AsConfig | nindent 2 }}{{ end }}
  {{- if $.Values.trial }}{{ ($.Files.Glob "scripts/trial-*").AsConfig | nindent 2 }}{{ end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .name }}
  labels: {{- include "meshpay.labels" . | nindent 4 }}
spec:
  replicas: {{ len .hosts }}
  serviceName: {{ .name }}
  podManagementPolicy: Parallel # No member is ready without the others.
  updateStrategy: {type: {{ .updateStrategy | default "RollingUpdate" }}}
  selector:
    matchLabels: {app.kubernetes.io/name: {{ .name }}}
  {{- if not $isSingle }}
  volumeClaimTemplates:
    {{- range $volume, $storage := $claims }}
    - metadata: {name: {{ $volume }}}
      spec: {{- include "meshpay.claim" $storage | nindent 8 }}
    {{- end }}
  {{- end }}
  template:
    metadata:
      labels: {{- include "meshpay.labels" . | nindent 8 }}
      annotations: {kubectl.kubernetes.io/default-container: {{ .kind }}}
    spec:
      {{- include "meshpay.pod" $ | nindent 6 }}
      terminationGracePeriodSeconds: {{ eq .kind "authority" | ternary 120 30 }}
      {{- with .nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      {{- with .spread }}
      {{- $term := "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/component: authority}}}" }}
      affinity:
        podAntiAffinity:
          {{ . }}DuringSchedulingIgnoredDuringExecution:
            - {{ eq . "required" | ternary $term (printf "{weight: 100, podAffinityTerm: %s}" $term) }}
      {{- end }}
      initContainers:
        {{- include "meshpay.installTools" $ | nindent 8 }}
        # Offline commands run here, with the server's environment and volumes.
        - name: maintenance
          {{- include "meshpay.image" $ | nindent 10 }}
          command: [{{ $.Values.trial | ternary "trial-create" "hold" }}]
          resources: {{ toJson .resources }}
          env: &env {{- include "meshpay.env" (list $ .) | trim | nindent 12 }}
          volumeMounts: &mounts
            - {name: data, mountPath: /var/lib/meshpay}
            {{- if .hasBackup }}
            - {name: backup, mountPath: /backup}
            {{- end }}
            - {name: secrets, mountPath: /run/secrets, readOnly: true}
            - {name: suspended, mountPath: /run/suspended, readOnly: true}
            - {name: tools, mountPath: /tools, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      containers:
        - name: {{ .kind }}
          {{- include "meshpay.image" $ | nindent 10 }}
          command: [java, "@/opt/meshpay/{{ printf "image-%s" (.profile | default .kind) | trimSuffix "-large" }}.jvmargs"]
          args: [{{ .kind }}, run, --config, {{ .kind }}/{{ .kind }}.toml
            {{- if and (eq .kind "authority") (not $.Values.trial) }}, --passphrase-file, /run/secrets/authority-passphrase{{ end }}]
          resources: {{ toJson .resources }}
          env: *env
          volumeMounts: *mounts
          ports:
            - {name: status, containerPort: {{ int .ports.status }}}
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
            httpGet: {path: "/ready{{ if and (eq .kind "authority") (not .machines) }}?require=inSync{{ end }}", port: status}
            periodSeconds: 2
            timeoutSeconds: 5
            successThreshold: 3
        {{- if .hasBackup }}
        - name: jobs
          {{- include "meshpay.image" $ | nindent 10 }}
          command: [serve-jobs]
          resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}
          env: *env
          volumeMounts: *mounts
        {{- end }}
      volumes:
        {{- if $isSingle }}
        {{- range $volume, $_ := $claims }}
        - {name: {{ $volume }}, persistentVolumeClaim: {claimName: {{ printf "%s-%s" $service.name $volume | trimSuffix "-data" }}}}
        {{- end }}
        {{- end }}
        {{- include "meshpay.toolVolumes" .name | nindent 8 }}
        - {name: suspended, configMap: {name: meshpay-suspended, optional: true}}
        # Never the key: it would outlive a lost volume, and vote twice.
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources: {{- include "meshpay.secrets" (list $ .) | trim | nindent 14 }}
{{- end }}
