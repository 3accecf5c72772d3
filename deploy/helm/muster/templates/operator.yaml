{{- if .Values.operator.enabled }}
{{- $name := printf "%s-operator" (include "muster.name" .) }}
{{- $labels := printf "%s\napp.kubernetes.io/component: operator" (include "muster.releaseLabels" .) }}
{{- range $value, $isSet := dict "backup.enabled" .Values.backup.enabled "restore.archive" .Values.restore.archive
  "ingress.enabled" .Values.ingress.enabled "serviceMonitor.enabled" .Values.serviceMonitor.enabled }}
{{- if $isSet }}
{{- fail (printf "%s applies to the chart's own cluster, which is not installed with operator.enabled" $value) }}
{{- end }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
rules:
  # patch sets the finalizer.
  - {apiGroups: [muster.io], resources: [musterclusters], verbs: [get, list, watch, patch]}
  - {apiGroups: [muster.io], resources: [musterclusters/status], verbs: [update]}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch, delete]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [get, list, watch, create, patch, delete]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, create]}
  - {apiGroups: [""], resources: [configmaps, services], verbs: [get, create, patch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  # A larger storage.size needs a new StatefulSet.
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get, create, patch, delete]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [get, create, patch]}
  - {apiGroups: [batch], resources: [cronjobs], verbs: [get, create, patch, delete]}
  - {apiGroups: [batch], resources: [jobs], verbs: [get, create, delete]}
  # Kubernetes cannot restrict create to a name.
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [muster-operator], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace | quote }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
spec:
  replicas: {{ int .Values.operator.replicas }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "muster.podDefaults" . | nindent 6 }}
      containers:
        - name: operator
          {{- include "muster.containerDefaults" . | nindent 10 }}
          command: [/usr/bin/musterctl, operator]
          args:
            - {{ printf "--image=%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
            - --cluster-domain={{ .Values.clusterDomain }}
            - --lease-duration={{ int .Values.operator.leaseSeconds }}
            {{- range list "runAsUser" "runAsGroup" "fsGroup" }}
            {{- if kindIs "invalid" (index ($.Values.podSecurityContext | default dict) .) }}
            - --omit-pod-id={{ . }}
            {{- end }}
            {{- end }}
            {{- if .Values.operator.allowPodTemplates }}
            - --allow-pod-templates
            {{- end }}
            {{- if (.Values.sync).enabled }}
            - {{ required "set sync.musterCluster to the name of the MusterCluster that syncs" .Values.sync.musterCluster | print "--sync-cluster=" | quote }}
            - --sync-account={{ include "muster.name" . }}-sync
            {{- range $setting, $value := include "muster.syncSettings" . | fromYaml }}
            - {{ printf "--sync-variable=%s=%s" (include "muster.variable" $setting) $value | quote }}
            {{- end }}
            {{- end }}
            {{- range .Values.operator.allowedRepositories }}
            - {{ print "--allow-repository=" . | quote }}
            {{- end }}
            {{- range .Values.imagePullSecrets }}
            - {{ print "--image-pull-secret=" .name | quote }}
            {{- end }}
          resources: {{- toYaml .Values.operator.resources | nindent 12 }}
{{- end }}
