#include "actors/node/certificates.hpp"

#include <utility>

namespace muster {

namespace {

result<std::shared_ptr<net::tls_context>>
read_tls(const settings::client_tls_group& from, const net::tls_names& names) {
  if (!from.is_on())
    return nullptr;
  net::tls_settings wanted;
  wanted.files = {from.ca, from.certificate, from.key, from.key_password.text,
                  true};
  wanted.names = names;
  wanted.clients = from.clients == "need"   ? net::client_certificates::required
                   : from.clients == "want" ? net::client_certificates::optional
                                            : net::client_certificates::unasked;
  wanted.versions = from.versions;
  wanted.ciphers = from.ciphers;
  return net::tls_context::load(wanted);
}

} // namespace

result<std::shared_ptr<runtime::tls_credentials>>
peer_credentials(const settings& s, const std::string& host) {
  if (!s.cluster.has_tls())
    return nullptr;
  return runtime::tls_credentials::load(
      {s.cluster.tls_ca, s.cluster.tls_certificate, s.cluster.tls_key}, host);
}

result<std::shared_ptr<net::tls_context>> http_tls(const settings& s) {
  return read_tls(
      s.tls,
      {{"tls.ca", "tls.cert", "tls.key"}, "tls.protocols", "tls.ciphers"});
}

result<std::shared_ptr<net::tls_context>> sdk_tls(const settings& s) {
  // Errors name the setting in effect: the SDK port's own or the general one.
  const auto name = [](const std::string& own, std::string_view if_own,
                       std::string_view else_of_all) {
    return own.empty() ? else_of_all : if_own;
  };
  const auto& own = s.sdk_tls;
  return read_tls(
      s.tls_of_sdk(),
      {{name(own.ca, "remote.server.rpc.tls.trustCollectionCertFile", "tls.ca"),
        name(own.certificate, "remote.server.rpc.tls.certChainFile",
             "tls.cert"),
        name(own.certificate, "remote.server.rpc.tls.certPrivateKey",
             "tls.key")},
       name(own.versions, "remote.server.rpc.tls.protocols", "tls.protocols"),
       name(own.ciphers, "remote.server.rpc.tls.ciphers", "tls.ciphers")});
}

std::vector<std::string> certificate_files(const settings& s, bool with_peers) {
  const auto sdk = s.tls_of_sdk();
  std::vector<std::string> all{s.tls.certificate, s.tls.key, s.tls.ca,
                               sdk.certificate,   sdk.key,   sdk.ca};
  if (with_peers)
    all.insert(all.end(), {s.cluster.tls_ca, s.cluster.tls_certificate,
                           s.cluster.tls_key});
  std::erase(all, std::string{});
  return all;
}

} // namespace muster
