#pragma once

#include <cstddef>
#include <list>

#include <boost/asio/post.hpp>

#include "protocols/base/limits/send_budget.hpp"
#include "protocols/transport/grpc/call.hpp"
#include "protocols/transport/net/sockets.hpp"

namespace muster::rpc {

/// Charges a gRPC stream's send queue to the memory budget, and closes the
/// stream if the budget evicts it. The stream owns it and serializes calls.
class queue_claim {
public:
  template <class Stream>
  queue_claim(common::send_budget* of, const net::executor& thread,
              Stream& owner)
      : claim_(of, [thread, &owner] {
          boost::asio::post(thread, [weak = owner.weak_from_this()] {
            if (const auto alive = weak.lock())
              alive->close({errc::unavailable,
                            "the client reads too slowly, and the memory for "
                            "unsent responses is used up"});
          });
        }) {}

  /// `bytes` is the current size of `queue`.
  void update(const std::list<message>& queue, std::size_t bytes) {
    if (bytes < bytes_)
      claim_.sent(bytes_ - bytes);
    bytes_ = bytes;
    claim_.update(bytes, [&queue](common::unsent_memory& memory) {
      for (const auto& one : queue) {
        memory.add(one.text.capacity());
        if (one.shared)
          memory.add_shared(*one.shared);
      }
    });
  }

private:
  std::size_t bytes_ = 0;
  common::send_budget::claim claim_;
};

} // namespace muster::rpc
