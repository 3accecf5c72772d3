// Discovery requests of both modes, through the state of a stream.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/utf8.hpp"
#include "protocols/apis/xds/protocol/stream_state.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/server/codec.hpp"
#include "tests/unit/protocols/apis/xds/services.hpp"
#include "xds/discovery.pb.h"

using namespace muster;
using namespace muster::xds;

namespace {

constexpr std::string_view request_separator = "\n--\n";

snapshot_ptr make_snapshot() {
  auto out = std::make_shared<registry_snapshot>();
  out->settings = std::make_shared<const mapping_settings>();
  for (const auto& key : {xds_test::key_named("web"),
                          service_key{"prod", "SHOP", "com.example.Api"}}) {
    std::vector<std::string> problems;
    out->services.insert_or_assign(
        canonical_name(key),
        encode_service(
            {key, xds_test::view_of(key, {xds_test::at("10.0.0.1")}), nullptr},
            problems));
  }
  return out;
}

void run_stream(stream_mode mode, std::string_view rest) {
  static const auto snapshot = make_snapshot();
  name_pool names(&key_of_name, std::size_t{1} << 20U);
  service_entry_cache entries;
  response_encoder encoder("muster");
  stream_state state(mode, names, 1'000);
  for (bool is_first = true; !rest.empty(); is_first = false) {
    const auto bytes = rest.substr(0, rest.find(request_separator));
    rest.remove_prefix(
        std::min(rest.size(), bytes.size() + request_separator.size()));
    auto parsed = parse_request(mode, bytes);
    auto client =
        parsed ? parse_node(parsed->node) : std::unexpected(parsed.error());
    if (!client)
      return;
    if (!is_utf8(client->id) || !is_utf8(client->agent))
      std::abort();
    client->scope.caller = access::anybody();
    if (is_first)
      state.set_view(std::make_shared<const registry_view>(
          snapshot, std::make_shared<const client_scope>(client->scope),
          entries));
    parsed->fields.type =
        type_named(parsed->type_url).value_or(resource_type::endpoints);
    const auto send = [&](const response& what) {
      const auto sent = encoder.encode(mode, type_url_of(what.type), what);
      wire::Empty any_message;
      if (!any_message.ParseFromString(sent.text
                                       + (sent.shared ? *sent.shared : "")))
        std::abort();
    };
    if (!state.on_request(parsed->fields, {}) || !state.advance({}, send))
      return;
  }
}

} // namespace

/// Whatever a client sends, its name is text and each response is a message.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view bytes{reinterpret_cast<const char*>(data), size};
  run_stream(stream_mode::state_of_the_world, bytes);
  run_stream(stream_mode::delta, bytes);
  return 0;
}
