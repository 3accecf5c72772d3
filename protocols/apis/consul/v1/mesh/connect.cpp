// The mesh and peering routes, which respond like a Consul with both disabled.
#include "actors/core/base/hex.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/support/tls/certificates.hpp"
#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/mesh/entries.hpp"

namespace muster::consul::v1 {

namespace {
namespace connect_api {

constexpr std::string_view roots = "ca";
constexpr std::string_view active = "root";
constexpr std::chrono::seconds root_lasts = std::chrono::days{3'650};

/// Returns a PEM certificate. Its key is discarded, because it signs nothing.
std::string self_signed(const std::string& name, wall_time now) {
  const auto root = tls::make_authority(name, {now, now + root_lasts});
  // The response states the serial number 1.
  auto* certificate = root ? root->certificate.get() : nullptr;
  if (certificate && ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1)
      && X509_sign(certificate, root->key.get(), EVP_sha256()) > 0)
    if (const auto pem = tls::to_pem(*certificate))
      return *pem;
  refuse(500, "failed to generate the root certificate");
}

json::object make_root(const call& c) {
  // Shaped like a UUID, and the same on every node and after a restart.
  auto domain = to_hex(sha256(c.at.datacenter).substr(0, 16));
  for (const auto dash : {8U, 13U, 18U, 23U})
    domain.insert(dash, 1, '-');
  const auto pem = self_signed(domain + ".consul", c.now);
  std::string id;
  for (const char byte : sha256(pem).substr(0, 20))
    id += (id.empty() ? "" : ":") + to_hex({&byte, 1});
  return {{"ID", id},
          {"Name", "Consul CA Primary Cert"},
          {"SerialNumber", 1},
          {"SigningKeyID", id},
          {"ExternalTrustDomain", domain},
          {"NotBefore", rfc3339_millis(to_unix_ms(c.now))},
          {"NotAfter", rfc3339_millis(to_unix_ms(c.now + root_lasts))},
          {"RootCert", pem},
          {"IntermediateCerts", nullptr},
          {"Active", true},
          {"PrivateKeyType", "ec"},
          {"PrivateKeyBits", 256},
          {"CreateIndex", 1},
          {"ModifyIndex", 1}};
}

/// Reading the root needs no token, so it must not write. Earlier versions
/// stored one; without that, each process keeps its own in memory.
json::object active_root(const call& c) {
  if (auto stored = find_document(c, roots, active))
    return std::move(*stored);
  static const json::object own = make_root(c);
  return own;
}

std::string trust_domain(const json::object& root) {
  return string_at(root, "ExternalTrustDomain") + ".consul";
}

/// Consul's test harness waits for a root before it begins.
reply list_roots(call& c) {
  const auto root = active_root(c);
  if (c.get("pem") == "true")
    return reply{.type = "application/pem-certificate-chain",
                 .body = string_at(root, "RootCert")}
        .of_documents(c, roots);
  return answer({{"ActiveRootID", root.at("ID")},
                 {"TrustDomain", trust_domain(root)},
                 {"Roots", json::array(1, root)}})
      .of_documents(c, roots);
}

reply no_mesh(call& /*c*/) {
  refuse(500, "Connect must be enabled in order to use this endpoint");
}

std::string protocol_of(const call& c) {
  const auto entry = [&](std::string_view of, std::string_view name) {
    return find_document(c, entries_of(of), name).value_or(json::object());
  };
  auto out = string_at(entry("service-defaults", c.name), "Protocol");
  if (out.empty())
    out = string_at(entry("proxy-defaults", "global"), {"Config", "protocol"});
  return out.empty() ? "tcp" : out;
}

reply chain(call& c) {
  const auto name = c.named("Missing chain name");
  c.require(action::read, kind::service, name);
  for (const auto* routes :
       {"service-router", "service-splitter", "service-resolver"})
    if (c.stored->find_document(entries_of(routes), name))
      return no_mesh(c);
  const auto root = active_root(c);
  const auto& dc = c.at.datacenter;
  const auto id = name + ".default.default." + dc;
  const auto sni = name + ".default." + dc + ".internal." + trust_domain(root);
  const json::object none;
  json::object nodes, targets, out;
  nodes["resolver:" + id] = {
      {"Type", "resolver"},
      {"Name", id},
      {"Resolver",
       {{"ConnectTimeout", "5s"}, {"Default", true}, {"Target", id}}}};
  targets[id] = {{"ConnectTimeout", "5s"},
                 {"ID", id},
                 {"Service", name},
                 {"Namespace", "default"},
                 {"Partition", "default"},
                 {"Datacenter", dc},
                 {"MeshGateway", none},
                 {"Subset", none},
                 {"TransparentProxy", none},
                 {"SNI", sni},
                 {"Name", sni}};
  out["Chain"] = {{"ServiceName", name},
                  {"Namespace", "default"},
                  {"Partition", "default"},
                  {"Datacenter", dc},
                  {"Default", true},
                  {"Protocol", protocol_of(c)},
                  {"StartNode", "resolver:" + id},
                  {"Nodes", nodes},
                  {"Targets", targets},
                  {"AutoVirtualIPs", nullptr},
                  {"ManualVirtualIPs", nullptr}};
  return answer(out)
      .of_documents(c, entries_of("service-defaults"))
      .of_documents(c, entries_of("proxy-defaults"));
}

/// Lists peers or gateway services, which do not exist without a mesh.
reply none(call& /*c*/) {
  return {.type = json_type, .body = "[]", .index = 1};
}

reply federation(call& c) {
  const json::object own{{"Datacenter", c.at.datacenter},
                         {"UpdatedAt", "0001-01-01T00:00:00Z"},
                         {"PrimaryModifyIndex", 1},
                         {"CreateIndex", 1},
                         {"ModifyIndex", 1}};
  return {
      .type = json_type, .body = '[' + json::serialize(own) + ']', .index = 1};
}

reply peering(call& c) {
  refuse(404, "Peering not found for " + quote(c.name));
}

reply end_peering(call& /*c*/) {
  return text_reply(); // as for any that does not exist
}

reply no_peering(call& /*c*/) {
  refuse(500, "peering must be enabled to use this endpoint");
}

constexpr auto read = reads(kind::service);
constexpr auto write = writes(kind::service);
constexpr std::string_view meshless = "refused: there is no mesh";
constexpr std::string_view peerless = "refused: there is no peering";
constexpr std::string_view empty = "always empty";
constexpr std::string_view idle = "one root, which signs nothing";
constexpr endpoint table[] = {
    {"GET", "/v1/connect/ca/roots", list_roots, {}, blocks | tokenless, idle},
    {"GET",
     "/v1/agent/connect/ca/roots",
     list_roots,
     {},
     blocks | tokenless,
     idle},
    {"GET", "/v1/connect/ca/configuration", no_mesh, writes(kind::operator_),
     local, meshless},
    {"PUT", "/v1/connect/ca/configuration", no_mesh, writes(kind::operator_),
     local, meshless},
    {"GET", "/v1/agent/connect/ca/leaf/{service...}", no_mesh, write, local,
     meshless},
    {"POST", "/v1/agent/connect/authorize", no_mesh, write, local, meshless},
    {"PUT", "/v1/internal/service-virtual-ip", no_mesh, writes(kind::mesh),
     local, meshless},
    {"GET", "/v1/discovery-chain/{service...}", chain, read, blocks | discovers,
     "only for services without a router, splitter or resolver"},
    {"POST", "/v1/discovery-chain/{service...}", no_mesh, read, local,
     meshless},
    {"GET", "/v1/catalog/gateway-services/{gateway...}", none, read,
     blocks | discovers, empty},
    {"GET", "/v1/health/ingress/{service...}", none, read, blocks | discovers,
     empty},
    {"GET", "/v1/exported-services", none, reads(kind::mesh), blocks, empty},
    {"GET", "/v1/internal/ui/exported-services", none, read, blocks, empty},
    {"GET", "/v1/internal/ui/gateway-services-nodes/{gateway...}", none, read,
     blocks, empty},
    {"GET", "/v1/internal/ui/gateway-intentions/{gateway...}", none, read,
     blocks, empty},
    {"GET", "/v1/internal/ui/service-topology/{service...}", no_mesh, read,
     local, meshless},
    {"GET", "/v1/internal/federation-states", federation,
     reads(kind::operator_), blocks, "only this datacenter"},
    {"GET", "/v1/peerings", none, reads(kind::peering), blocks, empty},
    {"GET", "/v1/peering/{name}", peering, reads(kind::peering), local, empty},
    {"DELETE", "/v1/peering/{name}", end_peering, writes(kind::peering), local,
     empty},
    {"POST", "/v1/peering/token", no_peering, writes(kind::peering), local,
     peerless},
    {"POST", "/v1/peering/establish", no_peering, writes(kind::peering), local,
     peerless},
};

} // namespace connect_api
} // namespace

endpoint_list connect_endpoints() {
  return connect_api::table;
}

} // namespace muster::consul::v1
