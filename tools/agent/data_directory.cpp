#include "tools/agent/data_directory.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <initializer_list>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <sys/file.h>

#include <spdlog/spdlog.h>

#include "actors/core/base/ascii.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"
#include "tools/client/files.hpp"

namespace muster::agent {

namespace {

namespace fs = std::filesystem;
namespace json = boost::json;

constexpr const char* state_file = "muster-agent.state";
/// The file has this line, the SHA-256 digest of the rest, and an `AgentState`.
constexpr std::string_view state_header = "muster-agent state 1\n";

result<std::optional<std::string>> read_file(const fs::path& path) {
  try {
    return sdk::read_whole_file(path);
  } catch (const std::system_error& problem) {
    return fail(errc::failed_precondition, problem.what());
  }
}

result<void> write_file(const fs::path& path, std::string_view bytes) {
  try {
    sdk::replace_file(path, bytes);
    return {};
  } catch (const std::system_error& problem) {
    return fail(errc::unavailable, problem.what());
  }
}

std::optional<wire::AgentState> parse_state(std::string_view bytes) {
  const auto digest_bytes = v1::sha256("").size();
  if (!bytes.starts_with(state_header)
      || bytes.size() < state_header.size() + digest_bytes)
    return std::nullopt;
  bytes.remove_prefix(state_header.size());
  const std::string body(bytes.substr(digest_bytes));
  wire::AgentState out;
  if (!bytes.starts_with(v1::sha256(body)) || !out.ParseFromString(body))
    return std::nullopt;
  return out;
}

/// The JSON objects in a folder of Consul's data directory, by file name.
std::vector<std::pair<fs::path, json::object>>
read_consul_files(const fs::path& folder) {
  std::vector<std::pair<fs::path, json::object>> out;
  std::error_code missing;
  for (const auto& entry : fs::directory_iterator(folder, missing)) {
    if (!entry.is_regular_file() || entry.path().extension() == ".tmp")
      continue;
    const auto text = read_file(entry.path());
    auto content = v1::parse_object(text ? text->value_or("") : "");
    if (content.empty())
      spdlog::warn("cannot import {}: {}", entry.path().string(),
                   text ? "it is not a JSON object" : text.error().message);
    else
      out.emplace_back(entry.path(), std::move(content));
  }
  std::ranges::sort(out, {}, [](const auto& file) { return file.first; });
  return out;
}

json::object pick(const json::object& from,
                  std::initializer_list<std::string_view> names) {
  json::object out;
  for (const auto name : names)
    if (const auto* value = from.if_contains(name))
      out[name] = *value;
  return v1::without_empty(std::move(out));
}

std::string service_body(const json::object& file) {
  const auto service = object_at(file, "Service");
  auto out = pick(service, {"Kind", "ID", "Tags", "Address", "TaggedAddresses",
                            "Meta", "Port", "SocketPath", "Weights",
                            "EnableTagOverride", "Locality"});
  out["Name"] = string_at(service, "Service");
  if (out.contains("Kind"))
    out["Proxy"] = pick(object_at(service, "Proxy"),
                        {"DestinationServiceName", "DestinationServiceID",
                         "LocalServiceAddress", "LocalServicePort"});
  return json::serialize(out);
}

std::string check_body(const json::object& file) {
  auto out =
      pick(object_at(file, "ChkType"), {"ScriptArgs",
                                        "HTTP",
                                        "Header",
                                        "Method",
                                        "Body",
                                        "DisableRedirects",
                                        "TCP",
                                        "TCPUseTLS",
                                        "UDP",
                                        "GRPC",
                                        "GRPCUseTLS",
                                        "H2PING",
                                        "TLSServerName",
                                        "TLSSkipVerify",
                                        "AliasNode",
                                        "AliasService",
                                        "Interval",
                                        "Timeout",
                                        "TTL",
                                        "SuccessBeforePassing",
                                        "FailuresBeforeWarning",
                                        "FailuresBeforeCritical",
                                        "OutputMaxSize",
                                        "DeregisterCriticalServiceAfter"});
  if (out.contains("H2PING"))
    out["H2PingUseTLS"] = flag_at(file, {"ChkType", "H2PingUseTLS"});
  for (const auto& field : pick(object_at(file, "Check"),
                                {"CheckID", "Name", "Notes", "ServiceID"}))
    out[field.key()] = field.value();
  return json::serialize(out);
}

bool is_maintenance(const json::object& file) {
  const auto id = string_at(object_at(file, "Check"), "CheckID");
  return id == "_node_maintenance" || id.starts_with("_service_maintenance:");
}

/// As in Consul, the configuration files win over what was stored. Consul also
/// marks maintenance as local, although no file defines it.
bool belongs_to_files(const json::object& file, const host_catalog& host) {
  const auto service_id = string_at(object_at(file, "Service"), "ID");
  const auto check_id = string_at(object_at(file, "Check"), "CheckID");
  return (string_at(file, "Source") == "local" && !is_maintenance(file))
         || host.origin_of_service(service_id).is_from_file()
         || host.origin_of_check(check_id).is_from_file();
}

/// Consul stores maintenance as a check without a definition.
result<void> import_maintenance(const json::object& check, host_catalog& into) {
  pb::CatalogChange change;
  auto& registration = *change.mutable_registration();
  *registration.mutable_host() = *into.node().record;
  auto& record = *registration.add_checks();
  record.set_id(string_at(check, "CheckID"));
  record.set_name(string_at(check, "Name"));
  record.set_notes(string_at(check, "Notes"));
  record.set_service_id(string_at(check, "ServiceID"));
  record.set_type("maintenance");
  record.set_by_agent(true);
  if (auto done = into.apply(change); done.code != errc::ok)
    return fail(done.code, std::move(done.message));
  return {};
}

} // namespace

result<void> lock_data_directory(const fs::path& directory) {
  std::error_code problem;
  if (fs::create_directories(directory, problem))
    fs::permissions(directory, fs::perms::owner_all, problem);
  // NOLINTNEXTLINE(*-vararg)
  const int descriptor = ::open(directory.c_str(), O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0)
    return fail(errc::failed_precondition,
                "cannot open the data directory " + directory.string() + ": "
                    + (problem ? problem.message()
                               : std::generic_category().message(errno)));
  if (::flock(descriptor, LOCK_EX | LOCK_NB) != 0)
    return fail(errc::failed_precondition,
                "another agent uses the data directory " + directory.string());
  return {};
}

result<std::string> load_node_id(const fs::path& directory) {
  const auto path = directory / "node-id";
  const auto text = read_file(path);
  MUSTER_TRY(text);
  const auto content = text->value_or("");
  auto id = ascii::lower(ascii::trim_space(content));
  // A power failure can leave Consul's file empty.
  if (id.empty()) {
    id = v1::generate_uuid();
    MUSTER_TRY(write_file(path, id));
  }
  if (!v1::uuid_fault(id).empty())
    return fail(errc::failed_precondition,
                path.string() + " does not contain a UUID; delete the file");
  return id;
}

result<std::optional<wire::AgentState>> load_state(const fs::path& directory) {
  const auto path = directory / state_file;
  const auto bytes = read_file(path);
  MUSTER_TRY(bytes);
  if (!*bytes)
    return std::nullopt;
  if (auto state = parse_state(**bytes))
    return state;
  const auto kept = path.string() + ".damaged";
  MUSTER_TRY(write_file(kept, **bytes));
  spdlog::error("{} is damaged, and was copied to {}. Applications that "
                "registered through the API must register again",
                path.string(), kept);
  return wire::AgentState();
}

result<void> save_state(const fs::path& directory,
                        const wire::AgentState& state) {
  const auto body = state.SerializeAsString();
  return write_file(directory / state_file,
                    std::string(state_header) + v1::sha256(body) + body);
}

void import_consul_state(const fs::path& directory, host_catalog& into,
                         wire::AgentState& state) {
  std::size_t imported = 0;
  const auto import_folder = [&](const char* name, const auto& add) {
    for (const auto& [path, file] : read_consul_files(directory / name)) {
      if (belongs_to_files(file, into))
        continue;
      host_catalog::origin owner;
      owner.set_token(string_at(file, "Token"));
      if (const auto added = add(file, owner))
        ++imported;
      else
        spdlog::warn("cannot import {}: {}", path.string(),
                     added.error().message);
    }
  };
  import_folder("services", [&into](const auto& file, const auto& owner) {
    return into.add_service(service_body(file), owner);
  });
  import_folder("checks", [&into](const auto& file, const auto& owner) {
    return is_maintenance(file)
               ? import_maintenance(object_at(file, "Check"), into)
               : into.add_check(check_body(file), owner);
  });
  if (const auto text = read_file(directory / "acl-tokens.json"); text && *text)
    for (const auto& token : v1::parse_object(**text))
      if (const auto* secret = token.value().if_string())
        (*state.mutable_tokens())[std::string(token.key())] = *secret;
  if (imported != 0)
    spdlog::info("imported {} services and checks that were registered with "
                 "Consul's agent",
                 imported);
}

void import_consul_statuses(const fs::path& directory, host_catalog& into) {
  const auto now_s =
      static_cast<std::int64_t>(to_unix_ms(system_clock().wall()) / 1'000);
  for (const auto& [path, file] :
       read_consul_files(directory / "checks/state")) {
    const auto check = into.node().checks.get(text_at(file, "CheckID"));
    const auto status = v1::read_status(text_at(file, "Status"));
    if (!check || check->probe().ttl_ms() == 0 || !status
        || number_at(file, "Expires") <= now_s)
      continue;
    pb::CatalogChange change;
    auto& update = *change.mutable_check_update();
    update.set_host(check->host());
    update.set_id(check->id());
    update.set_status(*status);
    update.set_output(string_at(file, "Output"));
    into.apply(change);
  }
}

bool has_consul_run_since_save(const fs::path& directory) {
  std::error_code missing;
  const auto saved_at = fs::last_write_time(directory / state_file, missing);
  return std::ranges::any_of(
      std::array{"services", "checks", "checks/state"}, [&](const char* name) {
        return fs::last_write_time(directory / name, missing) > saved_at;
      });
}

std::string read_boot_id() {
  const auto text = read_file("/proc/sys/kernel/random/boot_id");
  return text ? text->value_or("") : "";
}

} // namespace muster::agent
