#include "protocols/transport/grpc/stream_exchange.hpp"

#include <utility>

namespace muster::rpc {

namespace {

/// How long a message in flight may delay the end of its stream.
constexpr milliseconds stream_write_timeout{1'000};
/// How much is passed on before the client has consumed it.
constexpr std::size_t ahead_bytes = 64U << 10U;

} // namespace

stream_exchange::stream_exchange(std::shared_ptr<server_core> core,
                                 std::shared_ptr<outbox> home,
                                 http2::stream& to, coding of)
    : core_(std::move(core)), home_(std::move(home)), peer_(to.client()),
      certified_names_(to.certified_names()), to_(&to),
      reader_(of, core_->settings.message_bytes_max, core_->bytes,
              core_->shares, *peer_) {}

void stream_exchange::open(const stream_handler& make) {
  events_ = make(shared_from_this());
  // Send headers now, because some clients wait for them before using a stream.
  respond(*to_, std::exchange(metadata_.head, {}));
  to_->take_head();
}

// -- input -------------------------------------------------------------------

void stream_exchange::on_data(std::string_view bytes) {
  to_->release(bytes.size());
  while (!finished_ && !bytes.empty()) {
    auto found = reader_.next(bytes);
    if (!found)
      return close(std::move(found.error()));
    if (*found)
      events_->on_message(**found);
  }
  reader_.drop_message();
}

void stream_exchange::on_end() {
  if (!finished_ && !events_->on_half_close())
    close({errc::ok, {}});
}

void stream_exchange::on_expired() {
  if (finished_)
    return to_->reset(http2::reset_code::cancel);
  {
    const std::lock_guard lock(mutex_);
    if (!closing_ || status_.code == errc::ok) // that waits for the client
      begin_close({errc::deadline_exceeded, "deadline exceeded"});
  }
  finish();
}

void stream_exchange::on_close(http2::reset_code) {
  to_ = nullptr;
  finished_ = true;
  {
    const std::lock_guard lock(mutex_);
    begin_close({errc::cancelled, {}});
  }
  if (const auto events = std::exchange(events_, nullptr))
    events->on_end();
}

// -- output ------------------------------------------------------------------

stream_exchange::written stream_exchange::enqueue(message& message) {
  const auto now = clock::now();
  const auto& limits = core_->settings.streams;
  const std::lock_guard lock(mutex_);
  if (closing_)
    return written::refused;
  if (sending_ && now - began_ >= limits.stalled_after) {
    stalled_ = true;
    begin_close(
        {errc::unavailable, "the client stopped reading from the stream"});
    return written::given_up;
  }
  const auto bytes = message.size();
  // A message above the limit could otherwise never be sent.
  if (queue_.size() >= limits.queued_messages_max
      || (!queue_.empty() && queued_bytes_ + bytes > limits.queued_bytes_max))
    return written::refused;
  queue_.push_back(std::move(message));
  queued_bytes_ += bytes;
  if (sending_) // otherwise it leaves the queue at once
    unsent_.update(queue_, queued_bytes_);
  if (std::exchange(sending_, true))
    return written::queued;
  began_ = now;
  return written::begun;
}

void stream_exchange::add_trailer(std::string_view name,
                                  std::string_view value) {
  const std::lock_guard lock(mutex_);
  if (!closing_)
    metadata_.end.add(name, value);
}

bool stream_exchange::write(message message) {
  const auto how = enqueue(message);
  if (how == written::begun || how == written::given_up)
    home_->add(shared_from_this());
  return how == written::queued || how == written::begun;
}

std::chrono::milliseconds
stream_exchange::when_writable(std::function<void()> call) {
  on_writable_ = std::move(call);
  const auto limit = core_->settings.streams.stalled_after;
  const std::lock_guard lock(mutex_);
  if (closing_ || !sending_)
    return limit;
  return std::chrono::ceil<milliseconds>(began_ + limit - clock::now());
}

void stream_exchange::close(error status) {
  {
    const std::lock_guard lock(mutex_);
    if (closing_)
      return;
    begin_close(std::move(status));
  }
  home_->add(shared_from_this());
}

void stream_exchange::begin_close(error status) {
  closing_ = true;
  status_ = std::move(status);
  if (status_.code == errc::ok)
    return;
  queue_.clear();
  queued_bytes_ = 0;
  unsent_.update(queue_, queued_bytes_);
}

/// Returns the messages that can be sent now.
stream_exchange::due stream_exchange::take_due() {
  const std::lock_guard lock(mutex_);
  due out{.ready = {}, .closing = closing_};
  for (std::size_t bytes = 0; !queue_.empty() && bytes < ahead_bytes;) {
    const auto size = queue_.front().size();
    bytes += size;
    queued_bytes_ -= size;
    out.ready.splice(out.ready.end(), queue_, queue_.begin());
  }
  const auto& limits = core_->settings.streams;
  out.has_room = queue_.size() <= limits.queued_messages_max / 2
                 && queued_bytes_ <= limits.queued_bytes_max / 2;
  sending_ = !out.ready.empty();
  began_ = clock::now();
  unsent_.update(queue_, queued_bytes_);
  return out;
}

void stream_exchange::flush_pending() {
  if (!to_ || finished_)
    return;
  auto [ready, closing, has_room] = take_due();
  if (ready.empty()) {
    if (closing)
      finish();
    return;
  }
  for (auto& one : ready)
    write_message(to_->body(), std::move(one));
  if (closing)
    to_->expire_after(core_->settings.streams.stalled_after);
  to_->notify_when_sent();
  to_->send();
  if (has_room && on_writable_)
    std::exchange(on_writable_, nullptr)();
}

void stream_exchange::finish() {
  finished_ = true;
  if (stalled_) {
    to_->reset(http2::reset_code::cancel);
    return;
  }
  finish_with(*to_, status_, metadata_.end);
  to_->expire_after(status_.code == errc::ok
                        ? core_->settings.streams.stalled_after
                        : stream_write_timeout);
}

} // namespace muster::rpc
