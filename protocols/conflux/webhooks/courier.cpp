#include "protocols/conflux/webhooks/courier.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/accounts/oidc/url.hpp"
#include "actors/core/base/outbound_header.hpp"
#include "actors/core/model/releases/numbers.hpp"
#include "protocols/conflux/webhooks/messages.hpp"
#include "protocols/http_client/fetch.hpp"
#include "protocols/probing/networks.hpp"

namespace muster::conflux {

namespace {

constexpr std::size_t calls_max = 64;
constexpr milliseconds call_timeout{10'000};
constexpr milliseconds store_timeout{5'000};
constexpr std::uint64_t no_thread_pause_ms = 500;
constexpr std::uint32_t page_rows = 1'000;
constexpr auto never = std::numeric_limits<std::uint64_t>::max();

/// Where calls may go. Immutable.
struct reach {
  probing::networks allowed;
  result<http_client::trust_store_ptr> trusted;

  /// Blocks.
  result<void> send(const pb::Webhook& hook, const pb::Delivery& owed,
                    const std::stop_token& stop) const {
    const auto to = oidc::parse_url(hook.url());
    if (!to)
      return fail(errc::invalid_argument,
                  "invalid webhook URL: expected http:// or https://");
    if (to->is_secure && !trusted)
      return std::unexpected(trusted.error());
    http_client::request what{.host = to->host,
                              .port = to->port,
                              .method = "POST",
                              .target = to->target(),
                              .body = webhooks::body_of(owed),
                              .trusted = to->is_secure ? *trusted : nullptr};
    what.headers = {{std::string(outbound_header), "webhook"},
                    {"Content-Type", "application/json"},
                    {"User-Agent", "Muster"},
                    {"X-Conflux-Event", owed.event_type()},
                    {"X-Conflux-Delivery", std::to_string(owed.id())},
                    {std::string(webhooks::signature_header),
                     webhooks::signature_of(hook.secret(), what.body)}};
    const http_client::bounds within{
        .at_most = call_timeout, .may_connect = [this](const std::string& ip) {
          return probing::may_be_checked(allowed, ip);
        }};
    const auto got = http_client::fetch(what, within, stop);
    if (!got)
      return std::unexpected(got.error());
    if (got->status / 100 != 2)
      return fail(errc::unavailable,
                  to->host + " returned HTTP " + std::to_string(got->status));
    return {};
  }
};

} // namespace

/// Decides on one io thread. Each call has a thread of its own, so that a slow
/// target holds up no other.
class courier : public std::enable_shared_from_this<courier> {
public:
  /// The job runs on every node, so that a former leader still records the
  /// outcome of its calls.
  courier(frontend::job_context context, reach within)
      : node_(context.node), reach_(std::move(within)),
        job_(context, {.name = "conflux-webhooks",
                       .tables = {model::releases::delivery_table}}) {}
  courier(const courier&) = delete;
  courier& operator=(const courier&) = delete;
  ~courier() = default;

  const probing::networks& allowed() const { return reach_.allowed; }

  void start() {
    job_.start([self = shared_from_this()](frontend::job_round& round) {
      return self->do_round(round);
    });
  }

  void stop() {
    job_.stop();
    std::map<std::uint64_t, flight> ending;
    {
      const std::lock_guard alone(mutex_);
      ending.swap(flights_);
    }
    for (auto& [_, each] : ending)
      each.thread.request_stop();
  }

private:
  struct flight {
    std::optional<pb::Change::Delivered> end; ///< set by its thread
    std::jthread thread;
  };

  std::uint64_t now_ms() const {
    return static_cast<std::uint64_t>(to_unix_ms(node_.time().wall()));
  }

  api::request_meta meta() const {
    return {{}, node_.time().steady() + store_timeout};
  }

  awaitable<bool> do_round(frontend::job_round& round) {
    const bool are_recorded = co_await record_ends();
    if (!job_.leads())
      co_return are_recorded;
    const bool are_begun = co_await begin_calls(round);
    co_return (are_recorded && are_begun);
  }

  awaitable<bool> begin_calls(frontend::job_round& round) {
    const auto asks = meta();
    pb::Read what;
    what.set_deliveries(true);
    what.set_now_ms(never);
    what.set_limit(page_rows);
    do {
      const auto page = co_await read(node_, asks, what, freshness::latest);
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

  /// The page is in the order of time. -> when the next call can be begun
  std::uint64_t begin_due(const pb::Found& page) {
    const auto now = now_ms();
    const std::lock_guard alone(mutex_);
    for (const auto& owed : page.deliveries()) {
      if (owed.due_ms() > now)
        return owed.due_ms();
      // The end of a call makes it look again.
      if (job_.is_stopped() || flights_.size() == calls_max
          || flights_.contains(owed.webhook()))
        continue;
      const auto hook =
          std::ranges::find(page.webhooks(), owed.webhook(), &pb::Webhook::id);
      if (hook == page.webhooks().end())
        continue;
      try {
        std::jthread thread([this, to = *hook, owed](const std::stop_token& s) {
          deliver(to, owed, s);
        });
        flights_[owed.webhook()].thread = std::move(thread);
      } catch (const std::system_error&) {
        return now + no_thread_pause_ms;
      }
    }
    return never;
  }

  void deliver(const pb::Webhook& hook, const pb::Delivery& owed,
               const std::stop_token& stop) {
    result<void> sent;
    try {
      sent = reach_.send(hook, owed, stop);
    } catch (const std::exception& thrown) { // out of descriptors
      sent = fail(errc::unavailable, thrown.what());
    }
    pb::Change::Delivered end;
    end.set_delivery(owed.id());
    if (!sent && !stop.stop_requested()) {
      const auto pause = webhooks::pause_ms(hook, owed.tries());
      end.set_again_at_ms(pause ? now_ms() + *pause : 0);
      spdlog::warn("webhook {}: {} of {} was not delivered, {}: {}", hook.id(),
                   owed.event_type(), proposal_text(owed.proposal().id()),
                   pause ? "will retry" : "giving up", sent.error().message);
    }
    {
      const std::lock_guard alone(mutex_);
      if (const auto own = flights_.find(hook.id()); own != flights_.end())
        own->second.end = std::move(end);
    }
    job_.wake();
  }

  std::vector<std::pair<std::uint64_t, pb::Change>> ends() {
    std::vector<std::pair<std::uint64_t, pb::Change>> out;
    const std::lock_guard alone(mutex_);
    for (const auto& [hook, each] : flights_)
      if (each.end)
        *out.emplace_back(hook, pb::Change{}).second.mutable_delivered() =
            *each.end;
    return out;
  }

  void forget(std::uint64_t hook) {
    std::unique_lock alone(mutex_);
    // Its thread may want the mutex once more before it can be joined.
    const auto ended = flights_.extract(hook);
    alone.unlock();
  }

  /// A call whose end is not stored yet keeps its place, and is not repeated.
  awaitable<bool> record_ends() {
    auto ended = ends();
    for (auto& each : ended) {
      const auto asks = meta();
      const auto stored = co_await change(node_, asks, std::move(each.second));
      if (!stored && job_.leads())
        co_return false;
      forget(each.first);
    }
    co_return true;
  }

  api::node& node_;
  const reach reach_;
  frontend::job job_;
  std::mutex mutex_;
  std::map<std::uint64_t, flight> flights_; ///< by webhook
};

result<std::shared_ptr<courier>> start_courier(frontend::job_context context,
                                               const courier_settings& chosen) {
  auto allowed = probing::networks::parse(chosen.networks);
  if (!allowed)
    return fail(errc::invalid_argument,
                "conflux.webhooks.networks: " + allowed.error().message);
  auto trusted =
      http_client::trust_store::read("conflux.webhooks.ca", chosen.ca_file);
  // A system without CAs can still call what needs none.
  if (!trusted && !chosen.ca_file.empty())
    return std::unexpected(trusted.error());
  auto out = std::make_shared<courier>(
      context, reach{std::move(*allowed), std::move(trusted)});
  out->start();
  return out;
}

void stop_courier(courier& which) {
  which.stop();
}

result<void> check_target(const courier& by, std::string_view url) {
  const auto to = oidc::parse_url(url);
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
