{{- if and .Values.networkPolicy.enabled (not .Values.operator.enabled) -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "muster.name" . }}
  {{- include "muster.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "muster.serverLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "muster.serverLabels" . | nindent 14 }}
    - from:
        - podSelector:
            matchLabels: {{- include "muster.jobLabels" . | nindent 14 }}
      ports:
        - {port: 8848, protocol: TCP}
    - ports:
        {{- range include "muster.clientPorts" . | fromYamlArray }}
        - {port: {{ .port }}, protocol: {{ .protocol }}}
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
