{{- with .Values.restore.archive }}
{{- $name := include "muster.name" $ }}
{{- $flag := ternary " --original-is-gone" "" (default false $.Values.restore.originalIsGone) }}
{{- $keyFlag := ternary "" " --key-file \"$BACKUP_KEY_FILE\"" (empty $.Values.restore.keySecret) }}
{{- $pod := include "muster.jobPod" (dict "root" $
  "script" (print "musterctl restore \"/backup/$ARCHIVE\" --data /var/lib/muster/data" $flag $keyFlag)
  "env" (dict "ARCHIVE" .)
  "keySecret" $.Values.restore.keySecret
  "claims" (dict "/backup" (include "muster.backupClaim" $) "/var/lib/muster" (printf "data-%s-0" $name))) -}}
# The StatefulSet's first pod finds this claim by its name. Existing data is never overwritten:
# musterctl restores only to an empty directory.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  {{- include "muster.metadata" $ | nindent 2 }}
    app.kubernetes.io/component: server
  annotations:
    helm.sh/resource-policy: keep
spec: {{- include "muster.claimSpec" $.Values.persistence | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore-{{ sha256sum $pod | trunc 8 }}
  {{- include "muster.metadata" $ | nindent 2 }}
spec:
  backoffLimit: 0
  template: {{- $pod | nindent 4 }}
{{- end }}
