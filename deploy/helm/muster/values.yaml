# The manual explains these values: deploy/docs/reference/deployment/kubernetes.md

# Number of nodes. Three tolerate the failure of one. Changing it restarts no other pod.
replicas: 3

image:
  repository: muster
  # If empty, the chart's appVersion is used.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Replaces the name of the resources, which is RELEASE-muster, or RELEASE if that contains "muster".
fullnameOverride: ""
# The members are named by DNS names in this domain, so it cannot change after the installation.
clusterDomain: cluster.local

security:
  # strict: every API requires credentials. compatible: each API's own settings decide.
  mode: strict

# A Secret of your own with the keys admin-password and join-token; with consul.enabled also
# consul-token; with dns.consulToken also dns-token; with serviceMonitor.enabled also metrics-user
# and metrics-password. If empty, the chart generates one. Set it if you use Argo CD or
# `helm template`, which cannot see the generated Secret and would replace its contents each time.
existingSecret: ""

# The Nacos API is always served. These are the other APIs.
console: {enabled: true, port: 8081}
consul: {enabled: false, port: 8500}
# With Consul ACLs, as in strict mode, names such as billing.service.consul resolve only with
# consulToken. A Job then creates a token with which DNS can read all services and nodes.
dns: {enabled: false, port: 8600, consulToken: false}
mcp: {enabled: false, port: 9080}
xds: {enabled: false, port: 15010}
apollo: {enabled: false}
conflux: {enabled: false}
memquorum: {enabled: false}
# The ports of Apollo (HTTP only), Conflux and MemQuorum.
shared: {httpPort: 8080, grpcPort: 9090}

# Two-way sync with this Kubernetes cluster: deploy/docs/reference/apis/kubernetes.md
sync:
  enabled: false
  # The name of this Kubernetes cluster in metadata, metrics and the status.
  clusterName: default
  # With operator.enabled: the name of the one MusterCluster that syncs.
  musterCluster: ""
  # Report problems as Kubernetes events on the synced objects.
  events: false
  # Services become Muster services.
  services:
    enabled: true
    # Patterns. If empty, all namespaces except kube-*.
    namespaces: []
    # Use a Role in each of those namespaces instead of a ClusterRole. They cannot be patterns then.
    namespaced: false
    selector: ""
    # If false, only Services with the annotation muster.io/sync: "true".
    byDefault: true
    # Other namespaces keep their name.
    namespaceMap: [default=public]
    # external imports NodePort and LoadBalancer Services with addresses that a VM can reach, instead
    # of those of their pods. Muster can then read the Nodes.
    addresses: pod
    podLabels: false
    externalNames: false
  # Muster services become Services.
  export:
    # [NAMESPACE/][GROUP@@]SERVICE[=KUBERNETES_NAMESPACE], with * for any text.
    services: []
    # If empty, the release's namespace.
    namespace: ""
  configs:
    # KUBERNETES_NAMESPACE=NAMESPACE[/GROUP]. Only these namespaces can write and read configs.
    namespaces: []
    # Also project configs into Secrets. Muster can then read all Secrets of those namespaces.
    secrets: false
    # Refuse other writers of projected keys. This needs Kubernetes 1.30.
    protect: true

# Any other settings of musterd, such as `log.format: json`. A change restarts the pods one by one.
# They are stored in a ConfigMap, so pass secrets with extraEnv instead.
settings: {}

# Configs that are imported once, when the cluster first starts.
seed: []
#  - dataId: app.yml
#    namespace: public     # the default
#    group: DEFAULT_GROUP  # the default
#    content: |
#      greeting: hello

# Seconds that a pod has to hand over its data when the cluster is scaled down. The pods'
# termination grace period is this value, stopDelay and 30 seconds.
leaveTimeout: 120
# Seconds that a deleted pod keeps serving, so that proxies and load balancers can stop using it first.
stopDelay: 5
# Seconds that a restarted pod must be ready before the next one is restarted.
minReadySeconds: 10

# The claim of each pod. Kubernetes does not allow changing these after the installation.
persistence:
  size: 10Gi
  # If empty, the default class is used.
  storageClass: ""

resources:
  requests: {cpu: 250m, memory: 512Mi}
  limits: {memory: 1Gi}

# The Service for clients.
service:
  type: ClusterIP
  # Nacos SDKs add 1000 to the port that they are given, so the gRPC port is always 1000 above
  # port and nodePort.
  port: 8848
  # 0 lets Kubernetes choose.
  nodePort: 0
  # Fields of the Service. If one is empty, Kubernetes' default applies.
  externalTrafficPolicy: ""
  loadBalancerSourceRanges: []
  ipFamilyPolicy: ""
  ipFamilies: []
  annotations: {}

ingress:
  enabled: false
  className: ""
  annotations: {}
  # port names a port of the Service: console (the default), http, consul, mcp or shared-http.
  hosts: []
  #  - host: muster.example.com
  #    port: console
  tls: []

networkPolicy:
  enabled: true
  # NetworkPolicy peers that can reach the client ports. If empty, everyone can. Only members can
  # reach the cluster port.
  clients: []

# For the Prometheus Operator. In strict mode, a Job creates an account that can only read metrics.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

backup:
  enabled: false
  schedule: "17 2 * * *"
  # Number of archives to keep.
  keep: 7
  # Seconds after which a backup is given up, so that it does not block the next one.
  timeout: 3600
  # A claim of your own for the archives. If empty, the chart creates one.
  existingClaim: ""
  size: 20Gi
  storageClass: ""
  # An existing Secret with the archives' private key in backup.key. The Job then checks that this key
  # opens each new archive. It does not turn encryption on; the setting backup.public-key does.
  keySecret: ""

restore:
  # The name of an archive in the backup claim. While it is set, no node runs, and a Job restores
  # the archive to a new claim for the first pod. Follow the steps in the manual.
  archive: ""
  # Set it if the cluster that made the archive will never run again. Otherwise, the restored cluster
  # does not write to other systems until you run `musterctl resume`.
  originalIsGone: false
  # For an encrypted archive: an existing Secret with its private key in backup.key.
  keySecret: ""

# Installs the operator instead of a cluster: deploy/docs/guides/install/operator.md
operator:
  enabled: false
  # The definition of MusterCluster is cluster-wide, so only one release can install it.
  installCRD: true
  # One is the leader, and the others stand by.
  replicas: 2
  # Seconds after which a standby takes over from a leader that has failed.
  leaseSeconds: 15
  # Image repositories that a MusterCluster can use, in addition to image.repository.
  allowedRepositories: []
  # Accept spec.podTemplate. The author of a MusterCluster can then choose its pods' labels,
  # annotations, user IDs, priority and tolerations.
  allowPodTemplates: false
  resources:
    requests: {cpu: 20m, memory: 64Mi}
    limits: {memory: 256Mi}

# Resources of the pods that run musterctl: backups, restores and the metrics account.
jobResources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 512Mi}

podDisruptionBudget:
  enabled: true
  # With IfHealthyBudget, pods that never become ready block `kubectl drain`.
  unhealthyPodEvictionPolicy: AlwaysAllow

# ScheduleAnyway prefers different zones and hosts. DoNotSchedule requires an even spread.
spread:
  zone: ScheduleAnyway
  host: ScheduleAnyway

nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podAnnotations: {}
podLabels: {}

extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

# On OpenShift, set the three IDs to null. The operator then omits them from its clusters' pods too.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# Only the readiness probe depends on the other nodes. A restart would not help a node that is
# waiting for them or receiving its data. With stale=true, a node without a leader stays ready while
# two other pods, or all others, are not.
startupProbe:
  httpGet: {path: /health/live, port: http}
  periodSeconds: 2
  timeoutSeconds: 6
  failureThreshold: 300
livenessProbe:
  httpGet: {path: /health/live, port: http}
  periodSeconds: 10
  timeoutSeconds: 6
  failureThreshold: 6
readinessProbe:
  httpGet: {path: "/health/ready?stale=true", port: http}
  periodSeconds: 2
  timeoutSeconds: 6
  failureThreshold: 3
