#include "protocols/outbound/otlp/exporter.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include <spdlog/spdlog.h>

#include "muster/otlp.pb.h"

namespace muster::otlp {

namespace {

constexpr milliseconds pause_max{5'000};
constexpr milliseconds complain_every{60'000};
constexpr std::size_t reason_bytes_max = 300;

steady_time now() {
  return system_clock().steady();
}

/// Jitter keeps nodes that failed together from retrying together.
milliseconds jittered(milliseconds pause) {
  std::random_device source;
  return milliseconds(
      std::uniform_int_distribution(pause.count() / 2, pause.count())(source));
}

} // namespace

exporter::exporter(std::unique_ptr<transport> by, const batching& rules,
                   texts resource)
    : by_(std::move(by)), rules_(rules), resource_(std::move(resource)),
      queue_(rules.queue_max, rules.batch_max) {
  queue_.reserve(); // so that `take` allocates nothing
  thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

exporter::~exporter() {
  queue_.interrupt();
  end_.wait_for(rules_.stop_timeout);
}

void exporter::take(std::unique_ptr<trace::span_record> finished) noexcept {
  if (queue_.push(std::move(finished)) == common::push_result::full)
    ++counts_.queue_full;
}

void exporter::run(const std::stop_token& stop) {
  for (auto spans = next(); !spans.empty() && !stop.stop_requested();
       spans = next()) {
    try {
      account(deliver(encode(resource_, spans), stop), spans.size());
    } catch (const std::exception& e) { // no memory, or no file descriptor
      account({delivery::verdict::try_again, e.what()}, spans.size());
    }
  }
  ended_.set_value();
}

batch exporter::next() {
  for (;;) {
    const bool is_running = queue_.wait_for_batch(rules_.delay);
    auto out = queue_.take(rules_.batch_max);
    if (!out.empty() || !is_running)
      return out;
  }
}

delivery exporter::deliver(const std::string& request,
                           const std::stop_token& stop) {
  const auto until = now() + rules_.batch_timeout;
  for (auto pause = rules_.first_pause;;
       pause = std::min(2 * pause, pause_max)) {
    auto done =
        by_->send(request, std::min(rules_.try_timeout, until - now()), stop);
    if (done.outcome != delivery::verdict::try_again)
      return done;
    log_export_failure(done.text);
    // Wait even if this batch is then dropped, because the next one must too.
    const auto wait =
        std::min(std::max(done.wait, jittered(pause)), rules_.batch_timeout);
    if (!queue_.pause(wait) || now() >= until)
      return done;
  }
}

void exporter::account(const delivery& done, std::uint64_t spans) {
  if (done.outcome != delivery::verdict::taken) {
    log_export_failure(done.text);
    (done.outcome == delivery::verdict::refused ? counts_.rejected
                                                : counts_.undelivered) += spans;
    return;
  }
  pb::otlp::ExportResponse answer;
  if (!answer.ParseFromString(done.text))
    answer.Clear();
  const auto& partly = answer.partial_success();
  const auto rejected =
      std::min(static_cast<std::uint64_t>(partly.rejected_spans()), spans);
  if (rejected != 0)
    log_export_failure(partly.error_message());
  counts_.rejected += rejected;
  counts_.exported += spans - rejected;
}

void exporter::log_export_failure(const std::string& reason) {
  if (quiet_until_ != steady_time{} && now() < quiet_until_)
    return;
  quiet_until_ = now() + complain_every;
  spdlog::warn("cannot export traces to the collector: {}",
               reason.substr(0, reason_bytes_max));
}

} // namespace muster::otlp
