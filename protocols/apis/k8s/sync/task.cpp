#include "protocols/apis/k8s/sync/task.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::k8s {

using boost::asio::awaitable;

namespace {

constexpr milliseconds work_slice{2};
constexpr milliseconds error_log_pause{60'000};
/// The time between a list that lacks much and the one that can confirm it.
constexpr milliseconds confirmation_delay{30'000};
constexpr std::size_t status_rows_max = 200;
/// Kubernetes deletes an event after an hour.
constexpr milliseconds event_repeat_interval = std::chrono::minutes{30};
constexpr std::size_t events_per_second_max = 5;
constexpr milliseconds event_retry_delay{30'000};

/// Objects supply the text, and could otherwise forge lines of the log.
std::string for_log(std::string_view text) {
  std::string out;
  common::append_json_string(out, text);
  return out;
}

} // namespace

task::~task() {
  task::stop();
}

void task::stop() {
  if (std::exchange(is_stopped_, true))
    return;
  for (const auto& one : followers_)
    one.runs->stop();
  auto& counters = *parts_.counters;
  counters.synced = counters.held = counters.problems = counters.lag_ms = 0;
}

steady_time task::now() const {
  return parts_.node.time().steady();
}

void task::add_follower(watched_objects objects,
                        std::shared_ptr<object_store> into,
                        std::function<std::uint64_t()> lists) {
  follower::listener callbacks{
      [this] { on_change(); },
      [this, index = followers_.size()](const std::string& reason) {
        followers_[index].last_failure = reason;
        note_error(reason);
      }};
  followers_.push_back({nullptr, std::move(lists), objects.path, {}});
  followers_.back().runs =
      follower::start(parts_.executor, parts_.client, std::move(objects),
                      std::move(into), std::move(callbacks));
}

std::vector<std::uint64_t> task::lists() const {
  std::vector<std::uint64_t> out;
  out.reserve(followers_.size());
  for (const auto& one : followers_)
    out.push_back(one.lists());
  return out;
}

bool task::has_all_lists() const {
  return std::ranges::count(lists(), 0U) == 0;
}

result<void> task::check_current() const {
  const std::string name(parts_.name);
  const auto failing = std::ranges::find_if(followers_, &followed::is_failing);
  if (failing != followers_.end())
    return fail(errc::unavailable, name + " " + failing->last_failure);
  if (has_failed_)
    return fail(errc::unavailable, name + " is failing: " + last_error_);
  if (!is_loaded_)
    return fail(errc::unavailable, name + " is still loading");
  return {};
}

bool task::take_new_lists() {
  const auto all = lists();
  const auto sum = std::reduce(all.begin(), all.end());
  parts_.counters->lists += sum - lists_seen_;
  return std::exchange(lists_seen_, sum) != sum;
}

void task::on_change() {
  if (!changed_at_)
    changed_at_ = now();
  parts_.wake();
}

void task::note_error(const std::string& message) {
  ++parts_.counters->errors;
  last_error_ = message;
  last_error_at_ = parts_.node.time().wall();
  if (logged_at_ && now() - *logged_at_ < error_log_pause)
    return;
  logged_at_ = now();
  spdlog::warn("Kubernetes cluster {}, {}: {}; retrying", rules().cluster,
               parts_.name, for_log(message));
}

void task::set_problems(const std::string& subject,
                        std::vector<std::string> all) {
  if (all.empty()) {
    problems_.erase(subject);
    return;
  }
  auto& known = problems_[subject];
  if (known == all)
    return;
  spdlog::warn("Kubernetes cluster {}, {}: {}", rules().cluster, parts_.name,
               for_log(subject + ": " + all.front()));
  known = std::move(all);
  if (rules().creates_events)
    unreported_.insert(subject);
}

/// Events are paced, and a failure only postpones them, so that they never keep
/// the sync from its work.
awaitable<void> task::create_events(frontend::job_round& round) {
  if (now() >= repeat_events_at_) {
    repeat_events_at_ = now() + event_repeat_interval;
    for (const auto& [subject, messages] : problems_)
      unreported_.insert(subject);
  }
  std::size_t count = 0;
  while (!unreported_.empty() && now() >= next_events_at_) {
    const auto subject = unreported_.extract(unreported_.begin()).value();
    const auto found = problems_.find(subject);
    if (found == problems_.end())
      continue;
    const warning_event event{subject_of(subject), found->second,
                              parts_.node.time().wall()};
    const auto done =
        co_await create_event(*parts_.client, event, round.stop_token());
    if (round.is_superseded())
      co_return;
    if (!done) {
      note_error("cannot create an event for " + subject + ": "
                 + done.error().message);
      // A refusal may be for this namespace alone, and would block the others.
      if (done.error().code == errc::unavailable)
        unreported_.insert(subject);
    }
    if (!done && done.error().code == errc::unavailable)
      next_events_at_ = now() + event_retry_delay;
    else if (++count == events_per_second_max)
      next_events_at_ = now() + std::chrono::seconds{1};
  }
  if (!unreported_.empty())
    round.wake_after(next_events_at_ - now());
}

void task::forget_problems_unless(
    const std::function<bool(const std::string&)>& is_known) {
  std::erase_if(problems_,
                [&](const auto& one) { return !is_known(one.first); });
}

awaitable<result<void>> task::yield(const frontend::job_round& round) {
  if (now() >= slice_end_) {
    co_await boost::asio::post(parts_.executor, boost::asio::use_awaitable);
    slice_end_ = now() + work_slice;
  }
  if (round.is_superseded())
    co_return fail(errc::cancelled, "this node is no longer the leader");
  parts_.counters->lag_ms = static_cast<std::uint64_t>(lag().count());
  co_return result<void>{};
}

awaitable<bool> task::run(frontend::job_round& round) {
  const auto keeps_alive = shared_from_this();
  slice_end_ = now() + work_slice;
  if (resync_at_ && now() >= *resync_at_) {
    resync_at_.reset();
    on_resync();
    for (const auto& one : followers_)
      one.runs->list_again();
  }
  if (const auto changed = std::exchange(changed_at_, {}); !waiting_since_)
    waiting_since_ = changed;
  const bool has_all = has_all_lists();
  const auto done = co_await reconcile(round);
  if (done && rules().creates_events)
    co_await create_events(round);
  if (round.is_superseded())
    co_return true;
  has_failed_ = !done;
  is_loaded_ = is_loaded_ || (done && has_all);
  if (!done)
    note_error(done.error().message);
  else
    waiting_since_.reset();
  const auto latest =
      now()
      + (held_count() != 0 ? std::min(parts_.resync, confirmation_delay)
                           : parts_.resync);
  resync_at_ = std::min(resync_at_.value_or(latest), latest);
  round.wake_after(*resync_at_ - now());
  update_counters();
  co_return done.has_value();
}

/// The age of the oldest change that is not done, or of a failure that lasts.
milliseconds task::lag() const {
  auto oldest = waiting_since_ ? waiting_since_ : changed_at_;
  for (const auto& one : followers_)
    if (const auto since = one.runs->failing_since())
      oldest = std::min(oldest.value_or(*since), *since);
  return oldest ? now() - *oldest : milliseconds{0};
}

std::string_view task::state() const {
  const bool is_failing =
      has_failed_ || std::ranges::any_of(followers_, &followed::is_failing);
  return is_failing          ? "failing"
         : !is_loaded_       ? "loading"
         : held_count() != 0 ? "holding"
                             : "synced";
}

void task::update_counters() const {
  auto& counters = *parts_.counters;
  counters.synced = synced_count();
  if (const auto held = held_count(); counters.held.exchange(held) < held)
    spdlog::warn("Kubernetes cluster {}, {}: removals are held back ({}), "
                 "because most objects are missing from a list; "
                 "`musterctl k8s prune {}` confirms it",
                 rules().cluster, parts_.name, held, rules().cluster);
  counters.problems = problems_.size()
                      + static_cast<std::size_t>(std::ranges::count_if(
                          followers_, &followed::is_failing));
  counters.lag_ms = static_cast<std::uint64_t>(lag().count());
}

void task::write_status(common::json_out& to, std::string_view text) const {
  to.object()
      .member("name", parts_.name)
      .member("state", state())
      .member("synced", synced_count())
      .member("held", held_count())
      .member("writes", parts_.counters->writes.load())
      .member("lagMs", lag().count());
  if (!last_error_.empty())
    to.key("lastError")
        .object()
        .member("message", last_error_)
        .member("time", to_unix_ms(last_error_at_))
        .end();
  std::size_t count = 0;
  to.key("problems").array();
  const auto add_problem = [&](const std::string& subject,
                               const std::string& message) {
    if ((subject.contains(text) || message.contains(text))
        && ++count <= status_rows_max)
      to.object().member("object", subject).member("message", message).end();
  };
  for (const auto& watch : followers_)
    if (watch.is_failing())
      add_problem(watch.path, watch.last_failure);
  for (const auto& [subject, messages] : problems_)
    for (const auto& message : messages)
      add_problem(subject, message);
  to.end().member("problemCount", std::exchange(count, 0)).key("items").array();
  visit_items([&](std::string_view from, std::string_view copy, std::size_t n) {
    if ((from.contains(text) || copy.contains(text))
        && ++count <= status_rows_max)
      to.object()
          .member("from", from)
          .member("to", copy)
          .member("count", n)
          .end();
  });
  to.end().member("itemCount", count).end();
}

} // namespace muster::k8s
