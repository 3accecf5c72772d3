{{- if and .Values.operator.enabled .Values.operator.installCRD }}
{{- /* Names become parts of the operator's request paths. */}}
{{- $objectName := "type: string, maxLength: 253, pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'" }}
{{- $size := "type: string, maxLength: 16, pattern: '^[1-9][0-9]*[MGT]i?$'" -}}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: musterclusters.muster.io
  labels: {{- include "muster.releaseLabels" . | nindent 4 }}
  annotations:
    # Deleting the definition would delete the clusters of all namespaces.
    helm.sh/resource-policy: keep
spec:
  group: muster.io
  scope: Namespaced
  names: {kind: MusterCluster, plural: musterclusters, singular: mustercluster}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.replicas}
      additionalPrinterColumns:
        - {name: Size, type: integer, jsonPath: .spec.size}
        - {name: Pods, type: integer, jsonPath: .status.readyReplicas, description: The pods that are ready}
        - {name: Available, type: string, jsonPath: '.status.conditions[?(@.type=="Available")].status'}
        - {name: Status, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Message, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].message', priority: 1}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A Muster cluster that the operator of this namespace manages.
          type: object
          x-kubernetes-validations:
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$')
              message: the name must start with a letter, and have at most 40 lowercase letters, digits and hyphens
          properties:
            spec:
              type: object
              default: {}
              x-kubernetes-validations:
                - rule: >-
                    has(self.restore) == has(oldSelf.restore) &&
                    (!has(self.restore) || self.restore == oldSelf.restore)
                  message: restore can be set only when the resource is created
                - rule: >-
                    has(self.credentialsSecret) == has(oldSelf.credentialsSecret) &&
                    (!has(self.credentialsSecret) || self.credentialsSecret == oldSelf.credentialsSecret)
                  message: credentialsSecret cannot be changed
              properties:
                size:
                  description: The number of members. Three tolerate the failure of one.
                  type: integer
                  minimum: 1
                  maximum: 31
                  default: 3
                image:
                  description: The members' image. The default is that of the operator.
                  type: string
                  maxLength: 512
                  pattern: '^[a-z0-9][-A-Za-z0-9._/:@]*$'
                partitions:
                  description: The setting storage.partitions.
                  type: integer
                  minimum: 1
                  maximum: 256
                  default: 16
                  x-kubernetes-validations:
                    - {rule: self == oldSelf, message: partitions cannot be changed}
                securityMode:
                  description: In strict mode, every API requires credentials.
                  type: string
                  enum: [strict, compatible]
                  default: strict
                credentialsSecret:
                  {description: 'A Secret with admin-password, join-token and consul-token. The default is
                    NAME-credentials, which the operator generates for a new cluster.', {{ $objectName }}}
                settings:
                  description: Other settings of musterd. A change restarts the members one at a time.
                  type: object
                  maxProperties: 200
                  additionalProperties: {type: string, maxLength: 4096}
                ports:
                  description: The ports of the Services, in addition to those of the Nacos API.
                  type: array
                  maxItems: 16
                  default: [{name: console, port: 8081}]
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name, port]
                    x-kubernetes-validations:
                      - rule: "!(self.name in ['http', 'grpc']) && !(self.port in [8848, 9848, 9849])"
                        message: the names http and grpc, and the ports 8848, 9848 and 9849 are reserved
                    properties:
                      name: {type: string, maxLength: 15, pattern: '^[a-z]([-a-z0-9]*[a-z0-9])?$'}
                      port: {type: integer, minimum: 1024, maximum: 65535}
                      protocol: {type: string, enum: [TCP, UDP], default: TCP}
                storage:
                  description: The claim of each member.
                  type: object
                  default: {size: 10Gi}
                  x-kubernetes-validations:
                    - rule: >-
                        has(self.storageClassName) == has(oldSelf.storageClassName) &&
                        (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)
                      message: the storage class cannot be changed
                  properties:
                    size: {description: It can grow if the storage class allows that., default: 10Gi, {{ $size }}}
                    storageClassName: { {{- $objectName -}} }
                    whenDeleted:
                      description: What happens to the members' claims when this resource is deleted.
                      type: string
                      enum: [Retain, Delete]
                      default: Retain
                resources:
                  description: The requests and limits of a member.
                  type: object
                  default:
                    requests: {cpu: 250m, memory: 512Mi}
                    limits: {memory: 1Gi}
                  properties:
                    {{- range list "requests" "limits" }}
                    {{ . }}:
                      type: object
                      properties:
                        {{- range list "cpu" "memory" }}
                        {{ . }}: {x-kubernetes-int-or-string: true, pattern: '^[0-9]+([.][0-9]+)?(m|[kMGT]|[KMGT]i)?$'}
                        {{- end }}
                    {{- end }}
                nodeSelector:
                  type: object
                  maxProperties: 16
                  additionalProperties: {type: string, maxLength: 63}
                podTemplate:
                  description: Overrides for the pods. They need the chart's value operator.allowPodTemplates.
                  type: object
                  properties:
                    metadata:
                      type: object
                      properties:
                        labels:
                          type: object
                          maxProperties: 32
                          additionalProperties: {type: string, maxLength: 63}
                        annotations:
                          type: object
                          maxProperties: 32
                          additionalProperties: {type: string, maxLength: 4096}
                    spec:
                      type: object
                      properties:
                        securityContext:
                          description: Replaces the default IDs, 10001. Change fsGroup whenever you change runAsUser.
                          type: object
                          properties:
                            {{- range list "runAsUser" "runAsGroup" "fsGroup" }}
                            {{ . }}: {type: integer, format: int64, minimum: 1, maximum: 2147483647}
                            {{- end }}
                        priorityClassName: { {{- $objectName -}} }
                        affinity:
                          description: Jobs get only the nodeAffinity.
                          type: object
                          properties:
                            {{- range list "nodeAffinity" "podAffinity" "podAntiAffinity" }}
                            {{ . }}: {type: object, x-kubernetes-preserve-unknown-fields: true}
                            {{- end }}
                        {{- range list "tolerations" "topologySpreadConstraints" }}
                        {{ . }}:
                          type: array
                          maxItems: 32
                          items: {type: object, x-kubernetes-preserve-unknown-fields: true}
                        {{- end }}
                stopDelaySeconds:
                  description: How long a pod that is deleted or removed keeps serving, so that proxies can stop using it first.
                  type: integer
                  minimum: 0
                  maximum: 300
                  default: 5
                ipFamilyPolicy:
                  description: Of the Service for clients.
                  type: string
                  enum: [SingleStack, PreferDualStack, RequireDualStack]
                tls:
                  description: TLS for clients. The members always use TLS between each other.
                  type: object
                  required: [secretName]
                  properties:
                    secretName: {description: 'A Secret with tls.crt, tls.key and ca.crt.', {{ $objectName }}}
                    allowPlaintext: {description: Also serve clients without TLS., type: boolean, default: false}
                backup:
                  description: Scheduled backups.
                  type: object
                  properties:
                    schedule: {type: string, maxLength: 100, pattern: '^(@.+|\S+( +\S+){4})$', default: 17 2 * * *}
                    keep: {description: The number of archives to keep., type: integer, minimum: 1, default: 7}
                    timeoutSeconds: {type: integer, minimum: 60, default: 3600}
                    claimName:
                      {description: 'A claim of your own. Without it, the operator creates NAME-backup.',
                        {{ $objectName }}}
                    size: {description: The size with which NAME-backup is created., default: 20Gi, {{ $size }}}
                    storageClassName: { {{- $objectName -}} }
                    keySecret:
                      {description: 'A Secret with the private key in backup.key, which must open each new archive.',
                        {{ $objectName }}}
                restore:
                  description: The archive that a new cluster starts with. Existing data is never overwritten.
                  type: object
                  required: [archive]
                  properties:
                    archive: {type: string, maxLength: 255, pattern: '^[A-Za-z0-9][-A-Za-z0-9._]*$'}
                    claimName: {description: The claim with the archive. The default is NAME-backup., {{ $objectName }}}
                    originalIsGone: {description: The restored cluster can write to other systems at once., type: boolean}
                    keySecret:
                      {description: A Secret with the private key of an encrypted archive in backup.key.,
                        {{ $objectName }}}
            status:
              type: object
              properties:
                observedGeneration: {type: integer, format: int64}
                replicas: {type: integer}
                readyReplicas: {type: integer}
                updatedReplicas: {type: integer}
                formed: {description: 'The cluster has data, so empty pods cannot found another one.', type: boolean}
                lastBackupTime: {type: string, format: date-time}
                step:
                  description: The change that is in progress.
                  type: object
                  required: [action, member, startTime]
                  properties:
                    action: {type: string, enum: [Add, Restart, Replace, Remove]}
                    member: {description: The ordinal of the pod., type: integer}
                    startTime: {type: string, format: date-time}
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer, format: int64}
                      lastTransitionTime: {type: string, format: date-time}
{{- end }}
