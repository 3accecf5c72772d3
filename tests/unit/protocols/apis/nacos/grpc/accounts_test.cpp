// SDKs with accounts on: each message carries credentials, and pushes end when
// the permission does.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "actors/core/audit/text.hpp"
#include "tests/unit/protocols/apis/nacos/grpc/guarded_node.hpp"

using namespace muster;
using namespace muster::test;
using namespace muster::nacos::remote;
using namespace std::chrono_literals;

TEST_CASE("accounts: each message is authenticated") {
  guarded_node node;
  node.put_user("reader", "secret");
  node.change(role_bind("readers", "reader"));
  node.change(permission_put("readers", "public:*:*", "r"));
  node.put_user("root", "of all", pb::UserPut::FIRST_ADMIN);
  shown_client client{node};
  const auto read = [&](std::string_view space, const headers& shown) {
    return client.code("ConfigQueryRequest", config_in(space), shown);
  };
  constexpr auto none = 300; // there is no such config
  CHECK(client.code("HealthCheckRequest", json::object{}, {}) == 0);
  CHECK(read("", {}) == 403);
  CHECK(read("", with_token("x.y.z")) == 403);
  const auto token = with_token(node.token_of("reader"));
  CHECK(read("", token) == none);
  CHECK(read("", {{"Authorization", "Bearer " + token[0].second}}) == none);
  CHECK(read("other", token) == 403);
  CHECK(client.code("ConfigPublishRequest", config_in(""), token) == 403);
  CHECK(read("", {{"username", "reader"}, {"password", "secret"}}) == none);
  CHECK(read("", {{"username", "reader"}, {"password", "secret"}}) == none);
  CHECK(read("", {{"username", "reader"}, {"password", "Secret"}}) == 403);
  CHECK(read("", {{"username", "nobody"}, {"password", "secret"}}) == 403);
  const auto root = with_token(node.token_of("root"));
  CHECK(client.code("ConfigPublishRequest", config_in("other"), root) == 0);
  CHECK(read("other", root) == 0);

  // A new password ends old tokens, and the old password.
  node.put_user("reader", "another", pb::UserPut::UPDATE);
  CHECK(read("", token) == 403);
  CHECK(read("", {{"username", "reader"}, {"password", "secret"}}) == 403);
  CHECK(read("", with_token(node.token_of("reader"))) == none);
  node.change(user_remove("reader"));
  CHECK(read("", {{"username", "reader"}, {"password", "another"}}) == 403);
}

TEST_CASE("accounts: the audit log has changes and refusals of SDKs") {
  guarded_node node;
  node.put_user("writer", "secret");
  node.change(role_bind("writers", "writer"));
  node.change(permission_put("writers", "public:*:*", "rw"));
  shown_client client{node};
  const auto token = with_token(node.token_of("writer"));
  const auto line_of = [&](std::string_view type, const json::value& body,
                           const headers& shown) {
    client.code(type, body, shown);
    std::string line;
    for (const auto& one : node.audit->take())
      audit::append_line(line, one);
    return line.substr(std::min(line.size(), line.find(R"("door")")));
  };
  auto config = config_in("");
  config["requestId"] = "7";
  CHECK(line_of("ConfigPublishRequest", config, token)
        == R"("door":"grpc","request":"ConfigPublishRequest",)"
           R"("operation":"create","resource":"public:g:config/a",)"
           R"("outcome":"ok","code":200,"requestId":"7"})"
           "\n");
  CHECK(line_of("ConfigQueryRequest", config, token).empty());
  CHECK(line_of("HealthCheckRequest", json::object{}, {}).empty());
  CHECK(line_of("ConfigQueryRequest", config_in("other"), token)
            .contains(R"("operation":"read","resource":"other:g:config/a",)"
                      R"("outcome":"denied","code":403)"));
  CHECK(line_of("ConfigRemoveRequest", config, token)
            .contains(R"("operation":"delete")"));
  CHECK(line_of("InstanceRequest", json::object{{"type", "x"}}, token)
            .contains(R"("outcome":"failed")"));
  // Who it said it was, and not what it tried.
  client.code("ConfigQueryRequest", config,
              {{"username", "writer"}, {"password", "guess"}});
  const auto told = node.audit->take();
  REQUIRE(told.size() == 1);
  CHECK(told.front().user() == "writer");
  CHECK(told.front().address() == "127.0.0.1");
  CHECK_FALSE(told.front().SerializeAsString().contains("guess"));
}

TEST_CASE("accounts: notifications stop when read permission is revoked") {
  guarded_node node;
  node.put_user("reader", "secret");
  node.change(role_bind("readers", "reader"));
  node.change(permission_put("readers", "public:*:*", "r"));
  node.put_user("root", "of all", pb::UserPut::FIRST_ADMIN);
  const auto root = with_token(node.token_of("root"));
  shown_client admin{node};
  const auto publish = [&](std::string_view content) {
    auto config = config_in("");
    config["content"] = content;
    CHECK(admin.code("ConfigPublishRequest", config, root) == 0);
  };
  publish("first");

  shown_client client{node};
  const json::object listen{
      {"listen", true},
      {"configListenContexts",
       json::array{
           {{"dataId", "a"}, {"group", "g"}, {"tenant", ""}, {"md5", ""}}}}};
  CHECK(client.code("ConfigBatchListenRequest", listen, {}) == 403);
  CHECK(client.code("ConfigBatchListenRequest", listen,
                    with_token(node.token_of("reader")))
        == 0);
  publish("second");
  const auto told = client.stream->receive(20s);
  REQUIRE(told);
  CHECK(parse_envelope(*told)->type == "ConfigChangeNotifyRequest");

  node.change(permission_remove("readers", "public:*:*", "r"));
  publish("third");
  const auto end = client.stream->wait_end(20s);
  REQUIRE(end);
  CHECK_FALSE(end->ok());
  CHECK_FALSE(client.stream->receive(0ms));
}
