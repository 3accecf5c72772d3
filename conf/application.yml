# Settings of Muster. Every line shows a setting with its default, so an empty
# file means the same. `musterd --config FILE --check-config` says what is wrong
# with a file, with key and line.
#
# Names: a leading muster., batata. or nacos. may be left out; upper and lower
# case, '.', '_' and '-' make no difference: nacos.server.contextPath,
# batata.server.context_path and MUSTER_SERVER_CONTEXT_PATH are one setting.
# Nested keys and dotted keys are the same; .properties files are read as well.
#
# Order, the first that sets a key wins: --a.b=c on the command line, flags
# (--port …), environment (MUSTER_*, BATATA_*, NACOS_*, names of Nacos' Docker
# image, Spring's names), this file, defaults.
#
# In values, ${NAME} and ${NAME:default} take a variable or another key.
# Durations are plain numbers in the unit given here; sizes are bytes, or 512KB,
# 10MB, 1GB. Settings are read at the start; SIGHUP changes those of the log and
# the files of certificates while the node runs.

muster:
  # true: this node stands alone, whatever names members below; with a member's
  # data directory it does not start. Not set: it is in a cluster if member.list or
  # the file cluster.conf names its members, or if its data directory knows them.
  # standalone: true

  # The port of the web console, its API and log-ins; Nacos has 8080, 0 = none.
  # Not set: 8081, if the main port is 8848.
  # console.port: 8081
  # What may stand before its paths. Not set: server.context-path.
  # console.context-path: /nacos
  # false: that port has no web page.
  console.ui.enabled: true
  # A port with nothing but the official read API of the MCP registry.
  ai.mcp.registry.enabled: false
  ai.mcp.registry.port: 9080

  # The main addresses of all nodes of the cluster, this one's too:
  # host[:port],host[:port],… The same list on all of them.
  member:
    list: ""
  # Where the list is looked for if it is not given above; one host[:port] a line.
  cluster.conf: conf/cluster.conf
  # Main addresses of members that have moved, this one's too: old=new,old=new,…
  # Needed until the cluster knows.
  cluster.moved: ""
  # Where that list comes from: file (the two above), address-server, standalone
  # (nowhere: this node stands alone).
  core.member.lookup.type: file
  # The address server, asked for http://domain:port/url at the start; it answers
  # with one host[:port] a line. After so many tries the start ends.
  address.server.domain: jmenv.tbsite.net
  address.server.port: 8080
  address.server.url: /nacos/serverlist
  core.address-server.retry: 5
  # TLS between nodes, all three or none (PEM files; `musterctl tls init` makes
  # them): the CA of all nodes, this node's certificate, its key.
  cluster.tls.ca: ""
  cluster.tls.certificate: ""
  cluster.tls.key: ""
  # Nodes on other hosts are talked to without TLS. Without this and without
  # TLS, a node in a cluster listens on a loopback address only: whoever reaches
  # the cluster's port can change all data.
  cluster.plaintext: false
  # TLS for clients, on the same ports: a certificate with its key (PEM), or a key
  # store with both (PKCS #12, as Java has them). New files are read within 10 s.
  tls.enabled: true
  tls.cert: ""
  tls.key: ""
  tls.key-password: ""
  # Whether clients show a certificate of this CA (PEM): none, want or need.
  tls.ca: ""
  tls.client-auth: none
  # TLSv1.2, TLSv1.3; ciphers by OpenSSL's or Java's names. Empty: OpenSSL's choice.
  tls.protocols: ""
  tls.ciphers: ""
  # Clients may also come without TLS.
  tls.compatibility: true
  # The same for the SDK port alone, with Nacos' names. What is not set is as above.
  # remote.server.rpc.tls.enableTls: true
  # remote.server.rpc.tls.certChainFile: ""
  # remote.server.rpc.tls.certPrivateKey: ""
  # remote.server.rpc.tls.certPrivateKeyPassword: ""
  # remote.server.rpc.tls.mutualAuthEnable: false
  # remote.server.rpc.tls.trustCollectionCertFile: ""
  # remote.server.rpc.tls.protocols: ""
  # remote.server.rpc.tls.ciphers: ""
  # remote.server.rpc.tls.compatibility: true
  # After so many writes to a partition its members compare their tables; one
  # whose tables are not the majority's is rebuilt from the others. 0 = never.
  cluster.compare-every: 10000
  # Seconds after which a member that does not answer gives its votes to others, if
  # there are enough. 0 = never.
  cluster.replace-after: 1800
  # Probes without an answer, one in 2 s, after which a member counts as down.
  core.member.fail-access-cnt: 3
  # Where this node is; others see it.
  datacenter: ""
  region: ""
  zone: ""

  server:
    # IP address that all ports listen on. 127.0.0.1 keeps other hosts out.
    address: 0.0.0.0
    # IP address told to others, when it is another one than `address`.
    ip: ""
    # Path below which the Nacos API is served; / for none.
    context-path: /nacos
    main:
      # HTTP. The SDK's gRPC port is this one + 1000, the cluster's + 1001.
      port: 8848
    grpc:
      port:
        # Nacos SDKs expect 1000.
        offset: 1000
      # Connected SDKs; the next one is refused. Less if there are not enough file
      # descriptors for them and HTTP's.
      max-connections: 50000
      # Milliseconds after which a client that reads nothing is cut off.
      push-message-timeout: 30000
      # Pushes that may wait for one slow client.
      bistream-channel-capacity: 1024
      # Milliseconds of silence after which a client is asked whether it lives;
      # three times that if it has published, watches and listens to nothing.
      connection-stale-ms: 20000
    http:
      # Threads that serve; 0 = one per core.
      workers: 0
      # Seconds an idle connection is kept.
      keep-alive: 75
      # Seconds until a request has to be there completely.
      client-request-timeout: 60
      # Seconds until the headers of a request have to be there.
      head-timeout: 10
      # Largest request line and headers together.
      max-head-size: 64KB
      # Largest body of a request. A published content may need three times
      # config.maxContent, for it is percent-encoded.
      max-payload-size: 32MB
      # Open connections; the next one is refused.
      max-connections: 50000
    shutdown:
      # Seconds that accepted work is given after SIGTERM.
      drain-timeout: 5

  remote:
    grpc:
      listen:
        # IP address of the gRPC port, when it is another one than
        # server.address.
        ip: ""
    server:
      grpc:
        sdk:
          # Largest message taken from an SDK.
          max-inbound-message-size: 10MB
          # Milliseconds between two pings of a client, without data; one that
          # pings more often is sent away. 0: it may. Nacos has 300000.
          permit-keep-alive-time: 0
          # Milliseconds of silence after which the node pings a connection, and
          # how long it waits for the answer.
          keep-alive-time: 7200000
          keep-alive-timeout: 20000

  limits:
    # Requests a second of each address and of each user, and connections that an
    # address has to the HTTP port, and SDKs to theirs. 0: any number. Rules for
    # all clients together are files in the data directory.
    requests-per-address: 0
    requests-per-user: 0
    connections-per-address: 0

  shared:
    # The ports of Apollo (HTTP only), Conflux and MemQuorum, open if one of them
    # is on. HTTP has the limits and the TLS of the main port, gRPC the TLS of the
    # SDK port.
    http-port: 8080
    grpc-port: 9090
    # IP address to listen on, when it is another one than server.address.
    address: ""
    # By HTTP; each Apollo client holds one. 0: as many as the main port takes.
    max-connections: 0

  apollo:
    # Apollo's config service and Open API. Give all members the same settings.
    enabled: false
    # Environments between commas. Clients that name none get the first.
    envs: DEV
    # A token with which the Open API does everything. Empty: there is none.
    admin-token: ""
    # The Nacos namespace that shows the first environment's releases. Empty: none.
    mirror-namespace: apollo
    config-service:
      # What the meta service tells clients, such as a load balancer's address.
      # Empty: the members that are up.
      url: ""

  conflux:
    # Configs with versions and release rules. Switch it on for all members of a
    # cluster or for none: whoever leads carries out approvals and calls webhooks.
    enabled: false
    gc:
      # Seconds between two rounds that delete old versions. 0: only when asked.
      interval: 3600
    webhooks:
      # Networks, such as 10.0.0.0/8,::1, that webhooks may be in. Empty: all but
      # link-local ones.
      networks: ""
      # PEM file of the CAs of https:// webhooks. Empty: the system's.
      ca: ""
    encryption:
      # Keys that wrap the data keys of encrypted versions; the same on all members.
      key-file: ""
      # The key for requests that name none.
      default-kek: ""
    kms:
      # Vault's transit engine, beside the key file or instead of it.
      url: ""
      token: ""
      ca: ""

  memquorum:
    # Values by user, in one shard for each of storage.partitions.
    enabled: false
    node:
      # In the service memquorum-cluster. Empty: address and port of gRPC.
      id: ""
    kafka:
      # Records of that topic become values. All members have the same group.
      enabled: false
      bootstrap-servers: localhost:9092
      topic: memquorum-input
      group: memquorum-group
      # Further properties of librdkafka, such as those of SASL and TLS.
      properties-file: ""

  consul:
    # Consul's HTTP API, with the limits and the TLS of the main port. Switch it
    # on for all members of a cluster or for none: each runs a share of the checks.
    enabled: false
    port: 8500
    # IP address to listen on, when it is another one than server.address.
    address: ""
    # Empty: the member's own datacenter, else dc1.
    datacenter: ""
    # Of this node in the catalog. Empty: after its address, muster-10-0-0-1.
    node-name: ""
    # Networks, such as 10.0.0.0/8,::1: of proxies whose X-Forwarded-For names the
    # caller, and those that checks may connect to (empty: all but link-local ones).
    trusted-proxies: ""
    check-networks: ""
    # false: clients of Consul and of Nacos do not see each other's services.
    share-services: true
    # Ids of Nacos' namespaces whose services ?ns= reads, between commas; "*" or true: all.
    namespaces: ""
    # Tags that all of Nacos' instances get, between commas: traefik.enable=false.
    nacos-tags: ""
    # Keys below it are Nacos' configs. Empty: none are.
    config-prefix: nacos
    # Milliseconds: the least TTL of a session, and DeregisterCriticalServiceAfter.
    session-ttl-min: 10000
    deregister-after-min: 60000
    acl:
      enabled: false
      # allow or deny: what no rule speaks of.
      default-policy: allow
      # true: listing keys needs `list` on their prefix.
      enable-key-list-policy: false
      tokens:
        # Secrets: of a management token that is made if it is not there; of one
        # for this node's agent alone; of the tokens that stand for requests
        # without one, and for questions by DNS.
        initial-management: ""
        agent-recovery: ""
        default: ""
        dns: ""

  dns:
    # Services as names, by UDP and TCP: `dig web.svc.muster.local SRV -p 8600`.
    enabled: false
    port: 8600
    # IP address to listen on, when it is another one than server.address.
    address: ""
    # Domains of Nacos' services: service[.group[.namespace]].SUFFIX.
    suffix: svc.muster.local,svc.batata.local
    # Seconds that these answers may be kept.
    ttl: 5
    # Servers that are asked for all other names: IP[:port],IP[:port],… Empty:
    # such questions are refused. And milliseconds that each of them has.
    upstream: ""
    upstream-timeout: 2000
    # Questions a second of each address by UDP; more are dropped. 0: any number.
    requests-per-address: 0
    # The domain with Consul's names, such as web.service.consul, and a second one.
    domain: consul
    alt-domain: ""
    # Seconds that answers may be kept there: of services by name, web=10,web*=5,*=1;
    # of nodes; and "there is none".
    service-ttl: ""
    node-ttl: 0
    soa.min-ttl: 0
    # true: instances with a warning are left out, too.
    only-passing: false
    # Records for clients that take 512 bytes only (1 to 8), and addresses in any
    # answer; 0: any number. Whether answers say that they lack some.
    udp-answer-limit: 3
    a-record-limit: 0
    enable-truncate: false

  naming:
    # Delete instances registered over HTTP whose heartbeat is lost. With false
    # they turn unhealthy and stay until client.expired.time.
    expireInstance: true
    client:
      expired:
        # Milliseconds after which a client of heartbeats that is silent goes
        # with all its instances, whatever their metadata say.
        time: 180000
    # After a start, the ephemeral instances that the node knew before are shown
    # until their clients are back or their time is over. Seconds that the node may
    # have been away for that; 0: it starts without them.
    restore-within: 3600
    service:
      metadata:
        # Characters of an instance's metadata, keys and values together.
        length: 1024
    fuzzy:
      watch:
        max:
          pattern:
            # Patterns of service names that all clients together may watch, and
            # services that one of them may match.
            count: 20
            match.service.count: 500
    empty-service:
      # Forget services without instances. With false those that were ever
      # registered stay until they are deleted.
      auto-clean: true
    push:
      # Milliseconds in which changes of a service are merged into one push.
      # Nacos has 500.
      pushTaskDelay: 50
    clean:
      empty-service:
        # Milliseconds after which a service without instances is forgotten.
        expired-time: 60000
      expired-metadata:
        # Milliseconds for which what an operator has set for an instance (weight,
        # enabled, metadata) outlives it.
        expired-time: 60000
    healthcheck:
      # Probe persistent instances. Both settings are to be the same on all nodes.
      enabled: true
      # Where probes may go, between commas; instances elsewhere keep their health.
      # Empty: everywhere but to link-local and multicast addresses.
      networks: ""

  config:
    # Characters of a config's content, over HTTP and gRPC. Larger ones need larger
    # max-payload-size and max-inbound-message-size.
    maxContent: 10MB
    gray:
      version:
        max:
          # Gray versions (beta, tags) that one config has.
          count: 10
    fuzzy:
      watch:
        max:
          pattern:
            # The same for names of configs.
            count: 20
            match.config.count: 500
    push:
      # Times that a client is told of a changed config without an answer before
      # it is cut off; 0 = any number.
      maxRetryTime: 50
    retention:
      # Days that the history is kept.
      days: 30
      # Rows of it that one config keeps; 0 = any number.
      count: 0
    capacity:
      # Refuse configs beyond a capacity, if both are true (deploy/docs/apis/nacos/configs.md).
      manage-enabled: true
      limit-check: false
      # Configs in all, in a namespace, and in a group of the public namespace.
      default-cluster-quota: 100000
      default-tenant-quota: 200
      default-group-quota: 200
      # Bytes of a content.
      default-max-size: 102400
      # Parts of an aggregated config, and bytes of each.
      default-max-aggr-count: 10000
      default-max-aggr-size: 1024
    encryption:
      # File of the keys that encrypt what this node stores, newest first, as
      # lines of "name: base64 of 32 bytes". Empty: nothing is encrypted.
      key-file: ""

  data:
    # Data directory. It belongs to one node.
    dir: ./data

  # A PostgreSQL that mirrors configs and accounts in Nacos' tables, and that an
  # empty cluster takes over: jdbc:postgresql://HOST:5432/DATABASE. Empty: none.
  db.url: ""
  # Further hosts, of which the one that takes writes is used.
  db.url.1: ""
  db.url.2: ""
  db.user: ""
  db.password: ""
  # Of the times in its tables, as Asia/Shanghai or +08:00. Empty: this host's.
  db.time-zone: ""

  storage:
    # Parts into which configs are divided. Fixed with the first start on a data
    # directory.
    partitions: 16
    # Threads that apply changes and read from disk.
    state-workers: 2
    # Memory for configs that are read without going to disk.
    config-cache-size: 128MB
    rocksdb:
      block-cache-mb: 32
      write-buffer-mb: 16

  raft:
    # Changes of a partition after which its log is shortened.
    snapshot-threshold: 50000

  log:
    # trace, debug, info, warn, error or off.
    level: info
    # plain, or json: one object a line.
    format: plain
    # A file beside the standard error output.
    file: ""
    # How large it grows before the next one begins (0 = without end), and how
    # many are kept.
    file-size: 0
    file-count: 10
    # To the standard error output; to systemd's journal, with priorities.
    console: true
    journal: false

  logs:
    # Where the access log is; under the package's unit take /var/log/muster.
    path: logs
    # true: without log.file, the log's file is muster.log in there.
    file.enabled: false

  # A line for each HTTP request, in a file for each day.
  server.http.access-log:
    enabled: false
    # Empty: logs.path.
    directory: ""
    # In Tomcat's letters, see monitoring.md. Empty: as Nacos has it.
    pattern: ""
    # Days that the files are kept; 0 = for ever.
    max-days: 30

  # Offer the instances to Prometheus as targets, at /nacos/prometheus.
  prometheus.metrics.enabled: false

  audit:
    # Record who changed what, and who was refused. Empty: where accounts are on.
    enabled: ""
    # Days that the records are kept.
    retention-days: 90
    # The same as lines of JSON. Empty: audit/audit.log in the data directory.
    file: ""
    # How large the file grows before the next one begins, and how many are kept;
    # 0 = none is written.
    file-size: 100MB
    file-count: 10

  # Traces (deploy/docs/operating/tracing.md). Each is also OpenTelemetry's variable of that
  # name: OTEL_EXPORTER_OTLP_ENDPOINT.
  otel:
    # Empty: where an endpoint or an exporter is named.
    enabled: ""
    sdk.disabled: false
    # otlp or none.
    traces.exporter: ""
    # Below exporter.otlp.traces the same names go before these.
    exporter.otlp:
      # http://collector:4317
      endpoint: ""
      # grpc or http/protobuf. Empty: HTTP for port 4318 or a path, else gRPC.
      protocol: ""
      # name=value between commas.
      headers: ""
      # Milliseconds for one request. Empty: export-timeout-secs.
      timeout: ""
      # gzip or none.
      compression: none
      # true: an endpoint without http:// or https:// has no TLS.
      insecure: false
      # PEM files: the receiver's CA, and what this node shows.
      certificate: ""
      client.certificate: ""
      client.key: ""
    export-timeout-secs: 10
    # A caller's decision counts; of other requests this part is traced.
    traces.sampler: parentbased_traceidratio
    traces.sampler.arg: 1
    # tracecontext or none.
    propagators: tracecontext
    # true: spans have the names of configs, keys, services and checks.
    record-names: false
    # Empty: muster, and its version.
    service.name: ""
    service.version: ""
    # name=value between commas.
    resource.attributes: ""
    bsp:
      # Spans that may wait, and that go in one request.
      max.queue.size: 2048
      max.export.batch.size: 512
      # Milliseconds until a smaller batch goes, and until one is given up.
      schedule.delay: 5000
      export.timeout: 30000

  security:
    # strict: every API requires credentials, and the node refuses to start with a
    # setting that contradicts that. compatible: each API's own settings decide.
    mode: compatible
    # If there is no administrator, the node creates `nacos` with this password.
    initial-admin-password: ""

  auth:
    password:
      # Characters that a new password has at least, and how many of these: lower
      # case, upper case, digits, others.
      min-length: 8
      classes: 3
    # What everybody may read without an account, as in permissions, separated by
    # commas: public:*:* is all in the namespace public.
    anonymous.read: ""

  core:
    auth:
      # true: clients need a token, or a user and a password.
      enabled: false
      # The same for the APIs of administrators and of the console. Empty: as
      # `enabled`.
      admin.enabled: ""
      console.enabled: ""
      metrics:
        # The metrics, at all of their paths, need the permission to read
        # nacos/metrics.
        enabled: false
      # ldap: who is no user here may log in by a company's directory. nacos: nobody.
      system.type: nacos
      ldap:
        # The directory's servers, separated by blanks; ldaps:// with TLS. The first
        # that answers counts.
        url: ldap://localhost:389
        # Users are looked for below this name.
        basedc: dc=example,dc=org
        # Who looks for them, and the password.
        userDn: cn=admin,dc=example,dc=org
        password: ""
        # The attribute with the name that a user types.
        filter.prefix: uid
        # false: names are kept in lower case.
        case.sensitive: true
        # Milliseconds that a log-in may take at each server.
        timeout: 3000
        # Active Directory answers searches also with references to other servers,
        # which are never followed. false: such an answer is an error.
        ignore.partial.result.exception: false
        # TLS for ldap://.
        start-tls: false
        # The CA of the directory's certificate, in PEM form. Empty: the system's.
        ca: ""
        # Roles of members of a group, GROUP:ROLE;GROUP:ROLE, like
        # cn=ops,dc=example,dc=org:ROLE_ADMIN.
        role-mapping: ""
      server:
        identity:
          # A header and its value, by which other servers are let in without a
          # token, but not to the console. Empty: no server is.
          key: ""
          value: ""
      plugin.nacos.token:
        # What tokens are signed with, the same on all nodes: at least 32 bytes in
        # base64. Empty: the cluster draws one and keeps it.
        secret.key: ""
        # The key of before: its tokens count until they end.
        secret.key.previous: ""
        # Seconds that a token lasts.
        expire.seconds: 18000
      plugin.oidc:
        # Log-in by an OpenID Connect provider: its issuer, letter by letter as it
        # says itself. Empty: there is none.
        issuer-uri: ""
        # What it is called in paths and in the names of its users.
        name: oidc
        # What the provider has given this cluster.
        client-id: ""
        client-secret: ""
        # Where browsers come back to; the provider has to know it, too:
        # https://HOST/nacos/v3/auth/oauth/callback/NAME
        redirect-uri: ""
        scope: openid
        # Where an ID token has the user's name and roles. Dots lead into objects:
        # realm_access.roles
        username-claim: sub
        roles-claim: ""
        # Who has this role at the provider is an administrator.
        admin-role: ""
        # What other roles are here: THERE:HERE;THERE:HERE;…
        role-mapping: ""
        # false: only who has logged in before can.
        auto-create-user: true
        # Seconds that the provider's keys are kept. Unknown ones are asked for at
        # once.
        jwks-cache-ttl-seconds: 3600
        # Whose certificates count (PEM). Empty: those that the system trusts.
        ca: ""
        # true: a provider on another host may do without TLS. Whoever is on the
        # way there can then log in as anybody.
        plaintext: false
    config:
      plugin:
        fileformatcheck:
          # Refuse JSON, YAML, XML, TOML and properties that are malformed.
          enabled: false
    param:
      check:
        # Check names, addresses and metadata of requests as Nacos does.
        enabled: true
    api:
      compatibility:
        # The v1 and v2 APIs of clients, administrators and the console.
        client:
          enabled: true
        admin:
          enabled: true
        console:
          enabled: true
