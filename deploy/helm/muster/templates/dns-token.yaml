{{- if and .Values.dns.consulToken (not .Values.operator.enabled) }}
{{- if not (and .Values.dns.enabled .Values.consul.enabled) }}
{{- fail "dns.consulToken needs dns.enabled and consul.enabled" }}
{{- end }}
{{- if and .Values.replicas (not .Values.restore.archive) -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "muster.name" . }}-dns-token
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 900
  template:
    {{- include "muster.jobPod" (dict "root" .
      "script" (.Files.Get "files/dns-token.sh")
      "env" (dict "MUSTER_ADDR" (include "muster.addresses" .))
      "secretEnv" (dict "CONSUL_HTTP_TOKEN" "consul-token" "DNS_TOKEN" "dns-token")) | nindent 4 }}
{{- end }}
{{- end }}
