#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <random>
#include <string>
#include <tuple>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/rollout/controller.hpp"
#include "actors/core/rollout/progress.hpp"
#include "actors/core/rollout/selection.hpp"

/// Simulated processes, the members' records of them, and a leader that directs
/// one rollout. Time passes in seconds.
namespace muster::rollout::simulation {

using wire::Step;
inline constexpr int sample_seconds = 5;
inline constexpr milliseconds interval{sample_seconds * 1'000};
inline constexpr int no_service = -1;
inline constexpr int not_yet = -1;

enum class transport : std::uint8_t { grpc, long_poll, polling };

struct process {
  std::string key = {};
  int service = 0; ///< which program it is
  bool registers = true;
  bool reads = true;
  transport via = transport::grpc;
  std::string app = {};
  std::string zone = {};
  std::string instance_address = {};
  bool fetches = true;
  bool confirms = true; ///< its requests say what it has

  std::uint64_t id = 0;
  int ready_at = 0; ///< it registers and listens from then on
  int changed_at = not_yet;
  int ended_at = not_yet;
  bool started_with_change = false;
  bool has_deregistered = false;
  bool is_healthy = true;
  bool has_crashed = false;
  bool is_known = false; ///< the members have a record of it
  std::uint32_t roll_call = 0;

  bool is_alive() const { return ended_at == not_yet; }
  bool has_change() const { return changed_at != not_yet; }
};

inline wire::Plan plan_of(std::string_view stages) {
  wire::Plan out;
  REQUIRE(parse_stages(stages, out));
  return out;
}

class world {
public:
  explicit world(std::string_view stages, std::uint64_t own_seed = 1)
      : plan(plan_of(stages)), seed(own_seed), random(own_seed) {}

  /// One service, of which each process has its own address.
  world(std::size_t count, std::string_view stages, std::uint64_t own_seed = 1)
      : world(stages, own_seed) {
    add(count, {});
  }

  std::string new_address() {
    const auto number = ++last_address_;
    return "10." + std::to_string(number >> 16U) + '.'
           + std::to_string(number >> 8U & 255U) + '.'
           + std::to_string(number & 255U);
  }

  /// These are already running.
  void add(std::size_t count, const process& model) {
    for (; count > 0; --count) {
      auto& added = processes.emplace_back(model);
      added.id = ++last_id_;
      if (added.key.empty())
        added.key = new_address();
    }
  }

  /// Starts a process like `model`, which downloads the config at once.
  process& start(const process& model, const std::string& key,
                 int start_seconds = 1) {
    auto& started = processes.emplace_back(process{
        key, model.service, model.registers, model.reads, model.via, model.app,
        model.zone, model.instance_address.empty() ? "" : new_address()});
    started.id = ++last_id_;
    started.confirms = model.confirms;
    started.ready_at = now + start_seconds;
    if (started.reads)
      download(started);
    started.started_with_change = started.has_change();
    return started;
  }

  void deregister(process& leaving) {
    leaving.has_deregistered = true;
    if (leaving.registers && leaving.via == transport::grpc)
      farewells_.push_back(naming_stream(leaving));
  }

  void kill(process& leaving) {
    if (!leaving.is_alive())
      return;
    leaving.ended_at = now;
    // A long poll ends with the notification of the change.
    const bool is_held = leaving.via == transport::long_poll
                         && now >= leaving.ready_at
                         && leaving.changed_at != now;
    if (leaving.is_known && (leaving.via == transport::grpc || is_held))
      row_of(leaving).set_breaks(row_of(leaving).breaks() + 1);
  }

  void stop(process& leaving) {
    deregister(leaving);
    kill(leaving);
  }

  void crash(process& failing, bool runs_hooks = false) {
    failing.has_crashed = true;
    runs_hooks ? stop(failing) : kill(failing);
  }

  /// The clients of a failed member connect to the others.
  void lose_member() {
    unsettled_until_ = now + controller::settling * sample_seconds;
    leader = controller(interval);
    rows_.clear();
    for (auto& each : processes) {
      each.is_known = false;
      each.roll_call = 0;
      each.id = ++last_id_;
    }
  }

  void after(int seconds, std::function<void()> action) {
    agenda_.emplace(now + seconds, std::move(action));
  }

  std::size_t count(const std::function<bool(const process&)>& holds) const {
    return static_cast<std::size_t>(std::ranges::count_if(processes, holds));
  }
  std::size_t reached() const { return count(&process::has_change); }
  process& canary() {
    return *std::ranges::find_if(processes, &process::has_change);
  }

  bool has_stopped() const {
    return last.kind() != Step::REPORT && last.kind() != Step::CALL_ROLL
           && last.kind() != Step::ENTER_STAGE && last.kind() != Step::RESUME
           && last.kind() != Step::PROMOTE;
  }

  void sample() {
    for (int left = sample_seconds; left > 0; --left)
      tick();
    auto step =
        leader.decide({plan, seed, progress, roster, config_name}, observe(),
                      steady_time{std::chrono::seconds{now}});
    step.set_if_revision(progress.revision());
    take(step);
  }

  /// Runs until the rollout ends or pauses, or that stage has begun.
  Step::Kind run(std::uint32_t until_stage = UINT32_MAX) {
    for (int left = 10'000; !has_stopped() && progress.stage() < until_stage;) {
      if (--left == 0)
        FAIL("the rollout neither ends nor pauses; seed " << seed);
      sample();
    }
    if (!has_stopped())
      tick();
    return last.kind();
  }

  void run_for(int seconds) {
    for (const int end = now + seconds; now < end && !has_stopped();)
      sample();
  }

  void steer(Step::Kind kind) {
    Step step;
    step.set_kind(kind);
    take(step);
  }

  wire::Plan plan;
  std::uint64_t seed;
  std::mt19937_64 random;
  std::string config_name = "shared.yaml";
  std::list<process> processes;
  bool is_complete = true;
  bool is_upgraded = true;
  std::vector<check_result> checks;
  /// Runs every second for each process that has the change.
  std::function<void(process&)> with_change;
  std::function<void()> each_second;

  int now = 1;
  controller leader{interval};
  wire::Progress progress = initial_progress();
  wire::Roster roster;
  Step last;

private:
  using row = wire::Readers::Reader;
  struct stored_row {
    row reader;
    std::uint32_t roll_call = 0;
  };

  static std::uint64_t naming_stream(const process& owner) {
    return owner.id + (std::uint64_t{1} << 40U);
  }

  static auto row_key(const process& owner) {
    return std::tuple{owner.via == transport::grpc ? owner.id : 0, owner.via,
                      owner.key, owner.app};
  }

  row& row_of(process& owner) {
    auto& [reader, roll_call] = rows_[row_key(owner)];
    owner.is_known = true;
    reader.set_key(owner.key);
    reader.set_zone(owner.zone);
    reader.set_program(static_cast<std::uint64_t>(owner.via));
    reader.set_app(owner.app);
    if (owner.is_alive()
        && std::exchange(roll_call, progress.roll_call())
               != progress.roll_call())
      reader.set_confirmations(0);
    return reader;
  }

  bool selects(const process& client) const {
    return selection::parse(selection_).selects(client.key, client.zone);
  }

  void download(process& client) {
    if (progress.roll_call() == 0)
      return;
    auto& reader = row_of(client);
    reader.set_reads(reader.reads() + 1);
    reader.set_all_downloads(reader.all_downloads() + 1);
    if (!selects(client))
      return;
    reader.set_downloads(reader.downloads() + 1);
    if (!client.has_change())
      client.changed_at = now;
  }

  void confirm(process& client) {
    auto& reader = row_of(client);
    reader.set_reads(reader.reads() + 1);
    client.roll_call = progress.roll_call();
    if (!client.confirms)
      return;
    reader.set_confirmations(reader.confirmations() + 1);
    reader.set_has_confirmed(reader.has_confirmed() || client.has_change());
  }

  void serve(process& client) {
    const bool is_ready = now >= client.ready_at;
    const bool is_due =
        is_ready && (is_selection_new_ || now == client.ready_at);
    if (is_due && client.has_change() && !selects(client))
      FAIL("the selection has shrunk");
    const bool gets_change =
        is_due && client.fetches && !client.has_change() && selects(client);
    if (gets_change || (client.via == transport::polling && client.fetches))
      download(client);
    if (client.has_change() && with_change)
      with_change(client);
    if (client.is_alive() && is_ready && client.via != transport::polling
        && (gets_change || client.roll_call != progress.roll_call()))
      confirm(client);
  }

  void tick() {
    ++now;
    while (!agenda_.empty() && agenda_.begin()->first <= now)
      agenda_.extract(agenda_.begin()).mapped()();
    if (each_second)
      each_second();
    for (auto& each : processes)
      if (each.is_alive() && each.reads && progress.roll_call() != 0)
        serve(each);
    is_selection_new_ = false;
  }

  /// An instance with heartbeats turns unhealthy after 15 s, and goes after 30.
  void add_instance(const process& owner, observation& out) const {
    const bool has_stream = owner.via == transport::grpc;
    const int silence = owner.is_alive() ? 0 : now - owner.ended_at;
    if (!owner.registers || owner.has_deregistered
        || (owner.is_alive() ? now : owner.ended_at) < owner.ready_at
        || (!owner.is_alive() && (has_stream || silence >= 30)))
      return;
    const auto service = static_cast<std::uint32_t>(owner.service);
    while (out.services.size() <= service)
      out.services.push_back("public/G/s"
                             + std::to_string(out.services.size()));
    out.instances.push_back(
        {owner.id, has_stream ? naming_stream(owner) : 1,
         owner.is_healthy && silence < 15, service,
         owner.instance_address.empty() ? owner.key : owner.instance_address});
    if (!has_stream)
      return;
    auto& stream = *out.readers.add_connections();
    stream.set_id(naming_stream(owner));
    stream.set_key(owner.key);
    stream.set_app(owner.app);
  }

  observation observe() {
    observation out{.is_settled = now > unsettled_until_,
                    .is_complete = is_complete,
                    .is_upgraded = is_upgraded,
                    .checks = checks};
    for (auto& [key, stored] : rows_)
      stored.reader.set_listeners(0);
    for (const auto& each : processes) {
      add_instance(each, out);
      if (each.is_alive() && each.is_known && now >= each.ready_at
          && each.via != transport::polling) {
        auto& reader = rows_[row_key(each)].reader;
        reader.set_listeners(reader.listeners() + 1);
      }
    }
    for (const auto& [key, stored] : rows_) {
      auto& reader = *out.readers.add_readers() = stored.reader;
      reader.set_has_missed_roll_call(stored.roll_call != progress.roll_call());
    }
    out.readers.mutable_farewells()->Add(farewells_.begin(), farewells_.end());
    return out;
  }

  void take(const Step& step) {
    REQUIRE(take_step(plan, step, progress));
    if (step.kind() == Step::ENTER_STAGE)
      roster = step.roster();
    if (step.kind() == Step::REPORT)
      return;
    last = step;
    selection_ = selection_text(plan, progress.stage(), seed, progress);
    is_selection_new_ = true;
  }

  std::uint64_t last_address_ = 0;
  std::uint64_t last_id_ = 0;
  int unsettled_until_ = 0;
  std::string selection_;
  bool is_selection_new_ = false;
  std::map<std::tuple<std::uint64_t, transport, std::string, std::string>,
           stored_row>
      rows_;
  std::vector<std::uint64_t> farewells_;
  std::multimap<int, std::function<void()>> agenda_;
};

} // namespace muster::rollout::simulation
