#include "protocols/apis/federation/link/frames.hpp"

#include <string_view>

namespace muster::federation {

namespace {

constexpr std::size_t frame_head_bytes = 4;
/// After a longer frame, the input buffer is released.
constexpr std::size_t retained_frame_bytes_max = std::size_t{64} << 10U;

} // namespace

std::string to_frame(const google::protobuf::MessageLite& message) {
  std::string out(frame_head_bytes, '\0');
  message.AppendToString(&out);
  const auto length = out.size() - frame_head_bytes;
  for (std::size_t i = 0; i < frame_head_bytes; ++i)
    out[i] = static_cast<char>(length >> (8 * (frame_head_bytes - 1 - i)));
  return out;
}

result<bool> take_frame(std::string& input, std::size_t bytes_max,
                        google::protobuf::MessageLite& into) {
  // A part of the head gives a length that is too small, but never too large.
  std::size_t length = 0;
  for (const char byte : std::string_view(input).substr(0, frame_head_bytes))
    length = (length << 8U) | static_cast<unsigned char>(byte);
  if (length > bytes_max)
    return fail(errc::data_loss, "a message is too large");
  if (input.size() < frame_head_bytes + length)
    return false;
  if (!into.ParseFromArray(input.data() + frame_head_bytes,
                           static_cast<int>(length)))
    return fail(errc::data_loss, "a message is malformed");
  input.erase(0, frame_head_bytes + length);
  if (length > retained_frame_bytes_max)
    input.shrink_to_fit();
  return true;
}

} // namespace muster::federation
