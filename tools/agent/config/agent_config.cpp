#include "tools/agent/config/agent_config.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include <unistd.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/filter/literals.hpp"
#include "tools/agent/config/addresses.hpp"
#include "tools/agent/config/definitions.hpp"
#include "tools/agent/config/security.hpp"
#include "tools/agent/config/sources.hpp"

namespace muster::agent {

namespace {

using conf::invalid_config;
using conf::sources;

std::string own_host_name() {
  std::array<char, 256> name{};
  return gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "";
}

bool looks_like_uuid(std::string_view text) {
  return std::ranges::equal(
      text, std::string_view("xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx"),
      [](char given, char expected) {
        return expected == '-' ? given == '-'
                               : hex_digit_value(given).has_value();
      });
}

void read_node_meta(sources& given, agent_config& into) {
  for (auto* const map : given.all({"node_meta"}))
    for (auto* const entry : map->members()) {
      const auto& key = entry->key;
      if (key.empty() || key.size() > 128 || !ascii::is_made_of(key, "_-"))
        entry->refuse("needs a key of 1 to 128 letters, digits, \"_\" and "
                      "\"-\", not "
                      + filter::quote(key));
      if (key.starts_with("consul-"))
        entry->refuse("uses the reserved prefix \"consul-\"");
      if (entry->as_text().size() > 512)
        entry->refuse("is longer than 512 bytes");
      into.node_meta[key] = to_utf8(entry->as_text());
      if (into.node_meta.size() > 64)
        entry->refuse("exceeds the limit of 64 entries");
    }
}

void read_identity(sources& given, agent_config& into) {
  auto* const name = given.last({"node_name"});
  const bool is_named = name && !name->as_text().empty();
  into.node_name =
      to_utf8(ascii::trim_space(is_named ? name->as_text() : own_host_name()));
  if (into.node_name.empty())
    throw invalid_config{(name ? name->label() : "node_name")
                         + " cannot be empty"};
  into.node_id = ascii::lower(given.text({"node_id"}));
  if (!into.node_id.empty() && !looks_like_uuid(into.node_id))
    given.last({"node_id"})
        ->refuse("must be a UUID, not " + filter::quote(into.node_id));
  into.datacenter = ascii::lower(given.text({"datacenter"}));
  if (!ascii::is_made_of(into.datacenter, "_-"))
    given.last({"datacenter"})
        ->refuse("can contain only letters, digits, \"_\" and \"-\"");
  read_node_meta(given, into);
}

std::string read_domain(sources& given, std::string_view key,
                        std::string_view fallback) {
  auto domain = ascii::lower(ascii::trim(given.text({key}), "."));
  if (domain.empty())
    return std::string(fallback);
  for (const auto label : split(domain, '.'))
    if (label.empty() || label.size() > 63 || !ascii::is_made_of(label, "_-"))
      given.last({key})->refuse("is not a DNS name: " + filter::quote(domain));
  return domain;
}

std::uint32_t as_count(const conf::value& setting, std::int64_t number) {
  if (!std::in_range<std::int32_t>(number) || number < 0)
    setting.refuse("is negative or too large");
  return static_cast<std::uint32_t>(number);
}

std::uint32_t as_ttl(conf::value& setting) {
  return as_count(
      setting,
      std::chrono::floor<std::chrono::seconds>(setting.as_duration()).count());
}

dns_options read_dns_options(sources& given) {
  dns_options out;
  std::map<std::string, std::uint32_t> service_ttls;
  for (auto* const map : given.all({"dns_config.service_ttl"}))
    for (auto* const entry : map->members()) {
      if (entry->key.empty() || !ascii::is_made_of(entry->key, "_-.*"))
        entry->refuse("is not a service name or a prefix with \"*\"");
      service_ttls[entry->key] = as_ttl(*entry);
    }
  out.service_ttl = join(service_ttls, ",", [](const auto& entry) {
    return entry.first + '=' + std::to_string(entry.second);
  });
  if (auto* const ttl = given.last({"dns_config.node_ttl"}))
    out.node_ttl = as_ttl(*ttl);
  for (const auto& [key, count] :
       {std::pair{"dns_config.soa.min_ttl", &out.soa_min_ttl},
        std::pair{"dns_config.udp_answer_limit", &out.udp_answer_limit},
        std::pair{"dns_config.a_record_limit", &out.a_record_limit}})
    if (auto* const setting = given.last({key}))
      *count = as_count(*setting, setting->as_integer());
  out.only_passing = given.enabled({"dns_config.only_passing"}) != nullptr;
  out.enable_truncate =
      given.enabled({"dns_config.enable_truncate"}) != nullptr;
  return out;
}

void read_response_headers(sources& given, agent_config& into) {
  for (auto* const map : given.all({"http_config.response_headers"}))
    for (auto* const header : map->members()) {
      if (header->key.empty() || !ascii::is_made_of(header->key, "_-."))
        header->refuse("is not the name of a header");
      into.response_headers[header->key] = header->as_line();
    }
}

void read_process_settings(sources& given, agent_config& into) {
  into.pid_file = given.text({"pid_file"});
  if (auto* const leaves = given.last({"leave_on_terminate"}))
    into.leaves_on_terminate = leaves->as_flag();
  into.leaves_on_interrupt = !given.enabled({"skip_leave_on_interrupt"});
  if (auto* const interval = given.last({"check_update_interval"}))
    into.check_update_interval = std::chrono::ceil<std::chrono::milliseconds>(
        std::max(interval->as_duration(), {}));

  constexpr std::array<std::string_view, 5> levels{"trace", "debug", "info",
                                                   "warn", "error"};
  const auto level = ascii::lower(given.text({"log_level"}, into.log_level));
  into.log_level = level == "err"       ? "error"
                   : level == "warning" ? "warn"
                                        : level;
  if (!std::ranges::contains(levels, into.log_level))
    given.last({"log_level"})
        ->refuse("must be trace, debug, info, warn or error, not "
                 + filter::quote(level));
}

std::string read_data_dir(sources& given) {
  auto path = given.text({"data_dir"});
  if (path.empty())
    throw invalid_config{
        "data_dir cannot be empty: set it in a file or use -data-dir"};
  std::error_code ignored; // The agent reports it when it opens the directory.
  const auto status = std::filesystem::status(path, ignored);
  if (exists(status) && !is_directory(status))
    given.last({"data_dir"})
        ->refuse(filter::quote(path) + " is not a directory");
  return path;
}

} // namespace

result<agent_config> load_config(std::span<const std::string> arguments) try {
  auto given = conf::read_sources(arguments);
  if (const auto* const server = given.enabled({"server"}))
    server->refuse("cannot be true: the agent replaces only Consul's client "
                   "agents. Run musterd on this host instead");
  agent_config config;
  read_identity(given, config);
  config.domain = read_domain(given, "domain", config.domain);
  config.alt_domain = read_domain(given, "alt_domain", "");
  config.dns_config = read_dns_options(given);
  read_response_headers(given, config);
  read_process_settings(given, config);
  conf::read_addresses(given, config);
  conf::read_security(given, config);
  conf::read_definitions(given, config);
  config.data_dir = read_data_dir(given);
  config.servers = conf::read_servers(given);
  config.unsupported = given.list_unused();
  return config;
} catch (const invalid_config& problem) {
  return fail(errc::invalid_argument, problem.message);
}

} // namespace muster::agent
