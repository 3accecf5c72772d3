// multipart/form-data as clients write it, and as they break it.
#include <doctest/doctest.h>

#include <string>

#include "protocols/base/http/http_types.hpp"
#include "protocols/base/http/multipart.hpp"

using namespace muster;
using namespace muster::common;

namespace {

const std::string type = "multipart/form-data; boundary=xx";

std::string part(std::string_view head, std::string_view content) {
  return "--xx\r\n" + std::string{head} + "\r\n\r\n" + std::string{content}
         + "\r\n";
}

std::string named(std::string_view name, std::string_view content) {
  return part("Content-Disposition: form-data; name=\"" + std::string{name}
                  + "\"",
              content);
}

/// "a=1;b=2;" or the error.
std::string read(const std::string& body, const std::string& as = type) {
  params p;
  if (const auto done = parse_multipart(as, body, p); !done)
    return "error: " + done.error().message;
  std::string out;
  for (const auto& [name, value] : p.all())
    out.append(name).append("=").append(value).append(";");
  return out;
}

} // namespace

TEST_CASE("multipart: text parts are parameters") {
  struct row {
    std::string name, body, text;
  };
  for (const auto& [name, body, text] : {
           row{"two", named("a", "1") + named("b", "x\r\ny&=%41+") + "--xx--",
               "a=1;b=x\r\ny&=%41+;"},
           row{"empty value", named("a", "") + "--xx--\r\n", "a=;"},
           row{"no line between head and boundary",
               "--xx\r\nContent-Disposition: form-data; name=a\r\n\r\n--xx--",
               "a=;"},
           row{"nothing", "--xx--\r\n", ""},
           row{"text around", "hello\r\n" + named("a", "1") + "--xx--\r\nbye",
               "a=1;"},
           row{"blanks behind the boundary",
               "--xx \t\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n1"
               "\r\n--xx--",
               "a=1;"},
           row{"files are none",
               part("Content-Disposition: form-data; name=\"f\"; "
                    "filename=\"a;b.zip\"\r\nContent-Type: application/zip",
                    "PK")
                   + part("Content-Disposition: form-data; name=\"g\"; "
                          "filename=\"\"",
                          "")
                   + named("a", "1") + "--xx--",
               "a=1;"},
           row{"without a name",
               part("Content-Type: text/plain", "x")
                   + part("Content-Disposition: attachment; name=\"b\"", "y")
                   + "--xx\r\n\r\nz\r\n" + named("a", "1") + "--xx--",
               "a=1;"},
           row{"spelling of the head",
               part("content-type: text/plain; charset=GBK\r\nX: 1\r\n"
                    "CONTENT-DISPOSITION:form-data;\r\n NAME = \"q\\\"\\\\;\" ",
                    "1")
                   + "--xx--",
               "q\"\\;=1;"},
           row{"bytes that are no UTF-8", named("\xD6", "\xD6\xD0") + "--xx--",
               "\uFFFD=\uFFFD\uFFFD;"},
       }) {
    CAPTURE(name);
    CHECK(read(body) == text);
  }
  const auto body = named("a", "1") + "--xx--";
  CHECK(read(body, "Multipart/Form-Data; charset=utf-8; BOUNDARY=\"xx\"")
        == "a=1;");
}

TEST_CASE("multipart: what is broken is named") {
  struct row {
    std::string body, why;
  };
  for (const auto& [body, why] : {
           row{"a=1",
               "the boundary from Content-Type does not occur in the body"},
           row{named("a", "1"), "the body ends in the middle of a part"},
           row{named("a", "1") + "--x",
               "the body ends in the middle of a part"},
           row{"--xxy\r\n\r\n\r\n--xx--",
               "unexpected characters after a boundary"},
           row{"--xx\r\nContent-Disposition: form-data",
               "the headers of a part are unterminated or too long"},
           row{part("X: " + std::string(part_head_bytes_max, 'x'), "")
                   + "--xx--",
               "the headers of a part are unterminated or too long"},
       })
    CHECK(read(body) == "error: multipart/form-data: " + why);
  for (const auto* bad :
       {"multipart/form-data", "multipart/form-data; boundary=",
        "multipart/form-data; x=\"; boundary=xx\""})
    CHECK(read("--xx--", bad).contains("has no boundary"));
  std::string many;
  for (std::size_t i = 0; i < params::count_max; ++i)
    many += named("a", "");
  CHECK(read(many + "--xx--").starts_with("a=;a=;"));
  CHECK(read(many + named("a", "") + "--xx--").contains("too many parts"));
}

TEST_CASE("multipart: a request's parameters, behind those of its query") {
  http::request r;
  r.query = "a=q";
  const auto body = named("a", "f") + named("b", "2") + "--xx--";
  r.body = body;
  r.headers.emplace_back("content-type", type);
  CHECK(r.has_form());
  CHECK(r.check_params());
  CHECK(r.params().get("a") == "q");
  CHECK(r.params().get("b") == "2");
  http::request broken;
  broken.body = "x";
  broken.headers.emplace_back("Content-Type", type);
  CHECK_FALSE(broken.check_params());
}
