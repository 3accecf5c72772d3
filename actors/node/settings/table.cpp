#include <deque>
#include <string>
#include <vector>

#include "actors/core/base/text.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/node/settings/node_row_kinds.hpp"
#include "actors/support/sealing/public_key.hpp"
#include "protocols/outbound/aws/settings.hpp"

/// The rows of the table of settings; the only place that knows which name sets
/// which member.
namespace muster::keys {
namespace {

std::optional<double> parse_weight(std::string_view text) {
  const auto weight = parse_number<double>(text);
  return weight && *weight >= 0 && *weight <= 10'000 ? weight : std::nullopt;
}

using namespace kinds;
using frontend::port_settings;
using frontend::shared_settings;

constexpr std::uint64_t bytes_max = 1ULL << 40;

constexpr std::string_view no_address_choice =
    "has no effect; to choose the address that this node advertises, set "
    "server.ip (NACOS_SERVER_IP)";

// Not a std::array, whose size clang deduces only up to 256.
constexpr row rows[] = {
  // -- server ---------------------------------------------------------------
  // 64534 + 1001 is the last port there is.
  number<&s::server, &s::server_group::port>(
    "server.main.port|server.port", 1, 64534),
  may_be_empty(prefix<&s::server, &s::server_group::context_path>(
    "server.context-path|server.servlet.context-path")),
  lenient(number<&s::console, &s::console_group::port>("console.port", 0, 65535),
          "-1"),
  lenient(prefix<&s::console, &s::console_group::context_path>(
    "console.context-path")),
  lenient(flag<&s::console, &s::console_group::has_page>("console.ui.enabled")),
  lenient(flag<&s::mcp_registry, &s::mcp_registry_group::enabled>(
    "ai.mcp.registry.enabled|ai.registry.enabled")),
  lenient(number<&s::mcp_registry, &s::mcp_registry_group::port>(
    "ai.mcp.registry.port|ai.registry.port", 1, 65535)),
  address<&s::server, &s::server_group::address>("server.address"),
  address_or_name<&s::server, &s::server_group::ip>(
    "server.ip|inetutils.ip-address"),
  flag<&s::server, &s::server_group::standalone>("standalone"),
  text<&s::cluster, &s::cluster_group::member_list>("member.list"),
  text<&s::cluster, &s::cluster_group::members_file>("cluster.conf"),
  text<&s::cluster, &s::cluster_group::moved>("cluster.moved"),
  text<&s::cluster, &s::cluster_group::join>("cluster.join"),
  number<&s::cluster, &s::cluster_group::bootstrap_expect>(
    "cluster.bootstrap-expect", 0, 64),
  hidden_text<&s::cluster, &s::cluster_group::join_token>("cluster.join-token"),
  choice<&s::cluster, &s::cluster_group::leave_on_shutdown>(
    "cluster.leave-on-shutdown", "false|true|scale-down"),
  number<&s::cluster, &s::cluster_group::leave_timeout>(
    "cluster.leave-timeout", 1, 86400),
  choice<&s::cluster, &s::cluster_group::initial_state>(
    "cluster.initial-state", "new|existing"),
  choice<&s::cluster, &s::cluster_group::lookup>(
    "core.member.lookup.type|cluster.member.lookup.type",
    "file|address-server|standalone"),
  host<&s::cluster, &s::cluster_group::address_server_domain>(
    "address.server.domain|core.address-server.domain"),
  number<&s::cluster, &s::cluster_group::address_server_port>(
    "address.server.port|core.address-server.port", 1, 65535),
  prefix<&s::cluster, &s::cluster_group::address_server_url>(
    "address.server.url|core.address-server.url"),
  number<&s::cluster, &s::cluster_group::address_server_tries>(
    "core.address-server.retry", 1, 100),
  flag<&s::cluster, &s::cluster_group::plaintext>("cluster.plaintext"),
  text<&s::cluster, &s::cluster_group::tls_ca>("cluster.tls.ca"),
  text<&s::cluster, &s::cluster_group::tls_certificate>(
    "cluster.tls.certificate"),
  text<&s::cluster, &s::cluster_group::tls_key>("cluster.tls.key"),
  number<&s::cluster, &s::cluster_group::failures_max>(
    "core.member.fail-access-cnt", 1, 100),
  number<&s::cluster, &s::cluster_group::election_timeout>(
    "cluster.election-timeout-ms", 500, 10'000),
  number<&s::cluster, &s::cluster_group::replace_after>(
    "cluster.replace-after", 0, second_max),
  number<&s::cluster, &s::cluster_group::removal_delay>(
    "cluster.removal-delay", 0, second_max),
  number<&s::cluster, &s::cluster_group::compare_every>(
    "cluster.compare-every", 0, 1'000'000'000),
  text<&s::cluster, &s::cluster_group::datacenter>("datacenter"),
  text<&s::cluster, &s::cluster_group::region>("region"),
  text<&s::cluster, &s::cluster_group::zone>("zone"),
  // Released versions ignored these two, and started with any value.
  lenient(parsed<parse_weight, &s::cluster, &s::cluster_group::locality_weight>(
    "locality-weight", "a number from 0 to 10000")),
  lenient(choice<&s::cluster, &s::cluster_group::replicas>(
    "cluster.replicas|replication-factor", "3|5")),
  text<&s::cluster, &s::cluster_group::leader_zone>("cluster.leader-zone"),
  choice<&s::cluster, &s::cluster_group::leaders>(
    "cluster.leaders", "spread|together"),
  number<&s::server, &s::server_group::drain_timeout>(
    "server.shutdown.drain-timeout", 1, 600),
  number<&s::http, &s::http_group::workers>("server.http.workers", 0, 256),
  number<&s::http, &s::http_group::keep_alive>(
    "server.http.keep-alive", 1, second_max),
  number<&s::http, &s::http_group::request_timeout>(
    "server.http.client-request-timeout", 1, second_max),
  number<&s::http, &s::http_group::head_timeout>(
    "server.http.head-timeout", 1, second_max),
  size<&s::http, &s::http_group::head_bytes_max>(
    "server.http.max-head-size|server.max-http-header-size"
    "|server.max-http-request-header-size",
    1024, mib),
  size<&s::http, &s::http_group::body_bytes_max>(
    "server.http.max-payload-size", 1024, 1024 * mib),
  number<&s::http, &s::http_group::connections_max>(
    "server.http.max-connections|server.tomcat.max-connections", 1, many),
  lenient(parsed<parse_origins, &s::cors, &s::cors_group::origins>(
    "server.http.cors.allowed-origins|console.cors.allowed-origins",
    "comma-separated origins such as https://shop.example:8443, or *")),
  text<&s::cors, &s::cors_group::methods>(
    "server.http.cors.allowed-methods|console.cors.allowed-methods"),
  text<&s::cors, &s::cors_group::headers>(
    "server.http.cors.allowed-headers|console.cors.allowed-headers"),
  lenient(flag<&s::cors, &s::cors_group::credentials>(
    "server.http.cors.allow-credentials|console.cors.allow-credentials")),
  lenient(number<&s::cors, &s::cors_group::max_age>(
    "server.http.cors.max-age|console.cors.max-age", 0, 365 * second_max)),

  // -- TLS towards clients ----------------------------------------------------
  flag<&s::tls, &s::client_tls_group::enabled>(
    "tls.enabled|server.ssl.enabled"),
  file<&s::tls, &s::client_tls_group::certificate>(
    "tls.cert|tls.certificate|server.ssl.certificate|server.ssl.key-store"),
  file<&s::tls, &s::client_tls_group::key>(
    "tls.key|server.ssl.certificate-private-key"),
  hidden_text<&s::tls, &s::client_tls_group::key_password>(
    "tls.key-password|server.ssl.key-password|server.ssl.key-store-password"),
  file<&s::tls, &s::client_tls_group::ca>("tls.ca|server.ssl.trust-certificate"),
  choice<&s::tls, &s::client_tls_group::clients>(
    "tls.client-auth|server.ssl.client-auth",
    "none|want|need|optional=want|required=need"),
  text<&s::tls, &s::client_tls_group::versions>(
    "tls.protocols|server.ssl.enabled-protocols"),
  text<&s::tls, &s::client_tls_group::ciphers>(
    "tls.ciphers|server.ssl.ciphers"),
  flag<&s::tls, &s::client_tls_group::plain_too>("tls.compatibility"),
  accepted("server.ssl.key-store-type"),
  flag<&s::sdk_tls, &s::sdk_tls_group::enabled>(
    "remote.server.rpc.tls.enableTls|remote.server.grpc.sdk.tls.enabled"),
  file<&s::sdk_tls, &s::sdk_tls_group::certificate>(
    "remote.server.rpc.tls.certChainFile|remote.server.grpc.tls.cert.path"),
  file<&s::sdk_tls, &s::sdk_tls_group::key>(
    "remote.server.rpc.tls.certPrivateKey|remote.server.grpc.tls.key.path"),
  hidden_text<&s::sdk_tls, &s::sdk_tls_group::key_password>(
    "remote.server.rpc.tls.certPrivateKeyPassword"),
  flag<&s::sdk_tls, &s::sdk_tls_group::mutual>(
    "remote.server.rpc.tls.mutualAuthEnable"
    "|remote.server.grpc.tls.mtls.enabled"),
  file<&s::sdk_tls, &s::sdk_tls_group::ca>(
    "remote.server.rpc.tls.trustCollectionCertFile"
    "|remote.server.grpc.tls.ca.cert.path"),
  text<&s::sdk_tls, &s::sdk_tls_group::versions>(
    "remote.server.rpc.tls.protocols"),
  text<&s::sdk_tls, &s::sdk_tls_group::ciphers>(
    "remote.server.rpc.tls.ciphers"),
  flag<&s::sdk_tls, &s::sdk_tls_group::plain_too>(
    "remote.server.rpc.tls.compatibility"),
  // OpenSSL serves; new files are read without a plug-in; a certificate that
  // has to be shown is always judged by the CA.
  accepted("remote.server.rpc.tls.sslProvider"
           "|remote.server.rpc.tls.sslContextRefresher"
           "|remote.server.rpc.tls.trustAll"),

  // -- gRPC -----------------------------------------------------------------
  number<&s::grpc, &s::grpc_group::port_offset>(
    "server.grpc.port.offset", 1, 64534),
  address<&s::grpc, &s::grpc_group::address>("remote.grpc.listen.ip"),
  size<&s::grpc, &s::grpc_group::inbound_bytes_max>(
    "remote.server.grpc.sdk.max-inbound-message-size"
    "|remote.server.grpc.maxinbound.message.size",
    1024, 1024 * mib),
  number<&s::grpc, &s::grpc_group::keep_alive_time>(
    "remote.server.grpc.sdk.keep-alive-time", 1000, day_ms),
  number<&s::grpc, &s::grpc_group::keep_alive_timeout>(
    "remote.server.grpc.sdk.keep-alive-timeout", 100, day_ms),
  number<&s::grpc, &s::grpc_group::permit_keep_alive_time>(
    "remote.server.grpc.sdk.permit-keep-alive-time", 0, day_ms),
  number<&s::grpc, &s::grpc_group::connections_max>(
    "server.grpc.max-connections|plugin.control.max-connections", 1, many),
  number<&s::grpc, &s::grpc_group::push_timeout>(
    "server.grpc.push-message-timeout", 10, day_ms),
  number<&s::grpc, &s::grpc_group::push_queue_max>(
    "server.grpc.bistream-channel-capacity", 1, many),
  number<&s::grpc, &s::grpc_group::connection_stale>(
    "server.grpc.connection-stale-ms", 100, day_ms),

  // -- limits -----------------------------------------------------------------
  number<&s::limits, &s::limits_group::requests_per_address>(
    "limits.requests-per-address", 0, many),
  number<&s::limits, &s::limits_group::requests_per_user>(
    "limits.requests-per-user", 0, many),
  number<&s::limits, &s::limits_group::connections_per_address>(
    "limits.connections-per-address", 0, many),
  number<&s::limits, &s::limits_group::read_hold>(
    "limits.read-hold-ms", 0, 60'000),
  number<&s::limits, &s::limits_group::overload_calls>(
    "limits.overload.calls-per-thread", 0, many),
  number<&s::limits, &s::limits_group::overload_after>(
    "limits.overload.after-ms", 0, day_ms),
  number<&s::limits, &s::limits_group::overload_max_wait>(
    "limits.overload.max-wait-ms", 0, day_ms),
  size<&s::memory, &s::memory_group::limit>("limits.memory", 0, 1024 * bytes_max),
  flag<&s::memory, &s::memory_group::fits_request_sizes>(
    "limits.fit-request-sizes"),
  size<&s::memory, &s::memory_group::unsent_bytes>(
    "limits.unsent-responses", mib, 1024 * bytes_max),
  size<&s::memory, &s::memory_group::response_cache_bytes>(
    "limits.response-cache-size", mib, 1024 * bytes_max),
  // Its files of rules count wherever there are some.
  accepted("plugin.control.manager.type"),

  // -- the ports that modules share -----------------------------------------
  address<&shared_settings::http, &port_settings::address>("shared.address"),
  number<&shared_settings::http, &port_settings::port>(
    "shared.http-port", 1, 65535),
  number<&shared_settings::grpc_port>("shared.grpc-port", 1, 65535),
  number<&shared_settings::http, &port_settings::connections_max>(
    "shared.max-connections", 0, many),

  // -- naming ---------------------------------------------------------------
  flag<&s::naming, &s::naming_group::expire_instances>("naming.expireInstance"),
  number<&s::naming, &s::naming_group::push_delay>(
    "naming.push.pushTaskDelay", 0, 60000),
  size<&s::naming, &s::naming_group::push_bytes_per_second>(
    "naming.push.bytes-per-second", mib, bytes_max),
  choice<&s::naming, &s::naming_group::remote_use>(
    "federation.naming", "failover|merge|off"),
  flag<&s::naming, &s::naming_group::empty_service_auto_clean>(
    "naming.empty-service.auto-clean"),
  number<&s::naming, &s::naming_group::empty_service_expire>(
    "naming.clean.empty-service.expired-time", 0, day_ms),
  number<&s::naming, &s::naming_group::client_expire>(
    "naming.client.expired.time", 100, day_ms),
  lenient(number<&s::naming, &s::naming_group::metadata_expire>(
    "naming.clean.expired-metadata.expired-time", 0, 3650 * day_ms)),
  number<&s::naming, &s::naming_group::restore_within>(
    "naming.restore-within", 0, 365ULL * day_ms / 1000),

  // -- config ---------------------------------------------------------------
  size<&s::config, &s::config_group::content_bytes_max>(
    "config.maxContent|maxContent", 1, 1024 * mib),
  file<&s::config, &s::config_group::seed_dir>("config.seed-dir"),
  number<&s::config, &s::config_group::retention_days>(
    "config.retention.days", 1, 36500),
  number<&s::config, &s::config_group::retention_count>(
    "config.retention.count", 0, many),
  number<&s::config, &s::config_group::push_retries_max>(
    "config.push.maxRetryTime", 0, 10000),

  // -- storage --------------------------------------------------------------
  text<&s::storage, &s::storage_group::data_dir>(
    "data.dir|persistence.embedded.data-dir"),
  number<&s::storage, &s::storage_group::orphan_retention>(
    "data.orphan-retention", 0, 366 * second_max),
  text<&s::encryption, &s::encryption_group::key_file>(
    "config.encryption.key-file"),
  parsed<&sealing::public_key::parse, &s::backup, &s::backup_group::public_key>(
    "backup.public-key", "the text that `musterctl backup-key FILE` prints"),
  number<&s::backup, &s::backup_group::max_age>(
    "backup.max-age", 0, 366 * second_max),
  text<&aws::kms_settings::region>("kms.aws.region"),
  text<&aws::kms_settings::url>("kms.aws.url"),
  file<&aws::kms_settings::ca>("kms.aws.ca"),
  file<&aws::kms_settings::credentials_file>("kms.aws.credentials-file"),
  text<&aws::kms_settings::profile>("kms.aws.profile"),
  number<&s::storage, &s::storage_group::partitions>(
    "storage.partitions", 1, 256),
  number<&s::storage, &s::storage_group::state_workers>(
    "storage.state-workers", 0, 64),
  size<&s::storage, &s::storage_group::config_cache_bytes>(
    "storage.config-cache-size", 0, bytes_max),
  mebibytes<&s::storage, &s::storage_group::block_cache_bytes>(
    "storage.rocksdb.block-cache-mb|rocksdb.block-cache-mb", 1, mib),
  mebibytes<&s::storage, &s::storage_group::write_buffer_bytes>(
    "storage.rocksdb.write-buffer-mb|rocksdb.write-buffer-mb", 1, 4096),
  number<&s::storage, &s::storage_group::snapshot_threshold>(
    "raft.snapshot-threshold", 1, 1ULL << 40),

  // -- log and metrics --------------------------------------------------------
  choice<&s::log, &s::log_group::level>(
    "log.level|logs.level",
    "trace|debug|info|warn|error|off|warning=warn|fatal=error"),
  choice<&s::log, &s::log_group::format>(
    "log.format", "plain|json|text=plain"),
  text<&s::log, &s::log_group::file>("log.file"),
  size<&s::log, &s::log_group::file_bytes_max>("log.file-size", 0, bytes_max),
  number<&s::log, &s::log_group::files_max>("log.file-count", 1, 1000),
  flag<&s::log, &s::log_group::to_journal>("log.journal"),
  lenient(flag<&s::log, &s::log_group::to_stderr>(
    "log.console|logs.console.enabled")),
  lenient(flag<&s::log, &s::log_group::to_directory>("logs.file.enabled")),
  lenient(file<&s::log, &s::log_group::directory>("logs.path")),
  lenient(flag<&s::access_log, &s::access_log_group::enabled>(
    "server.http.access-log.enabled|server.tomcat.accesslog.enabled")),
  lenient(file<&s::access_log, &s::access_log_group::directory>(
    "server.http.access-log.directory|server.tomcat.accesslog.directory")),
  lenient(text<&s::access_log, &s::access_log_group::pattern>(
    "server.http.access-log.pattern|server.tomcat.accesslog.pattern")),
  lenient(number<&s::access_log, &s::access_log_group::retention_days>(
    "server.http.access-log.max-days|server.tomcat.accesslog.max-days",
    0, many), "-1"),

  // -- auth -------------------------------------------------------------------
  choice<&s::security, &s::security_group::mode>(
    "security.mode", "compatible|strict"),
  hidden_text<&s::security, &s::security_group::initial_admin_password>(
    "security.initial-admin-password"),
  flag<&s::security, &s::security_group::allows_downgrade>(
    "security.allow-downgrade"),
  flag<&s::auth, &s::auth_group::enabled>("core.auth.enabled"),
  flag<&s::auth, &s::auth_group::admin_enabled>("core.auth.admin.enabled"),
  flag<&s::auth, &s::auth_group::console_enabled>("core.auth.console.enabled"),
  choice<&s::auth, &s::auth_group::system_type>(
    "core.auth.system.type", "nacos|ldap|oidc|default=nacos|oauth=oidc"),
  flag<&s::auth, &s::auth_group::metrics_enabled>("core.auth.metrics.enabled"),
  text<&s::auth, &s::auth_group::identity_key>(
    "core.auth.server.identity.key"),
  hidden_text<&s::auth, &s::auth_group::identity_value>(
    "core.auth.server.identity.value"),
  hidden_text<&s::auth, &s::auth_group::token_secret>(
    "core.auth.plugin.nacos.token.secret.key"
    "|core.auth.plugin.default.token.secret.key"
    "|core.auth.default.token.secret.key"),
  hidden_text<&s::auth, &s::auth_group::token_secret_previous>(
    "core.auth.plugin.nacos.token.secret.key.previous"),
  number<&s::auth, &s::auth_group::token_expire>(
    "core.auth.plugin.nacos.token.expire.seconds"
    "|core.auth.plugin.default.token.expire.seconds"
    "|core.auth.default.token.expire.seconds|core.auth.token.expire.seconds",
    1, 10 * 365 * second_max),
  number<&s::auth, &s::auth_group::password_length_min>(
    "auth.password.min-length", 1, 72),
  number<&s::auth, &s::auth_group::password_classes_min>(
    "auth.password.classes", 1, 4),
  text<&s::auth, &s::auth_group::anonymous_read>("auth.anonymous.read"),
  refused("core.auth.enable.userAgentAuthWhite", "false"),
  flag<&s::audit, &s::audit_group::enabled>("audit.enabled"),
  number<&s::audit, &s::audit_group::retention_days>(
    "audit.retention-days", 1, 36500),
  size<&s::audit, &s::audit_group::table_bytes_max>(
    "audit.size-limit", 0, bytes_max),
  text<&s::audit, &s::audit_group::file>("audit.file"),
  size<&s::audit, &s::audit_group::file_bytes_max>(
    "audit.file-size", 4096, bytes_max),
  number<&s::audit, &s::audit_group::files_max>("audit.file-count", 0, 1000),

  // -- the directory with the users -------------------------------------------
  text<&s::ldap, &s::ldap_group::urls>("core.auth.ldap.url"),
  text<&s::ldap, &s::ldap_group::base>("core.auth.ldap.basedc"),
  account<&s::ldap, &s::ldap_group::account>(
    "core.auth.ldap.userDn|core.auth.ldap.bind_dn"),
  hidden_text<&s::ldap, &s::ldap_group::password>("core.auth.ldap.password"),
  text<&s::ldap, &s::ldap_group::attribute>("core.auth.ldap.filter.prefix"),
  flag<&s::ldap, &s::ldap_group::case_sensitive>(
    "core.auth.ldap.case.sensitive"),
  number<&s::ldap, &s::ldap_group::timeout>(
    "core.auth.ldap.timeout", 1, 60'000),
  flag<&s::ldap, &s::ldap_group::ignore_references>(
    "core.auth.ldap.ignore.partial.result.exception"),
  flag<&s::ldap, &s::ldap_group::start_tls>("core.auth.ldap.start-tls"),
  file<&s::ldap, &s::ldap_group::ca>("core.auth.ldap.ca"),
  text<&s::ldap, &s::ldap_group::role_mapping>("core.auth.ldap.role-mapping"),

  // -- log-in by OpenID Connect -------------------------------------------------
  text<&s::oidc, &s::oidc_group::issuer>("core.auth.plugin.oidc.issuer-uri"),
  text<&s::oidc, &s::oidc_group::name>("core.auth.plugin.oidc.name"),
  text<&s::oidc, &s::oidc_group::client_id>("core.auth.plugin.oidc.client-id"),
  hidden_text<&s::oidc, &s::oidc_group::client_secret>(
    "core.auth.plugin.oidc.client-secret"),
  text<&s::oidc, &s::oidc_group::redirect_uri>(
    "core.auth.plugin.oidc.redirect-uri"),
  text<&s::oidc, &s::oidc_group::scope>("core.auth.plugin.oidc.scope"),
  text<&s::oidc, &s::oidc_group::username_claim>(
    "core.auth.plugin.oidc.username-claim"),
  text<&s::oidc, &s::oidc_group::roles_claim>(
    "core.auth.plugin.oidc.roles-claim"),
  text<&s::oidc, &s::oidc_group::admin_role>(
    "core.auth.plugin.oidc.admin-role"),
  text<&s::oidc, &s::oidc_group::role_mapping>(
    "core.auth.plugin.oidc.role-mapping"),
  flag<&s::oidc, &s::oidc_group::create_users>(
    "core.auth.plugin.oidc.auto-create-user"),
  number<&s::oidc, &s::oidc_group::keys_kept>(
    "core.auth.plugin.oidc.jwks-cache-ttl-seconds", 1, second_max),
  file<&s::oidc, &s::oidc_group::ca>("core.auth.plugin.oidc.ca"),
  flag<&s::oidc, &s::oidc_group::plaintext>("core.auth.plugin.oidc.plaintext"),
  text<&s::oauth, &oauth_settings::active>("core.auth.oauth.active-providers"),
  explained(later("core.auth.oauth.enabled", "false"),
            "has no effect; list the providers to use in "
            "core.auth.oauth.active-providers"),
  // NAME stands for any provider. Released versions ignored Batata's values,
  // and an active provider that lacks a lenient one still stops the start.
  lenient(text<&oidc_settings::type>(
    "core.auth.oauth.providers.NAME.provider-type")),
  flag<&oidc_settings::enabled>("core.auth.oauth.providers.NAME.enabled"),
  lenient(text<&oidc_settings::client_id>(
    "core.auth.oauth.providers.NAME.client-id")),
  lenient(hidden_text<&oidc_settings::client_secret>(
    "core.auth.oauth.providers.NAME.client-secret")),
  lenient(text<&oidc_settings::redirect_uri>(
    "core.auth.oauth.providers.NAME.redirect-uri")),
  lenient(text<&oidc_settings::issuer>(
    "core.auth.oauth.providers.NAME.issuer-uri"
    "|core.auth.oauth.providers.NAME.discovery-url")),
  text<&oidc_settings::scope>("core.auth.oauth.providers.NAME.scope"
                              "|core.auth.oauth.providers.NAME.scopes"),
  text<&oidc_settings::username_claim>(
    "core.auth.oauth.providers.NAME.username-claim"),
  text<&oidc_settings::roles_claim>(
    "core.auth.oauth.providers.NAME.roles-claim"),
  number<&oidc_settings::keys_kept>(
    "core.auth.oauth.providers.NAME.jwks-cache-ttl-seconds", 1, second_max),
  text<&oidc_settings::allowed_organizations>(
    "core.auth.oauth.providers.NAME.allowed-organizations"),
  text<&oidc_settings::allowed_teams>(
    "core.auth.oauth.providers.NAME.allowed-teams"),
  text<&oidc_settings::authorize_endpoint>(
    "core.auth.oauth.providers.NAME.authorize-endpoint"),
  text<&oidc_settings::token_endpoint>(
    "core.auth.oauth.providers.NAME.token-endpoint"),
  text<&oidc_settings::userinfo_endpoint>(
    "core.auth.oauth.providers.NAME.userinfo-endpoint"),
  text<&oidc_settings::admin_role>("core.auth.oauth.providers.NAME.admin-role"),
  text<&oidc_settings::role_mapping>(
    "core.auth.oauth.providers.NAME.role-mapping"),
  flag<&oidc_settings::create_users>(
    "core.auth.oauth.providers.NAME.auto-create-user"),
  file<&oidc_settings::ca>("core.auth.oauth.providers.NAME.ca"),
  flag<&oidc_settings::plaintext>("core.auth.oauth.providers.NAME.plaintext"),
  number<&s::breaker, &breaker_rules::failures>(
    "breaker.failure-threshold", 0, many),
  number<&s::breaker, &breaker_rules::window>(
    "breaker.failure-window-ms", 1, day_ms),
  number<&s::breaker, &breaker_rules::open_max>(
    "breaker.max-open-ms", 1, day_ms),
  number<&s::breaker, &breaker_rules::successes>(
    "breaker.success-threshold", 1, many),
  refused("core.auth.plugin.oidc.strict-nonce-validation"
          "|core.auth.plugin.oidc.strict-audience-validation",
          "true"),

  // -- traces -----------------------------------------------------------------
  otel("otel.enabled"),
  otel("otel.sdk.disabled"),
  otel("otel.traces.exporter|otel.exporter.type"),
  otel("otel.service.name"),
  otel("otel.service.version"),
  otel("otel.resource.attributes"),
  otel("otel.traces.sampler"),
  otel("otel.traces.sampler.arg|otel.sampling-ratio"),
  otel("otel.propagators"),
  otel("otel.record-names"),
  otel("otel.export-timeout-secs"),
  otel("otel.bsp.schedule.delay"),
  otel("otel.bsp.export.timeout"),
  otel("otel.bsp.max.queue.size"),
  otel("otel.bsp.max.export.batch.size"),
  otel("otel.exporter.otlp.endpoint|otel.endpoint"),
  otel("otel.exporter.otlp.traces.endpoint"),
  otel("otel.exporter.otlp.protocol"),
  otel("otel.exporter.otlp.traces.protocol"),
  otel("otel.exporter.otlp.headers"),
  otel("otel.exporter.otlp.traces.headers"),
  otel("otel.exporter.otlp.timeout"),
  otel("otel.exporter.otlp.traces.timeout"),
  otel("otel.exporter.otlp.compression"),
  otel("otel.exporter.otlp.traces.compression"),
  otel("otel.exporter.otlp.insecure"),
  otel("otel.exporter.otlp.traces.insecure"),
  otel("otel.exporter.otlp.certificate"),
  otel("otel.exporter.otlp.traces.certificate"),
  otel("otel.exporter.otlp.client.certificate"),
  otel("otel.exporter.otlp.traces.client.certificate"),
  otel("otel.exporter.otlp.client.key"),
  otel("otel.exporter.otlp.traces.client.key"),

  // -- which doors and checks -----------------------------------------------
  flag<&s::compatibility, &s::compatibility_group::client>(
    "core.api.compatibility.client.enabled"),
  flag<&s::compatibility, &s::compatibility_group::admin>(
    "core.api.compatibility.admin.enabled"),
  flag<&s::compatibility, &s::compatibility_group::console>(
    "core.api.compatibility.console.enabled"),
  not_yet(flag<&s::check, &s::check_group::namespaces>(
      "core.namespace.validation.enabled"),
          "false"),

  // -- known, but of a later version ------------------------------------------
  explained(later("functionMode", "all"),
            "has no effect; configs, naming and the AI registry are all served"),
  explained(later("deployment.type", "merged"),
            "has no effect; every node runs both the server and the console "
            "(console.port=0 turns the console off)"),
  explained(later("inetutils.*"), no_address_choice),
  explained(later("inetutils.use-only-site-local-interfaces", "false"),
            no_address_choice),
  // A node goes by the name or address that the member list has for it.
  accepted("inetutils.prefer-hostname-over-ip|preferHostnameOverIp"),
  later("core.address-server.*|address.server.*"),
  later("core.member.meta.*"),
  later("console.*"),
  later("spring.servlet.multipart.*"),
  later_secret("core.auth.ldap.*|core.auth.plugin.oidc.*|core.auth.oauth.*"),
  later("core.auth.nacos.anonymous.ai.enabled"
        "|core.auth.default.anonymous.ai.enabled",
        "false"),
  later("naming.healthcheck.*"),
  later("core.protocol.raft.*|raft.*"),
  later("core.protocol.distro.*|cluster.distro.*|naming.distro.*"),
  later("cluster.circuit-breaker.*|cluster.health-check.*"
        "|cluster.member-report.*"),
  later("remote.server.grpc.cluster.*"),
  later_secret("remote.server.rpc.tls.*|remote.peer.rpc.tls.*"
               "|remote.server.grpc.tls.*|remote.server.grpc.sdk.tls.*"
               "|remote.client.grpc.cluster.tls.*|server.ssl.*|tls.*"),
  later("server.http.compression.*"),
  later("server.tomcat.accesslog.*|server.http.access-log.*"),
  database(later("spring.sql.init.platform|spring.datasource.platform"
                 "|sql.init.platform",
                 "derby")),
  database(later_secret("db.*|spring.datasource.*|mysql.service.*")),
  later("embeddedStorage|persistence.*", "embedded"),
  later("otel.*|metrics.*"),
  later("management.endpoints.web.exposure.include"),
  explained(later("management.server.port|management.server.address"
                  "|management.endpoints.web.exposure.exclude"),
            "has no effect; the metrics are served on the ports of the APIs, "
            "and core.auth.metrics.enabled protects them"),
  later("plugin.control.*|ratelimit.*"),
  later_secret("config.encryption.*"),
  later("core.config.plugin.*|config.plugin.*"),
  later("plugin.visibility.*|extension.ai.*|ai.*"),
  later("lock.*"),
  later("cross-dc-replication|cross-dc-sync-delay-secs"),

  // -- the mirror: obeyed if db.url names a database ------------------------
  database(hidden_text<&s::database, &s::database_group::url>(
    "db.url|db.url.0")),
  database(hidden_text<&s::database, &s::database_group::url_1>("db.url.1")),
  database(hidden_text<&s::database, &s::database_group::url_2>("db.url.2")),
  database(text<&s::database, &s::database_group::user>("db.user|db.user.0")),
  database(hidden_text<&s::database, &s::database_group::password>(
    "db.password|db.password.0")),
  database(text<&s::database, &s::database_group::time_zone>("db.time-zone")),
  flag<&s::database, &s::database_group::allows_mysql>("db.mysql.enabled"),

  // -- read, no counterpart -------------------------------------------------
  accepted("server.grpc.*"), accepted("server.http.max-json-size"),
  accepted("server.shutdown.*"), accepted("rocksdb.*"),
  accepted("core.auth.caching.enabled"), accepted("core.auth.plugin.*"),
  accepted("console.ui.*"), accepted("config.push.*"),
  // Muster always loads before it serves.
  accepted("naming.data.warmup"),
  accepted("naming.empty-service.clean.initial-delay-ms"),
  // Each service goes at its own time; there is no pass over all of them.
  accepted("naming.clean.empty-service.interval"
           "|naming.empty-service.clean.period-time-ms"),
  accepted("naming.clean.expired-metadata.*|naming.push.*"),
  accepted("core.snowflake.*"), accepted("core.monitor.*"),
  accepted("security.ignore.urls"), accepted("correctUsageDelay"),
  accepted("initialExpansionPercent"), accepted("isHealthCheck"),
  accepted("maxHealthCheckFailCount|config.maxHealthCheckFailCount"),
  accepted("notifyConnectTimeout|config.notifyConnectTimeout"),
  accepted("notifySocketTimeout|config.notifySocketTimeout"),
  accepted("config.search.*|config.derby.*"),
  accepted("config.read-cache.*"),
  accepted("management.*|cmdb.*|server.error.*|server.servlet.*"
           "|server.tomcat.*|spring.*|logging.*|sys.*|remote.*"),
  accepted("home"), accepted("version"), accepted("debug"), accepted("ext.plugin.dirs"),
};

/// The node's rows and those of the modules.
struct merged_table {
  merged_table() {
    for (auto key : rows) {
      key.names = with_aliases(key);
      all.push_back(key);
      if (key.names == "shared.max-connections")
        for (const auto* spec : module_specs())
          all.insert(all.end(), spec->settings.begin(), spec->settings.end());
    }
  }

  std::string_view with_aliases(const row& key) {
    auto& own = names.emplace_back(key.names);
    for (const auto* spec : module_specs())
      for (const auto& alias : spec->aliases)
        if (alias.setting == first_name(key))
          own.append("|").append(alias.name);
    return own;
  }

  std::deque<std::string> names;
  std::vector<row> all;
};

} // namespace

std::span<const row> table() {
  static const merged_table merged;
  return merged.all;
}

} // namespace muster::keys
