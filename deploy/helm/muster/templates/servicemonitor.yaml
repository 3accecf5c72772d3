{{- if .Values.serviceMonitor.enabled }}
{{- $strict := eq .Values.security.mode "strict" -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "muster.name" . }}
  {{- include "muster.metadata" . | nindent 2 }}
    {{- with .Values.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "muster.releaseLabels" . | nindent 6 }}
      app.kubernetes.io/component: members
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- if $strict }}
      basicAuth:
        username: {name: {{ include "muster.secretName" . | quote }}, key: metrics-user}
        password: {name: {{ include "muster.secretName" . | quote }}, key: metrics-password}
      {{- end }}
{{- if and $strict .Values.replicas (not .Values.restore.archive) }}
---
# Prometheus gets an account of its own, so that it never holds the administrator's password.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "muster.name" . }}-metrics-account
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 900
  template:
    {{- include "muster.jobPod" (dict "root" .
      "script" (.Files.Get "files/metrics-account.sh")
      "env" (dict "MUSTER_ADDR" (include "muster.addresses" .))
      "secretEnv" (dict "METRICS_USER" "metrics-user")
      "secretFiles" (list "admin-password" "metrics-password")) | nindent 4 }}
{{- end }}
{{- end }}
