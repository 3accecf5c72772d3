{{- if not .Values.operator.enabled }}
{{- $name := include "muster.name" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
data:
  application.yml: | {{- include "muster.settingsFile" . | nindent 4 }}
---
# Everything that depends on the number of replicas is here and not in the pod template, so that
# scaling restarts no pod. A node reads it when it starts.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-join
  {{- include "muster.metadata" . | nindent 2 }}
data:
  # Empty nodes found a cluster only if every address here responds. The headless Service omits a
  # pod that has no IP address, although its claim may hold data, so the pods are also named.
  join: {{ include "muster.domain" . }}:8848,{{ include "muster.addresses" . }}
  bootstrap-expect: {{ int .Values.replicas | max 1 | quote }}
{{- with .Values.seed }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-seed
  {{- include "muster.metadata" $ | nindent 2 }}
data:
  {{- range $index, $config := . }}
  config-{{ $index }}: {{ toRawJson $config.content }}
  {{- end }}
{{- end }}
{{- end }}
