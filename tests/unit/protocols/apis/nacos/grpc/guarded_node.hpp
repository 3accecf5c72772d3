#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <caf/scoped_actor.hpp>

#include "actors/runtime/node/node.hpp"
#include "actors/support/accounts/passwords.hpp"
#include "protocols/apis/nacos/grpc/payload.hpp"
#include "protocols/apis/nacos/grpc/sdk_server.hpp"
#include "storage/memory/memory_store.hpp"
#include "tests/harness/support/account_commands.hpp"
#include "tests/harness/support/grpc_client.hpp"
#include "tests/harness/support/memory_audit.hpp"

/// An SDK listener with accounts on.
namespace muster::test {

namespace json = boost::json;
namespace remote = nacos::remote;

inline constexpr int cheap = 4; ///< of bcrypt
inline constexpr std::string_view key_text =
    "bXVzdGVyIHRlc3RzIHNpZ24gdGhlaXIgdG9rZW5zIGJ5IHRoaXM=";

/// A field of bytes, in protobuf's encoding. Not for long ones.
inline std::string field(int number, std::string_view bytes) {
  REQUIRE(bytes.size() < 0x4000);
  std::string out(1, static_cast<char>(number << 3 | 2));
  if (bytes.size() >= 0x80)
    out += static_cast<char>((bytes.size() & 0x7F) | 0x80);
  out +=
      static_cast<char>(bytes.size() < 0x80 ? bytes.size() : bytes.size() >> 7);
  return out.append(bytes);
}

using headers = std::vector<std::pair<std::string, std::string>>;

/// A message as SDKs send it, with headers.
inline std::string message_of(std::string_view type, const json::value& body,
                              const headers& shown) {
  auto metadata = field(3, type);
  for (const auto& [name, value] : shown)
    metadata += field(7, field(1, name) + field(2, value));
  return field(2, metadata) + field(3, field(2, json::serialize(body)));
}

/// A node in memory with accounts, and an SDK listener that requires them.
struct guarded_node {
  guarded_node() {
    runtime::node_options options;
    options.facts.partitions = 2;
    options.facts.advertised_ip = "127.0.0.1";
    node.emplace(options, logs, tables, system_clock());
    REQUIRE(node->start());
    REQUIRE(node->wait_serving(std::chrono::seconds{20}));
    auto key = accounts::signing_key::read("key", key_text);
    REQUIRE(key);
    common::authenticator_settings wanted;
    wanted.token_key = *key;
    authn = std::make_shared<common::authenticator>(wanted, *node);
    tokens.emplace(std::move(*key), std::nullopt, wanted.token_ttl);
    remote::sdk_server_settings settings;
    settings.address = "127.0.0.1";
    settings.port = 0;
    settings.auth.open = true;
    settings.authn = authn;
    settings.audit = audit;
    auto opened = remote::sdk_server::open(*node, node->system(), settings);
    REQUIRE(opened);
    sdk = std::move(*opened);
  }
  ~guarded_node() {
    sdk->stop(std::chrono::milliseconds{100});
    sdk.reset();
    authn->stop();
    node->stop();
  }

  void change(pb::Command command) {
    command.set_time_ms(1);
    caf::scoped_actor self{node->system()};
    api::change_accounts what{
        {}, std::make_shared<const pb::Command>(std::move(command))};
    self->request(node->account_cache(), std::chrono::seconds{20},
                  std::move(what))
        .receive([](const model::outcome& o) { CHECK(o.code == errc::ok); },
                 [](const caf::error& e) { FAIL(to_string(e)); });
  }
  void put_user(const std::string& name, const std::string& password,
                pb::UserPut::Mode mode = pb::UserPut::CREATE) {
    const auto hash = accounts::hash_password(password, cheap);
    REQUIRE(hash);
    change(user_put(name, mode, *hash));
  }
  /// What a client has after it logged in.
  std::string token_of(const std::string& user,
                       std::chrono::hours ago = {}) const {
    const auto known = node->account_snapshot()->users().find(user);
    REQUIRE(known);
    return tokens->make(user, known->credentials, system_clock().wall() - ago);
  }

  storage::memory_log_store logs;
  storage::memory_state_store tables;
  std::optional<runtime::node> node;
  std::shared_ptr<common::authenticator> authn;
  const std::shared_ptr<memory_audit> audit = std::make_shared<memory_audit>();
  std::optional<accounts::tokens> tokens;
  std::unique_ptr<remote::sdk_server> sdk;
};

struct shown_client {
  explicit shown_client(const guarded_node& to)
      : wire(to.sdk->port()),
        stream(wire.open("/BiRequestStream/requestBiStream")) {
    stream->send(message_of("ConnectionSetupRequest",
                            {{"abilityTable", json::object{}}}, {}));
    REQUIRE(stream->receive(std::chrono::seconds{20}));
  }
  /// Its error code; 0: done.
  std::int64_t code(std::string_view type, const json::value& body,
                    const headers& shown) {
    const auto answer =
        wire.call("/Request/request", message_of(type, body, shown));
    REQUIRE(answer.status.ok());
    const auto read = remote::parse_envelope(answer.bytes);
    REQUIRE(read);
    return json::parse(read->body).at("errorCode").as_int64();
  }

  grpc_client wire;
  std::unique_ptr<bidi_client> stream;
};

inline json::object config_in(std::string_view space) {
  return {{"dataId", "a"}, {"group", "g"}, {"tenant", space}, {"content", "x"}};
}

inline headers with_token(std::string token) {
  return {{"accessToken", std::move(token)}};
}

} // namespace muster::test
