#include "protocols/frontend/http/worker_call.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <utility>

#include "protocols/base/async/worker_loop.hpp"
#include "protocols/frontend/http/params_check.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"

namespace muster::http {

bool runs_on_io_thread(const common::route& row, const request& request) {
  if (row.long_poll)
    return true;
  return row.has(common::route_trait::io_thread) && !has_large_body(request)
         && std::ranges::none_of(row.bulk_params, [&](std::string_view name) {
              return request.params().find(name).has_value();
            });
}

asio::awaitable<result<response>> worker_call::run() {
  response made;
  const auto queued_at = context_.node.time().steady();
  std::function<asio::awaitable<void>()> task = [&]() -> asio::awaitable<void> {
    // Time spent in the queue does not count against the handler's deadline.
    context_.request.meta.deadline += context_.node.time().steady() - queued_at;
    made = co_await context_.admission->call(context_);
  };
  auto ran = co_await common::run_in_worker_loop(std::move(task),
                                                 context_.request.peer_ip);
  MUSTER_CO_TRY(ran);
  co_return made;
}

} // namespace muster::http
