#include "protocols/apis/conflux/guards/token_renewal.hpp"

#include <algorithm>
#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/text.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/outbound/report.hpp"

namespace muster::conflux {

namespace {

class token_renewer {
public:
  using seconds = std::chrono::seconds;
  static constexpr seconds pause_min{1};

  explicit token_renewer(transit_engine engine) : engine_(std::move(engine)) {
    // These calls must neither use up the breaker's trials nor be held by it.
    engine_.options.breaker = nullptr;
  }

  boost::asio::awaitable<void> check_if_due() {
    if (const auto revision = engine_.remote.revision();
        std::exchange(revision_, revision) != revision) {
      due_at_ = {};
      *engine_.is_token_watched = false;
    }
    if (system_clock().steady() < due_at_
        || engine_.remote.credential(token_setting).empty())
      co_return;
    auto pause = retry_pause;
    try {
      pause = co_await check();
    } catch (const std::exception& cause) {
      // Nothing awaits this coroutine, so renewals would end unnoticed.
      is_failing_ = true;
      engine_.remote.failed(std::string("the token cannot be checked: ")
                            + cause.what());
    }
    due_at_ = system_clock().steady() + pause;
  }

private:
  static constexpr seconds retry_pause{5};
  /// Also how long a revoked token or a sealed Vault can go unnoticed.
  static constexpr seconds pause_max{60};
  static constexpr seconds unsupported_pause{3'600};

  static seconds seconds_in(const common::json_value& field) {
    return seconds(parse_number<std::uint32_t>(field.text()).value_or(0));
  }

  boost::asio::awaitable<result<outbound::response>>
  call(std::string method, std::string_view operation) const {
    outbound::request request{.url = engine_.where,
                              .method = std::move(method)};
    auto& path = request.url.path;
    // A proxy can add a prefix. Vault knows a token in any namespace.
    const auto version = path.find("/v1/");
    path.erase(version == std::string::npos ? 0 : version);
    path.append("/v1/auth/token/").append(operation);
    return engine_.send(std::move(request));
  }

  /// Returns the time until the next check.
  boost::asio::awaitable<seconds> check() {
    const auto found = co_await call("GET", "lookup-self");
    if (!found || found->status != 200)
      co_return on_failure(found);
    const auto document = common::parse_json(found->body);
    if (!document)
      co_return unsupported_pause;
    *engine_.is_token_watched = true;
    const auto& token = (**document)["data"];
    const auto remaining = seconds_in(token["ttl"]);
    if (token["renewable"].text() == "true"
        && 2 * remaining <= seconds_in(token["creation_ttl"])) {
      const auto renewed = co_await call("POST", "renew-self");
      if (!renewed || renewed->status != 200)
        co_return std::clamp(remaining / 4, pause_min, on_failure(renewed));
    }
    // A key that the token's policy denies stays in the status.
    if (std::exchange(is_failing_, false))
      engine_.remote.succeeded();
    co_return remaining == seconds::zero()
        ? pause_max
        : std::clamp(remaining / 4, pause_min, pause_max);
  }

  seconds on_failure(const result<outbound::response>& outcome) {
    // A service that only imitates the transit engine can lack this route.
    const bool is_refused =
        outcome && (outcome->status / 100 == 4 || outcome->status == 501);
    if (is_refused && !*engine_.is_token_watched
        && !outcome->body.contains("invalid token")) {
      spdlog::info("conflux.kms.token is not renewed: the KMS returned HTTP {} "
                   "for auth/token/lookup-self",
                   outcome->status);
      return unsupported_pause;
    }
    is_failing_ = true;
    if (outcome && outcome->status == 403)
      engine_.remote.failed("the token has expired, was revoked, or cannot be "
                            "renewed. Replace conflux.kms.token");
    else
      outbound::report(engine_.remote, outcome);
    return retry_pause;
  }

  transit_engine engine_;
  std::uint64_t revision_ = 0;
  steady_time due_at_{};
  bool is_failing_ = false;
};

} // namespace

boost::asio::awaitable<void> keep_token_valid(transit_engine engine) {
  namespace asio = boost::asio;
  const auto executor = co_await asio::this_coro::executor;
  const auto stop = engine.options.stop;
  const auto timer = std::make_shared<asio::steady_timer>(executor);
  const std::stop_callback on_stop(stop, [executor, timer] {
    asio::post(executor, [timer] { timer->cancel(); });
  });
  token_renewer renewer(std::move(engine));
  for (;;) {
    co_await renewer.check_if_due();
    if (stop.stop_requested())
      co_return;
    timer->expires_after(token_renewer::pause_min);
    co_await timer->async_wait(asio::as_tuple(asio::use_awaitable));
  }
}

} // namespace muster::conflux
