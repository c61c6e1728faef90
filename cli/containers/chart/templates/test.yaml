{{- $services := include "meshpay.services" . | fromYaml }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-test
  annotations: {helm.sh/hook: test}
spec:
  {{- include "meshpay.pod" . | nindent 2 }}
  restartPolicy: Never
  {{- if .Values.trial }}
  initContainers:
    {{- include "meshpay.installTools" . | nindent 4 }}
  containers:
    - name: test
      {{- include "meshpay.image" . | nindent 6 }}
      command: [trial-pay]
      resources: {requests: {cpu: 100m, memory: 256Mi}, limits: {memory: 1Gi}}
      env:
        - {name: PATH, value: "/tools:/opt/meshpay/runtime/bin"}
        - {name: SERVICE, value: test}
        - {name: TRIAL_GATEWAY, value: {{ $services.gateway.name }}}
        - {{ include "meshpay.jobToken" . }}
      volumeMounts:
        - {name: tools, mountPath: /tools, readOnly: true}
        - {name: tmp, mountPath: /tmp}
  volumes:
    {{- include "meshpay.toolVolumes" $services.gateway.name | nindent 4 }}
  {{- else }}
  # With real money, the test makes no payment.
  containers:
    - name: test
      {{- include "meshpay.busybox" . | nindent 6 }}
      command:
        - sh
        - -ec
        - for url; do echo "$url"; timeout 5 wget -q -O - "$url"; done
        - test
        {{- range $service := $services }}
        {{- range .hosts }}
        - http://{{ . }}:{{ int $service.ports.status }}/ready{{ if eq $service.kind "authority" }}?require=canPay{{ end }}
        {{- end }}
        {{- end }}
  {{- end }}
