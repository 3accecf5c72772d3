{{/*
The settings that must agree with the Services, volumes and probes, as a YAML map. They become
variables of the container. The data is in a subfolder, because the root of a volume belongs to root
and can contain lost+found.
*/}}
{{- define "muster.managedSettings" -}}
{{- with .Values -}}
data.dir: /var/lib/muster/data
config.seed-dir: /run/seed
server.main.port: "8848"
server.grpc.port.offset: "1000"
security.mode: {{ .security.mode }}
cluster.leave-on-shutdown: scale-down
cluster.leave-timeout: "{{ int .leaveTimeout }}"
console.port: "{{ ternary .console.port 0 .console.enabled }}"
consul.enabled: "{{ .consul.enabled }}"
consul.port: "{{ .consul.port }}"
consul.node-name: $(POD_NAME)
dns.enabled: "{{ .dns.enabled }}"
dns.port: "{{ .dns.port }}"
ai.mcp.registry.enabled: "{{ .mcp.enabled }}"
ai.mcp.registry.port: "{{ .mcp.port }}"
xds.enabled: "{{ .xds.enabled }}"
xds.port: "{{ .xds.port }}"
apollo.enabled: "{{ .apollo.enabled }}"
conflux.enabled: "{{ .conflux.enabled }}"
memquorum.enabled: "{{ .memquorum.enabled }}"
shared.http-port: "{{ .shared.httpPort }}"
shared.grpc-port: "{{ .shared.grpcPort }}"
{{- end }}
{{- include "muster.syncSettings" . }}
{{- end }}

{{- define "muster.syncSettings" -}}
{{- with .Values.sync }}
{{- if .enabled }}
k8s.sync.enabled: "true"
k8s.sync.cluster-name: {{ quote .clusterName }}
k8s.sync.owner: {{ include "muster.syncOwner" $ | quote }}
k8s.sync.services: "{{ .services.enabled }}"
k8s.sync.namespaces: {{ join "," .services.namespaces | quote }}
k8s.sync.selector: {{ quote .services.selector }}
k8s.sync.by-default: "{{ .services.byDefault }}"
k8s.sync.namespace-map: {{ join "," .services.namespaceMap | quote }}
k8s.sync.pod-labels: "{{ .services.podLabels }}"
k8s.sync.external-names: "{{ .services.externalNames }}"
k8s.sync.export: {{ join "," .export.services | quote }}
k8s.sync.export-namespace: {{ include "muster.exportNamespace" $ | quote }}
k8s.sync.config-namespaces: {{ join "," .configs.namespaces | quote }}
k8s.sync.secrets: "{{ .configs.secrets }}"
{{- /* Earlier images do not know these three. */}}
{{- if .services.namespaced }}
{{- if or (not .services.namespaces) (contains "*" (join "," .services.namespaces)) }}
{{- fail "with sync.services.namespaced, sync.services.namespaces must name each namespace, without *" }}
{{- end }}
k8s.sync.namespaced: "true"
{{- end }}
{{- if .events }}
k8s.sync.events: "true"
{{- end }}
{{- if eq (.services.addresses | default "pod") "external" }}
k8s.sync.addresses: external
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Distinguishes this release's exported objects from those of other releases. */}}
{{- define "muster.syncOwner" -}}
{{ printf "%s.%s" (include "muster.name" .) .Release.Namespace | trunc 63 | trimSuffix "-" }}
{{- end }}

{{- define "muster.exportNamespace" -}}
{{ .Values.sync.export.namespace | default .Release.Namespace }}
{{- end }}

{{/* The settings that come from the Secret, as a YAML map of setting: key. */}}
{{- define "muster.secretSettings" -}}
security.initial-admin-password: admin-password
cluster.join-token: join-token
{{- if .Values.consul.enabled }}
consul.acl.tokens.initial-management: consul-token
{{- end }}
{{- if .Values.dns.consulToken }}
consul.acl.tokens.dns: dns-token
{{- end }}
{{- end }}

{{- define "muster.variable" -}}
MUSTER_{{ regexReplaceAll "[.-]" . "_" | upper }}
{{- end }}

{{/* A setting's name as musterd compares it. */}}
{{- define "muster.settingId" -}}
{{ regexReplaceAll "^(muster|nacos|batata)[.]|[._-]" (lower .) "" }}
{{- end }}

{{/* One line for each setting in a nested map. Takes prefix, settings and managed (setting IDs). */}}
{{- define "muster.settingLines" -}}
{{- range $key, $value := .settings }}
{{- $name := print $.prefix $key }}
{{- if kindIs "map" $value }}
{{- include "muster.settingLines" (dict "prefix" (print $name ".") "settings" $value "managed" $.managed) }}
{{- else if has (include "muster.settingId" $name) $.managed }}
{{- fail (printf "the chart sets %s itself; remove it from settings, and see values.yaml for the value that controls it" $name) }}
{{- else if not (kindIs "invalid" $value) }}
{{ $name }}: {{ toRawJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "muster.settingsFile" -}}
{{- $managed := list }}
{{- range concat
  (include "muster.managedSettings" . | fromYaml | keys)
  (include "muster.secretSettings" . | fromYaml | keys)
  (list "server.ip" "cluster.join" "cluster.bootstrap-expect" "member.list" "standalone") }}
{{- $managed = append $managed (include "muster.settingId" .) }}
{{- end -}}
# From the chart's value "settings".
{{- include "muster.settingLines" (dict "prefix" "" "settings" .Values.settings "managed" $managed) }}
{{- end }}
