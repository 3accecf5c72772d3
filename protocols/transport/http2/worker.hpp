#pragma once

#include <array>
#include <functional>
#include <list>
#include <memory>
#include <utility>

#include "protocols/transport/http2/byte_queue.hpp"
#include "protocols/transport/http2/settings.hpp"
#include "protocols/transport/http2/stream.hpp"

namespace muster::http2 {

class session;

/// Called when a request's headers have arrived. Returns its handler, or null
/// if the stream already has a response or was reset.
using begin_exchange = std::function<std::shared_ptr<exchange>(stream&)>;

/// The state that one thread's sessions share. An idle connection has no
/// buffers of its own, because it reads and writes with these. Only that thread
/// uses it, and it lives as long as its sessions.
class worker {
public:
  worker(const session_settings& s, begin_exchange begin)
      : settings(s), begin_(std::move(begin)) {}
  worker(const worker&) = delete;

  /// Asks all clients to open no more streams. Each connection is closed when
  /// its last stream ends.
  void drain();
  /// Closes all connections now.
  void abort();

  const session_settings settings;

private:
  friend session;
  friend struct callbacks;

  begin_exchange begin_;
  std::list<std::shared_ptr<session>> sessions_;
  static constexpr std::size_t buffer_size = 64 << 10;
  std::array<char, buffer_size> in_;
  byte_queue out_{buffer_size}; ///< empty; lent to the session that is sending
};

} // namespace muster::http2
