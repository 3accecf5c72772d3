#include "protocols/apis/k8s/client/api_client.hpp"

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/k8s/client/object.hpp"
#include "protocols/outbound/client.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

constexpr milliseconds credentials_lifetime{60'000};
/// The server itself gives up on a request after a minute.
constexpr milliseconds request_timeout{65'000};
constexpr std::size_t response_bytes_max = std::size_t{128} << 20U;
constexpr std::size_t refusal_bytes_max = 600;

} // namespace

std::string refusal_text(const outbound::response& response) {
  const auto status = parse_or_null(
      std::string_view(response.body).substr(0, std::size_t{64} << 10U));
  const auto message = text_at(status, {"message"});
  return std::to_string(response.status) + ' '
         + to_utf8((message.empty() ? response.reason : message)
                       .substr(0, refusal_bytes_max));
}

awaitable<result<void>> api_client::offload(std::function<void()> job) const {
  if (offload_)
    co_return co_await offload_(std::move(job));
  job();
  co_return result<void>{};
}

awaitable<result<api_client::prepared>>
api_client::prepare(api_request req, std::stop_token stop) {
  if (!known_ || time_.steady() - read_at_ >= credentials_lifetime) {
    result<credentials> read;
    std::function<void()> job = [&] { read = load_credentials(source_); };
    MUSTER_CO_TRY(co_await offload(std::move(job)));
    MUSTER_CO_TRY(read);
    server_ = read->server.host + ':' + std::to_string(read->server.port);
    known_ = std::move(*read);
    read_at_ = time_.steady();
  }
  prepared out{{known_->server, std::move(req.method)},
               {request_timeout, response_bytes_max, known_->tls}};
  out.options.stop = std::move(stop);
  auto& request = out.request;
  request.url.path += req.path;
  request.url.query = std::move(req.query);
  request.set_header("Accept", std::move(req.accept));
  if (!known_->authorization.empty())
    request.set_header("Authorization", known_->authorization);
  if (req.content_type.empty())
    req.content_type = request.method == "PATCH"
                           ? "application/merge-patch+json"
                           : "application/json";
  if (!req.body.empty())
    request.set_header("Content-Type", std::move(req.content_type));
  request.body = std::move(req.body);
  co_return out;
}

awaitable<result<outbound::response>> api_client::send(api_request req,
                                                       std::stop_token stop) {
  auto call = co_await prepare(std::move(req), std::move(stop));
  MUSTER_CO_TRY(call);
  auto response = co_await outbound::fetch(std::move(call->request),
                                           std::move(call->options));
  if (response && response->status == 401)
    forget_credentials();
  co_return response;
}

} // namespace muster::k8s
