// Bodies of multipart/form-data.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "actors/core/base/utf8.hpp"
#include "protocols/base/http/multipart.hpp"

using namespace muster::common;

/// The first line of the input is the Content-Type, the rest the body. What is
/// read is within the bounds, is UTF-8, and reads back from a body made of it.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  const auto line = std::min(text.find('\n'), size);
  const auto type = text.substr(0, line);
  static_cast<void>(is_multipart(type));
  params read;
  if (!parse_multipart(type, text.substr(std::min(line + 1, size)), read))
    return 0;
  if (read.all().size() > params::count_max)
    std::abort();
  constexpr std::string_view boundary = "0123456789-boundary-9876543210";
  std::string body;
  for (const auto& [name, value] : read.all()) {
    if (!muster::is_utf8(name) || !muster::is_utf8(value))
      std::abort();
    if (value.contains(boundary) || name.size() > 1000)
      return 0;
    body.append("--").append(boundary);
    body += "\r\nContent-Disposition: form-data; name=\"";
    for (const char c : name) {
      // Names with line ends cannot be sent.
      if (c == '\r' || c == '\n')
        return 0;
      if (c == '"' || c == '\\')
        body += '\\';
      body += c;
    }
    body.append("\"\r\n\r\n").append(value).append("\r\n");
  }
  body.append("--").append(boundary).append("--");
  params again;
  const auto done = parse_multipart(
      "multipart/form-data; boundary=" + std::string{boundary}, body, again);
  if (!done || again.all() != read.all())
    std::abort();
  return 0;
}
