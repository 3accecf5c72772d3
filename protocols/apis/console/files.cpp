#include "protocols/apis/console/files.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/atomic_ptr.hpp"
#include "protocols/apis/console/embedded.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/gzip.hpp"

namespace muster::console {

namespace {

/// With Trusted Types and no policy for them, no string can become markup.
/// Chromium itself sets style attributes when a user types over colored text.
constexpr std::string_view policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
    "style-src-attr 'unsafe-inline'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'; require-trusted-types-for 'script'; "
    "trusted-types 'none'";

struct file {
  std::string_view bytes;
  std::shared_ptr<const std::string> packed;
  std::string tag;
};

/// Prepares each file on its first use, so that the first page does not wait
/// for all the others. Returns null for an unknown name.
std::shared_ptr<const file> find_file(std::string_view name) {
  const auto all = embedded();
  const auto found = std::ranges::find(all, name, &embedded_file::name);
  if (found == all.end())
    return nullptr;
  static std::vector<atomic_ptr<std::shared_ptr<const file>>> cache(all.size());
  auto& entry = cache[static_cast<std::size_t>(found - all.begin())];
  // Two threads may both prepare it, with the same result.
  if (!entry.load()) {
    const auto bytes = found->bytes;
    entry = std::make_shared<const file>(
        file{bytes,
             std::make_shared<const std::string>(common::gzip_smallest(bytes)),
             "W/\"" + common::md5_hex(bytes) + '"'});
  }
  return entry.load();
}

std::string_view type_of(std::string_view name) {
  if (name.ends_with(".js"))
    return "text/javascript;charset=UTF-8";
  if (name.ends_with(".css"))
    return "text/css;charset=UTF-8";
  return name.ends_with(".svg") ? "image/svg+xml" : "text/html;charset=UTF-8";
}

} // namespace

http::response serve_file(std::string_view name, const http::request& request) {
  const auto found = find_file(name);
  if (found == nullptr)
    return with_security_headers(
        http::reply(404, "text/plain;charset=UTF-8", "no such file\n"));
  const auto& [bytes, packed, tag] = *found;
  auto answer = http::reply(200, type_of(name), {});
  // Browsers always revalidate, so an upgrade cannot mix old and new files.
  answer.headers = {{"ETag", tag},
                    {"Cache-Control", "no-cache"},
                    {"Vary", "Accept-Encoding"}};
  if (request.header("If-None-Match").contains(tag)) {
    answer.status = 304;
  } else if (request.header("Accept-Encoding").contains("gzip")) {
    answer.headers.emplace_back("Content-Encoding", "gzip");
    answer.body = packed;
  } else {
    answer.body = std::string(bytes);
  }
  return with_security_headers(std::move(answer));
}

http::response with_security_headers(http::response response) {
  response.headers.emplace_back("Content-Security-Policy", policy);
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  response.headers.emplace_back("Referrer-Policy", "no-referrer");
  response.headers.emplace_back("Cross-Origin-Resource-Policy", "same-origin");
  return response;
}

} // namespace muster::console
