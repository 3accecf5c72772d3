#include "protocols/apis/conflux/webhooks/dispatcher.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <stop_token>
#include <utility>
#include <vector>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/http_url.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/apis/conflux/webhooks/messages.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster::conflux {

namespace {

constexpr std::size_t calls_max = 64;
constexpr milliseconds call_timeout{10'000};
constexpr std::size_t breakers_max = 256;
/// How often a delivery that waits for a breaker checks for a shutdown.
constexpr milliseconds breaker_wait_max{500};
constexpr std::uint32_t page_rows = 1'000;
constexpr auto never = std::numeric_limits<std::uint64_t>::max();

outbound::request request_for(const http_url& to, const pb::Webhook& hook,
                              const pb::Delivery& delivery) {
  outbound::request out{.url = to,
                        .method = "POST",
                        .body = webhooks::body_of(delivery),
                        .marker = "webhook"};
  out.headers = {{"Content-Type", "application/json"},
                 {"X-Conflux-Event", delivery.event_type()},
                 {"X-Conflux-Delivery", std::to_string(delivery.id())},
                 {std::string(webhooks::signature_header),
                  webhooks::signature_of(hook.secret(), out.body)}};
  return out;
}

/// The allowed targets of webhook calls. Immutable.
struct reach {
  probing::networks allowed;
  result<outbound::trust_store_ptr> trusted;

  awaitable<result<void>> send(const pb::Webhook& hook,
                               const pb::Delivery& delivery,
                               outbound::call_options how) const {
    const auto to = parse_http_url(hook.url());
    if (!to)
      co_return fail(errc::invalid_argument,
                     "invalid webhook URL: expected http:// or https://");
    if (to->is_secure && !trusted)
      co_return std::unexpected(trusted.error());
    how.timeout = call_timeout;
    how.body = outbound::body_use::none;
    how.tls.trusted = trusted.value_or(nullptr);
    how.addresses.allows = [this](const std::string& ip) {
      return probing::may_be_checked(allowed, ip);
    };
    auto what = request_for(*to, hook, delivery);
    const auto got = co_await outbound::fetch(std::move(what), std::move(how));
    MUSTER_CO_TRY(got);
    if (got->status / 100 != 2)
      co_return fail(errc::unavailable, to->host + " returned HTTP "
                                            + std::to_string(got->status));
    co_return result<void>();
  }
};

} // namespace

/// Runs on one I/O thread. Each call has its own coroutine, so that a slow
/// target does not delay the others.
class webhook_dispatcher
    : public std::enable_shared_from_this<webhook_dispatcher> {
public:
  /// The job runs on every node, so that a former leader still records the
  /// outcome of its calls.
  webhook_dispatcher(frontend::job_context context, reach within)
      : node_(context.node), reach_(std::move(within)),
        job_(context, {.name = "conflux-webhooks",
                       .tables = {model::releases::delivery_table},
                       .integration = jobs::integration::webhooks}) {}
  webhook_dispatcher(const webhook_dispatcher&) = delete;
  webhook_dispatcher& operator=(const webhook_dispatcher&) = delete;
  ~webhook_dispatcher() = default;

  const probing::networks& allowed() const { return reach_.allowed; }

  void start() {
    job_.start([self = shared_from_this()](frontend::job_round& round) {
      return self->do_round(round);
    });
  }

  void stop() {
    job_.stop();
    stop_.request_stop();
  }

private:
  struct flight {
    std::optional<pb::Change::Delivered> end; ///< set when the call has ended
  };
  struct failing_target {
    std::shared_ptr<breakers::breaker> breaker;
    steady_time used_at;
  };

  std::uint64_t now_ms() const {
    return static_cast<std::uint64_t>(to_unix_ms(node_.time().wall()));
  }

  awaitable<bool> do_round(frontend::job_round& round) {
    const bool are_recorded = co_await record_ends();
    if (!job_.leads())
      co_return are_recorded;
    const bool are_begun = co_await begin_calls(round);
    co_return (are_recorded && are_begun);
  }

  awaitable<bool> begin_calls(frontend::job_round& round) {
    const auto asks = frontend::with_timeout(node_);
    pb::Read what;
    what.set_deliveries(true);
    what.set_now_ms(never);
    what.set_limit(page_rows);
    do {
      const auto page =
          co_await read(node_, asks, what, consistency::linearizable);
      if (!page)
        co_return false;
      if (const auto again_ms = begin_due(*page); again_ms != never) {
        round.wake_at(again_ms);
        break;
      }
      what.set_from(page->next());
    } while (!what.from().empty());
    co_return true;
  }

  /// Returns when the next call can start. The page is ordered by due time.
  std::uint64_t begin_due(const pb::Found& page) {
    const auto now = now_ms();
    for (const auto& pending_delivery : page.deliveries()) {
      if (pending_delivery.due_ms() > now)
        return pending_delivery.due_ms();
      // The end of a call triggers another pass.
      if (job_.is_stopped() || flights_.size() - postponed_ >= calls_max
          || flights_.contains(pending_delivery.webhook()))
        continue;
      const auto hook = std::ranges::find(
          page.webhooks(), pending_delivery.webhook(), &pb::Webhook::id);
      if (hook == page.webhooks().end())
        continue;
      flights_.try_emplace(pending_delivery.webhook());
      const auto breaker = breaker_of(pending_delivery.webhook());
      const auto wait = breaker ? breaker->retry_in() : milliseconds{0};
      postponed_ += wait.count() > 0 ? 1 : 0;
      // The lambda, and with it `self`, lives until its coroutine has ended.
      common::io_pool::spawn_here([self = shared_from_this(), to = *hook,
                                   pending_delivery, breaker, wait] {
        if (wait.count() > 0)
          return self->postpone(to.id(), wait);
        return self->deliver(to, pending_delivery, breaker);
      });
    }
    return never;
  }

  /// Null if all breakers are in use. A webhook has one while it is being
  /// called or failing, so healthy webhooks do not use them up.
  std::shared_ptr<breakers::breaker> breaker_of(std::uint64_t hook) {
    const auto now = node_.time().steady();
    if (!breakers_.contains(hook)) {
      std::erase_if(breakers_, [now](const auto& each) {
        return now - each.second.used_at > std::chrono::minutes{10};
      });
      if (breakers_.size() >= breakers_max)
        return nullptr;
      breakers_[hook].breaker =
          std::make_shared<breakers::breaker>("webhook", std::to_string(hook));
    }
    auto& target = breakers_[hook];
    target.used_at = now;
    return target.breaker;
  }

  /// Waits for an open breaker, without using up one of the delivery's tries.
  awaitable<void> postpone(std::uint64_t hook, milliseconds wait) {
    const auto executor = co_await boost::asio::this_coro::executor;
    boost::asio::steady_timer timer(executor);
    for (; wait.count() > 0 && !stop_.stop_requested();
         wait -= breaker_wait_max) {
      timer.expires_after(std::min(wait, breaker_wait_max));
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
    --postponed_;
    flights_.erase(hook);
    if (!stop_.stop_requested())
      job_.wake();
  }

  awaitable<void> deliver(pb::Webhook hook, pb::Delivery pending_delivery,
                          std::shared_ptr<breakers::breaker> breaker) {
    const outbound::call_options how{.stop = stop_.get_token(),
                                     .breaker = breaker};
    result<void> sent;
    try {
      sent = co_await reach_.send(hook, pending_delivery, how);
    } catch (const std::exception& thrown) { // out of memory
      sent = fail(errc::unavailable, thrown.what());
    }
    // The delivery stays pending, for the next leader.
    if (stop_.stop_requested())
      co_return;
    if (sent && breaker && breaker->state() == breaker_state::closed)
      breakers_.erase(hook.id());
    pb::Change::Delivered end;
    end.set_delivery(pending_delivery.id());
    if (!sent) {
      const auto pause = webhooks::pause_ms(hook, pending_delivery.tries());
      end.set_again_at_ms(pause ? now_ms() + *pause : 0);
      spdlog::warn("webhook {}: {} of {} was not delivered, {}: {}", hook.id(),
                   pending_delivery.event_type(),
                   proposal_text(pending_delivery.proposal().id()),
                   pause ? "will retry" : "giving up", sent.error().message);
    }
    flights_[hook.id()].end = std::move(end);
    job_.wake();
  }

  std::vector<std::pair<std::uint64_t, pb::Change>> ends() {
    std::vector<std::pair<std::uint64_t, pb::Change>> out;
    for (const auto& [hook, each] : flights_)
      if (each.end)
        *out.emplace_back(hook, pb::Change{}).second.mutable_delivered() =
            *each.end;
    return out;
  }

  /// A call keeps its slot, and is not repeated, until its outcome is stored.
  awaitable<bool> record_ends() {
    auto ended = ends();
    for (auto& each : ended) {
      const auto asks = frontend::with_timeout(node_);
      const auto stored = co_await change(node_, asks, std::move(each.second));
      if (!stored && job_.leads())
        co_return false;
      flights_.erase(each.first);
    }
    co_return true;
  }

  api::node& node_;
  const reach reach_;
  frontend::job job_;
  std::stop_source stop_;
  std::map<std::uint64_t, flight> flights_; ///< by webhook
  std::size_t postponed_ = 0; ///< flights that only wait for their breaker
  std::map<std::uint64_t, failing_target> breakers_; ///< by webhook
};

result<std::shared_ptr<webhook_dispatcher>>
start_dispatcher(frontend::job_context context,
                 const dispatcher_settings& chosen) {
  auto allowed = probing::networks::parse(chosen.networks);
  if (!allowed)
    return fail(errc::invalid_argument,
                "conflux.webhooks.networks: " + allowed.error().message);
  auto trusted =
      outbound::trust_store::read("conflux.webhooks.ca", chosen.ca_file);
  // A system without CA certificates can still make calls that need none.
  if (!trusted && !chosen.ca_file.empty())
    return std::unexpected(trusted.error());
  auto out = std::make_shared<webhook_dispatcher>(
      context, reach{std::move(*allowed), std::move(trusted)});
  out->start();
  return out;
}

void stop_dispatcher(webhook_dispatcher& which) {
  which.stop();
}

result<void> check_target(const webhook_dispatcher& by, std::string_view url) {
  const auto to = parse_http_url(url);
  if (!to)
    return fail(errc::invalid_argument,
                "\"target_url\" must be an http or https URL without "
                "credentials, a fragment or spaces");
  if (probing::is_address(to->host)
      && !probing::may_be_checked(by.allowed(), to->host))
    return fail(errc::invalid_argument,
                to->host + " is not within conflux.webhooks.networks");
  return {};
}

} // namespace muster::conflux
