#include "protocols/transport/http2/byte_queue.hpp"

#include <algorithm>

#include "protocols/base/limits/send_budget.hpp"

namespace muster::http2 {

namespace {

/// Consumed bytes and pieces are discarded once there are this many and they
/// outnumber the remaining ones, so each is moved about once.
constexpr std::size_t gone_bytes = 16 << 10;
constexpr std::size_t gone_pieces = 64;

iovec to_iovec(std::string_view bytes) {
  return {const_cast<char*>(bytes.data()), bytes.size()};
}

} // namespace

void byte_queue::add(const shared_text& whole, std::string_view part) {
  if (part.size() < long_size) {
    add(part);
    return;
  }
  long_.push_back({text_.size(), whole, part});
  long_bytes_ += part.size();
  whole_bytes_ += whole->size();
}

void byte_queue::describe(common::unsent_memory& into) const {
  into.add(text_.size());
  for (auto i = long_at_; i < long_.size(); ++i)
    into.add_shared(*long_[i].whole);
}

void byte_queue::pop_long() noexcept {
  auto& whole = long_[long_at_++].whole;
  whole_bytes_ -= whole->size();
  whole.reset();
}

std::size_t byte_queue::text_run() const noexcept {
  return (long_at_ < long_.size() ? long_[long_at_].at : text_.size())
         - text_at_;
}

void byte_queue::move_to(byte_queue& other, std::size_t bytes) {
  while (bytes > 0) {
    if (const auto run = std::min(text_run(), bytes); run > 0) {
      other.add(std::string_view(text_).substr(text_at_, run));
      text_at_ += run;
      bytes -= run;
      continue;
    }
    auto& next = long_[long_at_];
    const auto size = std::min(next.part.size(), bytes);
    other.add(next.whole, next.part.substr(0, size));
    next.part.remove_prefix(size);
    long_bytes_ -= size;
    bytes -= size;
    if (next.part.empty())
      pop_long();
  }
  discard_consumed();
}

std::size_t byte_queue::peek(std::span<iovec> into) const {
  std::size_t count = 0;
  auto text_at = text_at_;
  const auto put = [&](std::string_view bytes) {
    if (!bytes.empty() && count < into.size())
      into[count++] = to_iovec(bytes);
  };
  const std::string_view text = text_;
  for (auto i = long_at_; i < long_.size() && count < into.size(); ++i) {
    put(text.substr(text_at, long_[i].at - text_at));
    text_at = long_[i].at;
    put(long_[i].part);
  }
  put(text.substr(text_at));
  return count;
}

void byte_queue::drop(std::size_t bytes) {
  while (bytes > 0) {
    const auto run = std::min(text_run(), bytes);
    text_at_ += run;
    bytes -= run;
    if (bytes == 0)
      break;
    auto& next = long_[long_at_];
    const auto size = std::min(next.part.size(), bytes);
    next.part.remove_prefix(size);
    long_bytes_ -= size;
    bytes -= size;
    if (next.part.empty())
      pop_long();
  }
  discard_consumed();
}

void byte_queue::discard_consumed() {
  if (empty()) {
    clear();
    return;
  }
  if (text_at_ > gone_bytes && text_at_ > text_.size() / 2) {
    text_.erase(0, text_at_);
    for (auto i = long_at_; i < long_.size(); ++i)
      long_[i].at -= text_at_;
    text_at_ = 0;
  }
  if (long_at_ > gone_pieces && long_at_ > long_.size() / 2) {
    long_.erase(long_.begin(),
                long_.begin() + static_cast<std::ptrdiff_t>(long_at_));
    long_at_ = 0;
  }
}

void byte_queue::clear() {
  if (text_.capacity() > kept_)
    text_ = {};
  text_.clear();
  text_at_ = 0;
  long_.clear();
  long_at_ = 0;
  long_bytes_ = 0;
  whole_bytes_ = 0;
}

} // namespace muster::http2
