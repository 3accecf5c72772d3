#include "tools/agent/tls_settings.hpp"

#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

#include <openssl/ssl.h>
#include <openssl/x509.h>

#include "tools/client/files.hpp"

namespace muster::agent {

namespace {

/// Returns "" for an empty path.
result<std::string> read_pem(std::string_view setting,
                             const std::string& path) {
  std::string reason = "the file does not exist";
  try {
    if (path.empty())
      return std::string();
    if (auto text = sdk::read_whole_file(path))
      return std::move(*text);
  } catch (const std::system_error& problem) {
    reason = problem.code().message();
  }
  return fail(errc::failed_precondition,
              std::string(setting) + ": cannot read " + path + ": " + reason);
}

result<std::string> read_authorities(const tls_files& files) {
  if (files.ca_path.empty())
    return read_pem("ca_file", files.ca_file.empty()
                                   ? ::X509_get_default_cert_file()
                                   : files.ca_file);
  std::string out;
  std::error_code problem;
  for (const auto& entry :
       std::filesystem::recursive_directory_iterator(files.ca_path, problem))
    if (entry.is_regular_file()) {
      const auto text = read_pem("ca_path", entry.path());
      MUSTER_TRY(text);
      out += *text + '\n';
    }
  if (out.empty())
    return fail(errc::failed_precondition,
                "ca_path: there are no certificates in " + files.ca_path);
  return out;
}

result<void> load_outgoing(const agent_config& config, tls_settings& to) {
  const auto& files = config.outgoing_tls;
  const auto authorities = read_authorities(files);
  MUSTER_TRY(authorities);
  const auto certificate = read_pem("cert_file", files.cert_file);
  MUSTER_TRY(certificate);
  const auto key = read_pem("key_file", files.key_file);
  MUSTER_TRY(key);
  auto trusted =
      outbound::trust_store::from_pem(*authorities, *certificate, *key);
  MUSTER_TRY(trusted);
  to.stream = {true, *authorities, *certificate, *key, config.server_name};
  to.forwarding = {.trusted = std::move(*trusted),
                   .server_name = config.server_name};
  return {};
}

} // namespace

result<tls_settings> load_tls(const agent_config& config) {
  tls_settings out;
  if (config.verify_outgoing)
    MUSTER_TRY(load_outgoing(config, out));
  if (config.https.empty())
    return out;
  const auto& files = config.https_tls;
  if (config.https_verify_incoming && files.ca_file.empty())
    return fail(errc::failed_precondition,
                "verify_incoming needs ca_file; ca_path is not supported for "
                "the HTTPS port");
  net::tls_settings wanted;
  wanted.files.ca = files.ca_file;
  wanted.files.certificate = files.cert_file;
  wanted.files.key = files.key_file;
  wanted.names.ca = "ca_file";
  wanted.names.certificate = "cert_file";
  wanted.names.key = "key_file";
  if (config.https_verify_incoming)
    wanted.clients = net::client_certificates::required;
  auto listener = net::tls_context::load(wanted);
  MUSTER_TRY(listener);
  // The node's listeners also offer HTTP/2, which the agent does not speak.
  ::SSL_CTX_set_alpn_select_cb((*listener)->current().get(), nullptr, nullptr);
  out.listener = std::move(*listener);
  return out;
}

} // namespace muster::agent
