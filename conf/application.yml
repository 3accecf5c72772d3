# Muster settings
#
# This file lists the settings with their defaults, all commented out. To change
# one, remove the leading "#" and edit the value, or add your own line anywhere.
# Then check the file; problems are reported with their key and line:
#
#     musterd --config FILE --check-config
#
# Names. A leading "muster.", "batata." or "nacos." is optional. Letter case,
# ".", "_" and "-" are ignored, so nacos.server.contextPath,
# batata.server.context_path and MUSTER_SERVER_CONTEXT_PATH are one setting.
# Nested keys are equivalent to dotted keys. A .properties file works too.
#
# Precedence, highest first: --a.b=c on the command line, flags such as --port,
# environment variables (MUSTER_*, BATATA_*, NACOS_*, the variables of the Nacos
# Docker image, Spring names), this file, the defaults.
#
# Values. ${NAME} and ${NAME:default} insert an environment variable or another
# key. Durations are plain numbers in the unit stated for the setting. Sizes are
# bytes, or have a unit: 512KB, 10MB, 1GB. Put passwords and tokens in quotes,
# because YAML gives characters such as ! & # and { a special meaning.
#
# Secrets. Add _FILE to the variable of a password, token or key to read it from
# a file, as in MUSTER_SECURITY_INITIAL_ADMIN_PASSWORD_FILE.
#
# Set each key only once. A duplicate or unknown key causes a warning, or stops
# the server from starting if an authentication or TLS setting could be lost.
#
# Settings are read at startup. SIGHUP reloads the log settings and the
# certificate files while the node runs.

## Server

# IP address that all ports listen on. 127.0.0.1 allows local clients only.
#server.address: 0.0.0.0

# IP address or host name advertised to others, if it differs from
# server.address.
#server.ip: ""

# Main HTTP port. The SDK gRPC port is this port + 1000, and the cluster port is
# this port + 1001.
#server.main.port: 8848

# Path prefix of the Nacos API. Use / for no prefix.
#server.context-path: /nacos

# Seconds allowed for finishing accepted work after SIGTERM.
#server.shutdown.drain-timeout: 5

## Console and MCP registry

# Port of the web console, its API and its logins (8080 in Nacos). 0 disables
# it. If not set, it is 8081 when the main port is 8848.
#console.port: 8081

# Optional path prefix on the console port. If not set, server.context-path is
# used.
#console.context-path: /nacos

# Serve the web pages on the console port.
#console.ui.enabled: true

# A separate port that serves only the official read API of the MCP registry.
#ai.mcp.registry.enabled: false
#ai.mcp.registry.port: 9080

## HTTP

# Number of threads that serve requests. 0 means one per usable CPU.
#server.http.workers: 0

# Seconds that an idle connection stays open.
#server.http.keep-alive: 75

# Seconds within which a complete request must arrive.
#server.http.client-request-timeout: 60

# Seconds within which the headers of a request must arrive.
#server.http.head-timeout: 10

# Maximum size of the request line and headers together.
#server.http.max-head-size: 64KB

# Maximum size of a request body. Publishing a config can take three times
# config.maxContent, because the content is percent-encoded.
#server.http.max-payload-size: 32MB

# Maximum number of open connections. Further connections are refused.
#server.http.max-connections: 50000

# Origins of web pages that may call the HTTP APIs on all ports (CORS), such as
# https://shop.example, separated by commas. * allows every origin. If the list
# is empty, CORS is off.
#server.http.cors.allowed-origins: ""

# Methods and request headers that those pages may use. Empty allows all.
#server.http.cors.allowed-methods: ""
#server.http.cors.allowed-headers: ""

# Let browsers send cookies and client certificates. Never applies to *.
#server.http.cors.allow-credentials: false

# Seconds for which a browser may cache the response to a preflight request.
#server.http.cors.max-age: 18000

## SDK gRPC port

# Distance between the main port and the gRPC port. Nacos SDKs expect 1000.
#server.grpc.port.offset: 1000

# IP address of the gRPC port, if it differs from server.address.
#remote.grpc.listen.ip: ""

# Maximum number of connected SDKs. Further ones are refused. The limit is
# lowered if there are too few file descriptors for SDK and HTTP connections.
#server.grpc.max-connections: 50000

# Milliseconds after which a client that reads nothing is disconnected.
#server.grpc.push-message-timeout: 30000

# Maximum number of pushes queued for one slow client.
#server.grpc.bistream-channel-capacity: 1024

# Milliseconds of silence after which the node checks that a client is alive.
# The time is tripled for a client that has no registrations, subscriptions or
# config listeners.
#server.grpc.connection-stale-ms: 20000

# Maximum size of a message from an SDK.
#remote.server.grpc.sdk.max-inbound-message-size: 10MB

# Minimum milliseconds between two pings of a client that sends no data. A
# client that pings more often is disconnected. 0 means no limit. Nacos uses
# 300000.
#remote.server.grpc.sdk.permit-keep-alive-time: 0

# Milliseconds of silence after which the node pings a connection.
#remote.server.grpc.sdk.keep-alive-time: 7200000

# Milliseconds that the node waits for the response to its ping.
#remote.server.grpc.sdk.keep-alive-timeout: 20000

## Rate limits

# Requests per second from each address and from each user. 0 means no limit.
# Limits for all clients together are set by rule files in the data directory.
#limits.requests-per-address: 0
#limits.requests-per-user: 0

# Connections from one address, both to the HTTP port and to the SDK port. 0
# means no limit.
#limits.connections-per-address: 0

# Milliseconds for which a read by a Nacos SDK is held, instead of rejected,
# while it exceeds a rate limit or a standalone node is starting.
#limits.read-hold-ms: 2000

# Calls that each thread of a gRPC port works on at once. Further calls are
# queued, and clients take turns. With 0, every call is queued.
#limits.overload.calls-per-thread: 1000

# Once a gRPC connection has had calls queued for after-ms without a break,
# those that have waited for max-wait-ms are refused. Input that a busy thread
# has not read yet, and HTTP requests whose client has left, get a second more.
#limits.overload.after-ms: 4000
#limits.overload.max-wait-ms: 1000

## Circuit breakers

# Failures in a row to reach a system (SQL mirror, LDAP, OpenID Connect, the
# KMS, a webhook, the trace collector or a member) that open its breaker.
# Calls then fail at once, except for trial calls. With 0 no breaker opens.
#breaker.failure-threshold: 5

# Milliseconds within which those failures must occur.
#breaker.failure-window-ms: 60000

# Longest pause between two trial calls, in milliseconds. The pause is a tenth
# of the outage so far, up to this limit.
#breaker.max-open-ms: 30000

# Successful calls that close an open circuit breaker again.
#breaker.success-threshold: 3

## Cluster

# true runs this node standalone, even if other settings name members. It then
# refuses to start on the data directory of a cluster member. If not set, the
# node is part of a cluster when member.list or the cluster.conf file names
# members, or when its data directory records them.
#standalone: true

# Main addresses of any nodes of the cluster: host[:port],host[:port],... A DNS
# name may have several addresses. The node joins their cluster by itself, also
# after it has lost its disk or was removed and is started again.
#cluster.join: ""

# Bootstrap a cluster once at least this many nodes with empty data directories
# have found each other and every address of cluster.join responds. 0 means
# never.
#cluster.bootstrap-expect: 0

# A random secret of at least 20 characters that is the same on all nodes, or a
# token from `musterd --create-join-token`. The cluster then creates its own CA
# and uses TLS between nodes without the cluster.tls.* files.
#cluster.join-token: ""

# true makes the node hand over its data and leave the cluster when it is
# stopped. scale-down does so only if its Kubernetes StatefulSet was scaled down.
#cluster.leave-on-shutdown: false

# Seconds that a stopping node waits for its removal from the cluster.
#cluster.leave-timeout: 45

# An alternative to cluster.join: the main addresses of all nodes, including
# this one. Use the same list on every node.
#member.list: ""

# File with one host[:port] per line, used when member.list is empty.
#cluster.conf: conf/cluster.conf

# Main addresses of members that have moved, including this one:
# old=new,old=new,... Keep it set until the cluster has recorded the change.
#cluster.moved: ""

# Source of the member list: file (member.list or cluster.conf), address-server,
# or standalone (no list; the node runs standalone).
#core.member.lookup.type: file

# The address server. At startup the node requests http://domain:port/url and
# expects one host[:port] per line.
#address.server.domain: jmenv.tbsite.net
#address.server.port: 8080
#address.server.url: /nacos/serverlist

# Attempts to query the address server before startup fails.
#core.address-server.retry: 5

# TLS between nodes: the CA of all nodes, this node's certificate and its key,
# as PEM files. Set all three or none. `musterctl tls init` creates them.
#cluster.tls.ca: ""
#cluster.tls.certificate: ""
#cluster.tls.key: ""

# Allow connections without TLS to nodes on other hosts. Anyone who reaches the
# cluster port can then change all data. With neither this setting nor TLS, a
# cluster node can listen only on a loopback address.
#cluster.plaintext: false

# What a node with an empty data directory does. new: it bootstraps a cluster
# if a majority of its member list is empty too and the rest is unreachable.
# existing: it only joins a cluster. Set existing on all nodes once the cluster
# runs, so that members that lose their disks cannot bootstrap a second one.
#cluster.initial-state: new

# Number of writes to a partition after which its replicas compare their tables.
# A replica that differs from the majority is rebuilt from the others. 0
# disables the comparison.
#cluster.compare-every: 10000

# Seconds after which the votes of an unresponsive member move to other members,
# if there are enough of them. 0 means never.
#cluster.replace-after: 1800

# Seconds for which a member that is being removed keeps serving although it is
# not ready, so that load balancers can stop using it first.
#cluster.removal-delay: 0

# Number of failed probes (one every 2 seconds) after which a member is
# considered down.
#core.member.fail-access-cnt: 3

# Milliseconds for which a leader may be silent before its followers elect
# another. They do not wait if its connection closes. Use the same value on all
# members, and at least ten times the round trip between them.
#cluster.election-timeout-ms: 1000

# Location of this node. The replicas of each partition are spread over the
# zones.
#datacenter: ""
#region: ""
#zone: ""

# Of equally near replicas, a node without one reads from that with the greatest
# weight.
#locality-weight: 1

# Replicas of each config partition: 3 or 5. The greatest value of all members
# applies. It can be changed by a reload.
#cluster.replicas: 3

# The zone or datacenter whose nodes should lead. If empty, all nodes do.
#cluster.leader-zone: ""

# How leaders are placed while the cluster has no more nodes than replicas.
# spread: each node leads some partitions. together: one node leads all, so that
# writes cost less. Use the same value on all members. A reload applies it.
#cluster.leaders: spread

## Authentication

# strict: every API requires credentials, and the node refuses to start with a
# setting that contradicts that. compatible: each API's own settings decide.
#security.mode: compatible

# If there is no administrator, the node creates the user nacos with this
# password. It also replaces Nacos' default password "nacos" after a migration.
#security.initial-admin-password: ""

# Members refuse a node whose authentication settings are weaker than theirs.
# Set this on each node that you restart with weaker settings on purpose.
#security.allow-downgrade: false

# Require clients to present a token, or a user name and password.
#core.auth.enabled: false

# Require the same for the admin API and for the console API. Empty means the
# value of core.auth.enabled.
#core.auth.admin.enabled: ""
#core.auth.console.enabled: ""

# Require read permission on nacos/metrics for all metrics paths.
#core.auth.metrics.enabled: false

# nacos allows local users only. ldap also lets users without a local account
# log in through an LDAP directory.
#core.auth.system.type: nacos

# Minimum length of a new password.
#auth.password.min-length: 8

# Minimum number of character classes in a new password. The classes are lower
# case letters, upper case letters, digits and other characters.
#auth.password.classes: 3

# Resources that anyone can read without an account, written as in permissions
# and separated by commas. public:*:* is everything in the namespace public.
#auth.anonymous.read: ""

# Name and value of a header that admits other servers without a token, except
# to the console. If empty, no server is admitted this way.
#core.auth.server.identity.key: ""
#core.auth.server.identity.value: ""

# Key that signs tokens: at least 32 bytes in base64, the same on all nodes. If
# empty, the cluster generates a key and stores it.
#core.auth.plugin.nacos.token.secret.key: ""

# The previous signing key. Its tokens stay valid until they expire.
#core.auth.plugin.nacos.token.secret.key.previous: ""

# Lifetime of a token in seconds.
#core.auth.plugin.nacos.token.expire.seconds: 18000

## LDAP

# Directory servers, separated by spaces. ldaps:// uses TLS. The first server
# that responds is used.
#core.auth.ldap.url: ldap://localhost:389

# Base DN under which users are searched.
#core.auth.ldap.basedc: dc=example,dc=org

# DN and password of the account that searches for users.
#core.auth.ldap.userDn: cn=admin,dc=example,dc=org
#core.auth.ldap.password: ""

# Attribute that holds the login name.
#core.auth.ldap.filter.prefix: uid

# false stores user names in lower case.
#core.auth.ldap.case.sensitive: true

# Login timeout for each server, in milliseconds.
#core.auth.ldap.timeout: 3000

# Active Directory can include referrals to other servers in a search result.
# Muster never follows them. false treats such a result as an error.
#core.auth.ldap.ignore.partial.result.exception: false

# Use StartTLS on ldap:// connections.
#core.auth.ldap.start-tls: false

# PEM file with the CA of the directory's certificate. If empty, the system's
# CAs are used.
#core.auth.ldap.ca: ""

# Roles for the members of groups: GROUP:ROLE;GROUP:ROLE, for example
# cn=ops,dc=example,dc=org:ROLE_ADMIN.
#core.auth.ldap.role-mapping: ""

## OpenID Connect

# Issuer of the OpenID Connect provider, exactly as the provider reports it.
# Empty disables this kind of login.
#core.auth.plugin.oidc.issuer-uri: ""

# Name of the provider in URL paths and in the names of its users.
#core.auth.plugin.oidc.name: oidc

# Client credentials that the provider issued for this cluster.
#core.auth.plugin.oidc.client-id: ""
#core.auth.plugin.oidc.client-secret: ""

# URL that browsers return to after the login. Register it with the provider:
# https://HOST/nacos/v3/auth/oauth/callback/NAME
#core.auth.plugin.oidc.redirect-uri: ""

# Scopes to request.
#core.auth.plugin.oidc.scope: openid

# Claims of the ID token that hold the user's name and roles. Use dots for
# nested claims: realm_access.roles
#core.auth.plugin.oidc.username-claim: sub
#core.auth.plugin.oidc.roles-claim: ""

# Users with this role at the provider are administrators.
#core.auth.plugin.oidc.admin-role: ""

# Maps other provider roles to Muster roles: PROVIDER_ROLE:MUSTER_ROLE;...
#core.auth.plugin.oidc.role-mapping: ""

# false admits only users who have logged in before.
#core.auth.plugin.oidc.auto-create-user: true

# Seconds that the provider's keys are cached. An unknown key is fetched
# immediately.
#core.auth.plugin.oidc.jwks-cache-ttl-seconds: 3600

# PEM file with the CAs to trust for the provider. If empty, the system's CAs
# are used.
#core.auth.plugin.oidc.ca: ""

# Allow a provider on another host without TLS. Anyone on the network path can
# then log in as any user.
#core.auth.plugin.oidc.plaintext: false

## GitHub and further login providers

# Comma-separated names of the providers that users can log in with, at most 16.
# They are offered in addition to the OpenID Connect provider above. In the
# following settings, replace NAME with one of these names.
#core.auth.oauth.active-providers: ""

# The kind of provider: oidc or github.
#core.auth.oauth.providers.NAME.provider-type: oidc

# false turns the provider off even if it is listed.
#core.auth.oauth.providers.NAME.enabled: true

# Client credentials that the provider issued for this cluster.
#core.auth.oauth.providers.NAME.client-id: ""
#core.auth.oauth.providers.NAME.client-secret: ""

# URL that browsers return to after the login. Register it with the provider:
# https://HOST/nacos/v3/auth/oauth/callback/NAME
#core.auth.oauth.providers.NAME.redirect-uri: ""

# For GitHub, only members of one of these organizations or teams can log in.
# Both are comma-separated, and at least one is required. Write a team as
# ORGANIZATION/TEAM.
#core.auth.oauth.providers.NAME.allowed-organizations: ""
#core.auth.oauth.providers.NAME.allowed-teams: ""

# URLs of a GitHub Enterprise Server. Set all three, or none for github.com.
#core.auth.oauth.providers.NAME.authorize-endpoint: ""
#core.auth.oauth.providers.NAME.token-endpoint: ""
#core.auth.oauth.providers.NAME.userinfo-endpoint: ""

# The provider role that makes administrators, and the mapping of other roles:
# PROVIDER_ROLE:MUSTER_ROLE;... For GitHub, a provider role is ORGANIZATION or
# ORGANIZATION/TEAM.
#core.auth.oauth.providers.NAME.admin-role: ""
#core.auth.oauth.providers.NAME.role-mapping: ""

# These have the same meaning as in the previous section.
#core.auth.oauth.providers.NAME.auto-create-user: true
#core.auth.oauth.providers.NAME.ca: ""
#core.auth.oauth.providers.NAME.plaintext: false

# These also have the same meaning, but apply only to OpenID Connect.
#core.auth.oauth.providers.NAME.issuer-uri: ""
#core.auth.oauth.providers.NAME.scope: openid
#core.auth.oauth.providers.NAME.username-claim: sub
#core.auth.oauth.providers.NAME.roles-claim: ""
#core.auth.oauth.providers.NAME.jwks-cache-ttl-seconds: 3600

## TLS for clients

# TLS is served on the usual ports when a certificate is set. false turns it off
# even then.
#tls.enabled: true

# A PEM certificate and its key, or in tls.cert a PKCS #12 key store with both,
# as used by Java. Changed files are reloaded within 10 seconds.
#tls.cert: ""
#tls.key: ""

# Password of the key or the key store.
#tls.key-password: ""

# PEM file with the CA of client certificates.
#tls.ca: ""

# Whether clients present a certificate from that CA: none, want or need.
#tls.client-auth: none

# Allowed protocols (TLSv1.2, TLSv1.3) and ciphers (OpenSSL or Java names). If
# empty, OpenSSL's defaults apply.
#tls.protocols: ""
#tls.ciphers: ""

# Also accept clients that do not use TLS.
#tls.compatibility: true

# The same settings for the SDK port only, under their Nacos names. If not set,
# each follows the corresponding tls.* setting.
#remote.server.rpc.tls.enableTls: true
#remote.server.rpc.tls.certChainFile: ""
#remote.server.rpc.tls.certPrivateKey: ""
#remote.server.rpc.tls.certPrivateKeyPassword: ""
#remote.server.rpc.tls.mutualAuthEnable: false
#remote.server.rpc.tls.trustCollectionCertFile: ""
#remote.server.rpc.tls.protocols: ""
#remote.server.rpc.tls.ciphers: ""
#remote.server.rpc.tls.compatibility: true

## Audit log

# Record who changed what, and who was denied access. If empty, the audit log is
# on when authentication is on.
#audit.enabled: ""

# Days that records are kept.
#audit.retention-days: 90

# Size of the searchable records on each node, before compression, such as 1GB.
# Above it, the oldest records are deleted, and data writes never displace
# administrative records. 0 sets no limit, and less than 1MB counts as 1MB.
#audit.size-limit: 0

# File that also receives the records, as JSON lines. If empty, it is
# audit/audit.log in the data directory.
#audit.file: ""

# Size at which the file is rotated.
#audit.file-size: 100MB

# Number of files to keep. 0 writes no file.
#audit.file-count: 10

## Nacos API

# Validate names, addresses and metadata in requests as Nacos does.
#core.param.check.enabled: true

# Serve the v1 and v2 APIs for clients, for administrators and for the console.
#core.api.compatibility.client.enabled: true
#core.api.compatibility.admin.enabled: true
#core.api.compatibility.console.enabled: true

## Service discovery

# Delete instances registered over HTTP when their heartbeats stop. With false
# they become unhealthy and stay until naming.client.expired.time has passed.
#naming.expireInstance: true

# Milliseconds after which a client that has stopped sending heartbeats is
# removed with all its instances, regardless of their metadata.
#naming.client.expired.time: 180000

# After a restart, the node serves the ephemeral instances it knew before, until
# their clients return or they expire. This is the longest downtime, in seconds,
# after which it does so. With 0 the node starts without them.
#naming.restore-within: 3600

# Maximum number of characters in an instance's metadata, keys and values
# together.
#naming.service.metadata.length: 1024

# Maximum number of service name patterns that all clients together can watch.
#naming.fuzzy.watch.max.pattern.count: 20

# Maximum number of services that one pattern can match.
#naming.fuzzy.watch.max.pattern.match.service.count: 500

# Remove services that have no instances. With false, a service that was ever
# registered stays until it is deleted.
#naming.empty-service.auto-clean: true

# Milliseconds after which a service without instances is removed.
#naming.clean.empty-service.expired-time: 60000

# Milliseconds for which an operator's changes to an instance (weight, enabled,
# metadata) are kept after the instance is gone.
#naming.clean.expired-metadata.expired-time: 60000

# Milliseconds during which changes to a service are merged into one push. Nacos
# uses 500.
#naming.push.pushTaskDelay: 50

# How much one service may push to the subscribers of this node in a second. A
# higher value spreads changes of very large services sooner, and leaves less of
# the network to other clients. The minimum is 1MB.
#naming.push.bytes-per-second: 300MB

# Run health checks on persistent instances. Use the same value on all nodes.
#naming.healthcheck.enabled: true

# Networks that health checks can connect to, separated by commas. Instances in
# other networks keep their health status. Empty allows all addresses except
# link-local and multicast ones. Use the same value on all nodes.
#naming.healthcheck.networks: ""

# Publish the instances as Prometheus targets at /nacos/prometheus.
#prometheus.metrics.enabled: false

## Configs

# Maximum number of characters in a config, over HTTP and gRPC. For larger
# configs, also raise server.http.max-payload-size and
# remote.server.grpc.sdk.max-inbound-message-size.
#config.maxContent: 10MB

# Reject malformed JSON, YAML, XML, TOML and properties content.
#core.config.plugin.fileformatcheck.enabled: false

# Maximum number of gray versions (beta, tags) of one config.
#config.gray.version.max.count: 10

# Maximum number of config name patterns that all clients together can watch.
#config.fuzzy.watch.max.pattern.count: 20

# Maximum number of configs that one pattern can match.
#config.fuzzy.watch.max.pattern.match.config.count: 500

# Number of unacknowledged notifications of a config change after which a client
# is disconnected. 0 means no limit.
#config.push.maxRetryTime: 50

# Directory of NAMESPACE/GROUP/DATA-ID files that a new cluster imports once, at
# its first start.
#config.seed-dir: ""

# Days that config history is kept.
#config.retention.days: 30

# Number of history entries kept for each config. 0 means no limit.
#config.retention.count: 0

# If both are true, configs that exceed a capacity are rejected. See
# deploy/docs/reference/apis/nacos/configs.md.
#config.capacity.manage-enabled: true
#config.capacity.limit-check: false

# Capacity in configs: in total, per namespace, and per group of the public
# namespace.
#config.capacity.default-cluster-quota: 100000
#config.capacity.default-tenant-quota: 200
#config.capacity.default-group-quota: 200

# Capacity in bytes of one config.
#config.capacity.default-max-size: 102400

# Capacity of an aggregated config: the number of parts, and the bytes of each.
#config.capacity.default-max-aggr-count: 10000
#config.capacity.default-max-aggr-size: 1024

## Storage

# Data directory. Each node needs its own.
#data.dir: ./data

# Seconds after which the small rows that deleted data leaves behind are deleted
# too, such as 3600. With 0, they stay. Use the same value on all members.
#data.orphan-retention: 0

# File with the keys that encrypt this node's stored data, newest first, one
# "name: base64 of 32 bytes" per line. If empty, nothing is encrypted.
#config.encryption.key-file: ""

# Region of AWS KMS, which is used for "aws-kms:" keys in the key file and with
# conflux.kms.aws.enabled. If empty, AWS_REGION or AWS_DEFAULT_REGION applies.
#kms.aws.region: ""

# URL and CA of AWS KMS. If empty, AWS_ENDPOINT_URL_KMS, AWS_ENDPOINT_URL and
# AWS_CA_BUNDLE apply, or else the region's endpoint and the system's CAs.
#kms.aws.url: ""
#kms.aws.ca: ""

# Shared credentials file and its profile. If both are empty, AWS_ACCESS_KEY_ID
# and AWS_SECRET_ACCESS_KEY apply if they are set. Otherwise the defaults are
# AWS_SHARED_CREDENTIALS_FILE or ~/.aws/credentials, and AWS_PROFILE or "default".
#kms.aws.credentials-file: ""
#kms.aws.profile: ""

# Number of partitions that configs are spread over. It is fixed at the first
# start on a data directory.
#storage.partitions: 16

# Number of threads that apply changes and read from disk. 0 means two, or one on
# a cluster member with fewer than four CPUs.
#storage.state-workers: 0

# Memory that the node should fit into. It lowers the default sizes of caches
# and requests; see deploy/docs/reference/operations/limits.md. 0 means the container's
# limit.
#limits.memory: 0

# Lower the default sizes of the largest config and request to what the memory
# limit allows. The container image turns this on.
#limits.fit-request-sizes: false

# Memory for responses that clients have not read yet, on all ports together.
# At the limit, the clients that have gone longest without reading are
# disconnected.
#limits.unsent-responses: 512MB

# Memory for responses that are kept for the next client, in all APIs together,
# and for the Consul records of services from other APIs. Those that were not
# read recently are dropped first.
#limits.response-cache-size: 128MB

# Memory for caching configs, so that reads go neither to disk nor to another
# node. The config that was loaded last is kept even if it does not fit.
#storage.config-cache-size: 128MB

# Sizes of RocksDB's block cache and write buffer, in MiB.
#storage.rocksdb.block-cache-mb: 32
#storage.rocksdb.write-buffer-mb: 16

# Number of changes to a partition after which its Raft log is compacted.
#raft.snapshot-threshold: 50000

## SQL mirror

# A database that mirrors configs and accounts in the Nacos tables, such as
# jdbc:postgresql://HOST:5432/DATABASE. An empty cluster imports its contents.
# Empty disables the mirror.
#db.url: ""

# Allow db.url to be jdbc:mysql://HOST:3306/DATABASE. Stop any Nacos that uses
# the database first, because Muster writes to it.
#db.mysql.enabled: false

# Additional hosts. Muster uses the one that accepts writes.
#db.url.1: ""
#db.url.2: ""

# Credentials for the database.
#db.user: ""
#db.password: ""

# Time zone of the timestamps in the tables, such as Asia/Shanghai or +08:00. If
# empty, this host's time zone is used.
#db.time-zone: ""

## Consul API

# Serve Consul's HTTP API, with the limits and TLS settings of the main port.
# Enable it on all members of a cluster or on none, because each member runs a
# share of the health checks.
#consul.enabled: false

# Port of the Consul API. 0 serves it only on the Unix socket.
#consul.port: 8500

# Also serve the Consul API on the main port. Empty means true, unless
# consul.port is 0 or consul.address does not include the main port's address.
# Set it to false if a firewall protects consul.port.
#consul.on-main-port: ""

# Also serve the Consul API on this Unix socket, without TLS. Clients use
# CONSUL_HTTP_ADDR=unix://PATH.
#consul.unix-socket.path: ""

# File mode of the socket, in octal. Clients need write permission.
#consul.unix-socket.mode: "0600"

# IP address to listen on, if it differs from server.address.
#consul.address: ""

# Datacenter name. If empty, the member's own datacenter is used, or else dc1.
#consul.datacenter: ""

# Name of this node in the catalog. If empty, it is derived from the node's
# address: muster-10-0-0-1.
#consul.node-name: ""

# ID of this node in the catalog, a UUID. If empty, it is derived from the
# node's address and port.
#consul.node-id: ""

# Metadata of this node in the catalog, such as rack=r1,zone=a.
#consul.node-meta: ""

# Networks of proxies whose X-Forwarded-For header identifies the caller, such
# as 10.0.0.0/8,::1.
#consul.trusted-proxies: ""

# Let all callers of /v1/agent share one agent. Service IDs are then
# cluster-wide, and a registration replaces that of any host with the same ID.
#consul.shared-agent: false

# Networks that health checks can connect to, such as 10.0.0.0/8. Empty allows
# all addresses except link-local ones.
#consul.check-networks: ""

# Let Consul and Nacos clients see each other's services.
#consul.share-services: true

# IDs of the Nacos namespaces whose services can be read with ?ns=, separated by
# commas. "*" or true allows all of them.
#consul.namespaces: ""

# Tags added to all Nacos instances, separated by commas, such as
# traefik.enable=false.
#consul.nacos-tags: ""

# Keys under this prefix are Nacos configs. Empty disables the mapping.
#consul.config-prefix: nacos

# Minimum TTL of a session, in milliseconds.
#consul.session-ttl-min: 10000

# Minimum DeregisterCriticalServiceAfter, in milliseconds.
#consul.deregister-after-min: 60000

# How often the output of TTL checks is copied to the catalog while their status
# stays the same, in milliseconds. With 0, every new output wakes all watchers.
#consul.check-update-interval: 300000

# Enforce Consul ACLs.
#consul.acl.enabled: false

# Policy for requests that no rule matches: allow or deny.
#consul.acl.default-policy: allow

# Require the `list` permission on a prefix for listing its keys.
#consul.acl.enable-key-list-policy: false

# Secret of a management token, which is created if it does not exist.
#consul.acl.tokens.initial-management: ""

# Secret of a token that is valid only for this node's agent.
#consul.acl.tokens.agent-recovery: ""

# Secret of the token used for requests that have none.
#consul.acl.tokens.default: ""

# Secret of the token used for DNS queries.
#consul.acl.tokens.dns: ""

## Host agents

# Accept the agents that `musterctl agent` runs on application hosts. It needs
# consul.enabled, and must be set on every member.
#agents.enabled: false

# Port that the agents connect to.
#agents.port: 8301

# IP address to listen on, if it differs from server.address.
#agents.address: ""

# Accept a client certificate for NODE.node.DATACENTER.consul in place of that
# node's ACL token. It needs tls.client-auth and tls.ca.
#agents.trust-certificates: false

# If more than this percentage of the hosts fall silent within a minute, their
# services and sessions stay until an operator removes them. 100 never holds.
#agents.mass-failure-percent: 33

## DNS

# Serve services over DNS, on UDP and TCP:
# `dig web.svc.muster.local SRV -p 8600`.
#dns.enabled: false

# Port of the DNS server.
#dns.port: 8600

# IP address to listen on, if it differs from server.address.
#dns.address: ""

# Domains of Nacos services. Names have the form
# service[.group[.namespace]].SUFFIX.
#dns.suffix: svc.muster.local,svc.batata.local

# TTL of the records in these domains, in seconds.
#dns.ttl: 5

# Servers that resolve all other names: IP[:port],IP[:port],... If empty, such
# queries are refused.
#dns.upstream: ""

# Timeout for each upstream server, in milliseconds.
#dns.upstream-timeout: 2000

# UDP queries per second from each address. Further queries are dropped. 0 means
# no limit.
#dns.requests-per-address: 0

# List the instances whose metadata `zone` is this node's zone first.
#dns.prefer-zone: true

# Largest UDP response for names under dns.suffix, in bytes, if the client
# accepts that much. Raise it for clients that do not retry over TCP, such as
# HAProxy. Responses above 1232 bytes can be fragmented.
#dns.max-udp-size: 1232

# Domain of Consul names, such as web.service.consul, and an optional second
# domain.
#dns.domain: consul
#dns.alt-domain: ""

# TTL in seconds of service records in the Consul domain, by service name:
# web=10,web*=5,*=1.
#dns.service-ttl: ""

# TTL in seconds of node records in the Consul domain.
#dns.node-ttl: 0

# TTL in seconds of negative responses in the Consul domain.
#dns.soa.min-ttl: 0

# Also leave out instances whose status is warning.
#dns.only-passing: false

# Maximum number of records (1 to 8) for clients that accept only 512 bytes.
#dns.udp-answer-limit: 3

# Maximum number of addresses in any response. 0 means no limit.
#dns.a-record-limit: 0

# Set the truncated flag on responses that leave out records.
#dns.enable-truncate: false

## Ports of Apollo, Conflux and MemQuorum

# Ports shared by Apollo (HTTP only), Conflux and MemQuorum. They are open when
# one of these APIs is enabled. HTTP uses the limits and TLS settings of the
# main port, and gRPC uses the TLS settings of the SDK port.
#shared.http-port: 8080
#shared.grpc-port: 9090

# IP address to listen on, if it differs from server.address.
#shared.address: ""

# Maximum number of HTTP connections. Each Apollo client holds one. 0 means the
# same limit as on the main port.
#shared.max-connections: 0

## Apollo

# Serve Apollo's config service and Open API. Use the same Apollo settings on
# all members.
#apollo.enabled: false

# Also serve Apollo's APIs on the main port. Empty means true, unless
# shared.address does not include the main port's address. Set it to false if a
# firewall protects shared.http-port.
#apollo.on-main-port: ""

# Environments, separated by commas. Clients that name none get the first.
#apollo.envs: DEV

# Token that has full access to the Open API. If empty, there is no such token.
#apollo.admin-token: ""

# Nacos namespace that shows the releases of the first environment. Empty
# disables it.
#apollo.mirror-namespace: apollo

# URL that the meta service returns to clients, such as that of a load balancer.
# If empty, it returns the members that are up.
#apollo.config-service.url: ""

## Webhooks

# Networks that the webhooks of `musterctl webhook` can be in, such as
# 10.0.0.0/8,::1. Empty allows all addresses except link-local ones.
#webhooks.networks: ""

# PEM file with the CAs of those that use https://. If empty, the system's CAs
# are used.
#webhooks.ca: ""

## Backups

# The public key that `musterctl backup-key FILE` prints. Nodes then encrypt every
# backup for it. Use the same key on all members.
#backup.public-key: ""

# Seconds after the last good backup at which the status warns, such as 129600 for
# daily backups. With 0, backups are not recorded.
#backup.max-age: 0

## Staged rollouts

# The time between two samples of a rollout's clients. Its other times scale with
# this one, but the timeouts of instances do not. Shorten it only for tests, because
# the restart of a node can then roll a good change back.
#rollouts.sample-interval-ms: 5000

# The Prometheus server that runs the queries of rollouts, such as
# http://prometheus:9090. If empty, a rollout cannot have queries.
#rollouts.prometheus.url: ""

# PEM file with its CAs. If empty, the system's CAs are used.
#rollouts.prometheus.ca: ""

# A bearer token for it.
#rollouts.prometheus.token: ""

# A user and a password for Basic authentication, instead of the token.
#rollouts.prometheus.user: ""
#rollouts.prometheus.password: ""

## Conflux

# Serve the Conflux API: configs with versions and release rules. Enable it on
# all members of a cluster or on none, because whichever member is the leader
# carries out approvals and calls webhooks.
#conflux.enabled: false

# Seconds between two runs that delete old versions. With 0 they run only on
# request.
#conflux.gc.interval: 3600

# Networks that webhooks can be in, such as 10.0.0.0/8,::1. Empty allows all
# addresses except link-local ones.
#conflux.webhooks.networks: ""

# PEM file with the CAs of https:// webhooks. If empty, the system's CAs are
# used.
#conflux.webhooks.ca: ""

# File with the keys that wrap the data keys of encrypted versions. Use the same
# keys on all members.
#conflux.encryption.key-file: ""

# Key used for requests that do not name one.
#conflux.encryption.default-kek: ""

# URL, token and CA of a Vault transit engine, used in addition to the key file
# or instead of it.
#conflux.kms.url: ""
#conflux.kms.token: ""
#conflux.kms.ca: ""

# Networks of the other Vault servers, separated by commas. Only these receive
# the token if Vault redirects a request to another host.
#conflux.kms.redirect-networks: ""

# Accept keys of AWS KMS, which the kms.aws settings configure. Every tenant can
# use every key that the node's credentials allow.
#conflux.kms.aws.enabled: false

## MemQuorum

# Serve the MemQuorum API: values by user, with one shard for each of the
# storage.partitions.
#memquorum.enabled: false

# ID of this node in the service memquorum-cluster. If empty, it is the gRPC
# address and port.
#memquorum.node.id: ""

# Servers of an external Nacos in which this node also registers itself, for
# MemQuorum's Java gateway: comma-separated HOST[:PORT] or URLs. MemQuorum's
# nacos.server.addr and NACOS_SERVER_ADDR set it too.
#memquorum.nacos.address: ""

# Account in that Nacos, if it requires a login.
#memquorum.nacos.user: ""
#memquorum.nacos.password: ""

# Store the records of a Kafka topic as values. Use the same consumer group on
# all members.
#memquorum.kafka.enabled: false
#memquorum.kafka.bootstrap-servers: localhost:9092
#memquorum.kafka.topic: memquorum-input
#memquorum.kafka.group: memquorum-group

# File with additional librdkafka properties, such as those for SASL and TLS.
#memquorum.kafka.properties-file: ""

## xDS

# Serve services and routes to Envoy, gRPC and Istio. An empty address means
# server.address.
#xds.enabled: false
#xds.port: 15010
#xds.address: ""

# Refuse xDS clients without TLS. xDS stays disabled unless tls.cert is set.
#xds.tls.enabled: false

# Nacos' way to enable the same server. Its port applies unless xds.enabled is
# set.
#istio.mcp.server.enabled: false
#istio.mcp.server.port: 18848

# The name of the control plane in responses.
#xds.server-id: muster

# The last label of host names, as in web.DEFAULT-GROUP.public.nacos.
#xds.domain-suffix: nacos

# Let the instance metadata istio.hostname name a Kubernetes Service of another
# namespace, or another service's host. It then gets a share of those requests.
#xds.allow-foreign-hostnames: false

# Give Envoy a listener on this port, with a route to every service. The
# listener needs the routes.
#xds.generate-listeners: true
#xds.generate-routes: true
#xds.default-listener-port: 15001

# A change is sent at once. Further changes within this time are merged.
#xds.debounce-ms: 10

# Maximum number of streams on this node.
#xds.streams-max: 10000

# A stream ends if its client takes longer to acknowledge a response.
#xds.ack-timeout-seconds: 30

## Kubernetes sync

# Import Services and ConfigMaps from Kubernetes, and export services and
# configs to it. Give all members the same k8s.sync settings.
#k8s.sync.enabled: false

# Use the current context of this file, instead of the pod's service account.
#k8s.sync.outside-cluster: false
#k8s.sync.kube-config: /.kube/config
#k8s.sync.service-account-dir: /var/run/secrets/kubernetes.io/serviceaccount

# The name of that Kubernetes cluster in metadata, metrics and the status.
#k8s.sync.cluster-name: default

# Further clusters, as NAME or NAME=CONTEXT, from k8s.sync.kube-config.
#k8s.sync.contexts: ""

# How often everything is listed and compared, in addition to the watches.
#k8s.sync.resync-seconds: 300

# Report problems as events on the Kubernetes objects. This needs the permission
# to create events.
#k8s.sync.events: false

# Import Services: from these namespaces (all but kube-* if empty), and with
# this label selector. Without by-default, only annotated ones are imported.
#k8s.sync.services: true
#k8s.sync.namespaces: ""
#k8s.sync.selector: ""
#k8s.sync.by-default: true

# Watch each of k8s.sync.namespaces by itself, so that a Role in each is enough.
#k8s.sync.namespaced: false

# A list of KUBERNETES_NAMESPACE=NAMESPACE[/GROUP]. Others keep their name.
#k8s.sync.namespace-map: default=public

# Also copy the labels of pods, and import ExternalName Services.
#k8s.sync.pod-labels: false
#k8s.sync.external-names: false

# pod: instances have the addresses of pods. external: NodePort and LoadBalancer
# Services get addresses outside the pod network. This needs to read Nodes.
#k8s.sync.addresses: pod

# The services to export, as a list of
# [NAMESPACE/][GROUP@@]SERVICE[=KUBERNETES_NAMESPACE], with * for any text.
#k8s.sync.export: ""
#k8s.sync.export-namespace: default

# How long an exported Service keeps its cluster IP after its empty service has
# been cleaned up.
#k8s.sync.export-keep-seconds: 86400

# Marks the exported objects. Two Muster clusters that export to one Kubernetes
# namespace need different values.
#k8s.sync.owner: muster

# A list of KUBERNETES_NAMESPACE=NAMESPACE[/GROUP]. Only these namespaces can
# write and read configs, and only those named here.
#k8s.sync.config-namespaces: ""

# Project configs into Secrets too, not only into ConfigMaps.
#k8s.sync.secrets: false

## Links to other datacenters

# Open the port for linked clusters. This needs the setting datacenter. An empty
# address means server.address.
#federation.enabled: false
#federation.port: 9850
#federation.address: ""

# Where other datacenters reach this cluster, as a list of HOST or HOST:PORT. If
# empty, the hosts of all members are used.
#federation.advertise: ""

# When clients get remote instances: failover, merge or off. The service
# metadata muster.federation overrides it.
#federation.naming: failover

# Seconds without contact until remote data is marked as stale, and until remote
# services are removed.
#federation.stale-after-seconds: 60
#federation.forget-after-seconds: 259200

# Seconds between comparisons of a copy with its home.
#federation.compare-every-seconds: 3600

# How many changed services and configs a node remembers for other datacenters.
# One that has missed more compares its copy instead.
#federation.journal-keys: 100000

## Migration from a running system

# Allow bridges to Nacos, Consul and Apollo, which musterctl bridge add creates.
# Set this on all nodes.
#bridge.enabled: false

# The time between two verifications of a bridge in the background, up to 86400.
# After one that has found a difference, it is at most 60. 0 disables them.
#bridge.verify-interval-seconds: 600

## Logging

# Log level: trace, debug, info, warn, error or off.
#log.level: info

# plain, or json for one object per line.
#log.format: plain

# File to log to, in addition to standard error.
#log.file: ""

# Size at which the file is rotated. 0 means never.
#log.file-size: 0

# Number of log files to keep.
#log.file-count: 10

# Log to standard error.
#log.console: true

# Log to the systemd journal, with priorities.
#log.journal: false

# Directory of the access log. With the packaged systemd unit, use
# /var/log/muster.
#logs.path: logs

# Log to muster.log in logs.path when log.file is empty.
#logs.file.enabled: false

# Write an access log, with one line per HTTP request and one file per day.
#server.http.access-log.enabled: false

# Directory of the access log. If empty, logs.path is used.
#server.http.access-log.directory: ""

# Line format, in Tomcat's pattern syntax (see
# deploy/docs/reference/operations/monitoring.md). If empty, the Nacos format is used.
#server.http.access-log.pattern: ""

# Days that access log files are kept. 0 keeps them forever.
#server.http.access-log.max-days: 30

## Tracing

# Each of these settings can also be given as the OpenTelemetry environment
# variable of the same name, such as OTEL_EXPORTER_OTLP_ENDPOINT. A setting
# under otel.exporter.otlp.traces takes precedence over the one of the same name
# under otel.exporter.otlp. See deploy/docs/reference/operations/tracing.md.

# Export traces. If empty, tracing is on when an endpoint or an exporter is set.
#otel.enabled: ""

# true turns tracing off.
#otel.sdk.disabled: false

# Exporter: otlp or none.
#otel.traces.exporter: ""

# URL of the collector, such as http://collector:4317.
#otel.exporter.otlp.endpoint: ""

# grpc or http/protobuf. If empty, HTTP is used for an endpoint with port 4318
# or a path, and gRPC otherwise.
#otel.exporter.otlp.protocol: ""

# Request headers as name=value, separated by commas.
#otel.exporter.otlp.headers: ""

# Timeout of one request in milliseconds. If empty, otel.export-timeout-secs
# applies.
#otel.exporter.otlp.timeout: ""

# Compression: gzip or none.
#otel.exporter.otlp.compression: none

# Connect without TLS to an endpoint that has no http:// or https:// scheme.
#otel.exporter.otlp.insecure: false

# PEM files: the collector's CA, and this node's client certificate and key.
#otel.exporter.otlp.certificate: ""
#otel.exporter.otlp.client.certificate: ""
#otel.exporter.otlp.client.key: ""

# Timeout of one request in seconds, if otel.exporter.otlp.timeout is empty.
#otel.export-timeout-secs: 10

# The sampler and its argument. The default sampler follows the caller's
# decision, and traces the given fraction of all other requests.
#otel.traces.sampler: parentbased_traceidratio
#otel.traces.sampler.arg: 1

# Context propagation: tracecontext or none.
#otel.propagators: tracecontext

# Record the names of configs, keys, services and checks in spans.
#otel.record-names: false

# Service name and version in traces. If empty, they are muster and its version.
#otel.service.name: ""
#otel.service.version: ""

# Resource attributes as name=value, separated by commas.
#otel.resource.attributes: ""

# Maximum number of queued spans.
#otel.bsp.max.queue.size: 2048

# Maximum number of spans in one request.
#otel.bsp.max.export.batch.size: 512

# Milliseconds after which an incomplete batch is sent.
#otel.bsp.schedule.delay: 5000

# Milliseconds after which the export of a batch is abandoned.
#otel.bsp.export.timeout: 30000
