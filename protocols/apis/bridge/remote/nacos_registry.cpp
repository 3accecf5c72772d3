// The services of a remote Nacos. Copies are registered over HTTP, because gRPC
// registrations would vanish with the connection of Muster's leader.
#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "protocols/apis/bridge/remote/nacos_pushes.hpp"
#include "protocols/base/async/delay.hpp"

namespace muster::bridge {

namespace {
namespace nacos_naming {

using common::json_value;

constexpr nacos_route catalog{"GET", "/v1/ns/catalog/services",
                              "/v3/admin/ns/service/list"};
constexpr nacos_route subscribers{"GET", "/v1/ns/service/subscribers",
                                  "/v3/admin/ns/service/subscribers"};
constexpr nacos_route client_list{"GET", "/v1/ns/instance/list",
                                  "/v3/client/ns/instance/list"};
constexpr nacos_route settings{"GET", "/v1/ns/service", "/v3/admin/ns/service"};
constexpr nacos_route registration{"POST", "/v1/ns/instance",
                                   "/v3/admin/ns/instance"};
constexpr nacos_route removal{"DELETE", registration.v1, registration.v3};

/// Pages have no stable order, so all services are read in one.
constexpr std::size_t page_size = 100'000;
constexpr std::size_t single_reads_max = 100;
constexpr milliseconds poll_interval{900};

const char* flag(bool value) {
  return value ? "true" : "false";
}

/// Filters are regular expressions that also must be valid names.
std::string filter_for(const std::string& name) {
  return {name.begin(), std::ranges::find_if_not(name, [](const char& c) {
            return ascii::is_made_of({&c, 1}, "-_.:");
          })};
}

parameters first_page(parameters fields, const char* number = "1") {
  fields.emplace_back("pageNo", number);
  fields.emplace_back("pageSize", std::to_string(page_size));
  return fields;
}

class registry final : public remote_registry {
public:
  explicit registry(nacos_client& client) : client_(client) {}

  async<service_listing> read_all(std::string space) override {
    return read_catalog({std::move(space), {}, {}});
  }
  async<instance_list> read(service_key key) override;
  bool prefers_read_all(std::size_t services) const override {
    return services > single_reads_max;
  }
  async<void> watch_services(std::vector<std::string> spaces,
                             change_listener& listener) override;
  async<void> watch_instances(change_listener& listener) override;
  bool sees_all_changes() const override { return has_pushes_; }

  async<void> put(copy_write write) override;
  async<void> remove(copy_write write) override {
    const bool is_ephemeral = nacos_format::is_ephemeral_copy(write.copy);
    return deregister(std::move(write), is_ephemeral);
  }
  milliseconds listing_delay() const override { return milliseconds{500}; }
  bool needs_heartbeats() const override { return true; }
  async<void> send_heartbeat(copy_write write) override;
  async<instance_list> read_as_client(service_key key,
                                      instance_list listed) override;
  async<double> read_protection_threshold(service_key key) override;
  async<std::optional<std::uint32_t>> count_consumers(service_key key) override;

private:
  parameters name(const service_key& key) const {
    return {{"namespaceId", key.space},
            {"groupName", key.group},
            {"serviceName",
             client_.has_v3() ? key.service : key.group + "@@" + key.service}};
  }
  parameters name(const copy_write& write, bool is_ephemeral) const {
    auto fields = name(write.service);
    fields.emplace_back("ip", std::string(write.copy.ip));
    fields.emplace_back("port", std::to_string(write.copy.port));
    fields.emplace_back("clusterName", std::string(write.copy.cluster));
    fields.emplace_back("ephemeral", flag(is_ephemeral));
    return fields;
  }

  async<service_listing> read_catalog(service_key filter);
  async<void> register_copy(const copy_write& write, bool is_ephemeral);
  async<void> deregister(copy_write write, bool is_ephemeral);

  nacos_client& client_;
  nacos_format::service_counts counts_;
  bool has_pushes_ = false;
};

async<service_listing> registry::read_catalog(service_key filter) {
  MUSTER_CO_TRY(co_await client_.connect());
  // Nacos 1.x counts these pages from 0, and 2.x takes 0 for 1.
  auto fields = first_page({}, client_.has_v3() ? "1" : "0");
  fields.emplace_back("namespaceId", filter.space);
  fields.emplace_back("withInstances", "true");
  fields.emplace_back("groupNameParam", filter_for(filter.group));
  fields.emplace_back("serviceNameParam", filter_for(filter.service));
  service_listing listing;
  const json_reader parse = [&](const json_value& response) {
    return nacos_format::read_catalog(response, filter.space, listing);
  };
  MUSTER_CO_TRY(co_await client_.call(catalog, fields, parse));
  if (listing.size() >= page_size)
    co_return fail(errc::out_of_range, "the namespace " + filter.space
                                           + " has 100,000 services or more");
  co_return listing;
}

async<instance_list> registry::read(service_key key) {
  auto listing = co_await read_catalog(key);
  MUSTER_CO_TRY(listing);
  if (!listing->contains(key))
    co_return fail(errc::not_found, "the filter matches no such service");
  co_return std::move(listing->at(key));
}

/// Nacos has no watch for new services.
async<void> registry::watch_services(std::vector<std::string> spaces,
                                     change_listener& listener) {
  nacos_format::service_counts counts;
  const auto started = client_.now();
  for (const auto& space : spaces) {
    auto fields = first_page({});
    fields.emplace_back("namespaceId", space);
    const json_reader parse = [&](const json_value& response) {
      return nacos_format::read_counts(response, space, counts);
    };
    MUSTER_CO_TRY(co_await client_.call(catalog, fields, parse));
  }
  counts_.swap(counts);
  for (const auto& [key, count] : counts_)
    if (const auto known = counts.extract(key);
        !known || known.mapped() != count)
      listener.on_service_changed(key);
  if (!counts.empty())
    listener.on_any_changed();
  const auto now = client_.now();
  co_await common::delay_until(now + std::max(poll_interval, now - started));
  co_return result<void>();
}

async<void> registry::watch_instances(change_listener& listener) {
  MUSTER_CO_TRY(co_await client_.connect());
  if (!client_.is_version_1())
    MUSTER_CO_TRY(
        co_await receive_pushes(client_, counts_, listener, has_pushes_));
  co_await common::delay_until(client_.now() + poll_interval);
  co_return result<void>();
}

async<void> registry::register_copy(const copy_write& write,
                                    bool is_ephemeral) {
  auto fields = name(write, is_ephemeral);
  fields.emplace_back("weight", std::to_string(write.copy.weight));
  fields.emplace_back("healthy", flag(write.copy.healthy));
  fields.emplace_back("enabled", flag(write.copy.enabled));
  fields.emplace_back("metadata",
                      nacos_format::metadata_json(write.copy, is_ephemeral));
  remote_request request;
  const auto response = co_await client_.send(registration, fields, request);
  MUSTER_CO_TRY(response);
  if (response->status != 200
      && response->body.contains("can't register ephemeral"))
    co_return fail(errc::already_exists, "the service is persistent in Nacos");
  co_return check_status(request, *response);
}

async<void> registry::deregister(copy_write write, bool is_ephemeral) {
  MUSTER_CO_TRY(co_await client_.connect());
  const auto fields = name(write, is_ephemeral);
  const json_reader ignore;
  co_return co_await client_.call(removal, fields, ignore);
}

async<void> registry::put(copy_write write) {
  MUSTER_CO_TRY(co_await client_.connect());
  // In Nacos 1.x, registering again does not change the health.
  const bool keeps_health = client_.is_version_1();
  if (keeps_health && !write.copy.healthy)
    MUSTER_CO_TRY(co_await deregister(write, true));
  auto done = co_await register_copy(write, true);
  // A persistent copy would replace a persistent original for good.
  if (!done && done.error().code == errc::already_exists && !write.has_original)
    done = co_await register_copy(write, false);
  if (done && keeps_health && write.copy.healthy)
    std::ignore = co_await send_heartbeat(write);
  co_return done;
}

async<void> registry::send_heartbeat(copy_write write) {
  MUSTER_CO_TRY(co_await client_.connect());
  // A real heartbeat would make it healthy.
  if (!write.copy.healthy)
    co_return co_await register_copy(write, true);
  const nacos_route heartbeat{client_.has_v3() ? "POST" : "PUT",
                              "/v1/ns/instance/beat", "/v3/client/ns/instance"};
  auto fields = name(write, true);
  fields.emplace_back("heartBeat", "true");
  const json_reader parse = [](const json_value& response) -> result<void> {
    if (const auto code = response["code"].text();
        code != "0" && code != "10200")
      return fail(errc::not_found, "Nacos does not know the copy");
    return {};
  };
  co_return co_await client_.call(heartbeat, fields, parse);
}

async<instance_list> registry::read_as_client(service_key key,
                                              instance_list listed) {
  MUSTER_CO_TRY(co_await client_.connect());
  auto fields = name(key);
  // Without this parameter, Nacos 3.0 lists only the default cluster.
  std::set<std::string> clusters;
  for (const auto& registered : listed)
    clusters.emplace(registered.cluster);
  if (client_.has_v3())
    fields.emplace_back("clusterName", join(clusters, ","));
  instance_list served;
  const json_reader parse = [&served](const json_value& response) {
    return nacos_format::read_client_list(response, served);
  };
  MUSTER_CO_TRY(co_await client_.call(client_list, fields, parse));
  co_return served;
}

async<double> registry::read_protection_threshold(service_key key) {
  MUSTER_CO_TRY(co_await client_.connect());
  const auto fields = name(key);
  double threshold = 0;
  const json_reader parse = [&threshold](const json_value& response) {
    return nacos_format::read_protection_threshold(response, threshold);
  };
  MUSTER_CO_TRY(co_await client_.call(settings, fields, parse));
  co_return threshold;
}

async<std::optional<std::uint32_t>> registry::count_consumers(service_key key) {
  MUSTER_CO_TRY(co_await client_.connect());
  const auto fields = first_page(name(key));
  std::uint32_t count = 0;
  const json_reader parse = [&count](const json_value& response) {
    return nacos_format::read_subscribers(response, count);
  };
  MUSTER_CO_TRY(co_await client_.call(subscribers, fields, parse));
  co_return count;
}

} // namespace nacos_naming
} // namespace

std::unique_ptr<remote_registry> make_nacos_registry(nacos_client& client) {
  return std::make_unique<nacos_naming::registry>(client);
}

} // namespace muster::bridge
