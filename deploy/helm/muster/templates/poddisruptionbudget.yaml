{{- if and .Values.podDisruptionBudget.enabled (not .Values.operator.enabled) -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "muster.name" . }}
  {{- include "muster.metadata" . | nindent 2 }}
spec:
  # A partition can have three replicas however large the cluster is.
  maxUnavailable: 1
  {{- with .Values.podDisruptionBudget.unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels: {{- include "muster.serverLabels" . | nindent 6 }}
{{- end }}
