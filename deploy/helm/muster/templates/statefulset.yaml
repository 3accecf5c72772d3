{{- if not .Values.operator.enabled }}
{{- $name := include "muster.name" . }}
{{- $secrets := include "muster.secretSettings" . | fromYaml }}
{{- $ports := include "muster.clientPorts" . | fromYamlArray }}
{{- /* With --reuse-values, the values of an earlier chart lack it. */}}
{{- $stopDelay := ternary .Values.stopDelay 5 (hasKey .Values "stopDelay") | int }}
{{- $taken := dict "9849/TCP" "cluster" }}
{{- range $ports }}
{{- $id := printf "%d/%s" (int .port) .protocol }}
{{- if hasKey $taken $id }}
{{- fail (printf "the ports %s and %s are both %s; change one of them" (get $taken $id) .name $id) }}
{{- end }}
{{- $_ := set $taken $id .name }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  {{- include "muster.metadata" . | nindent 2 }}
spec:
  replicas: {{ if .Values.restore.archive }}0{{ else }}{{ int .Values.replicas }}{{ end }}
  serviceName: {{ $name }}-headless
  # No node is ready before a majority runs, so the pods cannot start one after the other.
  podManagementPolicy: Parallel
  minReadySeconds: {{ int .Values.minReadySeconds }}
  selector:
    matchLabels: {{- include "muster.serverLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "muster.serverLabels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/settings: {{ include "muster.settingsFile" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: {{ add .Values.leaveTimeout 30 $stopDelay }}
      {{- include "muster.podDefaults" . | nindent 6 }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key, $rule := dict "topology.kubernetes.io/zone" .Values.spread.zone "kubernetes.io/hostname" .Values.spread.host }}
        {{- if $rule }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $rule }}
          labelSelector:
            matchLabels: {{- include "muster.serverLabels" $ | nindent 14 }}
        {{- end }}
        {{- end }}
      containers:
        - name: muster
          {{- include "muster.containerDefaults" . | nindent 10 }}
          args:
            - --config
            - /etc/muster/application.yml
            - --advertise
            - $(POD_NAME).{{ include "muster.domain" . }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            # The image listens on IPv6 too if the pod has such an address.
            - name: CONTAINER_POD_IPS
              valueFrom:
                fieldRef: {fieldPath: status.podIPs}
            - name: CONTAINER_READY_PODS
              value: {{ $name }}-ready-pods.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}.
            {{- range list "join" "bootstrap-expect" }}
            - name: {{ include "muster.variable" (print "cluster." .) }}
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-join, key: {{ . }}}
            {{- end }}
            {{- range $setting, $key := $secrets }}
            - {name: {{ include "muster.variable" $setting }}_FILE, value: /run/secrets/muster/{{ $key }}}
            {{- end }}
            {{- range $setting, $value := include "muster.managedSettings" . | fromYaml }}
            - {name: {{ include "muster.variable" $setting }}, value: {{ quote $value }}}
            {{- end }}
            # Where `kubectl exec POD -- musterctl login` saves its token. An emptyDir would block
            # `kubectl drain`.
            - {name: XDG_CONFIG_HOME, value: /dev/shm}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            {{- range $ports }}
            - {name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol }}}
            {{- end }}
            - {name: cluster, containerPort: 9849, protocol: TCP}
          {{- range $field := list "startupProbe" "livenessProbe" "readinessProbe" "resources" }}
          {{- with get $.Values $field }}
          {{ $field }}: {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- end }}
          {{- with $stopDelay }}
          lifecycle:
            preStop:
              exec: {command: [sleep, "{{ . }}"]}
          {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/muster}
            - {name: settings, mountPath: /etc/muster, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/muster, readOnly: true}
            {{- if .Values.seed }}
            - {name: seed, mountPath: /run/seed, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: settings
          configMap: {name: {{ $name }}}
        {{- include "muster.secretVolume" (dict "root" . "keys" (values $secrets | sortAlpha)) | nindent 8 }}
        {{- with .Values.seed }}
        - name: seed
          configMap:
            name: {{ $name }}-seed
            items:
              {{- range $index, $config := . }}
              - key: config-{{ $index }}
                path: {{ list (.namespace | default "public") (.group | default "DEFAULT_GROUP") .dataId | join "/" | quote }}
              {{- end }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec: {{- include "muster.claimSpec" .Values.persistence | nindent 8 }}
{{- end }}
