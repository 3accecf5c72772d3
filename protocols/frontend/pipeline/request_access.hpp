#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "protocols/frontend/pipeline/access_monitor.hpp"
#include "protocols/frontend/pipeline/chain.hpp"
#include "protocols/frontend/routing/route.hpp"

/// Applies access checks and rate limits (`chain`) around an HTTP handler.
namespace muster::pipeline {

/// An HTTP request for the chain. Its arguments outlive it.
class http_view final : public request_view {
public:
  /// `server_header` is `authorizer::server_header`.
  http_view(const common::route& row, const common::product& owner,
            const http::request& request,
            std::string_view server_header = {}) noexcept
      : request_view(row.needs, row.point, access::transport_kind::http,
                     request.peer_ip),
        row_(row), owner_(owner), request_(request),
        server_header_(server_header) {}

  common::shown_credentials credentials() const override;
  std::vector<std::string> resources() const override;

  const common::route& row() const noexcept { return row_; }
  const common::product& owner() const noexcept { return owner_; }

private:
  const common::route& row_;
  const common::product& owner_;
  const http::request& request_;
  const std::string_view server_header_;
};

/// The HTTP form of a denial.
common::refusal refusal_of(denial denied, const common::route& row,
                           const api::node& node);

/// The admission of one HTTP request while its handler runs; handlers find it
/// in `context::admission`. The listener owns it until the response is sent.
/// Used by one thread at a time, and allocates only for requests that wait.
class request_access final : private http::client_link {
public:
  /// All arguments outlive it. `interval` is that of `monitor`.
  request_access(chain by, const common::route& row,
                 const common::product& owner, const http::request& request,
                 const common::admitted& caller, http::client_link& client,
                 milliseconds interval);
  request_access(const request_access&) = delete;
  request_access& operator=(const request_access&) = delete;
  ~request_access() override;

  /// The link for the handler. If the caller of a held request loses its
  /// permission or should use another node, the handler sees a client that has
  /// gone.
  http::client_link& client() noexcept { return is_held_ ? *this : client_; }

  /// Runs the product's authenticator, if the row has one, and the handler.
  boost::asio::awaitable<http::response> call(common::context& with);
  /// What the client gets instead of the handler's response, if anything.
  std::optional<common::refusal> refusal(const common::context& with,
                                         const http::response& made) const;

  /// From the product's authenticator; null if that has not accepted anyone.
  const void* principal() const noexcept { return principal_.get(); }
  /// On the connection's thread only.
  const std::shared_ptr<access_monitor>& monitor();

  /// Set by the product where it completes a `checked_in_handler` permission.
  bool is_checked = false;

private:
  void watch_close() override;
  boost::asio::awaitable<http::response>
  authenticate_and_call(common::context& with);

  const chain chain_;
  const http_view view_;
  const common::admitted& who_;
  http::client_link& client_;
  const milliseconds interval_;
  const bool is_held_;
  std::shared_ptr<const void> principal_;
  std::shared_ptr<access_monitor> monitor_;
  std::optional<denial> denied_;
};

} // namespace muster::pipeline
