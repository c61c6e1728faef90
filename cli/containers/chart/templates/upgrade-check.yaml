{{- with (include "meshpay.services" . | fromYaml).authority }}
{{- if .guard }}
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" $.Release.Namespace .name) }}
# A rolling update ignores disruption budgets, and pods that it has yet to reach.
apiVersion: v1
kind: Pod
metadata:
  name: {{ .name }}-upgrade-check
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  {{- include "meshpay.pod" $ | nindent 2 }}
  restartPolicy: Never
  containers:
    - name: check
      {{- include "meshpay.busybox" $ | nindent 6 }}
      command:
        - sh
        - -c
        - |
          ask() { timeout 5 wget -q -O /dev/null "http://$1:7401/ready$2" 2>/dev/null; }
          refuse() { echo "Nothing was changed, because $1. Repeat this later, or add --no-hooks to risk a pause in payments."; exit 1; }
          # The answer is briefly "no" whenever another member's cluster changes its leader.
          can_stop() { for _ in 1 2 3 4 5 6 7 8; do ask "$1" '?require=canStop' && return; sleep 1; done; false; }
          ready='' unready=''
          for host; do
            if ask "$host"; then ready=$host; else unready=$host; continue; fi
            can_stop "$host" || refuse "the committee cannot spare $host now"
          done
          [ -z "$ready" ] || [ -z "$unready" ] || refuse "$unready is not ready"
        - check
        {{- range slice .hosts 0 (min (len .hosts) (max 1 $running)) }}
        - {{ . }}
        {{- end }}
{{- end }}
{{- end }}
