#include "protocols/console/files.hpp"

#include <map>
#include <memory>
#include <string>
#include <utility>

#include "protocols/common/text/digest.hpp"
#include "protocols/common/text/gzip.hpp"
#include "protocols/console/embedded.hpp"

namespace muster::console {

namespace {

/// With Trusted Types and no policy for them, no string can become markup.
constexpr std::string_view policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'; require-trusted-types-for 'script'; "
    "trusted-types 'none'";

struct file {
  std::string_view bytes;
  std::shared_ptr<const std::string> packed;
  std::string tag;
};

/// The files are compressed on first use.
const std::map<std::string_view, file>& files() {
  static const auto all = [] {
    std::map<std::string_view, file> out;
    for (const auto& [name, bytes] : embedded())
      out[name] = {bytes,
                   std::make_shared<const std::string>(common::gzip(bytes)),
                   "W/\"" + common::md5_hex(bytes) + '"'};
    return out;
  }();
  return all;
}

std::string_view type_of(std::string_view name) {
  if (name.ends_with(".js"))
    return "text/javascript;charset=UTF-8";
  if (name.ends_with(".css"))
    return "text/css;charset=UTF-8";
  return name.ends_with(".svg") ? "image/svg+xml" : "text/html;charset=UTF-8";
}

} // namespace

http::response serve_file(std::string_view name, const http::request& asked) {
  const auto found = files().find(name);
  if (found == files().end())
    return confined(
        http::reply(404, "text/plain;charset=UTF-8", "no such file\n"));
  const auto& [bytes, packed, tag] = found->second;
  auto answer = http::reply(200, type_of(name), {});
  // Browsers always revalidate, so an upgrade cannot mix old and new files.
  answer.headers = {{"ETag", tag},
                    {"Cache-Control", "no-cache"},
                    {"Vary", "Accept-Encoding"}};
  if (asked.header("If-None-Match").contains(tag)) {
    answer.status = 304;
  } else if (asked.header("Accept-Encoding").contains("gzip")) {
    answer.headers.emplace_back("Content-Encoding", "gzip");
    answer.body = packed;
  } else {
    answer.body = std::string(bytes);
  }
  return confined(std::move(answer));
}

http::response confined(http::response answer) {
  answer.headers.emplace_back("Content-Security-Policy", policy);
  answer.headers.emplace_back("X-Content-Type-Options", "nosniff");
  answer.headers.emplace_back("Referrer-Policy", "no-referrer");
  answer.headers.emplace_back("Cross-Origin-Resource-Policy", "same-origin");
  return answer;
}

} // namespace muster::console
