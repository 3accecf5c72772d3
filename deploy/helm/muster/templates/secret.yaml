{{- if not (or .Values.existingSecret .Values.operator.enabled) }}
{{- $stored := (lookup "v1" "Secret" .Release.Namespace (include "muster.name" .)).data | default dict }}
{{- /* All keys exist from the start, so that a rollback removes none. The suffix satisfies the password rules. */}}
{{- $generated := dict
  "admin-password" (print (randAlphaNum 24) "-Aa1")
  "join-token" (randAlphaNum 40)
  "consul-token" uuidv4
  "dns-token" uuidv4
  "metrics-user" "prometheus"
  "metrics-password" (print (randAlphaNum 24) "-Aa1") -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "muster.name" . }}
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    # The claims outlive the release, and their data needs these credentials.
    helm.sh/resource-policy: keep
type: Opaque
data:
  {{- range $key, $value := $generated }}
  {{ $key }}: {{ get $stored $key | default (b64enc $value) | quote }}
  {{- end }}
{{- end }}
