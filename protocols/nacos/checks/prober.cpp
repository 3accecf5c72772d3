#include "protocols/nacos/checks/prober.hpp"

#include <algorithm>

#include "actors/core/base/host_port.hpp"

namespace muster::nacos::checks {

namespace {

/// For a look-up, and for each address.
constexpr milliseconds time_allowed{3'000};
constexpr std::size_t addresses_max = 4;
constexpr verdict no_answer_of_dns{probe_result::not_run, {"slow-look-up"}};

} // namespace

bool prober::may_reach(const std::string& host) const {
  const auto name = parse_host(host);
  if (!name)
    return false;
  if (probing::is_address(*name))
    return may_be_checked(allowed_, *name);
  return probing::is_loopback(*name) || !allowed_.is_loopback_only();
}

std::vector<prober::finding>
prober::step(std::vector<naming::probe_order> orders, steady_time now) {
  for (auto& order : orders)
    probes_.push_back({{std::move(order)}, now + time_allowed});
  std::vector<pollfd> sockets;
  sockets.reserve(probes_.size());
  for (const auto& one : probes_)
    sockets.push_back(one.awaited);
  std::vector<finding> ended;
  if (sockets.empty() || ::poll(sockets.data(), sockets.size(), 0) < 0)
    return ended;
  auto at = probes_.begin();
  for (const auto& socket : sockets) {
    auto& one = *at;
    bool has_ended = false;
    if (!one.current)
      has_ended = resolve(one, now);
    else if (socket.revents != 0)
      has_ended = follow(one, one.current->go_on(), now);
    if (!has_ended && now >= one.deadline)
      has_ended =
          follow(one, one.current ? failed("timeout") : no_answer_of_dns, now);
    if (has_ended)
      ended.push_back(std::move(one.so_far));
    at = has_ended ? probes_.erase(at) : std::next(at);
  }
  return ended;
}

bool prober::resolve(probe& one, steady_time now) {
  const auto& host = one.so_far.order.target->ip;
  if (!may_reach(host))
    return true;
  const auto name = parse_host(host).value_or("");
  probing::name_cache::answer found{{name}, true};
  if (!probing::is_address(name))
    found = probing::is_loopback(name)
                ? probing::name_cache::answer{{"127.0.0.1", "::1"}, true}
                : names_.find(name, now);
  if (found.addresses.empty())
    return found.is_final && follow(one, failed("unknown-name"), now);
  for (auto& ip : found.addresses)
    if (one.untried.size() < addresses_max && may_be_checked(allowed_, ip))
      one.untried.push_back(std::move(ip));
  return follow(one, verdict{probe_result::not_run, one.so_far.why}, now);
}

bool prober::follow(probe& one, attempt::progress progress, steady_time now) {
  const auto& target = *one.so_far.order.target;
  while (const auto* came_to = std::get_if<verdict>(&progress)) {
    // Of several addresses the best one counts.
    if (came_to->what <= one.so_far.what) {
      one.so_far.what = came_to->what;
      one.so_far.why = came_to->why;
    }
    if (came_to->what == probe_result::passed || one.untried.empty())
      return true;
    one.current = target.checker->kind == naming::check_kind::mysql
                      ? mysql_attempt(target)
                      : tcp_or_http_attempt(target);
    one.deadline = now + time_allowed;
    progress = one.current->begin(one.untried.front());
    one.untried.erase(one.untried.begin());
  }
  one.awaited = std::get<pollfd>(progress);
  return false;
}

} // namespace muster::nacos::checks
