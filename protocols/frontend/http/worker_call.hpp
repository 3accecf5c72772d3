#pragma once

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/result.hpp"
#include "protocols/base/http/http_types.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Which thread runs a handler. The default is a worker loop, so that no list,
/// search or import delays the other connections of an I/O thread.
namespace muster::http {

/// True for requests that wait on their connection, and for rows with
/// `route_trait::io_thread` unless the request is large.
bool runs_on_io_thread(const common::route& row, const request& request);

/// One call of a handler on a worker loop. It must outlive a live response.
class worker_call {
public:
  explicit worker_call(const common::context& from)
      : context_{from.node,  from.request, client_,       from.metrics,
                 from.parts, from.row,     from.admission} {}
  worker_call(const worker_call&) = delete;

  /// Fails if the workers are overloaded; the handler has not run then.
  asio::awaitable<result<response>> run();

private:
  /// The real link belongs to the connection's thread.
  class detached_client final : public client_link {
    void watch_close() override {}
  };

  detached_client client_;
  common::context context_;
};

} // namespace muster::http
