{{- $hasJobs := false }}
{{- range include "meshpay.services" . | fromYaml }}
{{- if .hasBackup }}
{{- $hasJobs = true }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .name }}-backup
  labels: {{- include "meshpay.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 21600 # A backup that hangs must not block all later ones.
      template:
        metadata:
          labels: {app.kubernetes.io/name: {{ .name }}-backup}
        spec:
          {{- include "meshpay.pod" $ | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "meshpay.busybox" $ | nindent 14 }}
              env:
                - {{ include "meshpay.jobToken" $ }}
              command:
                - sh
                - -c
                - |
                  status=0
                  for host; do
                    output=$(wget -q -O - "http://$host:7499/cgi-bin/backup.cgi/$JOB_TOKEN" 2>&1)
                    echo "$host: $output"
                    case $output in *"can't connect"*) echo 'Its pod is not running. If it is suspended, resume it.' ;; esac
                    case $output in *'The backup is complete.') ;; *) status=1 ;; esac
                  done
                  exit $status
                - backup
                {{- range .hosts }}
                - {{ . }}
                {{- end }}
{{- end }}
{{- end }}
{{- if $hasJobs }}
{{- $name := printf "%s-jobs" .Release.Name }}
---
# Permits starting a backup. It is read for each request, so it may change at any time.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
data:
  job-token: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "job-token" (randAlphaNum 43 | b64enc) }}
{{- end }}
