{{- define "muster.importRules" }}
  - apiGroups: [""]
    resources: [services, endpoints{{ if .podLabels }}, pods{{ end }}]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
{{- end }}
{{- if (.Values.sync).enabled }}
{{- $name := printf "%s-sync" (include "muster.name" .) }}
{{- $global := printf "%s.%s" $name .Release.Namespace }}
{{- $account := ternary $name (include "muster.name" .) (eq (.Values.operator).enabled true) }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" $account "namespace" .Release.Namespace) }}
{{- if eq $account $name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
{{- end }}
{{- $importFrom := list }}
{{- with .Values.sync.services }}
{{- $readsNodes := eq (.addresses | default "pod") "external" }}
{{- if and .enabled .namespaced }}
{{- $importFrom = .namespaces }}
{{- end }}
{{- if and .enabled (or $readsNodes (not .namespaced)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $global }}
  labels: {{- include "muster.releaseLabels" $ | nindent 4 }}
rules:
  {{- if not .namespaced }}
  {{- include "muster.importRules" . }}
  {{- end }}
  {{- if $readsNodes }}
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
  {{- end }}
  {{- if and $.Values.sync.events (not .namespaced) }}
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $global }}
  labels: {{- include "muster.releaseLabels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $global }}}
subjects: {{ toJson $subjects }}
{{- end }}
{{- end }}

{{- $exportTo := list }}
{{- range .Values.sync.export.services }}
{{- $parts := splitList "=" . }}
{{- $exportTo = append $exportTo (gt (len $parts) 1 | ternary (last $parts) (include "muster.exportNamespace" $) | trim) }}
{{- end }}
{{- $configsIn := list }}
{{- range .Values.sync.configs.namespaces }}
{{- $configsIn = append $configsIn (splitList "=" . | first | trim) }}
{{- end }}
{{- range $namespace := concat $importFrom $exportTo $configsIn | uniq }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $global }}
  namespace: {{ quote $namespace }}
  labels: {{- include "muster.releaseLabels" $ | nindent 4 }}
rules:
  {{- if has $namespace $importFrom }}
  {{- include "muster.importRules" $.Values.sync.services }}
  {{- end }}
  {{- if has $namespace $exportTo }}
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, patch, delete]
  {{- end }}
  {{- if has $namespace $configsIn }}
  - apiGroups: [""]
    resources: [configmaps{{ if $.Values.sync.configs.secrets }}, secrets{{ end }}]
    verbs: [list, watch, patch]
  {{- end }}
  {{- if $.Values.sync.events }}
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $global }}
  namespace: {{ quote $namespace }}
  labels: {{- include "muster.releaseLabels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $global }}}
subjects: {{ toJson $subjects }}
{{- end }}

{{- if and $configsIn .Values.sync.configs.protect }}
---
# Without this policy, Muster can only undo the changes of other writers.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $global }}
  labels: {{- include "muster.releaseLabels" . | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchExpressions:
        - {key: kubernetes.io/metadata.name, operator: In, values: {{ uniq $configsIn | toJson }}}
    objectSelector:
      matchLabels: {muster.io/project: "true"}
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [configmaps, secrets]}
  matchConditions:
    - name: another-writer
      expression: request.userInfo.username != "system:serviceaccount:{{ .Release.Namespace }}:{{ $account }}"
    - name: stays-projected
      expression: object.metadata.?labels[?"muster.io/project"].orValue("") == "true"
  variables:
    - name: keys
      expression: oldObject.metadata.?annotations[?"muster.io/projected-keys"].orValue("")
  validations:
    - expression: >-
        variables.keys == "" ||
        object.metadata.?annotations[?"muster.io/projected-keys"].orValue("") == variables.keys &&
        variables.keys.split(",").all(key, object.?data[?key] == oldObject.?data[?key])
      messageExpression: >-
        "the Muster cluster {{ include "muster.syncOwner" . }} owns " + variables.keys +
        ": change the config there, or remove the label muster.io/project"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $global }}
  labels: {{- include "muster.releaseLabels" . | nindent 4 }}
spec:
  policyName: {{ $global }}
  validationActions: [Deny]
{{- end }}
{{- end }}
