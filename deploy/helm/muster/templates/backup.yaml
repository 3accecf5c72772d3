{{- if .Values.backup.enabled }}
{{- $name := include "muster.name" . }}
{{- $claims := dict "/backup" (include "muster.backupClaim" .) -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  {{- include "muster.metadata" . | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  suspend: {{ or (not .Values.replicas) (not (empty .Values.restore.archive)) }}
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: {{ int .Values.backup.timeout }}
      template:
        {{- include "muster.jobPod" (dict "root" .
          "script" (.Files.Get "files/backup.sh")
          "env" (dict "MUSTER_ADDR" (include "muster.addresses" .) "KEEP" (int .Values.backup.keep))
          "secretEnv" (ternary (dict "CONSUL_HTTP_TOKEN" "consul-token") dict .Values.consul.enabled)
          "secretFiles" (list "admin-password")
          "keySecret" .Values.backup.keySecret
          "claims" $claims) | nindent 8 }}
{{- if not .Values.backup.existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backup
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec: {{- include "muster.claimSpec" .Values.backup | nindent 2 }}
---
{{- $pod := include "muster.jobPod" (dict "root" . "script" "test -w /backup" "claims" $claims) }}
# Most storage classes bind a claim only when a pod uses it. Without this Job, `helm --wait` and
# Argo CD would wait until the first backup. A Job is immutable, so its name follows its contents.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-bind-{{ sha256sum $pod | trunc 8 }}
  {{- include "muster.metadata" . | nindent 2 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
{{- end }}
