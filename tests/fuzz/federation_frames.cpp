// Frames from another datacenter. They must give the same messages however the
// stream is split, and each accepted entry must give a readable log record.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <google/protobuf/stubs/logging.h>

#include "actors/core/base/utf8.hpp"
#include "actors/core/federation/stream.hpp"
#include "protocols/apis/federation/link/frames.hpp"
#include "tests/fuzz/pieces.hpp"

using namespace muster;
using namespace muster::federation;
using fuzz::require;

namespace {

constexpr std::size_t message_size_max = 4'096;

/// The messages up to the first error, in the frames that Muster would send.
template <class Message>
std::vector<std::string> frames_in(const fuzz::pieces& stream) {
  std::vector<std::string> out;
  std::string input;
  Message message;
  for (const auto bytes : stream) {
    input += bytes;
    result<bool> is_taken;
    while ((is_taken = take_frame(input, message_size_max, message))
               .value_or(false))
      out.push_back(to_frame(message));
    if (!is_taken)
      break;
    require(input.size() < 4 + message_size_max);
  }
  return out;
}

template <class Message>
std::vector<Message> messages_in(std::string_view stream) {
  auto frames = frames_in<Message>({stream});
  require(frames == frames_in<Message>(fuzz::split_randomly(stream)));
  std::vector<Message> out;
  for (auto& frame : frames) {
    require(take_frame(frame, frame.size(), out.emplace_back()) == true);
    require(frame.empty());
  }
  return out;
}

/// Protobuf writes invalid UTF-8 but refuses to read it, as a replica would.
template <class Message>
void require_readable(const std::optional<Message>& record) {
  require(!record || Message().ParseFromString(record->SerializeAsString()));
}

void check_entry(const wire::Entry& entry) {
  require(is_utf8(describe_entry(entry.key())));
  require_readable(instances_in(entry, "east"));
  require_readable(config_copy_in(entry, {}, wire::ConfigCopy::Source()));
  if (is_of_kind(entry.key(), entry_kind::catalog))
    require_readable(catalog_copy_in(entry));
}

} // namespace

extern "C" int LLVMFuzzerInitialize(int* /*count*/, char*** /*arguments*/) {
  // Protobuf would log each invalid text.
  google::protobuf::SetLogHandler(nullptr);
  return 0;
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view stream(reinterpret_cast<const char*>(data), size);
  messages_in<wire::Hello>(stream);
  messages_in<wire::Welcome>(stream);
  messages_in<wire::Follow>(stream);
  receiver follower;
  for (auto& batch : messages_in<wire::Batch>(stream))
    follower.add(std::move(batch));
  const auto work = follower.take();
  for (const auto& [key, entry] : work.entries)
    check_entry(entry);
  return 0;
}
