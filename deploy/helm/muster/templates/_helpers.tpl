{{/* At most 40 characters, so that the names of Jobs and their pods stay valid. */}}
{{- define "muster.name" -}}
{{- $default := ternary .Release.Name (printf "%s-muster" .Release.Name) (contains "muster" .Release.Name) -}}
{{- .Values.fullnameOverride | default $default | trunc 40 | trimSuffix "-" -}}
{{- end }}

{{- define "muster.releaseLabels" -}}
app.kubernetes.io/name: muster
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selects the nodes, but not the pods of Jobs. */}}
{{- define "muster.serverLabels" -}}
{{ include "muster.releaseLabels" . }}
app.kubernetes.io/component: server
{{- end }}

{{- define "muster.jobLabels" -}}
{{ include "muster.releaseLabels" . }}
app.kubernetes.io/component: job
{{- end }}

{{/* The namespace and labels of a resource. More labels can follow. */}}
{{- define "muster.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "muster.releaseLabels" . | nindent 2 }}
  app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ .Release.Service }}
  helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{- define "muster.secretName" -}}
{{ .Values.existingSecret | default (include "muster.name" .) }}
{{- end }}

{{- define "muster.backupClaim" -}}
{{ .Values.backup.existingClaim | default (printf "%s-backup" (include "muster.name" .)) }}
{{- end }}

{{/* The DNS name of the headless Service. A pod's name is POD.THIS. */}}
{{- define "muster.domain" -}}
{{ include "muster.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The main addresses of all pods, separated by commas. */}}
{{- define "muster.addresses" -}}
{{- range $ordinal := until (int .Values.replicas | max 1 | int) -}}
{{ if $ordinal }},{{ end }}{{ include "muster.name" $ }}-{{ $ordinal }}.{{ include "muster.domain" $ }}:8848
{{- end -}}
{{- end }}

{{/* The ports of a pod that clients use, as a YAML list. */}}
{{- define "muster.clientPorts" -}}
{{- with .Values -}}
- {name: http, port: 8848, protocol: TCP}
- {name: grpc, port: 9848, protocol: TCP}
{{- range $api := list "console" "consul" "mcp" "xds" }}
{{- if (get $.Values $api).enabled }}
- {name: {{ $api }}, port: {{ (get $.Values $api).port }}, protocol: TCP}
{{- end }}
{{- end }}
{{- if .dns.enabled }}
- {name: dns, port: {{ .dns.port }}, protocol: UDP}
- {name: dns-tcp, port: {{ .dns.port }}, protocol: TCP}
{{- end }}
{{- if or .apollo.enabled .conflux.enabled .memquorum.enabled }}
- {name: shared-http, port: {{ .shared.httpPort }}, protocol: TCP}
{{- end }}
{{- if or .conflux.enabled .memquorum.enabled }}
- {name: shared-grpc, port: {{ .shared.grpcPort }}, protocol: TCP}
{{- end }}
{{- end }}
{{- end }}

{{/* The spec of a claim, from values with a size and a storageClass. */}}
{{- define "muster.claimSpec" -}}
accessModes: [ReadWriteOnce]
{{- with .storageClass }}
storageClassName: {{ . | quote }}
{{- end }}
resources:
  requests:
    storage: {{ .size | quote }}
{{- end }}

{{/* What the pods of the nodes and of Jobs have in common. */}}
{{- define "muster.podDefaults" -}}
# Kubernetes would otherwise set variables such as MUSTER_PORT, which look like settings.
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ $field }}: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- end }}

{{- define "muster.containerDefaults" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{/* A volume with some keys of the Secret. Takes root and keys. */}}
{{- define "muster.secretVolume" -}}
- name: secrets
  secret:
    secretName: {{ include "muster.secretName" .root | quote }}
    defaultMode: 288  # 0440
    items:
      {{- range .keys }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
{{- end }}

{{/*
The pod template of a Job that runs a shell script. Takes root and script, and optionally env,
secretEnv (variable: key), secretFiles (keys) and claims (mount path: claim name). With claims, it also
takes keySecret, the Secret with the archives' private key, which the script finds in $BACKUP_KEY_FILE.
*/}}
{{- define "muster.jobPod" -}}
metadata:
  labels: {{- include "muster.jobLabels" .root | nindent 4 }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "muster.podDefaults" .root | nindent 2 }}
  containers:
    - name: musterctl
      {{- include "muster.containerDefaults" .root | nindent 6 }}
      command:
        - /bin/sh
        - -c
        - | {{- .script | trim | nindent 10 }}
      env:
        - {name: XDG_CONFIG_HOME, value: /dev/shm}
        {{- range $name, $value := .env }}
        - {name: {{ $name }}, value: {{ $value | quote }}}
        {{- end }}
        {{- if .keySecret }}
        - {name: BACKUP_KEY_FILE, value: /run/secrets/backup-key/backup.key}
        {{- end }}
        {{- range $name, $key := .secretEnv }}
        - name: {{ $name }}
          valueFrom:
            secretKeyRef: {name: {{ include "muster.secretName" $.root | quote }}, key: {{ $key }}}
        {{- end }}
      resources: {{- toYaml .root.Values.jobResources | nindent 8 }}
      {{- if or .secretFiles .claims }}
      volumeMounts:
        {{- if .secretFiles }}
        - {name: secrets, mountPath: /run/secrets/muster, readOnly: true}
        {{- end }}
        {{- if .keySecret }}
        - {name: backup-key, mountPath: /run/secrets/backup-key, readOnly: true}
        {{- end }}
        {{- range $path, $claim := .claims }}
        - {name: {{ base $path }}, mountPath: {{ $path }}}
        {{- end }}
  volumes:
    {{- with .secretFiles }}
    {{- include "muster.secretVolume" (dict "root" $.root "keys" .) | nindent 4 }}
    {{- end }}
    {{- with .keySecret }}
    - name: backup-key
      secret:
        secretName: {{ quote . }}
        defaultMode: 288  # 0440
        items:
          - {key: backup.key, path: backup.key}
    {{- end }}
    {{- range $path, $claim := .claims }}
    - name: {{ base $path }}
      persistentVolumeClaim: {claimName: {{ $claim | quote }}}
    {{- end }}
  {{- end }}
{{- end }}
