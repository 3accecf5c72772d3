// The namespaces and configs of a remote Nacos.
#include <map>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/model/bridge/entries.hpp"
#include "actors/core/naming/internal_namespace.hpp"
#include "protocols/apis/bridge/remote/nacos_adapter.hpp"
#include "protocols/apis/bridge/rules/nacos_format.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::bridge {

namespace {
namespace nacos_configs {

using common::json_value;

constexpr nacos_route namespaces{"GET", "/v1/console/namespaces",
                                 "/v3/admin/core/namespace/list"};
constexpr nacos_route members{"GET", "/v1/core/cluster/nodes",
                              "/v3/admin/core/cluster/node/list"};
/// Nacos 3 has turned it off, and has no other.
constexpr nacos_route service_names{"GET", "/v1/ns/service/names",
                                    "/v1/ns/service/names"};
constexpr nacos_route search{"GET", "/v1/cs/configs",
                             "/v3/admin/cs/config/list"};
constexpr nacos_route details{"GET", "/v1/cs/configs", "/v3/admin/cs/config"};
constexpr nacos_route beta{"GET", details.v1, "/v3/admin/cs/config/beta"};
constexpr nacos_route publication{"POST", details.v1, details.v3};
constexpr nacos_route removal{"DELETE", details.v1, details.v3};
constexpr nacos_route listeners{"GET", "/v1/cs/configs/listener",
                                "/v3/admin/cs/config/listener"};
constexpr nacos_route comparison{"POST", listeners.v1, listeners.v1};

constexpr std::size_t namespace_bytes_max = 128;
constexpr std::size_t page_size = 200;
constexpr std::size_t compared_bytes_max = 256U << 10U;
constexpr milliseconds listing_lifetime{60'000};

/// Any other 404 may come from a proxy.
bool is_v3_not_found(const outbound::response& response) {
  return response.status == 404 && response.body.contains(":20004");
}

class adapter final : public remote_system {
public:
  explicit adapter(adapter_dependencies dependencies)
      : skips_services_(dependencies.bridge.skips_services()),
        client_(for_nacos(std::move(dependencies))) {}

  async<std::string> check() override;
  async<server_report>
  describe_server(std::vector<std::string> spaces) override;
  http_endpoint& endpoint() override { return client_.endpoint(); }
  async<std::vector<std::string>> list_scopes() override;
  bool may_lack_permissions() const override {
    return client_.is_ordinary_user();
  }
  remote_registry* registry() override { return registry_.get(); }

  async<entry_listing> list(std::string scope) override;
  async<optional_value> read(std::string scope, std::string key) override;
  async<void> write(std::string scope, std::string key, optional_value value,
                    optional_value expected) override;
  async<entry_listing> list_grays(std::string scope,
                                  std::vector<std::string> keys) override;
  async<std::optional<std::uint32_t>> count_listeners(std::string scope,
                                                      std::string key) override;

private:
  struct cached_listing {
    digest_map digests;
    steady_time valid_until;
  };

  parameters name(const std::string& space, std::string_view key) const {
    const bool is_v3 = client_.has_v3();
    std::string group(take_until(key, '/'));
    return {{is_v3 ? "namespaceId" : "tenant",
             is_v3 || space != public_namespace ? space : ""},
            {is_v3 ? "groupName" : "group", std::move(group)},
            {"dataId", std::string(key)}};
  }

  async<std::vector<std::string>> list_namespaces();
  /// Returns the number of configs in the namespace.
  async<std::size_t> read_page(const std::string& space, std::size_t number,
                               std::size_t size, digest_map& into);
  async<bool> is_unchanged(const std::string& space, const digest_map& known);

  const bool skips_services_;
  nacos_client client_;
  const std::unique_ptr<remote_registry> registry_ =
      make_nacos_registry(client_);
  std::map<std::string, cached_listing> listings_;
  steady_time retry_names_at_;
};

async<std::string> adapter::check() {
  MUSTER_CO_TRY(co_await list_namespaces());
  co_return client_.version();
}

async<server_report> adapter::describe_server(std::vector<std::string> spaces) {
  MUSTER_CO_TRY(co_await client_.connect());
  server_report report;
  const json_reader parse = [&report](const json_value& response) {
    return nacos_format::read_members(response, report);
  };
  const parameters none;
  // Only administrators may read it, and a proxy may block it.
  if (client_.is_ordinary_user())
    MUSTER_CO_TRY(co_await list_namespaces());
  else if (const auto done = co_await client_.call(members, none, parse);
           !done && done.error().code != errc::not_found)
    co_return std::unexpected(done.error());
  nacos_format::service_counts counts;
  for (const auto& space : spaces)
    MUSTER_CO_TRY(co_await read_nacos_counts(client_, space, counts));
  // Each server forgets an empty service at its own time.
  for (auto& [key, text] : counts)
    if (!text.ends_with("/0"))
      report.contents[text_of(key)] = std::move(text);
  co_return report;
}

async<std::vector<std::string>> adapter::list_namespaces() {
  MUSTER_CO_TRY(co_await client_.connect());
  std::vector<std::string> spaces;
  const json_reader parse = [&spaces](const json_value& response) {
    return nacos_format::read_namespaces(response, spaces);
  };
  const parameters none;
  MUSTER_CO_TRY(co_await client_.call(namespaces, none, parse));
  co_return spaces;
}

/// Clients can register in a namespace that nobody has created, as when their
/// settings have its title in place of its ID.
async<std::vector<std::string>> adapter::list_scopes() {
  auto spaces = co_await list_namespaces();
  // Each refusal would cause a login.
  if (!spaces || skips_services_ || client_.has_v3()
      || client_.is_ordinary_user() || client_.now() < retry_names_at_)
    co_return spaces;
  const json_reader parse = [&spaces](const json_value& response) {
    return nacos_format::add_used_namespaces(response, *spaces);
  };
  const parameters none;
  // A proxy may block this rare route. The other namespaces do not need it.
  if (const auto done = co_await client_.call(service_names, none, parse);
      !done)
    retry_names_at_ = client_.now() + listing_lifetime;
  co_return spaces;
}

async<std::size_t> adapter::read_page(const std::string& space,
                                      std::size_t number, std::size_t size,
                                      digest_map& into) {
  auto fields = name(space, {});
  fields.emplace_back("search", "accurate");
  fields.emplace_back("pageNo", std::to_string(number));
  fields.emplace_back("pageSize", std::to_string(size));
  std::size_t total = 0;
  const json_reader parse = [&](const json_value& response) {
    return nacos_format::read_config_page(response, into, total);
  };
  MUSTER_CO_TRY(co_await client_.call(search, fields, parse));
  co_return total;
}

/// Before v3, a list loads all contents from Nacos' database. This needs only a
/// count, and lets Nacos compare the digests in its memory.
async<bool> adapter::is_unchanged(const std::string& space,
                                  const digest_map& known) {
  digest_map first;
  const auto total = co_await read_page(space, 1, 1, first);
  MUSTER_CO_TRY(total);
  if (*total != known.size())
    co_return false;
  const auto end = space == public_namespace ? "\1" : '\2' + space + '\1';
  for (auto at = known.begin(); at != known.end();) {
    parameters fields;
    auto& lines = fields.emplace_back("Listening-Configs", "").second;
    for (; at != known.end() && lines.size() < compared_bytes_max; ++at) {
      std::string_view data_id = at->first;
      const auto group = take_until(data_id, '/');
      if (!data_id.starts_with("cipher-"))
        lines.append(data_id).append("\2").append(group).append("\2").append(
            at->second + end);
    }
    remote_request request;
    request.headers.emplace_back("Long-Pulling-Timeout", "30000");
    request.headers.emplace_back("Long-Pulling-Timeout-No-Hangup", "true");
    const auto response = co_await client_.send(comparison, fields, request);
    MUSTER_CO_TRY(response);
    if (response->status != 200 || !common::blank(response->body))
      co_return false;
  }
  co_return true;
}

async<entry_listing> adapter::list(std::string scope) {
  MUSTER_CO_TRY(co_await client_.connect());
  auto& cached = listings_[scope];
  result<bool> is_valid = false;
  if (!client_.has_v3() && client_.now() < cached.valid_until)
    is_valid = co_await is_unchanged(scope, cached.digests);
  MUSTER_CO_TRY(is_valid);
  if (!*is_valid) {
    // A config that moves between pages is missed, but the sync reads each
    // entry again before it removes it.
    digest_map digests;
    for (std::size_t page = 1;; ++page) {
      const auto before = digests.size();
      const auto total = co_await read_page(scope, page, page_size, digests);
      MUSTER_CO_TRY(total);
      if (digests.size() >= *total || digests.size() == before)
        break;
    }
    cached = {std::move(digests), client_.now() + listing_lifetime};
  }
  entry_listing listing;
  for (const auto& [key, digest] : cached.digests)
    nacos_format::add_config(listing, key, digest);
  co_return listing;
}

async<entry_store::optional_value> adapter::read(std::string scope,
                                                 std::string key) {
  MUSTER_CO_TRY(co_await client_.connect());
  auto fields = name(scope, key);
  fields.emplace_back("show", "all");
  remote_request request;
  const auto response = co_await client_.send(details, fields, request);
  MUSTER_CO_TRY(response);
  if (client_.has_v3() ? is_v3_not_found(*response)
                       : response->status == 200 && response->body.empty())
    co_return std::nullopt;
  MUSTER_CO_TRY(check_status(request, *response));
  wire::Value value;
  const json_reader parse = [&value](const json_value& config) {
    return nacos_format::read_config(config, value);
  };
  MUSTER_CO_TRY(co_await read_json(response->body, parse));
  co_return value;
}

async<void> adapter::write(std::string scope, std::string key,
                           optional_value value, optional_value expected) {
  MUSTER_CO_TRY(co_await client_.connect());
  auto fields = name(scope, key);
  remote_request request;
  if (value) {
    fields.emplace_back("content", value->content());
    fields.emplace_back("type", value->type());
    for (const auto& field : model::config_fields)
      fields.emplace_back(field.about.name == "tags" && !client_.has_v3()
                              ? "config_tags"
                              : field.about.nacos_name,
                          model::bridged::field_of(*value, field));
    // Nacos creates a missing config whatever this header says.
    if (!expected || expected->revision() != 0)
      request.headers.emplace_back("casMd5", expected ? expected->digest()
                                                      : std::string(32, '0'));
  }
  const auto route = value ? publication : removal;
  const auto response = co_await client_.send(route, fields, request);
  listings_[scope].valid_until = {};
  MUSTER_CO_TRY(response);
  co_return check_status(request, *response);
}

async<entry_listing> adapter::list_grays(std::string scope,
                                         std::vector<std::string> keys) {
  MUSTER_CO_TRY(co_await client_.connect());
  entry_listing grays;
  const common::numbered_step read_one = [&](std::size_t at) -> async<void> {
    auto fields = name(scope, keys[at]);
    fields.emplace_back("beta", "true");
    remote_request request;
    const auto response = co_await client_.send(beta, fields, request);
    MUSTER_CO_TRY(response);
    if (is_v3_not_found(*response))
      co_return result<void>();
    MUSTER_CO_TRY(check_status(request, *response));
    std::string digest;
    const json_reader parse = [&digest](const json_value& release) {
      return nacos_format::read_beta(release, digest);
    };
    MUSTER_CO_TRY(co_await read_json(response->body, parse));
    if (!digest.empty())
      grays.digests[keys[at]] = std::move(digest);
    co_return result<void>();
  };
  MUSTER_CO_TRY(
      co_await common::run_limited(keys.size(), parallel_requests, read_one));
  co_return grays;
}

async<std::optional<std::uint32_t>> adapter::count_listeners(std::string scope,
                                                             std::string key) {
  MUSTER_CO_TRY(co_await client_.connect());
  const auto fields = name(scope, key);
  std::uint32_t count = 0;
  const json_reader parse = [&count](const json_value& response) {
    return nacos_format::read_listeners(response, count);
  };
  MUSTER_CO_TRY(co_await client_.call(listeners, fields, parse));
  co_return count;
}

std::unique_ptr<remote_system> connect(adapter_dependencies dependencies) {
  return std::make_unique<adapter>(std::move(dependencies));
}

std::string normalize_namespace(std::string_view name) {
  return std::string(name.empty() ? public_namespace : name);
}

result<void> check_namespace(const std::string& name,
                             const std::vector<std::string>& /*environments*/) {
  if (name == internal_namespace || name.size() > namespace_bytes_max
      || !ascii::is_made_of(name, "-_"))
    return fail(errc::invalid_argument,
                '"' + name + "\" is not the ID of a namespace");
  return {};
}

} // namespace nacos_configs
} // namespace

constinit const system_kind nacos_kind{
    .connect = &nacos_configs::connect,
    .normalize_scope = &nacos_configs::normalize_namespace,
    .check_scope = &nacos_configs::check_namespace,
    .has_optional_pushes = true,
    .lists_consumers = true};

} // namespace muster::bridge
