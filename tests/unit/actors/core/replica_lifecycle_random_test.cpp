// Replicas of a node on which everything goes wrong that can, drawn by seed:
// what holds at each moment, and how it ends once all is well.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/cluster/replica_lifecycle.hpp"
#include "tests/harness/support/environment.hpp"

using namespace muster;
using cluster::replica_lifecycle;
using cluster::replica_order;
using what = replica_order::what;

namespace {

constexpr std::uint64_t partitions = 3;

/// What a partition has here, as the orders made it.
struct place {
  bool runs = false;
  bool stands_still = false; ///< the replica promised to
  bool has_log = true;
  bool has_tables = true;
  bool is_read = false;  ///< here
  bool was_used = false; ///< had a replica once
  bool may_begin = true; ///< members spoke to it since its log went
  std::optional<replica_order> asked;
};

/// Carries out orders, or fails to; keeps the first rule that was broken.
class shaken_node {
public:
  explicit shaken_node(std::uint64_t seed)
      : chance_(seed), core_({partitions, true}), places_(partitions + 1) {
    places_[0].is_read = true;
    needs();
  }

  void trouble() {
    const partition_id p{draw(partitions + 1)};
    now_ += milliseconds{draw(400)};
    switch (draw(12)) {
    case 0:
      set_stores(!stores_work_);
      break;
    case 1:
      needs();
      break;
    case 2:
      end(p);
      break;
    case 3:
      core_.removed(p, {term_id{1}, log_index{++index_}}, now_);
      break;
    case 4:
      core_.differs(p, "drawn", now_);
      break;
    case 5:
      call(p);
      break;
    case 6:
      catch_up(p);
      break;
    case 7:
      core_.on_proxy_ready(p);
      break;
    default:
      answer(p, draw(3) > 0);
    }
    core_.tick(now_);
    carry_out();
  }

  /// Nothing fails any more. Members speak to all groups, or to none.
  void calm(bool members_speak) {
    calm_ = true;
    set_stores(true);
    needs();
    carry_out();
    for (int round = 0; round < 200 && fault_.empty(); ++round) {
      for (std::uint64_t n = 0; n <= partitions; ++n) {
        const partition_id p{n};
        answer(p, true);
        carry_out();
        if (members_speak)
          call(p);
        catch_up(p);
        core_.on_proxy_ready(p);
        carry_out();
      }
      if (const auto next = core_.next_poll_time())
        now_ = std::max(now_, *next);
      core_.tick(now_);
      carry_out();
    }
    check_end(members_speak);
  }

  const std::string& fault() const { return fault_; }
  std::size_t started() const { return started_; }
  std::size_t rebuilt() const { return rebuilt_; }

private:
  std::uint64_t draw(std::uint64_t below) { return chance_() % below; }
  void require(bool holds, const char* rule, partition_id p) {
    if (!holds && fault_.empty())
      fault_ = "partition " + std::to_string(p.value) + ": " + rule;
  }

  void needs() {
    const auto there = [&] { return calm_ || draw(4) > 0; };
    needs_ = {stores_work_ && there(), {there(), there()}, there(), {}};
    if (calm_ || draw(4) > 0)
      needs_.is_first_voter = true;
    core_.set_needs(needs_, now_);
  }
  /// The log writer ends with the stores.
  void set_stores(bool work) {
    stores_work_ = work;
    if (work)
      core_.stores_recovered(now_);
    else
      core_.stores_stopped();
    needs();
  }
  void end(partition_id p) {
    if (std::exchange(places_[p.value].runs, false))
      core_.ended(p, "drawn", now_);
  }
  void call(partition_id p) {
    auto& at = places_[p.value];
    at.may_begin = at.may_begin || stores_work_;
    raft::message m;
    m.term = term_id{1};
    m.body = raft::heartbeat{};
    core_.called(p, {m}, now_);
  }
  void catch_up(partition_id p) {
    const auto& at = places_[p.value];
    if (!at.runs || at.stands_still)
      return;
    const bool before = core_.is_rebuilding(p);
    core_.caught_up(p, now_);
    rebuilt_ += before && !core_.is_rebuilding(p) ? 1 : 0;
  }

  void answer(partition_id p, bool well) {
    auto& at = places_[p.value];
    const auto asked = std::exchange(at.asked, {});
    if (!asked)
      return;
    const bool to_replica = asked->todo == what::ask_to_leave
                            || asked->todo == what::ask_to_rebuild;
    if (!well || (to_replica && !at.runs)) {
      core_.failed(*asked, {errc::unavailable, "drawn"}, now_);
      return;
    }
    take(*asked, at);
    if (asked->todo == what::load_log) {
      raft::stored_group found;
      found.last = log_index{draw(2)};
      core_.loaded(p, found, now_);
    } else if (asked->todo == what::ask_to_rebuild) {
      core_.on_rebuild_accepted(p, {term_id{1}, log_index{++index_}}, now_);
    } else {
      core_.done(*asked, now_);
    }
  }

  static void take(const replica_order& o, place& at) {
    switch (o.todo) {
    case what::hide_tables:
      at.is_read = false;
      break;
    case what::show_tables:
      at.is_read = true;
      break;
    case what::ask_to_leave:
    case what::ask_to_rebuild:
      at.stands_still = true;
      break;
    case what::forget_log:
      at.has_log = at.may_begin = false;
      break;
    case what::forget_tables:
      at.has_tables = false;
      break;
    case what::begin_log:
      at.has_log = at.has_tables = true;
      at.stands_still = false;
      break;
    default:
      break;
    }
  }

  void carry_out() {
    const auto out = core_.take_output();
    if (out.all_usable)
      require(!*out.all_usable || stores_work_, "usable without stores", {});
    for (const auto& o : out.orders)
      obey(o, places_[o.partition.value]);
  }

  void obey(const replica_order& o, place& at) {
    const auto p = o.partition;
    switch (o.todo) {
    case what::start_replica:
      require(!at.runs, "two replicas at once", p);
      require(stores_work_ && needs_.log_writer, "started without stores", p);
      require(at.has_log && !at.stands_still, "started on what goes", p);
      at.runs = at.was_used = true;
      ++started_;
      return;
    case what::end_replica:
      require(at.stands_still, "ended without its word", p);
      end(p);
      return;
    case what::answer_at_once:
      return;
    case what::offer_tables:
      require(at.runs && !at.stands_still, "offered without replica", p);
      at.is_read = true;
      return;
    case what::forget_log:
      require(!at.runs, "the log goes before the replica", p);
      break;
    case what::forget_tables:
      require(!at.runs && !(at.is_read && at.was_used),
              "tables go that are used", p);
      require(!at.has_log, "tables go before the log", p);
      break;
    case what::begin_log:
      require(at.may_begin, "came back by itself", p);
      require(!at.has_tables, "a log begins under old tables", p);
      break;
    default:
      break;
    }
    require(!at.asked, "two orders at once", p);
    at.asked = o;
  }

  void check_end(bool members_speak) {
    for (std::uint64_t n = 0; n <= partitions; ++n) {
      const partition_id p{n};
      const auto& at = places_[n];
      require(!at.asked, "something is still asked", p);
      require(!core_.is_rebuilding(p), "the rebuild does not end", p);
      require(at.runs || (!members_speak && !at.has_log && !at.has_tables),
              "neither runs nor is gone", p);
    }
    require(!core_.next_poll_time(), "still waits", {});
  }

  std::mt19937_64 chance_;
  replica_lifecycle core_;
  std::vector<place> places_;
  cluster::replica_needs needs_;
  steady_time now_{milliseconds{1'000'000}};
  bool stores_work_ = true;
  bool calm_ = false;
  std::uint64_t index_ = 0;
  std::size_t started_ = 0;
  std::size_t rebuilt_ = 0;
  std::string fault_;
};

} // namespace

TEST_CASE(
    "replica life: whatever happens, the rules hold and every wait ends") {
  const auto first = test::number_from("MUSTER_REPLICAS_SEED", 1);
  const auto count = test::number_from("MUSTER_REPLICAS_SEEDS", 2'000);
  std::size_t started = 0;
  std::size_t rebuilt = 0;
  for (auto seed = first; seed < first + count; ++seed) {
    shaken_node node(seed);
    for (int n = 0; n < 400 && node.fault().empty(); ++n)
      node.trouble();
    node.calm(seed % 2 == 0);
    REQUIRE_MESSAGE(node.fault().empty(), "seed ", seed, ": ", node.fault(),
                    "; again: MUSTER_REPLICAS_SEED=", seed,
                    " MUSTER_REPLICAS_SEEDS=1 core_test");
    started += node.started();
    rebuilt += node.rebuilt();
  }
  CHECK(started > count);
  CHECK(rebuilt > 0);
}
