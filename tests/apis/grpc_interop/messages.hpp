#pragma once

#include <memory>
#include <string_view>
#include <utility>

#include "protocols/transport/grpc/call.hpp"
#include "tests/apis/grpc_interop/counts.hpp"

namespace muster::test {

/// False for bytes that are no such message.
template <class Message>
bool parse(Message& into, std::string_view bytes) {
  return into.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

inline error malformed() {
  return {errc::invalid_argument, "this is no such message"};
}

/// A stream that is counted while it is open.
class counted_stream : public rpc::stream_events {
public:
  counted_stream(std::shared_ptr<rpc::stream> to, counts& seen)
      : out(std::move(to)), seen_(seen) {
    seen_.open(out->peer());
  }
  void on_end() override { seen_.close(); }

protected:
  const std::shared_ptr<rpc::stream> out;

private:
  counts& seen_;
};

} // namespace muster::test
