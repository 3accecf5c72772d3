#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/remote/pacer.hpp"

namespace muster::remote {

template <class T>
using async = boost::asio::awaitable<result<T>>;

using parameters = std::vector<std::pair<std::string, std::string>>;
std::string encode_form(const parameters& fields);

struct remote_request {
  std::string method = "GET";
  std::string path; ///< percent-encoded, and relative to the URL's path
  parameters query = {};
  outbound::header_list headers = {};
  std::string body = {};
  milliseconds timeout{10'000};
  bool blocks = false; ///< its duration says nothing about the server
};

struct endpoint_settings {
  std::vector<std::string> urls;
  /// These three are PEM texts.
  std::string ca = {}, certificate = {}, key = {};
  /// Shortens every request's timeout, so that the next server is tried sooner.
  milliseconds timeout_max = milliseconds::max();
};

/// The HTTP client for the servers of one remote system. It keeps
/// connections open, limits the rate of requests, and turns to the next server
/// after one has failed. One thread uses it.
class http_endpoint {
public:
  /// Fails with `invalid_argument` for an unusable URL or certificate. `stop`
  /// cancels all calls.
  static result<std::unique_ptr<http_endpoint>>
  create(const endpoint_settings& settings, std::string marker,
         std::stop_token stop, const clock& time);

  /// Returns the response, whatever its status.
  async<outbound::response> send(remote_request request);

  /// From now on, it uses only these servers. Without any, requests fail with
  /// that reason.
  void restrict_to(const std::vector<bool>& usable, std::string reason);
  bool has_slowed() const { return pacer_.has_slowed(); }
  /// It changes when another server is used, whose state may differ.
  std::size_t server_in_use() const { return current_; }

  /// Of the server that is in use.
  const http_url& url() const { return servers_[current_].url; }
  const outbound::call_options& options() const { return options_; }

private:
  struct server {
    http_url url;
    outbound::connection_pool pool;
    bool is_usable = true;
  };

  std::deque<server> servers_;
  std::size_t current_ = 0;
  outbound::call_options options_;
  std::string marker_, restriction_;
  const clock* time_ = nullptr;
  milliseconds timeout_max_{};
  request_pacer pacer_;
};

/// Turns a status other than 200 into an error that quotes the response.
result<void> check_status(const remote_request& request,
                          const outbound::response& response);

using json_reader = std::function<result<void>(const common::json_value&)>;
/// Parses a response's body and calls `read`. For a large body, both happen on
/// a worker thread, so `read` must use only its coroutine's variables.
async<void> read_json(const std::string& body, json_reader read);

} // namespace muster::remote
