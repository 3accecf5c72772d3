#include "protocols/apis/federation/export/stream_out.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/node.hpp"
#include "protocols/apis/federation/records.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::federation {

namespace {
namespace sending {

constexpr milliseconds heartbeat_interval{1'000};
/// The follower reads its whole copy before it asks for a comparison.
constexpr milliseconds follow_time{600'000};
constexpr std::size_t step_keys_max = 1'000;
constexpr std::size_t batch_bytes = std::size_t{1} << 20U;

/// Changes within this time share the next batch. It grows with the load, so
/// that a key that keeps changing costs both sides little.
milliseconds spacing_after(std::size_t keys) {
  constexpr std::size_t longest_ms = 40;
  return milliseconds{std::min(1 + 2 * keys, longest_ms)};
}

class stream_out {
public:
  stream_out(channel& with, const std::string& peer, site& here,
             exporter& source, const wire::State& state)
      : with_(with), here_(here), source_(source), state_(state),
        stored_(here.node()), signal_(source, peer) {}

  async<void> run(steady_time until) {
    wire::Follow request;
    MUSTER_CO_TRY(co_await with_.receive(request, follow_time));
    source_.configure(state_);
    for (const auto& claim : claims_of(state_))
      if (std::ranges::count(request.spaces(), claim.space()) != 0)
        spaces_.insert(claim.space());
    co_await source_.refresh();
    if (request.has_cursor())
      sender_.emplace(request.cursor());
    else if (auto listed = co_await compare(request); !listed)
      co_return listed;
    // A comparison is always finished, or it might never be.
    for (bool has_compared = false;
         may_go_on() && (!has_compared || here_.now() < until);) {
      const auto began = here_.now();
      co_await source_.refresh();
      const auto refreshed = here_.now();
      auto step = sender_->next(source_.changes(), step_keys_max);
      if (!step) {
        batch_.set_must_compare(true);
        co_return co_await flush();
      }
      MUSTER_CO_TRY(co_await send(*step));
      has_compared = has_compared || step->last.has_cursor();
      // A large service that keeps changing must not take over the loop.
      if (step->keys.size() < step_keys_max)
        co_await pause(
            std::min(spacing_after(step->keys.size()) + 2 * (refreshed - began),
                     heartbeat_interval),
            step->last.is_current());
    }
    batch_.set_must_restart(true);
    co_return co_await flush();
  }

private:
  /// A node that has lost its cluster would report old data as current.
  bool may_go_on() const {
    const auto& node = here_.node();
    const auto group = node.group(partition_id{0});
    return !signal_.is_replaced() && !here_.stopping.stop_requested()
           && node.state() == api::node_state::serving
           && (node.facts().standalone
               || (group.leader.value != 0 && group.last_contact < silence_max))
           && here_.state.load()->site().revision() <= state_.site().revision();
  }

  boost::asio::awaitable<void> pause(milliseconds least, bool is_current) {
    const auto executor = co_await boost::asio::this_coro::executor;
    boost::asio::steady_timer timer(executor, least);
    co_await timer.async_wait(boost::asio::use_awaitable);
    if (is_current)
      co_await signal_.wait(sent_at_ + heartbeat_interval);
  }

  async<void> compare(const wire::Follow& request) {
    const auto from = source_.changes().head();
    auto own = source_.services();
    for (const auto& space : spaces_)
      for (scan_position position; !position.is_done;) {
        const auto page = co_await stored_.configs(space, position);
        MUSTER_CO_TRY(page);
        for (const auto& row : page->configs())
          own.emplace(entry_key(entry_kind::config, row.key()), row.digest());
        if (here_.now() < sent_at_ + heartbeat_interval)
          continue;
        MUSTER_CO_TRY(co_await flush());
      }
    sender_.emplace(from, own, request);
    co_return result<void>{};
  }

  async<void> flush() {
    const auto full = std::exchange(batch_, {});
    bytes_ = 0;
    sent_at_ = here_.now();
    co_return co_await with_.send(full);
  }

  async<void> add(wire::Entry entry) {
    bytes_ += entry.body().size();
    *batch_.add_entries() = std::move(entry);
    if (bytes_ >= batch_bytes)
      co_return co_await flush();
    co_return result<void>{};
  }

  async<void> send(const sender::step& step) {
    batch_ = step.first;
    std::map<std::uint64_t, wire::Read> reads;
    for (const auto& key : step.keys) {
      if (const auto config = config_in(key)) {
        if (spaces_.contains(config->space))
          reads[stored_.partition_of(config->space, config->group)]
              .mutable_configs()
              ->add_keys(key.substr(1));
      } else if (!is_of_kind(key, entry_kind::config)) {
        MUSTER_CO_TRY(co_await add(source_.service(key)));
      }
    }
    while (!reads.empty())
      MUSTER_CO_TRY(co_await add_configs(reads));
    batch_.MergeFrom(step.last);
    const bool is_due = !step.keys.empty() || batch_.ends_comparison()
                        || here_.now() >= sent_at_ + heartbeat_interval;
    if (is_due)
      co_return co_await flush();
    batch_.Clear();
    co_return result<void>{};
  }

  /// Reads one page from each of some partitions, and removes what is done.
  async<void> add_configs(std::map<std::uint64_t, wire::Read>& reads) {
    constexpr std::size_t at_once = 16;
    std::vector<std::pair<std::uint64_t, wire::Found>> pages;
    for (auto at = reads.begin(); at != reads.end() && pages.size() < at_once;
         ++at) {
      at->second.mutable_configs()->set_with_bodies(true);
      pages.emplace_back().first = at->first;
    }
    const common::numbered_step read = [&](std::size_t i) -> async<void> {
      const auto partition = pages[i].first;
      auto found = co_await stored_.read(reads.at(partition), partition);
      MUSTER_CO_TRY(found);
      pages[i].second = std::move(*found);
      co_return result<void>{};
    };
    const auto outcomes = co_await common::run_all(pages.size(), read);
    for (const auto& one : outcomes)
      MUSTER_CO_TRY(one);
    for (auto& [partition, page] : pages) {
      auto& keys = *reads.at(partition).mutable_configs()->mutable_keys();
      keys.DeleteSubrange(0, page.configs_size());
      if (keys.empty())
        reads.erase(partition);
      for (auto& row : *page.mutable_configs())
        MUSTER_CO_TRY(co_await add(config_entry(std::move(row))));
    }
    co_return result<void>{};
  }

  channel& with_;
  site& here_;
  exporter& source_;
  const wire::State& state_;
  const records stored_;
  exporter::subscription signal_;
  std::set<std::string> spaces_;
  std::optional<sender> sender_;
  wire::Batch batch_;
  std::size_t bytes_ = 0;
  steady_time sent_at_{};
};

} // namespace sending
} // namespace

boost::asio::awaitable<void> stream_to(channel& with, const std::string& peer,
                                       site& here, exporter& source,
                                       const wire::State& state,
                                       steady_time until) {
  sending::stream_out stream(with, peer, here, source, state);
  if (const auto done = co_await stream.run(until); !done)
    spdlog::debug("the stream to the datacenter {} has ended: {}", peer,
                  done.error().message);
}

} // namespace muster::federation
