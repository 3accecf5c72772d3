#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <random>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/rollout/controller.hpp"
#include "actors/core/rollout/progress.hpp"
#include "actors/core/rollout/selection.hpp"

/// Simulated clients, and a leader that directs one rollout to them.
namespace muster::rollout::simulation {

using wire::Step;
inline constexpr milliseconds interval{5'000};

struct process {
  std::string key;
  std::uint64_t instance = 0; ///< 0: it registers none
  std::uint64_t connection = 0;
  std::string zone = {};
  bool is_alive = true;
  bool is_healthy = true;
  bool fetches = true;
  bool listens = true;
  bool has_confirmed = false;
  std::uint32_t downloads = 0;
  std::uint64_t program = 1;
  int samples_with_candidate = 0;
  bool has_reported_candidate = false;
};

inline wire::Plan plan_of(std::string_view stages) {
  wire::Plan out;
  REQUIRE(parse_stages(stages, out));
  return out;
}

struct fleet {
  fleet(std::size_t count, std::string_view stages, std::uint64_t own_seed = 1)
      : plan(plan_of(stages)), seed(own_seed), random(own_seed) {
    while (processes.size() < count)
      processes.push_back(fresh());
  }

  process fresh() {
    const auto number = ++last_number;
    return {"10." + std::to_string(number >> 16U) + '.'
                + std::to_string(number >> 8U & 255U) + '.'
                + std::to_string(number & 255U),
            number, number};
  }

  std::size_t count(const std::function<bool(const process&)>& holds) const {
    return static_cast<std::size_t>(std::ranges::count_if(processes, holds));
  }
  std::size_t reached() const {
    return count([](const process& one) { return one.has_reported_candidate; });
  }

  observation observe() const {
    observation out;
    out.is_settled = is_settled;
    out.is_complete = is_complete;
    out.checks = checks;
    const bool counts = is_counting(progress);
    for (const auto& one : processes) {
      if (counts ? one.is_alive : one.has_reported_candidate) {
        auto& reader = *out.readers.add_readers();
        reader.set_key(one.key);
        reader.set_zone(one.zone);
        reader.set_process(one.connection);
        reader.set_confirmations(one.listens ? 1 : 0);
        reader.set_program(one.program);
        reader.set_downloads(one.downloads);
        reader.set_has_confirmed(one.has_confirmed);
      }
      if (one.is_alive && one.instance != 0)
        out.instances.push_back({one.instance, one.connection, one.is_healthy,
                                 counts ? "public/G/shop" : "",
                                 counts ? one.key : ""});
    }
    return out;
  }

  void take(const Step& step) {
    REQUIRE(take_step(plan, step, progress));
    if (step.kind() == Step::ENTER_STAGE)
      roster = step.roster();
    if (progress.roster() == 0)
      roster.Clear();
    if (step.kind() != Step::REPORT)
      last = step;
  }

  void serve() {
    const auto text = selection_text(plan, progress.stage(), seed, progress);
    const auto chosen = selection::parse(text);
    for (auto& one : processes) {
      const bool is_selected = chosen.selects(one.key, one.zone);
      if (one.has_reported_candidate && !is_selected)
        FAIL("the selection has shrunk");
      if (!is_selected || !one.is_alive || !one.fetches)
        continue;
      one.has_reported_candidate = true;
      ++one.samples_with_candidate;
      if (on_candidate)
        on_candidate(one);
    }
  }

  bool has_stopped() const {
    return last.kind() != Step::REPORT && last.kind() != Step::CALL_ROLL
           && last.kind() != Step::ENTER_STAGE && last.kind() != Step::RESUME;
  }

  void sample() {
    now += interval;
    if (before_sample)
      before_sample();
    auto step = leader.decide({plan, seed, progress, roster}, observe(), now);
    step.set_if_revision(progress.revision());
    take(step);
    if (!has_stopped())
      serve();
  }

  /// Runs until the rollout ends or pauses, or that stage has begun.
  Step::Kind run(std::uint32_t until_stage = UINT32_MAX) {
    for (int left = 10'000; !has_stopped() && progress.stage() < until_stage;) {
      if (--left == 0)
        FAIL("the rollout neither ends nor pauses");
      sample();
    }
    return last.kind();
  }

  void resume() {
    Step step;
    step.set_kind(Step::RESUME);
    take(step);
  }

  wire::Plan plan;
  std::uint64_t seed;
  std::mt19937_64 random;
  std::uint64_t last_number = 0;
  std::vector<process> processes;
  bool is_settled = true;
  bool is_complete = true;
  std::vector<check_result> checks;
  std::function<void(process&)> on_candidate;
  std::function<void()> before_sample;

  controller leader{interval};
  steady_time now{};
  wire::Progress progress = initial_progress();
  wire::Roster roster;
  Step last;
};

} // namespace muster::rollout::simulation
