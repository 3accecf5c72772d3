#include "protocols/apis/federation/site.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::federation {

site::site(const frontend::module_context& context, api_settings chosen)
    : jobs(context.jobs), watches(context.watches), settings(std::move(chosen)),
      name(context.datacenter), thread(context.jobs.pool.next()),
      watchers(std::make_shared<frontend::watch_group>(context.watches)),
      datacenters(context.datacenters),
      state(std::make_shared<const wire::State>()) {}

steady_time site::now() const {
  return node().time().steady();
}

std::uint64_t site::now_ms() const {
  return to_unix_ms(node().time().wall());
}

bool site::is_suspended() const {
  return jobs.host.is_suspended(muster::jobs::integration::federation);
}

std::vector<std::string> site::addresses() const {
  constexpr std::size_t addresses_max = 64;
  const auto& own = settings.listener;
  std::vector<std::string> out;
  for (const auto& text : values::items(settings.advertise))
    if (const auto where = parse_host_port(text, own.port))
      out.push_back(outbound::authority(where->host, where->port));
  if (out.empty() && node().facts().standalone && own.address != "0.0.0.0"
      && own.address != "::")
    out.push_back(outbound::authority(own.address, own.port));
  if (const auto members = node().members(); out.empty())
    for (const auto& one : members->all)
      out.push_back(outbound::authority(one.host, own.port));
  out.resize(std::min(out.size(), addresses_max));
  return out;
}

result<void> site::check_name(const wire::State& in) const {
  if (in.site().name() == name)
    return {};
  return fail(errc::failed_precondition,
              "a node has the setting datacenter=" + name
                  + ", but its cluster is linked as " + in.site().name());
}

bool site::is_connected(const wire::Progress& of) const {
  const auto silence =
      static_cast<std::uint64_t>(progress_interval.count()) * 5;
  return of.is_connected() && now_ms() < of.noted_ms() + silence;
}

std::uint64_t site::lag_ms(const wire::Progress& of) const {
  const auto at = is_connected(of) ? of.noted_ms() : now_ms();
  return at - std::min(at, of.synced_ms());
}

} // namespace muster::federation
