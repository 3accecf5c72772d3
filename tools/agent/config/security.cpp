#include "tools/agent/config/security.hpp"

#include "actors/core/base/ascii.hpp"

namespace muster::agent::conf {

namespace {

void read_tokens(sources& given, agent_config& into) {
  const auto token = [&](key_names names) {
    auto* const setting = given.last(names);
    return setting ? setting->as_line() : "";
  };
  into.tokens = {
      .default_token = token({"acl.tokens.default", "acl_token"}),
      .agent = token({"acl.tokens.agent", "acl_agent_token"}),
      .dns = token({"acl.tokens.dns"}),
      .service_registration =
          token({"acl.tokens.config_file_service_registration"}),
      .recovery = token({"acl.tokens.agent_recovery", "acl.tokens.agent_master",
                         "acl_agent_master_token"})};
  into.persists_tokens =
      given.enabled({"acl.enable_token_persistence"}) != nullptr;
}

/// Returns a key of `tls.SECTION`, or else of `tls.defaults` or the top level.
value* tls_setting(sources& given, const std::string& section,
                   const std::string& key) {
  auto* const fallback = given.last({"tls.defaults." + key, key});
  const auto path = "tls." + section + '.' + key;
  auto* const own = key == "verify_incoming"
                        ? given.last({path, "verify_incoming_https"})
                        : given.last({path});
  return own ? own : fallback;
}

/// `cause` is the setting that turns TLS on.
tls_files read_tls_files(sources& given, const std::string& section,
                         const value& cause) {
  const auto text = [&](const std::string& key) {
    auto* const setting = tls_setting(given, section, key);
    return setting ? setting->as_text() : "";
  };
  tls_files files{text("ca_file"), text("ca_path"), text("cert_file"),
                  text("key_file")};
  if (files.cert_file.empty() != files.key_file.empty())
    cause.refuse("needs both cert_file and key_file, but only one is set");
  if (auto* const version = tls_setting(given, section, "tls_min_version");
      version && version->as_text().ends_with('3'))
    version->refuse("cannot be enforced: the agent also allows TLS 1.2. "
                    "Remove the key to accept that");
  return files;
}

bool has_authority(const tls_files& files) {
  return !files.ca_file.empty() || !files.ca_path.empty();
}

void read_outgoing_tls(sources& given, agent_config& into) {
  const auto if_true = [&](const std::string& key) {
    auto* const setting = tls_setting(given, "internal_rpc", key);
    return setting && setting->as_flag() ? setting : nullptr;
  };
  const auto* cause = if_true("verify_outgoing");
  if (const auto* const verifies_name = if_true("verify_server_hostname")) {
    cause = cause ? cause : verifies_name;
    into.server_name = "server."
                       + (into.datacenter.empty() ? "dc1" : into.datacenter)
                       + '.' + into.domain;
  }
  if (auto* const automatic = given.enabled({"auto_encrypt.tls"})) {
    cause = automatic;
    automatic->remark = "only turns on TLS to the nodes: they issue no "
                        "certificate, so the agent needs a token or cert_file";
  }
  if (!cause)
    return;
  into.verify_outgoing = true;
  into.outgoing_tls = read_tls_files(given, "internal_rpc", *cause);
  if (!has_authority(into.outgoing_tls))
    cause->refuse("needs ca_file or ca_path to verify the nodes' certificates");
}

void read_https(sources& given, agent_config& into) {
  if (into.https.empty())
    return;
  const auto& port = *given.last({"ports.https"});
  into.https_tls = read_tls_files(given, "https", port);
  if (into.https_tls.cert_file.empty())
    port.refuse("needs cert_file and key_file");
  auto* const verifies = tls_setting(given, "https", "verify_incoming");
  into.https_verify_incoming = verifies && verifies->as_flag();
  if (into.https_verify_incoming && !has_authority(into.https_tls))
    verifies->refuse("needs ca_file or ca_path to verify the clients");
}

void refuse_missing_protections(sources& given) {
  for (const auto* const key :
       {"http_config.block_endpoints", "http_config.allow_write_http_from"})
    if (const auto entries = given.elements({key}); !entries.empty())
      entries.front()->refuse(
          "is not supported, and ignoring it would leave the API open. "
          "Restrict the API with ACLs or client_addr, and remove this setting");
  if (const auto* const automatic = given.enabled({"auto_config.enabled"}))
    automatic->refuse("is not supported, so the agent would have no token and "
                      "no TLS. Configure acl.tokens and tls, and remove "
                      "auto_config");
}

} // namespace

void read_security(sources& given, agent_config& into) {
  refuse_missing_protections(given);
  read_tokens(given, into);
  read_outgoing_tls(given, into);
  read_https(given, into);
  auto* const everywhere = given.enabled({"enable_script_checks"});
  if (everywhere)
    everywhere->remark = "acts like enable_local_script_checks: scripts "
                         "received over the network are never run";
  auto* const local = given.last({"enable_local_script_checks"});
  into.runs_scripts = local ? local->as_flag() : everywhere != nullptr;
}

} // namespace muster::agent::conf
