#include "actors/node/settings/queued_sink.hpp"

#include <future>
#include <mutex>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <spdlog/sinks/base_sink.h>

namespace {

using muster::logging::queued_sink;

class hung_destination final : public spdlog::sinks::base_sink<std::mutex> {
public:
  std::promise<void> recovery;
  std::vector<std::string> lines;

private:
  void sink_it_(const spdlog::details::log_msg& line) override {
    recovered_.wait();
    lines.emplace_back(line.payload.data(), line.payload.size());
  }
  void flush_() override {}

  std::future<void> recovered_ = recovery.get_future();
};

} // namespace

TEST_CASE("a hung log destination blocks nobody, and is told what it missed") {
  const auto destination = std::make_shared<hung_destination>();
  queued_sink sink(destination);
  const auto dropped_before = queued_sink::dropped_lines();
  constexpr std::size_t mebibyte = std::size_t{1} << 20U;
  for (const char letter : std::string("abcdefghij")) {
    sink.log({"", spdlog::level::info, std::string(mebibyte, letter)});
    sink.flush();
  }
  CHECK(queued_sink::dropped_lines() - dropped_before == 2);

  destination->recovery.set_value();
  while (!sink.drain())
    continue;
  std::string first_letters;
  for (const auto& line : destination->lines)
    first_letters += line.front();
  REQUIRE(first_letters == "abcdefgh2");
  CHECK(destination->lines.back().starts_with("2 log lines were dropped"));
}
