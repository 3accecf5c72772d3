#include <algorithm>
#include <array>
#include <exception>
#include <filesystem>
#include <iterator>
#include <set>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/database_url.hpp"
#include "actors/core/base/redaction.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/settings/command_line.hpp"
#include "actors/node/settings/foreign_settings.hpp"
#include "actors/node/settings/joining.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/lost_settings.hpp"
#include "actors/node/settings/member_list.hpp"
#include "actors/node/settings/modules.hpp"
#include "actors/node/settings/nearest_key.hpp"
#include "actors/node/settings/secret_files.hpp"
#include "actors/node/settings/security_mode.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/node/settings/source.hpp"

namespace muster {
namespace {

using source::entry;

std::string default_file() {
  const std::filesystem::path folder = "conf";
  for (const std::string_view name :
       {"application.yml", "application.yaml", "application.properties"}) {
    std::error_code failed;
    if (std::filesystem::is_regular_file(folder / name, failed))
      return folder / name;
    // As some systems write it: application.YML.
    for (const auto& each :
         std::filesystem::directory_iterator(folder, failed))
      if (ascii::lower(each.path().filename().string()) == name)
        return each.path();
  }
  return {};
}

/// Only one default file is read; one that was copied beside it is not.
void warn_unread_files(loaded_settings& out) {
  for (const char* other :
       {"conf/application.yaml", "conf/application.properties"})
    if (std::error_code failed;
        out.file != other && std::filesystem::is_regular_file(other, failed))
      out.warnings.push_back(std::string(other) + ": ignored, because "
                             + out.file
                             + " exists; remove one, or choose with --config");
}

/// For a name such as `server.ssl.bundle`, which only its family makes known.
std::string similar_setting(const entry& each) {
  const auto match =
      keys::is_in_family(each.key)
          ? keys::nearest(each.key, ascii::trim_space(each.value))
          : std::nullopt;
  return match ? "; a similar setting is "
                     + std::string(keys::first_name(*match->key))
               : "";
}

/// Starts a message about an entry. A key that was written without its
/// separator also contains the value.
std::string location_of(const entry& each) {
  const auto name = leading_name(each.key);
  return each.place + ": " + std::string(name)
         + (name.size() == each.key.size() ? ": " : " (the rest is hidden): ");
}

bool mirrors(const settings& values) {
  return mirror_url(values.database.url.text, values.database.allows_mysql)
    .has_value();
}

/// Puts entries into settings, weakest first, and collects what to say.
class assigner {
public:
  explicit assigner(loaded_settings& out) : out_(out) {}

  /// `each` must outlive this.
  void take(const entry& each, bool is_in_file) {
    const auto* key = keys::find(each.key);
    if (key != nullptr && key->names.contains("core.auth.oauth.*"))
      unknown_of_providers_.push_back(&each);
    if (lost_.take_unknown(each, key, is_in_file))
      return;
    if (!each.problem.empty()) {
      if (key->set != nullptr && !key->missing.empty())
        database_problems_.push_back(&each);
      else
        take_problem(each, *key);
      return;
    }
    const auto value = ascii::trim_space(each.value);
    // Beside what is said of the key itself.
    if (!is_utf8(value))
      warn_once(each, "is not valid UTF-8; its bytes are used unchanged",
                keys::flatten(each.key) + " as text");
    // Files written for containers set what is not set to an empty text.
    if (value.empty() && !key->may_be_empty)
      return;
    if (const auto wanted =
            keys::assign_written(*key, each.key, value, out_.values)) {
      // People paste a private key where a path or a public key belongs.
      const bool is_secret = key->hidden || value.contains("PRIVATE KEY");
      refuse(each, *key,
             "'" + (is_secret ? "(hidden)" : std::string(value))
                 + "' is invalid: expected " + *wanted);
      return;
    }
    if (key->set != nullptr) {
      out_.given.insert_or_assign(keys::given_name(*key, each.key), value);
      lost_.take_assigned(each, *key, is_in_file);
    }
    if (lacks_unit(*key, value))
      warn_once(each, "'" + std::string(value)
                          + "' is a number of bytes; did you mean "
                          + std::string(value) + "MB?");
    if (ascii::lower(value) == key->inert)
      return;
    if (!key->missing.empty())
      warn_once(each, key->missing, key->missing);
    else if (key->does == keys::effect::later)
      warn_once(each,
                "this setting is recognized but has no effect in this version"
                    + similar_setting(each));
    else if (key->does == keys::effect::refused)
      warn_once(
          each,
          "this setting is intentionally not supported and has no effect");
  }

  /// After the last `take`.
  void report_lost() {
    // With a database in use each one matters; else one warning is enough.
    for (const auto* each : database_problems_)
      if (mirrors(out_.values))
        warn_once(*each, each->problem);
      else
        warn_once(*each, each->problem, keys::no_database);
    for (const auto& each : lost_.findings(out_))
      if (each.is_error)
        complain(each.about, each.text);
      else
        out_.warnings.push_back(to_utf8(location_of(each.about) + each.text));
  }

  void complain(const entry& each, const std::string& what) {
    errors_.push_back(to_utf8(location_of(each) + what));
  }

  /// Replaces a guess at the meant key, whose advice would be incomplete.
  void complain_instead(const entry& each, const std::string& what) {
    const auto guess = to_utf8(location_of(each) + "unknown setting");
    std::erase_if(errors_, [&guess](const std::string& line) {
      return line.starts_with(guess);
    });
    complain(each, what);
  }

  /// Like a misspelled protection, such a setting could let strangers log in.
  void refuse_unknown_of_active_providers() {
    const auto active = out_.values.oauth.active_names();
    for (const auto* each : unknown_of_providers_)
      if (std::ranges::count(active, keys::provider_in(each->key)) != 0)
        complain_instead(*each, "unknown setting of an active login provider; "
                                "correct or remove it");
  }

  std::string errors() const {
    std::string lines;
    for (const auto& line : errors_)
      lines += (lines.empty() ? "" : "\n") + line;
    return lines;
  }

private:
  /// Less than a KiB is valid for some sizes, but is rarely what was meant.
  static bool lacks_unit(const keys::row& key, std::string_view value) {
    const auto bytes = parse_number<std::uint64_t>(value).value_or(0);
    return key.is_size && bytes > 0 && bytes < 1024;
  }

  void refuse(const entry& each, const keys::row& key, const std::string& why) {
    if (!key.is_lenient)
      return complain(each, why);
    warn_once(each, why + "; ignored");
    out_.ignored_values.push_back(
        to_utf8(keys::given_name(key, each.key) + ": " + why));
  }

  void take_problem(const entry& each, const keys::row& key) {
    if (key.set != nullptr)
      refuse(each, key, each.problem);
    else if (key.missing.empty())
      warn_once(each, each.problem);
    else
      warn_once(each, each.problem, key.missing);
  }

  void warn_once(const entry& each, std::string_view what) {
    warn_once(each, what, keys::flatten(each.key));
  }
  /// `subject`: of what one warning is enough.
  void warn_once(const entry& each, std::string_view what,
                 std::string_view subject) {
    if (warned_.emplace(subject).second)
      out_.warnings.push_back(location_of(each) + std::string(what));
  }

  loaded_settings& out_;
  lost_settings lost_;
  std::vector<const entry*> database_problems_;
  std::vector<const entry*> unknown_of_providers_;
  std::set<std::string> warned_;
  std::vector<std::string> errors_;
};

void check_members(loaded_settings& out, assigner& to) {
  const auto& values = out.values;
  if (const auto moves = parse_moves(values.cluster.moved); !moves)
    to.complain({"cluster.moved", "", "settings"}, moves.error().message);
  for (const auto& conflict : check_joining(out.values))
    to.complain({conflict.key, "", "settings"}, conflict.message);
  const auto members = configured_members(values);
  const bool asks_others = asks_address_server(values) || joins_by_itself(values);
  if (!members)
    to.complain({"member.list", "", "settings"}, members.error().message);
  else if (!*members && !asks_others && !values.server.standalone.value_or(true))
    out.warnings.emplace_back(
        "standalone=false, but no members are listed (member.list, "
        + values.cluster.members_file
        + "); the node can start only from an existing data directory");
  else if ((*members || asks_others) && exposes_cluster_port(values))
    to.complain({"cluster.plaintext", "", "settings"},
                "members on other hosts require TLS: set cluster.join-token, or "
                "cluster.tls.ca, cluster.tls.certificate and cluster.tls.key. "
                "Setting this to true instead lets anyone who reaches port "
                    + std::to_string(values.cluster_port())
                    + " change all data");
}

/// A node that is meant to have TLS never starts without it.
void check_tls(const settings& values, assigner& to) {
  const auto& c = values.cluster;
  const std::array<std::pair<const char*, const std::string*>, 3> files{
    {{"cluster.tls.ca", &c.tls_ca},
     {"cluster.tls.certificate", &c.tls_certificate},
     {"cluster.tls.key", &c.tls_key}}};
  const auto empty = std::ranges::count_if(
    files, [](const auto& each) { return each.second->empty(); });
  if (empty == std::ssize(files))
    return;
  for (const auto& [key, file] : files)
    if (file->empty())
      to.complain({key, "", "settings"},
                  "is missing; cluster.tls.ca, cluster.tls.certificate and "
                  "cluster.tls.key must be set together");
  if (c.plaintext)
    to.complain({"cluster.plaintext", "", "settings"},
                "is true, but cluster.tls.* enables TLS between nodes; remove "
                "one of them");
}

/// Clients that were told to use TLS are not to find a server without it.
void check_client_tls(const settings& values, assigner& to) {
  const auto& t = values.tls;
  if (t.enabled && t.certificate.empty()
      && (!t.key.empty() || !t.ca.empty() || t.clients != "none"))
    to.complain({"tls.cert", "", "settings"},
                "is missing; without it TLS is off and client certificates are "
                "not verified");
  if (values.sdk_tls.enabled.value_or(false) && !values.tls_of_sdk().is_on())
    to.complain(
        {"remote.server.rpc.tls.certChainFile", "", "settings"},
        "is missing; it is required because TLS is enabled for the SDK port");
  const auto sdk = values.tls_of_sdk();
  if (t.enabled && !t.plain_too && !t.is_on() && !sdk.is_on())
    to.complain({"tls.compatibility", "", "settings"},
                "is false, which allows TLS only, but there is no certificate; "
                "set tls.cert");
  if (sdk.enabled && !sdk.is_on()
      && (values.sdk_tls.mutual.value_or(false)
          || !values.sdk_tls.plain_too.value_or(true)))
    to.complain({"remote.server.rpc.tls.certChainFile", "", "settings"},
                "is missing: mutualAuthEnable=true and compatibility=false "
                "require TLS on the SDK port");
}

void check_database(loaded_settings& out) {
  if (mirrors(out.values))
    std::erase_if(out.warnings, [](const std::string& each) {
      return each.ends_with(keys::no_database);
    });
  // A valid URL that is not mirrored to is one of MySQL.
  if (!parse_database_url(out.values.database.url.text))
    return;
  for (auto& each : out.warnings)
    if (each.ends_with(keys::no_database))
      each.replace(each.size() - keys::no_database.size(), each.npos,
                   "Muster uses this MySQL database only with "
                   "db.mysql.enabled=true, because it would write to it; all "
                   "data is stored in data.dir");
}

void warn_inactive_providers(loaded_settings& out) {
  const auto& oauth = out.values.oauth;
  const auto active = oauth.active_names();
  for (const auto& [name, provider] : oauth.providers)
    if (provider.enabled && !provider.client_id.empty()
        && std::ranges::count(active, name) == 0)
      out.warnings.push_back(
          to_utf8(oauth_settings::prefix_of(name)
                  + "*: has no effect, because core.auth.oauth.active-providers"
                    " does not list this provider"));
}

/// What no single row can see.
void check_together(loaded_settings& out, assigner& to) {
  const auto& values = out.values;
  const auto last = std::uint32_t{values.server.port} + values.grpc.port_offset;
  if (last > 65535)
    to.complain({"server.grpc.port.offset", "", "settings"},
                "port " + std::to_string(values.server.port) + " + "
                    + std::to_string(values.grpc.port_offset)
                    + " is not a valid port");
  for (const auto& conflict : apply_security_mode(out))
    to.complain({conflict.key, "", "settings"}, conflict.message);
  check_members(out, to);
  for (const auto* spec : module_specs())
    if (spec->check != nullptr)
      for (const auto& wrong : spec->check(settings_context_of(values)))
        to.complain({wrong.key, "", "settings"}, wrong.message);
  check_database(out);
  warn_inactive_providers(out);
  to.refuse_unknown_of_active_providers();
  check_tls(values, to);
  check_client_tls(values, to);
}

void append(source::entries& all, source::entries more) {
  std::ranges::move(more, std::back_inserter(all));
}

/// An address as a client on this host would write it.
std::string reachable(const std::string& address) {
  if (address == "0.0.0.0")
    return "127.0.0.1";
  if (address.find(':') == std::string::npos)
    return address;
  return address == "::" ? "[::1]" : "[" + address + "]";
}

std::string summary_line(std::string label, const std::string& text) {
  label.resize(std::max<std::size_t>(10, label.size() + 1), ' ');
  return label + text + '\n';
}

std::string port_line(bool is_on, const char* label, const std::string& address,
                      std::uint16_t port) {
  return is_on ? summary_line(label,
                              reachable(address) + ':' + std::to_string(port))
               : "";
}

std::string module_summary(const settings& values) {
  std::string out;
  for (const auto* spec : enabled_modules(values)) {
    const auto ports = ports_of({&spec, 1}, values);
    if (ports.empty())
      continue;
    const std::string title(spec->title);
    const auto& first = ports.front();
    auto text = reachable(first.address) + ':' + std::to_string(first.port);
    if (ports.size() > 1)
      text += ", gRPC " + std::to_string(ports.back().port);
    if (first.port != 0)
      out += summary_line(title, text);
    if (!first.socket_path.empty())
      out += summary_line(title, "unix://" + first.socket_path);
  }
  return out;
}

std::string cluster_summary(const settings& values) {
  std::string list;
  if (const auto members = configured_members(values); members && *members)
    for (const auto& each : **members)
      list += (list.empty() ? "" : ", ") + reachable(each.host) + ':'
              + std::to_string(each.port);
  else if (asks_address_server(values))
    list = "from the address server " + values.cluster.address_server_domain;
  else if (!values.cluster.join.empty())
    list = "found through " + values.cluster.join;
  if (const auto count = values.cluster.bootstrap_expect; count != 0)
    list += (list.empty() ? "" : "; ") + std::to_string(count)
            + " needed to bootstrap a cluster";
  if (list.empty())
    return summary_line("members", "none configured");
  return summary_line("members", list)
         + port_line(true, "cluster", values.server.address,
                     values.cluster_port());
}

std::string tls_summary(const settings::client_tls_group& tls) {
  return !tls.is_on() ? "off" : tls.plain_too ? "optional" : "required";
}

std::string security_summary(const settings& values) {
  const auto word = [](bool is_on) { return std::string(is_on ? "on" : "off"); };
  const auto& auth = values.auth;
  auto accounts = word(auth.enabled);
  if (auth.guards_admin() != auth.enabled
      || auth.guards_console() != auth.enabled)
    accounts += " for clients, " + word(auth.guards_admin())
                + " for the admin API, " + word(auth.guards_console())
                + " for the console";
  else if (!auth.enabled)
    accounts += " (no authentication)";
  const auto& key_file = values.encryption.key_file;
  return summary_line("accounts", accounts)
         + summary_line("TLS", "HTTP " + tls_summary(values.tls) + ", gRPC "
                                 + tls_summary(values.tls_of_sdk())
                                 + ", between members "
                                 + word(values.cluster.is_encrypted()))
         + summary_line("storage", key_file.empty()
                                     ? "no encryption at rest"
                                     : "encryption at rest with " + key_file);
}

/// What the settings come to, for `--check-config`; tools/run reads it.
std::string summary(const loaded_settings& from) {
  const auto& values = from.values;
  return "settings are valid\n"
         "file      " + (from.file.empty() ? "none" : from.file) + "\n"
         "HTTP      http://" + reachable(values.server.address) + ":"
         + std::to_string(values.server.port) + values.server.context_path
         + "\nSDK gRPC  " + reachable(values.grpc_address()) + ":"
         + std::to_string(values.sdk_port()) + "\n"
         "data      " + values.storage.data_dir + "\n"
         + module_summary(values)
         + port_line(values.console_port() != 0, "console",
                     values.server.address, values.console_port())
         + port_line(values.mcp_registry.enabled, "MCP", values.server.address,
                     values.mcp_registry.port)
         + cluster_summary(values) + security_summary(values);
}

result<loaded_settings> load(int argc, const char* const* argv,
                             const process_environment& variables,
                             bool skips_invalid) {
  auto line = parse_command_line(argc, argv);
  if (!line)
    return std::unexpected(line.error());
  loaded_settings out;
  out.mode = line->mode;
  out.text = std::move(line->text);
  out.recovery_sources = std::move(line->recovery_sources);
  out.warnings = std::move(line->warnings);
  if (out.mode == start_mode::print || out.mode == start_mode::list_interfaces
      || out.mode == start_mode::list_permissions)
    return out;

  out.file = line->file.empty() ? default_file() : line->file;
  source::entries all;
  if (!out.file.empty()) {
    auto from_file = source::read_file(out.file);
    if (!from_file)
      return std::unexpected(from_file.error());
    all = std::move(*from_file);
    if (line->file.empty())
      warn_unread_files(out);
  }
  auto file_entries = all.size();
  using source::environment_with_secrets;
  auto given = skips_invalid ? environment_with_secrets{variables, {}}
                             : source::read_secret_files(variables);
  if (!given)
    return std::unexpected(given.error());
  auto& [plain, secrets] = *given;
  append(all, source::from_environment(plain, out.warnings, secrets));
  append(all, std::move(line->entries));
  plain.insert(plain.begin(), secrets.begin(), secrets.end());
  source::expand_placeholders(all, plain);
  auto unused = source::translate_foreign(all, file_entries, plain, out);
  if (!unused)
    return std::unexpected(std::move(unused.error()));

  assigner to(out);
  for (std::size_t at = 0; at < all.size(); ++at)
    to.take(all[at], at < file_entries);
  if (skips_invalid)
    return out;
  to.report_lost();
  check_together(out, to);
  auto written = std::move(*unused);
  append(written, all);
  for (const auto& missing : find_missing_protections(written, out.values))
    to.complain_instead(missing.asked_by, missing.message);
  if (!to.errors().empty())
    return fail(errc::invalid_argument, to.errors());
  if (out.mode == start_mode::check_config)
    out.text = summary(out);
  return out;
}

result<loaded_settings> try_load(int argc, const char* const* argv,
                                 const process_environment& variables,
                                 bool skips_invalid) {
  try {
    auto loaded = load(argc, argv, variables, skips_invalid);
    if (!loaded)
      return fail(loaded.error().code,
                  redact_credentials(loaded.error().message));
    for (auto& each : loaded->warnings)
      each = redact_credentials(each);
    return loaded;
  } catch (const std::exception& problem) {
    return fail(errc::invalid_argument,
                std::string("settings: ") + problem.what());
  }
}

} // namespace

process_environment read_environment(char** variables) {
  process_environment out;
  for (; variables != nullptr && *variables != nullptr; ++variables) {
    const std::string_view each = *variables;
    const auto equal = each.find('=');
    if (equal != each.npos)
      out.emplace_back(each.substr(0, equal), each.substr(equal + 1));
  }
  return out;
}

result<loaded_settings> load_settings(int argc, const char* const* argv,
                                      const process_environment& variables) {
  return try_load(argc, argv, variables, false);
}

result<settings> load_valid_settings(int argc, const char* const* argv,
                                     const process_environment& variables) {
  auto loaded = try_load(argc, argv, variables, true);
  if (!loaded)
    return std::unexpected(loaded.error());
  return std::move(loaded->values);
}

} // namespace muster
