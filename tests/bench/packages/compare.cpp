// Measures Muster's own codecs beside the packages that could do their work.
#include <algorithm>
#include <array>
#include <chrono>
#include <string>

#include <boost/beast/http.hpp>
#include <boost/json.hpp>
#include <envelope.pb.h>
#include <fmt/core.h>

#include "actors/core/base/invariant.hpp"
#include "protocols/apis/nacos/grpc/payload.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/outbound/response_parser.hpp"
#include "protocols/transport/http/head_parser.hpp"

namespace {

using namespace muster;
namespace json = boost::json;

double nanoseconds_per_call(const auto& work) {
  constexpr int calls = 20'000;
  const auto start = std::chrono::steady_clock::now();
  for (int i = 0; i < calls; ++i)
    MUSTER_INVARIANT(work(), "a codec returned a wrong result");
  const auto elapsed = std::chrono::steady_clock::now() - start;
  return std::chrono::duration<double, std::nano>(elapsed).count() / calls;
}

/// Both functions return whether their result is correct.
void compare(std::string_view name, const auto& own, const auto& package) {
  std::array<double, 21> ratios{};
  for (double& ratio : ratios)
    ratio = nanoseconds_per_call(own) / nanoseconds_per_call(package);
  std::ranges::sort(ratios);
  fmt::print("{:<32} {:.2f} of the package's time\n", name,
             ratios[ratios.size() / 2]);
}

const std::string body =
    R"({"ip":"10.0.0.1","port":8080,"healthy":true,)"
    R"("serviceName":"DEFAULT_GROUP@@orders","metadata":{"zone":"a"}})";

bool write_own_json() {
  std::string text;
  common::json_out out{text};
  out.object().member("ip", "10.0.0.1").member("port", 8080);
  out.member("healthy", true).member("serviceName", "DEFAULT_GROUP@@orders");
  out.key("metadata").object().member("zone", "a").end().end();
  return text == body;
}

bool write_boost_json() {
  const json::object instance{{"ip", "10.0.0.1"},
                              {"port", 8080},
                              {"healthy", true},
                              {"serviceName", "DEFAULT_GROUP@@orders"},
                              {"metadata", {{"zone", "a"}}}};
  return json::serialize(instance) == body;
}

/// Go's HTTP client, and therefore Consul's checks, accept these responses.
void compare_accepted_responses() {
  namespace beast = boost::beast;
  int own_count = 0;
  int beast_count = 0;
  for (std::string text :
       {"HTTP/1.1 200 OK\nContent-Length: 0\n\n",
        "HTTP/1.1 200\r\nContent-Length: 0\r\n\r\n",
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0 \r\n\r\n"}) {
    beast::http::response_parser<beast::http::string_body> package;
    beast::error_code failure;
    package.eager(true);
    package.put(boost::asio::buffer(text), failure);
    beast_count += package.is_done() ? 1 : 0;
    outbound::response_parser own;
    std::string content;
    const bool is_valid = own.parse(text, content) && own.parse(text, content);
    own_count += is_valid && own.is_done() ? 1 : 0;
  }
  fmt::print("Of 3 irregular HTTP responses, Muster accepts {} and Beast {}\n",
             own_count, beast_count);
}

} // namespace

int main() {
  compare_accepted_responses();
  fmt::print("Boost.JSON writes the number 1.10 as {}\n",
             json::serialize(json::parse("1.10")));

  bench::Envelope sent;
  sent.mutable_head()->set_type("InstanceRequest");
  (*sent.mutable_head()->mutable_headers())["app"] = "orders";
  sent.mutable_body()->set_value(body);
  const auto bytes = sent.SerializeAsString();
  compare(
      "Nacos envelope, Protobuf",
      [&] { return nacos::remote::parse_envelope(bytes)->body == body; },
      [&] {
        bench::Envelope read;
        return read.ParseFromString(bytes) && read.body().value() == body;
      });
  compare("JSON writing, Boost.JSON", write_own_json, write_boost_json);
  compare(
      "JSON parsing, Boost.JSON",
      [] { return (**common::parse_json(body))["port"].text() == "8080"; },
      [] { return json::parse(body).at("port") == 8080; });

  const std::string_view request =
      "GET /nacos/v1/cs/configs?dataId=a&group=b HTTP/1.1\r\nHost: muster\r\n"
      "User-Agent: bench\r\nAccept: */*\r\nAccept-Encoding: gzip\r\n\r\n";
  http::raw_head head;
  std::string content;
  compare(
      "HTTP request, Beast's messages",
      [&] {
        head.reset();
        http::head_parser parser{head, content, 8192, 100};
        return parser.read_head(request.data(), request.size())
               == http::head_parser::step::done;
      },
      [&] {
        namespace beast = boost::beast;
        beast::http::request_parser<beast::http::string_body> parser;
        beast::error_code failure;
        parser.put(boost::asio::buffer(request), failure);
        return parser.is_done();
      });
}
