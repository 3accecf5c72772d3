#include "actors/node/debug/recorder.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include <poll.h>
#include <unistd.h>

#include <doctest/doctest.h>

#include "actors/node/debug/threads.hpp"
#include "actors/node/settings/log_ring.hpp"
#include "protocols/base/formats/zip.hpp"
#include "tests/harness/support/poll.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

std::future<result<std::string>> start(debug::recorder& recorder,
                                       std::chrono::seconds duration) {
  const auto promise = std::make_shared<std::promise<result<std::string>>>();
  recorder.start(duration, [promise](result<std::string> archive) {
    promise->set_value(std::move(archive));
  });
  return promise->get_future();
}

std::map<std::string, std::string>
files_in(const result<std::string>& archive) {
  REQUIRE(archive.has_value());
  const auto entries = common::read_zip(*archive);
  REQUIRE(entries.has_value());
  std::map<std::string, std::string> files;
  for (const auto& each : *entries)
    files[each.name] = each.content;
  return files;
}

} // namespace

TEST_CASE("a recording ends although reading the metrics hangs") {
  std::promise<void> disk_responds;
  std::atomic<int> reads{0};
  debug::recorder recorder([&reads, disk = disk_responds.get_future().share()] {
    ++reads;
    disk.wait();
    return std::string("up 1\n");
  });
  for (int round = 0; round < 2; ++round) {
    auto files = files_in(start(recorder, 0s).get());
    CHECK(files["problems.txt"].contains("metrics are missing"));
    CHECK(files["threads.txt"].contains("thread "));
  }
  CHECK(reads == 1);
  disk_responds.set_value();
}

TEST_CASE("one recording runs at a time, and a stop ends it") {
  debug::recorder recorder([] { return std::string("up 1\n"); });
  auto running = start(recorder, 1h);
  CHECK(start(recorder, 1s).get().error().code == errc::failed_precondition);
  recorder.stop();
  CHECK(files_in(running.get())["problems.txt"].contains("was stopped"));
  CHECK(start(recorder, 1s).get().error().code == errc::unavailable);
}

TEST_CASE("a thread that waits in poll is scanned and not interrupted"
          * doctest::skip(test::is_emulated())) {
  std::array<int, 2> pipe_ends{};
  REQUIRE(::pipe(pipe_ends.data()) == 0);
  std::atomic<pid_t> thread_id{0};
  auto polling = std::async(std::launch::async, [&] {
    pollfd readable{pipe_ends[0], POLLIN, 0};
    thread_id = ::gettid();
    return ::poll(&readable, 1, -1);
  });
  CHECK(test::poll_until(
      [&] {
        return std::ranges::any_of(
            debug::list_threads(), [&](const auto& each) {
              return each.id == thread_id && each.state.starts_with('S');
            });
      },
      60s));
  const auto stacks = debug::collect_stacks(debug::code_map());
  CHECK(std::ranges::any_of(stacks, [&](const auto& each) {
    return each.thread.id == thread_id && each.is_scanned
           && each.frames.size() > 1;
  }));
  ::close(pipe_ends[1]);
  CHECK(polling.get() == 1);
  ::close(pipe_ends[0]);
}

#ifdef __x86_64__
// Spins for a moment, while its unwind table locates the caller at address 0.
extern "C" void spin_with_wrong_unwind_table();
asm(R"(.pushsection .text
spin_with_wrong_unwind_table:
  .cfi_startproc
  xor %eax, %eax
  mov $1000000, %ecx
  .cfi_def_cfa %rax, 8
1:
  dec %ecx
  jnz 1b
  ret
  .cfi_endproc
.popsection)");

TEST_CASE("sampling survives a wrong unwind table") {
  const auto spinning =
      reinterpret_cast<std::uintptr_t>(&spin_with_wrong_unwind_table);
  const debug::cpu_timer timer(::gettid());
  REQUIRE(timer.is_running());
  CHECK(test::poll_until(
      [spinning] {
        for (int round = 0; round < 20; ++round)
          spin_with_wrong_unwind_table();
        return std::ranges::any_of(
            debug::take_samples(), [&](const auto& each) {
              return each.frames.size() == 1 && each.frames[0] - spinning < 16;
            });
      },
      60s));
}
#endif

TEST_CASE("the log ring is limited, and debug lines displace no warning") {
  using logging::log_ring;
  log_ring ring;
  ring.add("first warning\n", false);
  const auto detail = std::string(1'023, 'd') + '\n';
  for (int count = 0; count < 2'000; ++count)
    ring.add(detail, true);
  ring.add("cut at ://ann:" + std::string(5'000, 'p') + "@host\n", false);
  const auto lines = ring.lines();
  CHECK(lines.size() == 2 + log_ring::bytes_max_per_kind / detail.size());
  CHECK(lines.front() == "first warning\n");
  CHECK(lines.back() == "cut at ...\n");
}
