{{- if not .Values.operator.enabled }}
{{- $name := include "muster.name" . }}
{{- $service := .Values.service -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- if and $service.externalTrafficPolicy (eq $service.type "ClusterIP") }}
  {{- fail "service.externalTrafficPolicy needs the service.type NodePort or LoadBalancer" }}
  {{- end }}
  {{- if and $service.loadBalancerSourceRanges (ne $service.type "LoadBalancer") }}
  {{- fail "service.loadBalancerSourceRanges needs the service.type LoadBalancer" }}
  {{- end }}
  {{- range $field := list "externalTrafficPolicy" "loadBalancerSourceRanges" "ipFamilyPolicy" "ipFamilies" }}
  {{- with get $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  selector: {{- include "muster.serverLabels" . | nindent 4 }}
  ports:
    {{- range include "muster.clientPorts" . | fromYamlArray }}
    - name: {{ .name }}
      protocol: {{ .protocol }}
      targetPort: {{ .name }}
      {{- if has .name (list "http" "grpc") }}
      {{- $offset := sub .port 8848 }}
      port: {{ add $service.port $offset }}
      {{- if and $service.nodePort (ne $service.type "ClusterIP") }}
      nodePort: {{ add $service.nodePort $offset }}
      {{- end }}
      {{- else }}
      port: {{ .port }}
      {{- end }}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  {{- include "muster.metadata" . | nindent 2 }}
    app.kubernetes.io/component: members
spec:
  clusterIP: None
  # Nodes must find each other before they are ready, and while they hand over their data.
  publishNotReadyAddresses: true
  selector: {{- include "muster.serverLabels" . | nindent 4 }}
  ports:
    {{- range include "muster.clientPorts" . | fromYamlArray }}
    - {name: {{ .name }}, port: {{ .port }}, protocol: {{ .protocol }}}
    {{- end }}
    - {name: cluster, port: 9849, protocol: TCP}
---
# A node without a leader resolves this name to learn whether the others are down or it is cut off.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-ready-pods
  {{- include "muster.metadata" . | nindent 2 }}
  annotations:
    muster.io/sync: "false"
spec:
  clusterIP: None
  selector: {{- include "muster.serverLabels" . | nindent 4 }}
  ports:
    - {name: http, port: 8848, protocol: TCP}
{{- end }}
