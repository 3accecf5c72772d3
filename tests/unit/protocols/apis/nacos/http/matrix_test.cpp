// Who may do what, at a real port: every route of the tables for every kind of
// caller. New routes join by themselves.
#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/admin/routes.hpp"
#include "protocols/apis/nacos/http/audit.hpp"
#include "protocols/apis/nacos/http/oauth.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "protocols/frontend/http/server.hpp"
#include "tests/harness/support/memory_audit.hpp"
#include "tests/unit/protocols/apis/nacos/http/memory_node.hpp"
#include "tests/unit/protocols/frontend/http/raw_client.hpp"

using namespace muster;
using namespace muster::test;
using common::action;
using common::resource;

namespace {

/// A server that asks everybody who they are.
class guarded_server {
public:
  guarded_server() : pool_({1, {}}, node.system(), node.time()) {
    common::authenticator_settings quick;
    quick.token_key = test_key();
    quick.checker_limits.cost = quick_cost;
    quick.login_limits.of_user.at_once = 3;
    quick.server_header = "X-Server";
    quick.server_secret = "only servers know";
    authn_ = std::make_shared<common::authenticator>(quick, node);
    auto parts = std::make_shared<nacos::http_parts>();
    parts->authn = authn_;
    parts->asks_who = true;
    auto nobody = std::make_shared<nacos::topology_parts>();
    nobody->balancer = [] { return api::balancer_actor{}; };
    nobody->clients = [] { return std::shared_ptr<api::client_streams>{}; };
    auto log = std::make_shared<nacos::audit_dependencies>();
    log->log = audit;
    products_ = {nacos::http_product(parts), nacos::topology_product(nobody),
                 nacos::audit_product(log),  nacos::oauth_product({}),
                 admin::http_product(),      admin::backup_product({})};
    http::server_settings settings;
    settings.port = 0;
    settings.auth = {true, true, true, true};
    settings.authn = authn_;
    settings.audit = audit;
    pool_.start();
    server_ = std::make_unique<http::server>(
        settings, node, pool_, products_,
        std::make_shared<common::metrics_registry>());
    REQUIRE(server_->start());
  }
  ~guarded_server() {
    server_->stop();
    authn_->stop();
    pool_.stop();
  }

  void change(const pb::Command& command) {
    const std::lock_guard lock(node.shared->mutex);
    const auto done =
        model::apply(command, partition_id{0}, log_index{++node.shared->index},
                     node.shared->tables);
    REQUIRE(done.result.code == errc::ok);
    node.shared->accounts.store(read_accounts(node.shared->tables));
  }
  void add_user(const std::string& name, const std::string& resource,
                const std::string& actions) {
    const auto hash = accounts::hash_password("of " + name, quick_cost).value();
    change(user_put(name, pb::UserPut::CREATE, hash));
    change(role_bind("role-" + name, name));
    change(permission_put("role-" + name, resource, actions));
  }
  std::string token_of(const std::string& user,
                       std::chrono::hours ago = {}) const {
    const auto known = node.account_snapshot()->users().find(user);
    REQUIRE(known);
    return accounts::tokens(test_key(), {}, std::chrono::hours(5))
        .make(user, known->credentials, node.time().wall() - ago);
  }

  raw_client client() const { return raw_client{server_->port()}; }
  const std::vector<common::product>& products() const { return products_; }

  memory_node node;
  const std::shared_ptr<memory_audit> audit = std::make_shared<memory_audit>();

private:
  common::io_pool pool_;
  std::shared_ptr<common::authenticator> authn_;
  std::vector<common::product> products_;
  std::unique_ptr<http::server> server_;
};

raw_response ask(raw_client& with, std::string_view verb,
                 std::string_view target, std::string_view headers = {},
                 std::string_view form = {}) {
  std::string text(verb);
  text.append(" ").append(target).append(" HTTP/1.1\r\nHost: t\r\n");
  text.append(headers);
  if (!form.empty())
    text += "Content-Type: application/x-www-form-urlencoded\r\n";
  text += "Content-Length: " + std::to_string(form.size()) + "\r\n\r\n";
  with.send(text.append(form));
  return with.read();
}

std::string bearer(std::string_view token) {
  return "Authorization: Bearer " + std::string(token) + "\r\n";
}

enum class kind { nobody, stranger, late, reader, elsewhere, admin };

/// Whether the audit log has what it should of a request with that answer.
bool is_recorded(const guarded_server& s, const common::route& row,
                 unsigned status) {
  const auto told = s.audit->take();
  const bool is_refused = status == 401 || status == 403;
  const auto as = row.needs.recorded;
  const bool is_change =
      as == common::audited::by_action && row.needs.what == action::write;
  const bool is_kept = is_refused || is_change || as == common::audited::log_in
                       || as == common::audited::change;
  if (!is_kept || told.size() != 1)
    return !is_kept && told.empty();
  const auto& one = told.front();
  return one.code() == status && one.address() == "127.0.0.1"
         && one.request().ends_with(row.pattern)
         && (one.outcome() == pb::AuditRecord::DENIED) == is_refused;
}

/// By the rules alone. Requests without parameters ask for things in `public`.
bool may(kind who, const common::permission& needs) {
  if (needs.what == action::none || who == kind::admin)
    return true;
  if (who == kind::nobody || who == kind::stranger || who == kind::late)
    return false;
  if (needs.of == resource::identity)
    return true;
  return who == kind::reader && needs.of != resource::fixed
         && needs.what == action::read;
}

} // namespace

TEST_CASE("matrix: no route admits an unauthorized caller") {
  guarded_server s;
  s.change(user_put("nacos", pb::UserPut::FIRST_ADMIN, "x"));
  s.add_user("reader", "public:*:*", "r");
  s.add_user("elsewhere", "dev:*:*", "rw");
  const std::vector<std::tuple<kind, std::string_view, std::string>> callers{
      {kind::nobody, "nobody", ""},
      {kind::stranger, "bad token", bearer("a.b.c")},
      {kind::late, "expired token",
       bearer(s.token_of("nacos", std::chrono::hours(6)))},
      {kind::reader, "reader", bearer(s.token_of("reader"))},
      {kind::elsewhere, "another namespace", bearer(s.token_of("elsewhere"))},
      {kind::admin, "administrator", bearer(s.token_of("nacos"))},
  };
  auto client = s.client();
  std::size_t cases = 0;
  std::size_t wrong = 0;
  for (const auto& product : s.products())
    for (const auto& row : product.routes)
      for (const auto& [who, name, headers] : callers) {
        const auto target = product.context_path + std::string(row.pattern);
        const auto verb = http::to_string(row.verb);
        const auto answer = ask(client, verb, target, headers);
        const bool is_admitted = answer.status != 401 && answer.status != 403;
        CAPTURE(name);
        CAPTURE(verb);
        CAPTURE(target);
        CAPTURE(answer.body);
        CHECK(answer.status != 0);
        // Login is open to all, and refuses wrong tokens itself.
        if (row.needs.what != action::none)
          CHECK(is_admitted == may(who, row.needs));
        CHECK(is_recorded(s, row, answer.status));
        ++cases;
        wrong += answer.status / 100 == 2 && !may(who, row.needs) ? 1 : 0;
      }
  CHECK(wrong == 0);
  CHECK(cases > 600);
  MESSAGE("board: access_cases=", cases, " wrongly_let_in=", wrong);
}

TEST_CASE("matrix: a token may be anywhere, and the right one counts") {
  guarded_server s;
  s.add_user("ann", "public:*:*", "rw");
  const auto good = s.token_of("ann");
  const std::string path = "/nacos/v1/cs/configs?dataId=a&group=g";
  auto c = s.client();
  const auto status = [&](const std::string& query,
                          const std::string& headers) {
    return ask(c, "GET", path + query, headers).status;
  };
  CHECK(status("&accessToken=" + good, "") == 404);
  CHECK(status("&ACCESSTOKEN=" + good, "") == 404);
  CHECK(status("", "accessToken: " + good + "\r\n") == 404);
  CHECK(status("", bearer(good)) == 404);
  CHECK(status("", "Authorization: Basic eDp5\r\naccessToken: " + good + "\r\n")
        == 404);
  CHECK(status("&accessToken=x", bearer(good)) == 404);
  CHECK(status("&accessToken=" + good, bearer("x")) == 403);
  CHECK(status("&accessToken=" + good, "accessToken: x\r\n") == 404);
  CHECK(status("&accessToken=x&username=ann&password=of+ann", "") == 403);
  CHECK(status("&username=ann&password=of+ann", "") == 404);
  CHECK(status("", "username: ann\r\npassword: of ann\r\n") == 404);
  CHECK(ask(c, "POST", "/nacos/v1/cs/configs", "",
            "dataId=a&group=g&content=x&accessToken=" + good)
            .body
        == "true");
}

TEST_CASE("matrix: the audit log records caller and action, but no secrets") {
  guarded_server s;
  s.change(user_put("nacos", pb::UserPut::FIRST_ADMIN, "x"));
  s.add_user("ann", "public:g:*", "rw");
  auto c = s.client();
  const auto as_ann = bearer(s.token_of("ann"));
  const auto told = [&](std::string_view verb, const std::string& target,
                        const std::string& headers, std::string_view form) {
    ask(c, verb, target, headers, form);
    const auto all = s.audit->take();
    REQUIRE(all.size() == 1);
    std::string line;
    audit::append_line(line, all.front());
    for (const auto* secret : {"hidden", "of ann", "of+ann", "Bearer"})
      CHECK_FALSE(line.contains(secret));
    CHECK_FALSE(line.contains(s.token_of("ann")));
    return line.substr(line.find(R"("user")") == line.npos
                           ? line.find(R"("address")")
                           : line.find(R"("user")"));
  };
  CHECK(told("POST", "/nacos/v1/cs/configs", as_ann + "X-Request-Id: r7\r\n",
             "dataId=a&group=g&content=hidden")
        == R"("user":"ann","address":"127.0.0.1","door":"http",)"
           R"("request":"POST /nacos/v1/cs/configs","operation":"create",)"
           R"("resource":"public:g:config/a","outcome":"ok","code":200,)"
           R"("requestId":"r7"})"
           "\n");
  CHECK(told("DELETE", "/nacos/v1/cs/configs?dataId=a&group=h", as_ann, {})
            .contains(R"("operation":"delete","resource":"public:h:config/a",)"
                      R"("outcome":"denied","code":403)"));
  CHECK(told("POST", "/nacos/v1/cs/configs", as_ann, "dataId=a&group=g")
            .contains(R"("outcome":"failed","code":400)"));
  // For old clients, the body reports the failure.
  const auto as_admin = bearer(s.token_of("nacos"));
  CHECK(told("POST", "/nacos/v1/console/namespaces", as_admin,
             "customNamespaceId=public&namespaceName=x")
            .contains(R"("detail":"customNamespaceId=public",)"
                      R"("outcome":"failed","code":200)"));
  CHECK(told("POST", "/nacos/v3/auth/user/admin", {}, "password=hidden")
            .contains(R"("outcome":"failed")"));
  CHECK(told("POST", "/nacos/v3/auth/role", as_admin, "role=dev&username=ann")
            .contains(R"("user":"nacos","address":"127.0.0.1","door":"http",)"
                      R"("request":"POST /nacos/v3/auth/role",)"
                      R"("operation":"create","resource":"console/roles",)"
                      R"("detail":"username=ann role=dev","outcome":"ok")"));
  const std::string login = "/nacos/v3/auth/user/login";
  CHECK(told("POST", login, {}, "username=ann&password=of+ann")
            .contains(R"("user":"ann",)"));
  const auto wrong = told("POST", login, "X-Forwarded-For: 10.9.8.7\r\n",
                          "username=ann&password=hidden");
  CHECK(wrong.contains(R"("user":"ann",)"));
  CHECK(wrong.contains(R"("claimedAddress":"10.9.8.7")"));
  CHECK(wrong.contains(R"("operation":"login")"));
  CHECK(wrong.contains(R"("outcome":"denied","code":403)"));
}

TEST_CASE("matrix: heartbeats and reads are not recorded, their refusals are") {
  guarded_server s;
  s.add_user("ann", "public:*:*", "rw");
  auto c = s.client();
  const auto as_ann = bearer(s.token_of("ann"));
  const std::string beat =
      "/nacos/v1/ns/instance/beat?serviceName=s&ip=1.1.1.1&port=80";
  CHECK(ask(c, "PUT", beat, as_ann).status == 200);
  CHECK(ask(c, "GET", "/nacos/v1/cs/configs?dataId=a&group=g", as_ann).status
        == 404);
  CHECK(s.audit->take().empty());
  CHECK(ask(c, "PUT", beat).status == 403);
  CHECK(s.audit->take().size() == 1);
  // Nothing is read from an invalid request.
  const std::string many(2'000, '&');
  CHECK(ask(c, "POST", "/nacos/v1/cs/configs?" + many, as_ann).status == 400);
  CHECK(s.audit->take().empty());
}

TEST_CASE("matrix: refusals say what Nacos says") {
  guarded_server s;
  s.add_user("ann", "public:g:config/app*", "r");
  auto c = s.client();
  const auto says = [&](std::string_view verb, const std::string& target,
                        const std::string& headers) {
    return ask(c, verb, target, headers).body;
  };
  const std::string app = "/nacos/v1/cs/configs?group=g&dataId=app1";
  const auto as_ann = bearer(s.token_of("ann"));
  CHECK(says("GET", app, "")
            .contains("\"status\":403,\"error\":\"Forbidden\",\"message\":"
                      "\"Code: 401, Message: User not found! Please check user "
                      "exist or password is right!.\""));
  CHECK(says("GET", app, bearer(s.token_of("ann", std::chrono::hours(6))))
            .contains("Code: 401, Message: token expired!."));
  CHECK(says("GET", app, as_ann) == "config data not exist\n");
  CHECK(says("POST", app + "&content=x", as_ann)
            .contains("Code: 403, Message: authorization failed!."));
  CHECK(says("GET", "/nacos/v1/cs/configs?group=g&dataId=other", as_ann)
            .contains("Code: 403, "));
  CHECK(says("GET", app + "&tenant=dev", as_ann).contains("Code: 403, "));
}

TEST_CASE("matrix: password guessing is throttled") {
  guarded_server s;
  s.add_user("ann", "public:*:*", "r");
  auto c = s.client();
  const std::string as_ann =
      "/nacos/v1/cs/configs?dataId=a&group=g&username=ann&password=";
  for (int i = 0; i < 3; ++i)
    CHECK(ask(c, "GET", as_ann + "guess" + std::to_string(i)).status == 403);
  const auto refused = ask(c, "GET", as_ann + "guess");
  CHECK(refused.status == 503);
  CHECK(refused.has("Retry-After"));
}

TEST_CASE("matrix: another server is known by its header") {
  guarded_server s;
  auto c = s.client();
  const std::string right = "x-server: only servers know\r\n";
  const std::string config = "/nacos/v1/cs/configs?dataId=a&group=g";
  CHECK(ask(c, "GET", config, right).status == 404);
  CHECK(ask(c, "GET", config, "x-server: only servers knew\r\n").status == 403);
  CHECK(ask(c, "GET", "/nacos/v2/console/namespace?namespaceId=a", right).status
        == 403);
}

TEST_CASE("matrix: a granted permission applies at once") {
  guarded_server s;
  s.change(user_put("nacos", pb::UserPut::FIRST_ADMIN, "x"));
  s.add_user("ann", "dev:*:*", "r");
  auto c = s.client();
  const auto admin = bearer(s.token_of("nacos"));
  const auto as_ann = bearer(s.token_of("ann"));
  const std::string config = "/nacos/v1/cs/configs?dataId=a&group=g";
  CHECK(ask(c, "GET", config, as_ann).status == 403);
  const std::string right = "role=role-ann&resource=public:*:*&action=r";
  CHECK(ask(c, "POST", "/nacos/v3/auth/permission", admin, right).status
        == 200);
  CHECK(ask(c, "GET", config, as_ann).status == 404);
  CHECK(ask(c, "DELETE", "/nacos/v3/auth/permission?" + right, admin).status
        == 200);
  CHECK(ask(c, "GET", config, as_ann).status == 403);
}
