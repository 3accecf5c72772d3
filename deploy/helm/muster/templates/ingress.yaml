{{- if .Values.ingress.enabled }}
{{- $open := list }}
{{- range include "muster.clientPorts" . | fromYamlArray }}
{{- $open = append $open .name }}
{{- end -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "muster.name" . }}
  {{- include "muster.metadata" . | nindent 2 }}
  {{- with .Values.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    {{- $port := .port | default "console" }}
    {{- if not (has $port $open) }}
    {{- fail (printf "the ingress host %s needs the port %s; enable its API or choose another port" .host $port) }}
    {{- end }}
    - host: {{ quote .host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ include "muster.name" $ }}
                port: {name: {{ $port }}}
    {{- end }}
{{- end }}
