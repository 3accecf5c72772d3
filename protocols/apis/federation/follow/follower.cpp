#include "protocols/apis/federation/follow/follower.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/base/utf8.hpp"
#include "actors/core/federation/peers.hpp"
#include "protocols/apis/federation/follow/adoption.hpp"
#include "protocols/apis/federation/link/client.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::federation {

namespace {
namespace following {

/// Twice the timeout of a write.
constexpr milliseconds late_writes_time = 2 * frontend::store_timeout;
/// It stops reading when this much waits to be stored.
constexpr std::size_t unstored_bytes_max = std::size_t{8} << 20U;
constexpr int shown_problems_max = 20;
constexpr milliseconds check_interval{500};

config_source source_in(const wire::State& state, const std::string& peer,
                        const wire::Welcome& from) {
  const auto* link = find_link(state, peer);
  if (state.identity() == 0 || link == nullptr)
    return std::nullopt;
  wire::ConfigCopy::Source out;
  out.set_identity(from.identity());
  out.set_was_replaced(link->was_replaced());
  return out;
}

bool changes_held_namespace(const receiver::work& work,
                            const wire::Progress& progress) {
  return !progress.held().empty()
         && std::ranges::any_of(work.entries, [&](const auto& each) {
              const auto config = config_in(each.first);
              return config && find_held(progress, config->space) != nullptr;
            });
}

} // namespace following
} // namespace

/// One connection. It reads while it stores, so that the batches that arrive
/// during a write share the next one.
class follower::session {
public:
  session(follower& of, const records& stored, opened_call opened)
      : of_(of), here_(*of.here_), known_(of.known_.value()), stored_(stored),
        copies_(stored, of.peer_), with_(std::move(opened.with)),
        welcome_(std::move(opened.welcome)), arrived_(here_.watchers),
        taken_(here_.watchers) {}

  async<void> run() {
    MUSTER_CO_TRY(co_await ask());
    const common::numbered_step part = [this](std::size_t i) {
      return until_end(i == 0 ? store_batches() : read_batches());
    };
    co_await common::run_all(2, part);
    co_return outcome_;
  }

private:
  async<void> ask() {
    const auto state = co_await adopt_claims(stored_, of_.peer_, welcome_);
    MUSTER_CO_TRY(state);
    revision_ = state->site().revision();
    copies_.set_source(following::source_in(*state, of_.peer_, welcome_),
                       state->identity());
    homes_ = followed(*state, of_.peer_, welcome_);
    known_.of_homes = home_problems(*state, of_.peer_, welcome_);
    auto& progress = known_.progress;
    progress.set_forwards_requests(welcome_.forwards_requests());
    progress.set_round_trip_ms(
        static_cast<std::uint32_t>(with_->round_trip().count()));
    wire::Follow request;
    for (const auto& home : homes_)
      request.add_spaces(home.space());
    if (here_.now() >= known_.compare_at) {
      known_.must_compare = true;
      known_.compare_at =
          here_.now() + std::chrono::seconds{here_.settings.compare_every_s};
    }
    if (!known_.must_compare && progress.has_cursor()
        && progress.cursor().scope() == scope_of(homes_)
        && after_comparison(homes_, here_.name, welcome_).empty()) {
      *request.mutable_cursor() = progress.cursor();
    } else {
      auto all = co_await copies_.list(homes_, guard_);
      MUSTER_CO_TRY(all);
      incoming_.compare(std::move(*all), request);
      known_.of_entries.clear();
      known_.must_compare = true;
    }
    co_return co_await with_->send(request);
  }

  /// The part that ends first decides the outcome, and ends the other one.
  async<void> until_end(async<void> part) {
    auto done = result<void>(fail(errc::internal, "an exception was thrown"));
    try {
      done = co_await std::move(part);
    } catch (const std::exception& thrown) {
      done = fail(errc::internal, thrown.what());
    }
    if (!std::exchange(has_ended_, true))
      outcome_ = std::move(done);
    with_->cancel();
    arrived_.wake();
    taken_.wake();
    co_return result<void>{};
  }

  async<void> read_batches() {
    while (!has_ended_) {
      if (unstored_bytes_ > following::unstored_bytes_max) {
        co_await taken_.wait(here_.now() + following::check_interval);
        continue;
      }
      wire::Batch batch;
      MUSTER_CO_TRY(co_await with_->receive(batch));
      known_.must_compare = known_.must_compare || batch.must_compare();
      if (batch.must_compare() || batch.must_restart())
        break;
      if (batch.is_current())
        current_ms_ = here_.now_ms();
      unstored_bytes_ += batch.ByteSizeLong();
      incoming_.add(std::move(batch));
      arrived_.wake();
    }
    co_return result<void>{};
  }

  async<void> store_batches() {
    while (!has_ended_ && here_.state.load()->site().revision() <= revision_
           && (known_.must_compare || here_.now() < known_.compare_at)) {
      if (!co_await arrived_.wait(here_.now() + following::check_interval))
        continue;
      auto work = incoming_.take();
      hold_mass_removals(work);
      const auto current_ms = current_ms_;
      unstored_bytes_ = 0;
      taken_.wake();
      auto done = co_await copies_.store(work, homes_, known_.of_entries);
      if (!done)
        known_.compare_at = here_.now() + following::late_writes_time;
      else
        done = co_await after_storing(work, current_ms);
      MUSTER_CO_TRY(done);
    }
    co_return result<void>{};
  }

  void hold_mass_removals(receiver::work& work) {
    if (work.ends_comparison)
      guard_.hold(work, known_.progress);
    // Only a comparison shows whether the home has the configs again.
    else if (!known_.must_compare
             && following::changes_held_namespace(work, known_.progress))
      known_.compare_at = std::min(known_.compare_at,
                                   here_.now() + following::late_writes_time);
  }

  async<void> after_storing(const receiver::work& work,
                            std::uint64_t current_ms) {
    auto& progress = known_.progress;
    bool is_news = !progress.is_connected() || !has_noted_;
    if (!progress.is_connected())
      spdlog::info("this cluster follows the datacenter {}", of_.peer_);
    progress.set_is_connected(true);
    progress.clear_error();
    progress.set_entries(progress.entries() + work.entries.size());
    if (work.cursor) {
      *progress.mutable_cursor() = *work.cursor;
      progress.mutable_cursor()->set_scope(scope_of(homes_));
    }
    if (work.ends_comparison) {
      is_news = true;
      MUSTER_CO_TRY(co_await end_comparison());
    }
    if (work.is_current && progress.is_stale()) {
      is_news = true;
      known_.has_marked_stale = false;
      MUSTER_CO_TRY(co_await copies_.mark_stale(false));
      progress.clear_is_stale();
    }
    if (work.is_current) {
      progress.set_synced_ms(current_ms);
      progress.clear_is_forgotten();
    }
    if (!is_news && here_.now() < known_.noted_at + progress_interval)
      co_return result<void>{};
    has_noted_ = true;
    co_return co_await of_.note_progress(stored_);
  }

  async<void> end_comparison() {
    known_.must_compare = false;
    known_.progress.set_comparisons(known_.progress.comparisons() + 1);
    // A planned move must not lose a config that could not be copied.
    if (std::ranges::any_of(known_.of_entries, [](const auto& each) {
          return is_of_kind(each.first, entry_kind::config);
        }))
      co_return result<void>{};
    for (const auto& change : after_comparison(homes_, here_.name, welcome_)) {
      if (find_held(known_.progress, change.space()) != nullptr)
        continue;
      MUSTER_CO_TRY(co_await stored_.change_home(change));
    }
    co_return result<void>{};
  }

  follower& of_;
  site& here_;
  memory& known_;
  const records& stored_;
  copies copies_;
  const std::unique_ptr<channel> with_;
  const wire::Welcome welcome_;
  std::uint64_t revision_ = 0;
  std::vector<wire::Home> homes_;

  receiver incoming_;
  removal_guard guard_;
  std::size_t unstored_bytes_ = 0;
  std::uint64_t current_ms_ = 0; ///< when the last current batch arrived
  frontend::watcher arrived_, taken_;
  bool has_noted_ = false;
  bool has_ended_ = false;
  result<void> outcome_;
};

boost::asio::awaitable<bool> follower::run(frontend::job_round& round) {
  const records stored(round);
  if (known_ && known_->term != round.stop_token())
    known_.reset();
  const auto began = here_->now();
  const auto done = co_await attempt(stored, round.stop_token());
  if (round.is_superseded())
    co_return true;
  if (!known_) {
    round.wake_after(following::check_interval);
    co_return true;
  }
  // The link's state tells of failures, so they are not the job's.
  if (!done)
    std::ignore = co_await handle_outage(stored, done.error());
  known_->retries.started(began);
  const auto delay = known_->retries.died(here_->now());
  round.wake_after(done ? std::min(delay, backoff::first) : delay);
  co_return true;
}

async<void> follower::attempt(const records& stored,
                              const std::stop_token& term) {
  const auto state = co_await stored.identified_state();
  MUSTER_CO_TRY(state);
  const auto* link = find_link(*state, peer_);
  if (link == nullptr) {
    known_.reset();
    co_return co_await remove_link(stored);
  }
  if (!known_)
    known_ = memory{.term = term,
                    .progress = link->progress(),
                    .compare_at = here_->now() + following::late_writes_time};
  MUSTER_CO_TRY(here_->check_name(*state));
  wire::Hello hello;
  hello.set_follow(true);
  std::optional<wire::Peer> newcomer;
  auto opened =
      co_await call(*here_, *state, *link, std::move(hello), term, &newcomer);
  if (!opened && newcomer
      && must_note_newcomer(*link, *newcomer, here_->now_ms()))
    MUSTER_CO_TRY(co_await stored.change_peer(
        *state, wire::PeerChange::NOTE_NEWCOMER, peer_, *newcomer));
  MUSTER_CO_TRY(opened);
  MUSTER_CO_TRY(co_await update_link(stored, *state, *link, opened->welcome));
  session one(*this, stored, std::move(*opened));
  co_return co_await one.run();
}

async<void> follower::update_link(const records& stored,
                                  const wire::State& state,
                                  const wire::Link& link,
                                  const wire::Welcome& from) const {
  if (link.identity() != from.identity()) {
    wire::Peer peer;
    peer.set_identity(from.identity());
    MUSTER_CO_TRY(co_await stored.change_peer(state, wire::PeerChange::LEARN,
                                              peer_, peer));
  }
  if (std::ranges::equal(from.addresses(), link.addresses()))
    co_return result<void>{};
  wire::Change change;
  change.mutable_update_link()->set_name(peer_);
  *change.mutable_update_link()->mutable_addresses() = from.addresses();
  MUSTER_CO_TRY(co_await stored.write(change));
  co_return result<void>{};
}

async<void> follower::remove_link(const records& stored) const {
  const copies all(stored, peer_);
  MUSTER_CO_TRY(co_await all.remove_services());
  wire::Change change;
  change.set_erase_link(peer_);
  MUSTER_CO_TRY(co_await stored.write(change));
  co_return result<void>{};
}

async<void> follower::handle_outage(const records& stored, const error& cause) {
  auto& known = known_.value();
  auto& progress = known.progress;
  if (progress.is_connected() || progress.error().empty())
    spdlog::warn("this cluster cannot follow the datacenter {}: {}", peer_,
                 cause.message);
  const auto now = here_->now_ms();
  const auto silent_s = (now - std::min(now, progress.synced_ms())) / 1'000;
  const bool marks =
      silent_s >= here_->settings.stale_after_s && !known.has_marked_stale;
  const bool forgets =
      silent_s >= here_->settings.forget_after_s && !progress.is_forgotten();
  const bool is_news =
      progress.is_connected() || marks || forgets
      || (progress.error() != cause.message
          && here_->now() >= known.noted_at + progress_interval);
  if (!is_news)
    co_return result<void>{};
  // What the peer claimed cannot be checked until it responds again.
  known.of_homes.clear();
  progress.clear_is_connected();
  progress.set_error(to_utf8(cause.message));
  // These are stored first, so that a later leader knows what to undo.
  progress.set_is_stale(progress.is_stale() || marks);
  if (forgets)
    progress.clear_cursor();
  auto done = co_await note_progress(stored);
  const copies all(stored, peer_);
  if (done && forgets) {
    spdlog::warn("the services of the datacenter {} are removed, because it "
                 "has been unreachable for {} s",
                 peer_, silent_s);
    done = co_await all.remove_services();
    progress.set_is_forgotten(done.has_value());
  }
  if (done && marks) {
    done = co_await all.mark_stale(true);
    known.has_marked_stale = done.has_value();
  }
  co_return done;
}

async<void> follower::note_progress(const records& stored) {
  auto& known = known_.value();
  known.noted_at = here_->now();
  wire::Change change;
  change.mutable_update_link()->set_name(peer_);
  auto& told = *change.mutable_update_link()->mutable_progress() =
      known.progress;
  told.set_noted_ms(here_->now_ms());
  told.clear_problems();
  const auto add = [&told](const std::string& text) {
    if (told.problems_size() < following::shown_problems_max)
      told.add_problems(text);
  };
  std::ranges::for_each(known.of_homes, add);
  for (const auto& [key, text] : known.of_entries)
    add(text);
  MUSTER_CO_TRY(co_await stored.write(change));
  co_return result<void>{};
}

} // namespace muster::federation
