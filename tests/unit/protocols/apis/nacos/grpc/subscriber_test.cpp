// Accounts and clients of services: what a subscriber is sent, and what becomes
// of its own instances.
#include "tests/unit/protocols/apis/nacos/grpc/guarded_node.hpp"

#include "tests/harness/support/poll.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

json::object about_s() {
  return {{"namespace", "public"}, {"groupName", "g"}, {"serviceName", "s"}};
}

/// A client as an application has one: it registers, and subscribes.
struct application {
  explicit application(const guarded_node& to)
      : wire(to.sdk->port()),
        stream(wire.open("/BiRequestStream/requestBiStream")) {
    const json::object labels{{"module", "naming"}};
    stream->send(
        message_of("ConnectionSetupRequest",
                   {{"abilityTable", json::object{}}, {"labels", labels}}, {}));
    REQUIRE(stream->receive(20s));
  }
  std::string ask(std::string_view type, const json::object& body,
                  const headers& shown) {
    const auto answer =
        wire.call("/Request/request", message_of(type, body, shown));
    REQUIRE(answer.status.ok());
    return answer.bytes;
  }
  void join(std::string_view ip, const headers& shown) {
    auto body = about_s();
    body["type"] = "registerInstance";
    body["instance"] = {{"ip", ip}, {"port", 80}, {"ephemeral", true}};
    REQUIRE(ask("InstanceRequest", body, shown).contains(R"("success":true)"));
  }
  void subscribe(const headers& shown) {
    auto body = about_s();
    body["subscribe"] = true;
    REQUIRE(ask("SubscribeServiceRequest", body, shown)
                .contains(R"("success":true)"));
  }
  /// Whether one of its next pushes names that.
  bool got_notified(std::string_view what, milliseconds within = 20s) {
    while (const auto told = stream->receive(within))
      if (told->contains(what))
        return true;
    return false;
  }

  grpc_client wire;
  std::unique_ptr<bidi_client> stream;
};

struct world {
  world() {
    node.put_user("app", "secret");
    node.change(role_bind("apps", "app"));
    node.change(permission_put("apps", "public:*:*", "rw"));
    node.put_user("root", "of all", pb::UserPut::FIRST_ADMIN);
    root = with_token(node.token_of("root"));
    others.emplace(node);
    others->subscribe(root);
  }
  bool lists(std::string_view ip) {
    return others->ask("ServiceQueryRequest", about_s(), root).contains(ip);
  }

  guarded_node node;
  headers root;
  std::optional<application> others;
};

} // namespace

TEST_CASE("accounts: a quiet subscriber outlives the token it showed") {
  world w;
  application app{w.node};
  const auto& tokens = *w.node.tokens;
  const auto last = with_token(tokens.make(
      "app", w.node.node->account_snapshot()->users().find("app")->credentials,
      system_clock().wall() - tokens.ttl() + 3s));
  app.join("10.0.0.1", last);
  app.subscribe(last);
  REQUIRE(poll_until(
      [&] {
        return app.ask("ServiceQueryRequest", about_s(), last)
            .contains("token expired");
      },
      20s));
  w.others->join("10.0.0.2", w.root);
  CHECK(app.got_notified("10.0.0.2"));
  CHECK(w.lists("10.0.0.1"));
}

TEST_CASE("accounts: an unauthorized subscriber stays, but gets no pushes") {
  world w;
  application app{w.node};
  const auto token = with_token(w.node.token_of("app"));
  app.join("10.0.0.1", token);
  app.subscribe(token);
  w.node.change(permission_remove("apps", "public:*:*", "rw"));
  w.others->join("10.0.0.2", w.root);
  CHECK(w.others->got_notified("10.0.0.2"));
  CHECK_FALSE(app.got_notified("10.0.0.2", 0ms));
  CHECK(w.lists("10.0.0.1"));
  // It hears what it missed as soon as it may.
  w.node.change(permission_put("apps", "public:*:*", "r"));
  CHECK(app.got_notified("10.0.0.2"));
}
