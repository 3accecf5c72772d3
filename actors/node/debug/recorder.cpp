#include "actors/node/debug/recorder.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstddef>
#include <exception>
#include <map>
#include <stop_token>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "actors/node/debug/cpu_profile.hpp"
#include "actors/node/debug/settings_report.hpp"
#include "actors/node/debug/threads.hpp"
#include "actors/node/settings/logging.hpp"
#include "actors/node/version/version.hpp"
#include "protocols/base/formats/zip.hpp"

namespace muster::debug {

namespace {

using std::chrono::seconds;
using std::chrono::steady_clock;

constexpr std::size_t text_file_bytes_max = 4U << 20U;
constexpr int metrics_intervals_max = 5;
constexpr std::chrono::milliseconds sample_poll_interval{50};
constexpr seconds name_lookup_time{2};
/// How long a step may exceed its time before it counts as hung.
constexpr seconds step_timeout{1};

template <class Value>
bool is_running(const std::future<Value>& step,
                steady_clock::duration wait = {}) {
  return step.valid() && step.wait_for(wait) != std::future_status::ready;
}

} // namespace

/// One recording. It never logs, because the log may be on a disk that hangs.
class recorder::recording {
public:
  recording(recorder& owner, seconds duration, std::stop_token stop)
      : owner_(owner), duration_(duration), stop_(std::move(stop)) {}

  result<std::string> run() {
    sample();
    const auto stacks = collect_stacks(code_);
    const auto names = name_functions(stacks);
    add_text("threads.txt", stacks_text(stacks, code_, names));
    add_text("cpu.txt",
             profile_.as_folded_stacks(code_, names, text_file_bytes_max));
    files_.push_back({"cpu.prof", profile_.as_pprof(code_)});
    add_text("program.txt",
             fmt::format("{}\nlog level: {}\n\n{}", version_text(),
                         logging::level(), code_.text()));
    add_text("settings.txt", settings_report());
    add_text("log.txt", logging::recent_lines());
    if (!problems_.empty())
      files_.push_back({"problems.txt", problems_});
    return common::write_zip(files_);
  }

private:
  void add_problem(const std::string& text) {
    if (!problems_.contains(text))
      problems_.append(text).append("\n");
  }

  void add_text(std::string name, std::string text) {
    if (text.size() > text_file_bytes_max) {
      text.resize(text.rfind('\n', text_file_bytes_max - 1) + 1);
      add_problem(name + " was cut off at 4 MiB");
    }
    files_.push_back({std::move(name), std::move(text)});
  }

  /// Samples the CPU and the metrics for the whole duration.
  void sample() {
    const auto began = steady_clock::now();
    const auto metrics_interval =
        (duration_ + seconds(metrics_intervals_max - 1))
        / metrics_intervals_max;
    std::map<pid_t, cpu_timer> timers;
    std::mutex mutex;
    std::condition_variable_any sleeper;
    std::unique_lock lock(mutex);
    seconds next_metrics{0};
    for (seconds next_listing{0}; !stop_.stop_requested();) {
      const auto elapsed =
          std::chrono::floor<seconds>(steady_clock::now() - began);
      receive_metrics({});
      if (elapsed >= std::min(next_metrics, duration_)) {
        request_metrics(elapsed);
        next_metrics = elapsed + metrics_interval;
      }
      if (elapsed >= duration_)
        break;
      if (elapsed >= next_listing) {
        renew_timers(timers);
        next_listing = elapsed + seconds(1);
      }
      sleeper.wait_for(lock, stop_, sample_poll_interval, [] { return false; });
      for (auto& each : take_samples())
        profile_.add(std::move(each), code_);
    }
    if (stop_.stop_requested())
      add_problem("the node was stopped during the recording");
    receive_metrics(step_timeout);
    if (is_running(owner_.metrics_step_))
      add_problem("metrics are missing, because reading them hangs");
  }

  /// Follows the threads that start and end during the recording.
  void renew_timers(std::map<pid_t, cpu_timer>& timers) {
    std::map<pid_t, cpu_timer> renewed;
    for (const auto& thread : list_threads())
      if (timers.contains(thread.id))
        renewed.insert(timers.extract(thread.id));
      else if (!thread.blocks_sampling)
        renewed.try_emplace(thread.id, thread.id);
    timers = std::move(renewed);
    if (std::ranges::none_of(
            timers, [](const auto& each) { return each.second.is_running(); }))
      add_problem(
          "the CPU profile is missing, because no timer can be created");
  }

  void request_metrics(seconds elapsed) {
    if (is_running(owner_.metrics_step_))
      return;
    owner_.metrics_step_ = std::async(std::launch::async, owner_.read_metrics_);
    metrics_file_ = fmt::format("metrics-{:02}s.txt", elapsed.count());
  }

  void receive_metrics(steady_clock::duration wait) {
    if (!metrics_file_.empty() && !is_running(owner_.metrics_step_, wait))
      add_text(std::exchange(metrics_file_, {}), owner_.metrics_step_.get());
  }

  function_names name_functions(const std::vector<thread_stack>& stacks) {
    auto& step = owner_.names_step_;
    if (!is_running(step)) {
      // A busy machine does not finish the list, so the main thread is first.
      std::vector<std::uintptr_t> addresses;
      for (const auto& stack : stacks)
        addresses.append_range(stack.frames);
      addresses.append_range(profile_.addresses());
      std::erase_if(addresses,
                    [this](auto each) { return code_.find(each) == nullptr; });
      step = std::async(std::launch::async, [wanted = std::move(addresses)] {
        return look_up_names(wanted, steady_clock::now() + name_lookup_time);
      });
      if (!is_running(step, name_lookup_time + step_timeout))
        return step.get();
    }
    add_problem(
        "function names are missing, because reading the program hangs");
    return {};
  }

  recorder& owner_;
  const seconds duration_;
  const std::stop_token stop_;
  const code_map code_;
  cpu_profile profile_;
  /// The name for the sample that is being read; empty if there is none.
  std::string metrics_file_;
  std::string problems_;
  std::vector<common::zip_entry> files_;
};

void recorder::start(seconds duration, const receiver& done) {
  const std::lock_guard lock(mutex_);
  if (is_stopped_)
    return done(fail(errc::unavailable, "this node is stopping"));
  if (is_recording_.exchange(true))
    return done(fail(errc::failed_precondition,
                     "another debug recording is running on this node; retry "
                     "when it has ended, within about a minute"));
  const auto finish = [this, done](result<std::string> archive) {
    is_recording_ = false;
    done(std::move(archive));
  };
  const auto failure = [](const std::exception& cause) {
    return fail(errc::internal,
                fmt::format("the recording failed: {}", cause.what()));
  };
  try {
    // This joins the previous thread, which has only to return.
    thread_ = std::jthread([=, this](const std::stop_token& stop) {
      try {
        finish(recording(*this, duration, stop).run());
      } catch (const std::exception& cause) {
        finish(failure(cause));
      }
    });
  } catch (const std::system_error& cause) {
    finish(failure(cause));
  }
}

void recorder::stop() {
  std::jthread running; // stopped and joined after the lock is released
  const std::lock_guard lock(mutex_);
  is_stopped_ = true;
  running = std::move(thread_);
}

} // namespace muster::debug
