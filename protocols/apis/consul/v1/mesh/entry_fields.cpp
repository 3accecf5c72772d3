// The tables include fields of releases after `spoken_version`, because newer
// clients send some of them even if they are not set.
#include "protocols/apis/consul/v1/mesh/entry_fields.hpp"

#include <map>
#include <string>

namespace muster::consul::v1 {

namespace {

struct entry_struct {
  std::string_view name, fields;
};

constexpr std::string_view of_all_kinds =
    "Kind Name Meta:{}text Namespace Partition Hash:any CreateIndex:index "
    "ModifyIndex:index ";

constexpr entry_struct whole_entries[] = {
    {"service-defaults",
     "Protocol Mode TransparentProxy:transparent MutualTLSMode "
     "MeshGateway:mode Expose:expose ExternalSNI UpstreamConfig:upstreams "
     "Destination:addresses MaxInboundConnections:int "
     "LocalConnectTimeoutMs:int LocalRequestTimeoutMs:int "
     "BalanceInboundConnections RateLimits:rates EnvoyExtensions:[]extension "
     "MaxRequestHeadersKB:count"},
    {"proxy-defaults",
     "Config:{}any Mode TransparentProxy:transparent MutualTLSMode "
     "MeshGateway:mode Expose:expose AccessLogs:logs "
     "EnvoyExtensions:[]extension FailoverPolicy:failover_policy "
     "PrioritizeByLocality:mode"},
    {"service-router", "Routes:[]route"},
    {"service-splitter", "Splits:[]split"},
    {"service-resolver",
     "DefaultSubset Subsets:{}subset Redirect:redirect Failover:{}failover "
     "PrioritizeByLocality:mode ConnectTimeout:span RequestTimeout:span "
     "LoadBalancer:balancer"},
    {"ingress-gateway",
     "TLS:gateway_tls Listeners:[]ingress_listener Defaults:limits"},
    {"terminating-gateway",
     "Services:[]linked_service CredentialInjection:injection"},
    {"service-intentions", "Sources:[]source JWT:jwt"},
    {"mesh", "TransparentProxy:mesh_transparent "
             "AllowEnablingPermissiveMutualTLS:flag ValidateClusters:flag "
             "TLS:mesh_tls HTTP:mesh_http Peering:peering"},
    {"exported-services", "Services:[]export"},
    {"sameness-group",
     "DefaultForFailover:flag IncludeLocal:flag Members:[]member"},
    {"api-gateway",
     "Listeners:[]listener Status:status TLS:gateway_tls Defaults:limits "
     "ExtAuthz:switch"},
    {"bound-api-gateway", "Listeners:any Services:any"},
    {"inline-certificate", "Certificate PrivateKey"},
    {"file-system-certificate", "Certificate PrivateKey"},
    {"http-route",
     "Parents:[]reference Rules:[]rule Hostnames:[]text Status:status"},
    {"tcp-route", "Parents:[]reference Services:[]tcp_service Status:status"},
    {"jwt-provider",
     "JSONWebKeySet:key_set Issuer Audiences:[]text Locations:[]location "
     "Forwarding:forwarding ClockSkewSeconds:int CacheConfig:cache"},
};

constexpr entry_struct parts_of_entries[] = {
    // Defaults of services and proxies.
    {"mode", "Mode"},
    {"transparent", "OutboundListenerPort:int DialedDirectly:flag"},
    {"expose", "Checks:flag Paths:[]exposed_path"},
    {"exposed_path",
     "ListenerPort:int Path LocalPathPort:int Protocol ParsedFromCheck:flag"},
    {"upstreams", "Overrides:[]upstream Defaults:upstream"},
    {"upstream",
     "Name Partition Namespace Peer EnvoyListenerJSON EnvoyClusterJSON "
     "Protocol ConnectTimeoutMs:int Limits:limits "
     "PassiveHealthCheck:ejection MeshGateway:mode "
     "BalanceOutboundConnections"},
    {"limits", "MaxConnections:count MaxPendingRequests:count "
               "MaxConcurrentRequests:count PassiveHealthCheck:ejection"},
    {"ejection",
     "Interval:nanos MaxFailures:count EnforcingConsecutive5xx:count "
     "EnforcingConsecutiveGatewayFailure:count Consecutive5xx:count "
     "ConsecutiveGatewayFailure:count MaxEjectionPercent:count "
     "BaseEjectionTime:nanos"},
    {"addresses", "Addresses:[]text Port:int"},
    {"rates", "InstanceLevel:instance_rate"},
    {"instance_rate",
     "RequestsPerSecond:int RequestsMaxBurst:int Routes:[]route_rate"},
    {"route_rate", "PathExact PathPrefix PathRegex RequestsPerSecond:int "
                   "RequestsMaxBurst:int"},
    {"extension",
     "Name Required:flag Arguments:{}any ConsulVersion EnvoyVersion"},
    {"logs",
     "Enabled:flag DisableListenerLogs:flag Type Path JSONFormat TextFormat"},
    // Routers, splitters and resolvers.
    {"route", "Match:route_match Destination:destination"},
    {"route_match", "HTTP:route_http"},
    {"route_http",
     "PathExact PathPrefix PathRegex CaseInsensitive:flag "
     "Header:[]route_header QueryParam:[]route_parameter Methods:[]text"},
    {"route_header", "Name Present:flag Exact Prefix Suffix Regex Invert:flag"},
    {"route_parameter", "Name Present:flag Exact Regex"},
    {"destination",
     "Service ServiceSubset Namespace Partition PrefixRewrite "
     "RequestTimeout:span IdleTimeout:span NumRetries:count "
     "RetryOnConnectFailure:flag RetryOnStatusCodes:[]count RetryOn:[]text "
     "RequestHeaders:headers ResponseHeaders:headers"},
    {"headers", "Add:{}text Set:{}text Remove:[]text"},
    {"split", "Weight:real Service ServiceSubset Namespace Partition "
              "RequestHeaders:headers ResponseHeaders:headers"},
    {"subset", "Filter OnlyPassing:flag"},
    {"redirect", "Service ServiceSubset Namespace Partition Datacenter Peer "
                 "SamenessGroup"},
    {"failover",
     "Service ServiceSubset Namespace Datacenters:[]text Targets:[]target "
     "Policy:failover_policy SamenessGroup"},
    {"target", "Service ServiceSubset Partition Namespace Datacenter Peer"},
    {"failover_policy", "Mode Regions:[]text"},
    {"balancer", "Policy RingHashConfig:ring LeastRequestConfig:choices "
                 "HashPolicies:[]hash"},
    {"ring", "MinimumRingSize:index MaximumRingSize:index"},
    {"choices", "ChoiceCount:count"},
    {"hash",
     "Field FieldValue CookieConfig:cookie SourceIP:flag Terminal:flag"},
    {"cookie", "Session:flag TTL:nanos Path"},
    // Gateways.
    {"gateway_tls",
     "Enabled:flag SDS:sds TLSMinVersion TLSMaxVersion CipherSuites:[]text"},
    {"sds", "ClusterName CertResource"},
    {"service_tls", "SDS:sds"},
    {"ingress_listener",
     "Port:int Protocol Services:[]ingress_service TLS:gateway_tls"},
    {"ingress_service",
     "Name Hosts:[]text Namespace Partition TLS:service_tls "
     "RequestHeaders:headers ResponseHeaders:headers MaxConnections:count "
     "MaxPendingRequests:count MaxConcurrentRequests:count "
     "PassiveHealthCheck:ejection"},
    {"linked_service",
     "Name Namespace CAFile CertFile KeyFile SNI DisableAutoHostRewrite:flag "
     "Credential:credential"},
    {"credential", "Mode BindingID"},
    {"injection", "UDSPath MessageTimeout"},
    {"listener", "Name Hostname Port:int Protocol TLS:listener_tls "
                 "Override:listener_policy Default:listener_policy "
                 "MaxRequestHeadersKB:count"},
    {"listener_tls",
     "Certificates:[]reference SDS:sds MaxVersion|TLSMaxVersion "
     "MinVersion|TLSMinVersion CipherSuites:[]text"},
    {"listener_policy", "JWT:jwt"},
    {"switch", "Enabled:flag"},
    {"reference", "Kind Name SectionName Partition Namespace"},
    {"status", "Conditions:[]condition"},
    {"condition",
     "Type Status Reason Message Resource:reference LastTransitionTime:time"},
    // Routes of gateways.
    {"tcp_service", "Name Partition Namespace TLS:service_tls Limits:limits"},
    {"http_service",
     "Name Partition Namespace TLS:service_tls Limits:limits Weight:int "
     "Filters:filters ResponseFilters:response_filters"},
    {"rule",
     "Filters:filters ResponseFilters:response_filters Matches:[]rule_match "
     "Services:[]http_service"},
    {"rule_match",
     "Headers:[]rule_header Method Path:rule_path Query:[]rule_parameter"},
    {"rule_header", "Match Name Value Invert:flag"},
    {"rule_path", "Match Value"},
    {"rule_parameter", "Match Name Value"},
    {"filters",
     "Headers:[]headers URLRewrite:rewrite RetryFilter:retries "
     "TimeoutFilter:timeouts JWT:jwt ExtProc:[]processor ExtAuthz:switch"},
    {"response_filters", "Headers:[]headers"},
    {"rewrite", "Path"},
    {"retries", "NumRetries:count RetryOn:[]text RetryOnStatusCodes:[]count "
                "RetryOnConnectFailure:flag"},
    {"timeouts", "RequestTimeout:nanos IdleTimeout:nanos"},
    {"processor", "StatPrefix Mode Overrides:processor_overrides"},
    {"processor_overrides",
     "Processing:processing GRPCInitialMetadata:[]processor_metadata"},
    {"processor_metadata", "Key Value"},
    {"processing", "Request:processed Response:processed"},
    {"processed", "HeadersMode BodyMode TrailersMode MaxBodyBytes:int"},
    // Intentions.
    {"source",
     "Name Peer Partition Namespace SamenessGroup Action "
     "Permissions:[]permission Precedence:int Type Description LegacyID "
     "LegacyMeta:{}text LegacyCreateTime:time LegacyUpdateTime:time"},
    {"permission", "Action HTTP:permitted_http JWT:jwt"},
    {"permitted_http",
     "PathExact PathPrefix PathRegex Header:[]permitted_header "
     "Methods:[]text"},
    {"permitted_header",
     "Name Present:flag Exact Prefix Suffix Contains Regex Invert:flag "
     "IgnoreCase:flag"},
    {"jwt", "Providers:[]provider"},
    {"provider", "Name VerifyClaims:[]claim"},
    {"claim", "Path:[]text Value"},
    // The mesh as a whole, and its peers.
    {"mesh_transparent", "MeshDestinationsOnly:flag"},
    {"mesh_tls", "Incoming:tls_versions Outgoing:tls_versions"},
    {"tls_versions",
     "TLSMinVersion TLSMaxVersion CipherSuites:[]text ECDHCurves:[]text"},
    {"mesh_http", "SanitizeXForwardedClientCert:flag Incoming:incoming_http"},
    {"incoming_http", "RequestNormalization:normalization"},
    {"normalization",
     "InsecureDisablePathNormalization:flag MergeSlashes:flag "
     "PathWithEscapedSlashesAction HeadersWithUnderscoresAction"},
    {"peering", "PeerThroughMeshGateways:flag"},
    {"export", "Name Namespace Consumers:[]consumer"},
    {"consumer", "Partition Peer|PeerName SamenessGroup"},
    {"member", "Partition Peer"},
    // Providers of JWTs.
    {"key_set", "Local:local_keys Remote:remote_keys"},
    {"local_keys", "JWKS Filename"},
    {"remote_keys",
     "URI RequestTimeoutMs:int CacheDuration:nanos FetchAsynchronously:flag "
     "UseSNI:flag RetryPolicy:key_retries JWKSCluster:key_cluster"},
    {"key_retries", "NumRetries:int RetryPolicyBackOff:back_off"},
    {"back_off", "BaseInterval:nanos MaxInterval:nanos"},
    {"key_cluster",
     "DiscoveryType TLSCertificates:key_tls ConnectTimeout:nanos"},
    {"key_tls",
     "CaCertificateProviderInstance:ca_provider TrustedCA:trusted_ca"},
    {"ca_provider", "InstanceName CertificateName"},
    {"trusted_ca",
     "Filename EnvironmentVariable InlineString InlineBytes:bytes"},
    {"location", "Header:location_header QueryParam:named Cookie:named"},
    {"location_header", "Name ValuePrefix Forward:flag"},
    {"named", "Name"},
    {"forwarding", "HeaderName PadForwardPayloadHeader:flag"},
    {"cache", "Size:int"},
};

} // namespace

std::string_view entry_fields(std::string_view of) {
  static const auto all = [] {
    std::map<std::string_view, std::string> out;
    for (const auto& each : whole_entries)
      out[each.name].append(of_all_kinds).append(each.fields);
    for (const auto& each : parts_of_entries)
      out[each.name] = each.fields;
    return out;
  }();
  const auto found = all.find(of);
  return found == all.end() ? std::string_view{} : found->second;
}

} // namespace muster::consul::v1
