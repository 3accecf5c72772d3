#include "protocols/frontend/webhooks/dispatcher.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <stop_token>
#include <utility>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/outbound/client.hpp"
#include "protocols/outbound/probing/networks.hpp"
#include "protocols/outbound/retry_after.hpp"

namespace muster::frontend {

using boost::asio::awaitable;

namespace {

constexpr std::size_t calls_max = 64;
constexpr milliseconds call_timeout{10'000};
/// After this time, the calls are read again, as their webhook may have
/// changed.
constexpr milliseconds batch_time_max{1'000};
constexpr std::size_t response_bytes_max = std::size_t{64} << 10U;
constexpr std::uint64_t retry_delay_ms_max = 3'600'000;
/// `Retry-After` holds a webhook's other calls for at most this long, so that a
/// corrected URL takes effect.
constexpr milliseconds requested_pause_max{60'000};
constexpr std::size_t breakers_max = 256;
/// How often a webhook that waits checks for a shutdown.
constexpr milliseconds wait_step{500};

class allowed_targets final : public webhook_targets {
public:
  allowed_targets(std::string prefix, probing::networks allowed,
                  result<outbound::trust_store_ptr> trusted)
      : prefix_(std::move(prefix)), allowed_(std::move(allowed)),
        trusted_(std::move(trusted)) {}

  result<void> check(std::string_view field,
                     std::string_view url) const override {
    const auto to = parse_http_url(url);
    if (!to)
      return fail(errc::invalid_argument,
                  std::string(field)
                      + " must be an http or https URL without credentials, a "
                        "fragment or spaces");
    if (probing::is_address(to->host)
        && !probing::may_be_checked(allowed_, to->host))
      return fail(errc::invalid_argument,
                  to->host + " is not within " + prefix_ + ".networks");
    return {};
  }

  awaitable<webhook_outcome> send(const webhook_call& call,
                                  std::uint64_t now_ms,
                                  outbound::call_options how) const override {
    webhook_outcome out;
    out.sent = co_await post(call, now_ms, std::move(how), out);
    co_return out;
  }

private:
  awaitable<result<void>> post(const webhook_call& call, std::uint64_t now_ms,
                               outbound::call_options how,
                               webhook_outcome& advice) const {
    const auto to = parse_http_url(call.url);
    if (!to)
      co_return fail(errc::invalid_argument,
                     "invalid webhook URL: expected http:// or https://");
    if (to->is_secure && !trusted_)
      co_return std::unexpected(trusted_.error());
    how.timeout = call_timeout;
    how.body = call.check_response ? outbound::body_use::self_delimiting
                                   : outbound::body_use::none;
    how.body_bytes_max = response_bytes_max;
    how.tls.trusted = trusted_.value_or(nullptr);
    how.addresses.allows = [this](const std::string& ip) {
      return probing::may_be_checked(allowed_, ip);
    };
    outbound::request what{.url = *to, .method = "POST", .marker = "webhook"};
    what.set_header("Content-Type", "application/json");
    call.fill(what, now_ms);
    const auto got = co_await outbound::fetch(std::move(what), std::move(how));
    MUSTER_CO_TRY(got);
    advice.is_gone = got->status == 410;
    advice.retry_after =
        std::clamp(outbound::retry_after(*got), milliseconds{0},
                   milliseconds{retry_delay_ms_max});
    if (got->status / 100 != 2)
      co_return fail(errc::unavailable, to->host + " returned HTTP "
                                            + std::to_string(got->status));
    co_return call.check_response ? call.check_response(got->body)
                                  : result<void>();
  }

  const std::string prefix_;
  const probing::networks allowed_;
  const result<outbound::trust_store_ptr> trusted_;
};

api::job_spec as_integration(api::job_spec spec) {
  spec.integration = jobs::integration::webhooks;
  return spec;
}

} // namespace

/// Runs on one I/O thread. Each webhook that is being called has a coroutine of
/// its own, so that a slow target does not delay the others.
class webhook_dispatcher
    : public std::enable_shared_from_this<webhook_dispatcher> {
public:
  /// The job runs on every node, so that a former leader still records the
  /// outcome of its calls.
  webhook_dispatcher(job_context context, dispatcher_spec spec)
      : node_(context.node), spec_(std::move(spec)),
        job_(context, as_integration(spec_.job)) {}

  void start() {
    job_.start([self = shared_from_this()](job_round& round) {
      return self->do_round(round);
    });
  }

  void stop() {
    job_.stop();
    stop_.request_stop();
  }

private:
  using breaker_ptr = std::shared_ptr<breakers::breaker>;
  struct failing_target {
    breaker_ptr breaker;
    steady_time used_at;
  };

  std::uint64_t now_ms() const {
    return static_cast<std::uint64_t>(to_unix_ms(node_.time().wall()));
  }

  awaitable<bool> do_round(job_round& round) {
    const bool are_recorded = co_await record_attempts();
    if (!job_.leads())
      co_return are_recorded;
    std::vector<webhook_call> pending;
    const auto are_read = co_await spec_.outbox->read(node_, pending);
    begin_due(round, std::move(pending));
    co_return (are_recorded && are_read.has_value());
  }

  bool is_unrecorded(const webhook_call& call) const {
    return std::ranges::any_of(call.deliveries, [this](const auto& delivery) {
      const auto ended = unrecorded_.find(delivery.partition.value);
      return ended != unrecorded_.end()
             && std::ranges::count(ended->second, delivery.id,
                                   &webhook_attempt::delivery)
                    != 0;
    });
  }

  void begin_due(job_round& round, std::vector<webhook_call> pending) {
    const auto now = now_ms();
    std::map<std::uint64_t, std::vector<webhook_call>> due;
    for (auto& call : pending) {
      if (call.due_ms > now)
        round.wake_at(call.due_ms);
      // The end of a call causes another round.
      else if (!busy_.contains(call.webhook) && !is_unrecorded(call)
               && (due.contains(call.webhook)
                   || busy_.size() - waiting_ + due.size() < calls_max))
        due[call.webhook].push_back(std::move(call));
    }
    if (job_.is_stopped())
      return;
    for (auto& [webhook, calls] : due) {
      busy_.insert(webhook);
      // The lambda, and with it `self`, lives until its coroutine has ended.
      common::io_pool::spawn_here(
          [self = shared_from_this(), own = std::move(calls)] {
            return self->serve(own);
          });
    }
  }

  /// Null if all breakers are in use. A webhook has one while it is being
  /// called or failing, so healthy webhooks do not use them up.
  breaker_ptr breaker_of(const webhook_call& call) {
    const auto now = node_.time().steady();
    if (!breakers_.contains(call.webhook)) {
      std::erase_if(breakers_, [now](const auto& each) {
        return now - each.second.used_at > std::chrono::minutes{10};
      });
      if (breakers_.size() >= breakers_max)
        return nullptr;
      breakers_[call.webhook].breaker =
          std::make_shared<breakers::breaker>("webhook", call.name);
    }
    auto& target = breakers_[call.webhook];
    target.used_at = now;
    return target.breaker;
  }

  awaitable<void> wait(milliseconds left) {
    const auto executor = co_await boost::asio::this_coro::executor;
    boost::asio::steady_timer timer(executor);
    ++waiting_;
    for (; left.count() > 0 && !stop_.stop_requested(); left -= wait_step) {
      timer.expires_after(std::min(left, wait_step));
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
    --waiting_;
  }

  /// Makes the calls of one webhook, up to the first that needs a pause.
  awaitable<void> serve(const std::vector<webhook_call>& calls) {
    const auto breaker = breaker_of(calls.front());
    // Waiting for an open breaker does not use up one of a delivery's tries.
    auto pause = breaker ? breaker->retry_in() : milliseconds{0};
    bool is_healthy = pause.count() <= 0;
    const auto end = node_.time().steady() + batch_time_max;
    for (const auto& call : calls) {
      if (!is_healthy || pause.count() > 0 || !job_.leads()
          || node_.time().steady() > end)
        break;
      const auto outcome = co_await attempt(call, breaker);
      is_healthy = outcome.sent.has_value();
      pause =
          is_healthy
              ? call.spacing
              : std::max({call.spacing, spec_.pause_after_failure,
                          std::min(outcome.retry_after, requested_pause_max)});
    }
    if (is_healthy && breaker && breaker->state() == breaker_state::closed)
      breakers_.erase(calls.front().webhook);
    if (pause.count() > 0) {
      job_.wake();
      co_await wait(pause);
    }
    busy_.erase(calls.front().webhook);
    if (!stop_.stop_requested())
      job_.wake();
  }

  awaitable<webhook_outcome> attempt(const webhook_call& call,
                                     breaker_ptr breaker) {
    const outbound::call_options how{.stop = stop_.get_token(),
                                     .breaker = std::move(breaker)};
    webhook_outcome out;
    try {
      out = co_await spec_.targets->send(call, now_ms(), how);
    } catch (const std::exception& thrown) { // out of memory
      out.sent = fail(errc::unavailable, thrown.what());
    }
    // The deliveries stay pending, for the next leader.
    if (stop_.stop_requested())
      out.sent = fail(errc::unavailable, "the node is stopping");
    else
      note_attempts(call, out);
    co_return out;
  }

  void note_attempts(const webhook_call& call, const webhook_outcome& outcome) {
    const auto requested_ms =
        static_cast<std::uint64_t>(outcome.retry_after.count());
    bool retries = false;
    for (const auto& delivery : call.deliveries) {
      auto& done =
          unrecorded_[delivery.partition.value].emplace_back(delivery.id);
      if (outcome.sent)
        continue;
      done.failure = outcome.sent.error().message;
      if (delivery.retry_delay_ms && !outcome.is_gone) {
        done.again_at_ms =
            now_ms() + std::max(*delivery.retry_delay_ms, requested_ms);
        retries = true;
      }
    }
    spec_.outbox->report(call, outcome);
    if (!outcome.sent)
      spdlog::warn("webhook {}: {} was not delivered, {}: {}", call.name,
                   call.subject, retries ? "will retry" : "giving up",
                   outcome.sent.error().message);
  }

  /// A call is not repeated until its outcome is stored.
  awaitable<bool> record_attempts() {
    bool are_stored = true;
    const auto ended = unrecorded_;
    for (const auto& entry : ended) {
      const auto& attempts = entry.second;
      const auto stored = co_await spec_.outbox->record(
          node_, partition_id{entry.first}, attempts);
      if (!stored && job_.leads()) {
        are_stored = false;
        continue;
      }
      auto& left = unrecorded_[entry.first];
      left.erase(left.begin(), left.begin() + std::ssize(attempts));
      if (left.empty())
        unrecorded_.erase(entry.first);
    }
    co_return are_stored;
  }

  api::node& node_;
  const dispatcher_spec spec_;
  job job_;
  std::stop_source stop_;
  std::set<std::uint64_t> busy_; ///< the webhooks that have a coroutine
  std::size_t waiting_ = 0;      ///< those of them that make no call now
  /// By partition, in the order of their ends.
  std::map<std::uint64_t, std::vector<webhook_attempt>> unrecorded_;
  std::map<std::uint64_t, failing_target> breakers_; ///< by webhook
};

std::optional<std::uint64_t> retry_delay(std::uint32_t tries_max,
                                         std::uint64_t first_delay_ms,
                                         std::uint32_t tries_before) {
  if (tries_before + 1 >= tries_max)
    return std::nullopt;
  const auto first = std::max<std::uint64_t>(first_delay_ms, 1);
  return std::min(first << std::min(tries_before, 31U), retry_delay_ms_max);
}

result<std::shared_ptr<const webhook_targets>>
webhook_targets::read(const std::string& prefix, const std::string& networks,
                      const std::string& ca_file) {
  auto allowed = probing::networks::parse(networks);
  if (!allowed)
    return fail(errc::invalid_argument,
                prefix + ".networks: " + allowed.error().message);
  auto trusted = outbound::trust_store::read(prefix + ".ca", ca_file);
  // A system without CA certificates can still make calls that need none.
  if (!trusted && !ca_file.empty())
    return std::unexpected(trusted.error());
  return std::make_shared<const allowed_targets>(prefix, std::move(*allowed),
                                                 std::move(trusted));
}

std::shared_ptr<webhook_dispatcher> start_dispatcher(job_context context,
                                                     dispatcher_spec spec) {
  auto out = std::make_shared<webhook_dispatcher>(context, std::move(spec));
  out->start();
  return out;
}

void stop_dispatcher(webhook_dispatcher& which) {
  which.stop();
}

} // namespace muster::frontend
