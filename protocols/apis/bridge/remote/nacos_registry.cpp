// The services of a remote Nacos. Copies are registered over HTTP, because gRPC
// registrations would vanish with the connection of Muster's leader.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "protocols/apis/bridge/remote/nacos_pushes.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/outbound/remote/nacos_instances.hpp"

namespace muster::bridge {

namespace {
namespace nacos_naming {

using common::json_value;

constexpr nacos_route catalog{"GET", "/v1/ns/catalog/services",
                              "/v3/admin/ns/service/list"};
constexpr nacos_route subscribers{"GET", "/v1/ns/service/subscribers",
                                  "/v3/admin/ns/service/subscribers"};
constexpr nacos_route details{"GET", "/v1/ns/catalog/service",
                              "/v3/admin/ns/service"};
constexpr nacos_route cluster_list{"GET", "/v1/ns/catalog/instances",
                                   "/v3/admin/ns/instance/list"};
constexpr nacos_route settings{"GET", "/v1/ns/service", "/v3/admin/ns/service"};
constexpr nacos_route update{"PUT", "/v1/ns/instance", "/v3/admin/ns/instance"};
constexpr nacos_route registration{"POST", "/v1/ns/instance",
                                   "/v3/admin/ns/instance"};
constexpr nacos_route removal{"DELETE", registration.v1, registration.v3};

/// Pages have no stable order, so all services are read in one.
constexpr std::size_t page_size = 100'000;
constexpr std::size_t single_reads_max = 100;
constexpr milliseconds poll_interval{900};
/// While pushes arrive, this limits the cost of the counts for a large Nacos.
constexpr milliseconds count_pause_per_service{3};

const char* flag(bool value) {
  return value ? "true" : "false";
}

parameters first_page(parameters fields, const char* number = "1") {
  fields.emplace_back("pageNo", number);
  fields.emplace_back("pageSize", std::to_string(page_size));
  return fields;
}

bool is_listed_in(const instance_list& instances, const instance& wanted) {
  return std::ranges::any_of(instances, [&wanted](const instance& listed) {
    return listed.port == wanted.port && listed.ip == wanted.ip
           && listed.cluster == wanted.cluster;
  });
}

class registry final : public remote_registry, private push_receiver {
public:
  explicit registry(nacos_client& client) : client_(client) {}

  async<service_listing> read_all(std::string space) override;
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
  registry_traits traits() const override {
    return {.listing_delay = milliseconds{500}, .has_overrides = true};
  }
  bool needs_heartbeats() const override { return true; }
  async<void> send_heartbeat(copy_write write) override;
  async<double> read_protection_threshold(service_key key) override;
  async<std::optional<std::uint32_t>> count_consumers(service_key key) override;

private:
  parameters name(const service_key& key) const {
    return remote::service_fields(client_, key);
  }
  parameters name(const copy_write& write, bool is_ephemeral) const {
    return remote::instance_fields(client_, write.service, write.copy,
                                   is_ephemeral);
  }

  /// What the last read or push has shown of a service.
  struct known_service {
    instance_list instances;
    bool has_selector = false;
    /// Nacos' counts while they differ from those instances, and for how long.
    std::string other_counts;
    int polls_with_them = 0;
  };

  void on_push(const service_key& key, const json_value* info,
               bool is_first) override;
  bool needs_read(const service_key& key, const std::string& counts);
  async<bool> needs_counts(const std::vector<std::string>& spaces);
  async<void> compare_counts(const std::vector<std::string>& spaces,
                             change_listener& listener);
  async<void> register_copy(const copy_write& write, bool is_ephemeral);
  async<void> deregister(copy_write write, bool is_ephemeral);

  nacos_client& client_;
  nacos_format::service_counts counts_;
  steady_time counted_at_;
  std::map<service_key, known_service> known_;
  change_listener* listener_ = nullptr; ///< while pushes arrive
  bool has_pushes_ = false;
};

async<service_listing> registry::read_all(std::string space) {
  MUSTER_CO_TRY(co_await client_.connect());
  // Nacos 1.x counts these pages from 0, and 2.x takes 0 for 1.
  auto fields = first_page({}, client_.has_v3() ? "1" : "0");
  fields.emplace_back("namespaceId", space);
  fields.emplace_back("withInstances", "true");
  service_listing listing;
  const json_reader parse = [&](const json_value& response) {
    return nacos_format::read_catalog(response, space, listing);
  };
  MUSTER_CO_TRY(co_await client_.call(catalog, fields, parse));
  if (listing.size() >= page_size)
    co_return fail(errc::out_of_range,
                   "the namespace " + space + " has 100,000 services or more");
  std::erase_if(known_, [&](const auto& entry) {
    return entry.first.space == space && !listing.contains(entry.first);
  });
  for (const auto& [key, instances] : listing)
    known_[key].instances = instances;
  co_return listing;
}

/// The catalog's filter would be one request, but it makes Nacos match a
/// regular expression against every service.
async<instance_list> registry::read(service_key key) {
  MUSTER_CO_TRY(co_await client_.connect());
  nacos_format::service_details service;
  const json_reader parse_service = [&service](const json_value& response) {
    return nacos_format::read_service(response, service);
  };
  const auto named = name(key);
  MUSTER_CO_TRY(co_await client_.call(details, named, parse_service));
  instance_list instances;
  const json_reader parse_cluster = [&instances](const json_value& response) {
    return nacos_format::read_cluster(response, instances);
  };
  for (const auto& cluster : service.clusters) {
    auto fields = first_page(named);
    fields.emplace_back("clusterName", cluster);
    MUSTER_CO_TRY(co_await client_.call(cluster_list, fields, parse_cluster));
  }
  auto& known = known_[key];
  known.instances = instances;
  known.has_selector = service.has_selector;
  co_return instances;
}

/// An instance that a push lacks has left, or was disabled. It counts as gone,
/// and `needs_read` corrects that, unless the difference matters at once.
void registry::on_push(const service_key& key, const json_value* info,
                       bool is_first) {
  auto& known = known_[key];
  instance_list pushed;
  if (info == nullptr || known.has_selector
      || (*info)["reachProtectionThreshold"].text() == "true"
      || !nacos_format::read_hosts((*info)["hosts"], pushed))
    return listener_->on_service_changed(key);
  const bool has_provider =
      std::ranges::any_of(pushed, [](const instance& listed) {
        return is_serving(listed) && !is_copy(listed);
      });
  auto merged = pushed;
  for (const auto& earlier : known.instances) {
    if (is_listed_in(pushed, earlier))
      continue;
    if (!earlier.enabled)
      merged.push_back(earlier);
    else if (is_first || !has_provider || is_copy(earlier))
      return listener_->on_service_changed(key);
  }
  known.instances = std::move(merged);
  listener_->on_service_listed(key, known.instances);
}

/// The counts include disabled instances. They can be ahead of a push, so only
/// a difference that lasts for two polls needs a read.
bool registry::needs_read(const service_key& key, const std::string& counts) {
  auto& known = known_[key];
  const bool differs = counts != nacos_format::counts_of(known.instances);
  if (!differs || std::exchange(known.other_counts, counts) != counts)
    known.polls_with_them = 0;
  return differs && ++known.polls_with_them == 2;
}

/// A page with one service is cheap, and tells whether there are new ones.
async<bool> registry::needs_counts(const std::vector<std::string>& spaces) {
  if (!has_pushes_
      || client_.now()
             >= counted_at_ + std::ssize(counts_) * count_pause_per_service)
    co_return true;
  std::size_t total = 0;
  const json_reader parse = [&total](const json_value& response) {
    return nacos_format::add_service_total(response, total);
  };
  for (const auto& space : spaces) {
    const parameters fields{
        {"namespaceId", space}, {"pageNo", "1"}, {"pageSize", "1"}};
    MUSTER_CO_TRY(co_await client_.call(catalog, fields, parse));
  }
  co_return total != counts_.size();
}

async<void> registry::compare_counts(const std::vector<std::string>& spaces,
                                     change_listener& listener) {
  nacos_format::service_counts counts;
  counted_at_ = client_.now();
  for (const auto& space : spaces)
    MUSTER_CO_TRY(co_await read_nacos_counts(client_, space, counts));
  counts_.swap(counts);
  for (const auto& [key, count] : counts_) {
    const auto earlier = counts.extract(key);
    if (has_pushes_ ? needs_read(key, count)
                    : !earlier || earlier.mapped() != count)
      listener.on_service_changed(key);
  }
  if (!counts.empty())
    listener.on_any_changed();
  co_return result<void>();
}

/// Nacos has no watch for new services.
async<void> registry::watch_services(std::vector<std::string> spaces,
                                     change_listener& listener) {
  const auto started = client_.now();
  const auto is_due = co_await needs_counts(spaces);
  MUSTER_CO_TRY(is_due);
  if (*is_due)
    MUSTER_CO_TRY(co_await compare_counts(spaces, listener));
  const auto now = client_.now();
  co_await common::delay_until(now + std::max(poll_interval, now - started));
  co_return result<void>();
}

async<void> registry::watch_instances(change_listener& listener) {
  MUSTER_CO_TRY(co_await client_.connect());
  listener_ = &listener;
  if (!client_.is_version_1())
    MUSTER_CO_TRY(
        co_await receive_pushes(client_, counts_, *this, has_pushes_));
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
  if (write.lifts_override) {
    auto fields = name(write, nacos_format::is_ephemeral_copy(write.copy));
    fields.emplace_back("weight", std::to_string(write.copy.weight));
    fields.emplace_back("enabled", "true");
    // Nacos 1.x has no overrides, and replaces the instance.
    if (client_.is_version_1())
      fields.emplace_back("metadata",
                          nacos_format::metadata_json(write.copy, true));
    const json_reader ignore;
    co_return co_await client_.call(update, fields, ignore);
  }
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
  co_return co_await remote::send_nacos_heartbeat(client_, name(write, true));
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

async<void> read_nacos_counts(nacos_client& client, std::string space,
                              nacos_format::service_counts& into) {
  auto fields = nacos_naming::first_page({});
  fields.emplace_back("namespaceId", space);
  const json_reader parse = [&](const common::json_value& response) {
    return nacos_format::read_counts(response, space, into);
  };
  co_return co_await client.call(nacos_naming::catalog, fields, parse);
}

std::unique_ptr<remote_registry> make_nacos_registry(nacos_client& client) {
  return std::make_unique<nacos_naming::registry>(client);
}

} // namespace muster::bridge
