#include "protocols/http/worker_call.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "protocols/common/calls/worker_loop.hpp"
#include "protocols/http/params_check.hpp"

namespace muster::http {

namespace {

/// Nacos' requests for one config or instance. Their handlers offload a large
/// content or a long list themselves.
bool is_frequent_in_nacos(const common::route& row, const request& asked) {
  // These turn the route of one config into an administrative operation.
  constexpr std::string_view bulk_params[] = {
      "search", "export", "exportV2", "import", "clone", "delType", "show"};
  if (row.needs.where != common::scope::open || row.pattern.contains("/service")
      || row.pattern.ends_with("/batch"))
    return false;
  return row.pattern != "/v1/cs/configs"
         || std::ranges::none_of(bulk_params, [&asked](std::string_view name) {
              return asked.params().find(name).has_value();
            });
}

bool is_frequent_pattern(std::string_view pattern) {
  constexpr std::string_view environment = "/envs/{env}";
  constexpr std::string_view prefixes[] = {
      // Consul
      "/v1/kv/", "/v1/agent/service/", "/v1/agent/check/", "/v1/session/",
      "/v1/catalog/register", "/v1/catalog/deregister", "/v1/status/",
      // Apollo
      "/configs/{appId}/", "/configfiles/", "/services/",
      // Conflux, MemQuorum and Nacos locks
      "/fetch/", "/v1/fetch/", "/api/v1/memory/", "/v3/client/lock"};
  if (pattern.starts_with(environment))
    pattern.remove_prefix(environment.size());
  return std::ranges::any_of(prefixes, [pattern](std::string_view prefix) {
    return pattern.starts_with(prefix);
  });
}

/// A node whose workers are busy is still healthy.
bool is_probe_pattern(std::string_view pattern) {
  constexpr std::string_view endings[] = {"/health", "/live",      "/liveness",
                                          "/ready",  "/readiness", "/ping"};
  return std::ranges::any_of(endings, [pattern](std::string_view ending) {
    return pattern.ends_with(ending);
  });
}

} // namespace

bool runs_on_io_thread(const common::route& row, const request& asked) {
  if (row.long_poll)
    return true;
  if (has_large_body(asked))
    return false;
  if (!row.point.empty())
    return is_frequent_in_nacos(row, asked);
  return is_frequent_pattern(row.pattern)
         || (row.verb == method::get && is_probe_pattern(row.pattern));
}

asio::awaitable<result<response>> worker_call::run() {
  response made;
  const auto queued_at = context_.node.time().steady();
  std::function<asio::awaitable<void>()> task = [&]() -> asio::awaitable<void> {
    // Time in the queue is not taken from the handler.
    context_.request.meta.deadline += context_.node.time().steady() - queued_at;
    made = co_await context_.row->call(context_);
  };
  auto ran = co_await common::run_in_worker_loop(std::move(task));
  if (!ran)
    co_return std::unexpected(std::move(ran.error()));
  co_return made;
}

} // namespace muster::http
