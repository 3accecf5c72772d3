// The body of a gRPC call. It must give the same messages however it is split,
// within the size limit, and all memory must be returned.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/percent.hpp"
#include "protocols/transport/grpc/framing.hpp"
#include "tests/fuzz/pieces.hpp"

using namespace muster;
using fuzz::require;

namespace {

constexpr std::size_t message_size_max = 4'096;

struct call_body {
  std::vector<std::string> messages;
  bool is_complete = false;

  bool operator==(const call_body&) const = default;
};

/// Unary calls keep a message as it was sent, and inflate it later.
call_body read_body(const fuzz::pieces& stream, bool inflates_later,
                    common::permits& memory) {
  rpc::message_reader reader(rpc::coding::gzip, message_size_max, memory);
  if (inflates_later)
    reader.leave_compressed();
  call_body out;
  for (auto bytes : stream)
    while (!bytes.empty()) {
      const auto next = reader.next(bytes);
      if (!next)
        return out;
      if (!*next)
        continue;
      auto message = reader.keep(**next);
      if (message && inflates_later && reader.is_compressed())
        message = reader.decompress(*message, message_size_max);
      if (!message)
        return out;
      require(message->size() <= message_size_max);
      out.messages.emplace_back(*message);
    }
  out.is_complete = reader.at_message_boundary();
  return out;
}

void check_headers(std::string_view text) {
  if (const auto timeout = rpc::parse_timeout(text))
    require(timeout->count() >= 0);
  const auto encoded = rpc::encode_status_text(text);
  require(std::ranges::all_of(encoded,
                              [](char c) { return c >= ' ' && c <= '~'; }));
  require(text.starts_with(percent_decode(encoded)));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view stream(reinterpret_cast<const char*>(data), size);
  // This is enough for one message and its inflated form.
  common::permits memory(2 * message_size_max);
  const auto whole = read_body({stream}, false, memory);
  const auto split = fuzz::split_randomly(stream);
  require(read_body(split, false, memory) == whole);
  require(read_body(split, true, memory) == whole);
  require(memory.in_use() == 0);
  check_headers(stream);
  return 0;
}
