// The rules of Consul's records when requests overtake each other.
#include <cstddef>
#include <map>
#include <string>
#include <string_view>

#include <doctest/doctest.h>

#include "actors/core/base/hex.hpp"
#include "actors/core/catalog/rule_check.hpp"
#include "actors/core/model/catalog/lookups.hpp"
#include "actors/core/model/index_build.hpp"
#include "protocols/apis/consul/v1/acl/tokens.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "tests/harness/support/consul_api.hpp"

using namespace muster::consul::v1;

namespace {

namespace pb = muster::pb;

struct racing_requests : muster::test::consul_api {
  struct write {
    std::string method, pattern, target = {}, body = {};
  };

  /// The caller's token is stored without a bootstrap, by an older release.
  racing_requests() {
    api_context.acl_enabled = true;
    secret = "admin";
    pb::CatalogChange what;
    add_token(what, secret,
              parse_object(R"({"Policies":[{"ID":)"
                           R"("00000000-0000-0000-0000-000000000001"}]})"));
    change(what);
  }

  reply send(const write& one) {
    return ask(one.method, one.pattern, one.target, one.body);
  }
  std::string create(const write& one, std::string_view member = "ID") {
    const auto made = send(one);
    REQUIRE_MESSAGE(made.status == 200, made.body);
    return muster::string_at(parse_object(made.body), member);
  }
  /// Whether `slow` has to be decided again when `fast` overtakes it.
  bool conflicts(const write& slow, const write& fast) {
    meanwhile = [&] { create(fast); };
    const auto said = send(slow);
    const bool is_aborted = said.body.contains("modified concurrently");
    REQUIRE_MESSAGE((is_aborted || said.status == 200), said.body);
    return is_aborted;
  }
  /// Returns the error of `slow` when `fast` has made it invalid.
  std::string error_after(const write& slow, const write& fast) {
    CHECK(conflicts(slow, fast));
    return send(slow).body;
  }
  /// Does not count the caller's token.
  std::size_t count(std::string_view sort) const {
    const bool has_own = sort == acl_tokens || sort == acl_secrets;
    return table_snapshot->documents_of(sort).size() - (has_own ? 1 : 0);
  }
  pb::HostedServiceRecord stored_service(const std::string& id) const {
    return *table_snapshot->find_host("10-0-0-7")->services.at(id);
  }

  /// `id` is both the accessor and the secret.
  static void add_token(pb::CatalogChange& to, const std::string& id,
                        json::object body) {
    const auto add = [&](std::string_view sort, const std::string& name,
                         const json::object& document) {
      auto& one = *to.mutable_documents()->add_writes();
      one.set_kind(std::string(sort));
      one.set_name(name);
      one.set_body(json::serialize(document));
    };
    body["AccessorID"] = id;
    add(acl_tokens, id, body);
    add(acl_secrets, muster::to_hex(sha256(id)), {{"AccessorID", id}});
  }
  /// Stores tokens as an older release does after logins.
  void add_logins(const std::string& method, int first, int end) {
    pb::CatalogChange what;
    for (int n = first; n < end; ++n)
      add_token(what, method + std::to_string(n), {{"AuthMethod", method}});
    REQUIRE(change(what).code == muster::errc::ok);
  }
  auto stored_indexes() const {
    auto rows = state.rows;
    std::erase_if(rows, [](const auto& row) {
      return row.first.first < groups::documents_by_field::id;
    });
    return rows;
  }
  /// Checks that the indexes are what a new build gives.
  void check_indexes() {
    const auto maintained = stored_indexes();
    for (const auto& row : maintained)
      state.rows.erase(row.first);
    while (!groups::build_lookups(state)) {
    }
    CHECK(stored_indexes() == maintained);
  }

  static write auth_method(const std::string& name) {
    return {"PUT", "/v1/acl/auth-method", "",
            R"({"Type":"jwt","Config":{"JWKSURL":"https://127.0.0.1:1/k"},)"
            R"("Name":")"
                + name + "\"}"};
  }
  static write erase_method(const std::string& name) {
    return {"DELETE", "/v1/acl/auth-method/", name};
  }
  static write token(const std::string& body = "{}") {
    return {"PUT", "/v1/acl/token", "", body};
  }
  static write service(const json::object& body,
                       const std::string& query = "") {
    return {"PUT", "/v1/agent/service/register", query, json::serialize(body)};
  }
  static write with_sidecar(const std::string& name, const std::string& address,
                            const json::object& sidecar = {}) {
    json::object connect;
    connect["SidecarService"] = sidecar;
    return service(
        {{"Name", name}, {"Address", address}, {"Connect", connect}});
  }
};

} // namespace

TEST_CASE_FIXTURE(racing_requests, "an accessor never races into a secret") {
  const auto with = [](const std::string& member, char digit) {
    return token("{\"" + member + R"(":"11111111-2222-3333-4444-55555555555)"
                 + digit + "\"}");
  };
  CHECK(error_after(with("AccessorID", '1'), with("SecretID", '1'))
        == "Invalid Token: AccessorID is already in use");
  CHECK(error_after(with("SecretID", '2'), with("AccessorID", '2'))
        == "Invalid Token: SecretID is already in use");
  CHECK(conflicts(with("SecretID", '3'), with("SecretID", '3')));
  CHECK_FALSE(conflicts(with("SecretID", '4'), with("SecretID", '5')));
}

TEST_CASE_FIXTURE(racing_requests, "a deleted token stays deleted") {
  const auto id = create(token(), "AccessorID");
  CHECK(error_after({"PUT", "/v1/acl/token/", id, "{}"},
                    {"DELETE", "/v1/acl/token/", id})
            .starts_with("Cannot find token"));
  CHECK(count(acl_tokens) + count(acl_secrets) == 0);
  const auto other = create(token(), "AccessorID");
  CHECK_FALSE(conflicts({"DELETE", "/v1/acl/token/", other}, token()));
}

TEST_CASE_FIXTURE(racing_requests, "only expired tokens are removed") {
  const std::string reused =
      R"("AccessorID":"11111111-2222-3333-4444-555555555555")";
  const auto id =
      create(token('{' + reused + R"(,"ExpirationTTL":"1m"})"), "AccessorID");
  create(token(R"({"ExpirationTTL":"1m"})"));
  create(token(R"({"ExpirationTTL":"3m"})"));
  now += std::chrono::minutes(2);
  const endpoint reap{"PUT", "/v1/example", [](call& c) {
                        return reply{.effect = reap_tokens(c).value(),
                                     .then = [](call&, const outcome&) {
                                       return text_reply();
                                     }};
                      }};
  meanwhile = [&] {
    ask(reap, {}, {});
    CHECK(count(acl_tokens) == 1);
    create(token('{' + reused + '}'));
  };
  ask(reap, {}, {});
  CHECK(table_snapshot->find_document(acl_tokens, id));
  CHECK(count(acl_secrets) == 2);
}

TEST_CASE_FIXTURE(racing_requests, "only one bootstrap succeeds") {
  const write bootstrap{"PUT", "/v1/acl/bootstrap"};
  CHECK(error_after(bootstrap, bootstrap).contains("no longer allowed"));
  CHECK(count(acl_tokens) == 1);
}

TEST_CASE_FIXTURE(racing_requests, "a name conflicts only with itself") {
  for (const std::string path :
       {"/v1/acl/policy", "/v1/acl/role", "/v1/query"}) {
    CAPTURE(path);
    const bool is_query = path == "/v1/query";
    const auto named = [&](const std::string& name,
                           const std::string& id = "") {
      return write{
          is_query && id.empty() ? "POST" : "PUT",
          id.empty() ? path : path + '/', id,
          R"({"Name":")" + name
              + (is_query ? R"(","Service":{"Service":"s"}})" : "\"}")};
    };
    const auto* taken = is_query ? "aliases" : "already exists";
    const auto id = create(named("a"));
    CHECK(error_after(named("b"), named("B")).contains(taken));
    CHECK(error_after(named("c", id), named("c")).contains(taken));
    CHECK_FALSE(conflicts(named("a", id), named("d")));
    CHECK_FALSE(conflicts(named("e"), named("f")));
    // The permission for a query depends on its former name.
    CHECK(conflicts(named("a", id), named("g", id)) == is_query);
    CHECK(conflicts(named("h", id), {"DELETE", path + '/', id}));
    create(named("a"));
    create(named("g"));
  }
}

TEST_CASE_FIXTURE(racing_requests, "links lead to records that exist") {
  const auto id = create({"PUT", "/v1/acl/policy", "", R"({"Name":"p"})"});
  const auto body = R"({"Policies":[{"ID":")" + id + "\"}]";
  const auto error = "No such ACL policy with ID " + quote(id);
  CHECK(error_after(token(body + '}'), {"DELETE", "/v1/acl/policy/", id})
        == error);
  CHECK(send({"PUT", "/v1/acl/role", "", body + R"(,"Name":"r"})"}).body
        == error);
}

TEST_CASE_FIXTURE(racing_requests, "nothing outlives its auth method") {
  const write rule{"PUT", "/v1/acl/binding-rule", "",
                   R"({"AuthMethod":"m","BindType":"service","BindName":"s"})"};
  CHECK_FALSE(conflicts(auth_method("m"), auth_method("M")));
  CHECK_FALSE(conflicts(rule, rule));
  add_logins("m", 0, 2);
  add_logins("M", 0, 1);
  CHECK_FALSE(conflicts(erase_method("m"), rule));
  CHECK(count(acl_bindings) == 0);
  CHECK(count(acl_tokens) == 1);
  CHECK(count(acl_secrets) == 1);
  create(auth_method("m"));
  CHECK(error_after(rule, erase_method("m"))
        == R"(cannot find auth method with name "m")");

  const endpoint login{
      "PUT", "/v1/example", [](call& c) {
        auto made = token_write(c, {{"AuthMethod", "M"}}, token_put::CREATE);
        made.mutable_token()->set_method_index(
            c.stored->find_document(acl_methods, "M")->record.modify_index());
        return store_token(c, std::move(made));
      }};
  CHECK(ask(login, {}, {}).status == 200);
  meanwhile = [&] {
    create(erase_method("M"));
    create(auth_method("M"));
  };
  CHECK(ask(login, {}, {}).status == 500);
  CHECK(count(acl_tokens) + count(acl_secrets) == 0);
}

TEST_CASE_FIXTURE(racing_requests,
                  "a query without a name needs only its session") {
  from = "10.0.0.7";
  const auto session = create({"PUT", "/v1/session/create"});
  const write query{"POST", "/v1/query", "",
                    R"({"Service":{"Service":"s"},"Session":")" + session
                        + "\"}"};
  CHECK_FALSE(conflicts(query, query));
  meanwhile = [&] { ask("PUT", "/v1/session/destroy/", session); };
  CHECK(send(query).status == 500);
  const auto logged = index;
  CHECK(send(query).body.contains("invalid session"));
  CHECK(index == logged);
  CHECK(count(prepared_queries) == 0);
}

TEST_CASE_FIXTURE(racing_requests, "edits of one destination all take effect") {
  const auto exact = [](const std::string& method, const std::string& source) {
    return write{method, "/v1/connect/intentions/exact",
                 "?destination=db&source=" + source,
                 R"({"Action":"deny","Description":"\"],{\"Name\":\"b\\"})"};
  };
  const write legacy{
      "POST", "/v1/connect/intentions", "",
      R"({"SourceName":"d","DestinationName":"db","Action":"allow"})"};
  const auto sources = [&] {
    std::string out;
    for (const auto& each : objects_of(
             parse_object(
                 ask("GET", "/v1/config/", "service-intentions/db").body),
             "Sources"))
      out += muster::string_at(each, "Name");
    return out;
  };
  create({"PUT", "/v1/config", "",
          R"({"Kind":"service-intentions","Name":"db","Meta":{"Sources":"[x"},)"
          R"("Sources":[{"Name":"z","Action":"deny"}]})"});
  CHECK_FALSE(conflicts(exact("PUT", "a"), exact("PUT", "b")));
  CHECK_FALSE(conflicts(exact("DELETE", "b"), exact("PUT", "c")));
  CHECK(sources() == "zac");
  CHECK(error_after(legacy, exact("PUT", "d"))
        == R"(Sources[4] defines "d" more than once)");
  create(exact("DELETE", "d"));
  const auto id = create(legacy);
  CHECK(error_after({"PUT", "/v1/connect/intentions/", id, legacy.body},
                    exact("PUT", "d"))
        == "Intention not found");
  auto large = exact("PUT", "e");
  large.body = R"({"Action":"deny","Description":")"
               + std::string(std::size_t{512} << 10U, 'x') + "\"}";
  CHECK(send(large).status == 400);
  for (const auto* each : {"z", "a", "c", "d"})
    create(exact("DELETE", each));
  CHECK(count(intentions) == 0);
}

TEST_CASE_FIXTURE(racing_requests, "config entries conflict only with cas") {
  const auto entry = [](const std::string& protocol, const std::string& query) {
    return write{"PUT", "/v1/config", query,
                 R"({"Kind":"service-defaults","Name":"a","Protocol":")"
                     + protocol + "\"}"};
  };
  CHECK(error_after(entry("tcp", "?cas=0"), entry("http", "")) == "false");
  CHECK_FALSE(conflicts(entry("tcp", ""), entry("grpc", "")));
  const auto cas = "service-defaults/a?cas=" + std::to_string(index);
  CHECK(error_after({"DELETE", "/v1/config/", cas}, entry("http", ""))
        == "false");
}

TEST_CASE_FIXTURE(racing_requests, "racing sidecars get their own addresses") {
  from = "10.0.0.7";
  json::object lan;
  lan["lan_ipv4"] = json::object{{"Address", "127.0.0.5"}, {"Port", 21'000}};
  json::object own;
  own["TaggedAddresses"] = lan;
  CHECK_FALSE(conflicts(with_sidecar("b", "127.0.0.9", own),
                        with_sidecar("a", "127.0.0.9")));
  const auto b = stored_service("b-sidecar-proxy");
  CHECK(stored_service("a-sidecar-proxy").port() == 21'000);
  CHECK(b.port() == 21'001);
  CHECK(b.tagged_addresses().at("lan_ipv4").port() == 21'000);
  CHECK(b.tagged_addresses().at("wan_ipv4").port() == 21'001);
  CHECK(b.tagged_addresses().at("consul-virtual").port() == 21'001);
  CHECK(b.tagged_addresses().at("consul-virtual").address() == "240.0.0.2");
  CHECK(table_snapshot->find_host("10-0-0-7")
            ->checks.at("service:b-sidecar-proxy:1")
            ->probe()
            .target()
        == "127.0.0.1:21001");

  api_context.resolve = [](const auto&) { return std::string("127.0.0.9"); };
  CHECK_FALSE(
      conflicts(with_sidecar("d", "d.test"), with_sidecar("c", "c.test")));
  CHECK(stored_service("d-sidecar-proxy").port() == 21'003);
  create(with_sidecar("b", "127.0.0.9"));
  CHECK(stored_service("b-sidecar-proxy").port() == 21'001);
}

TEST_CASE_FIXTURE(racing_requests, "a sidecar gets the lowest free port") {
  from = "10.0.0.7";
  const auto free_port = [&] {
    return table_snapshot->find_host("10-0-0-7")->free_sidecar_port();
  };
  create(service({{"Name", "low"}, {"Port", 80}}));
  CHECK(free_port() == 21'000);
  const std::map<std::string, int> ports{{"a", 21'000},
                                         {"b", 21'001},
                                         {"c", 21'001},
                                         {"d", 21'002},
                                         {"e", 21'004}};
  for (const auto& each : ports)
    create(service({{"Name", each.first}, {"Port", each.second}}));
  CHECK(free_port() == 21'003);
  create({"PUT", "/v1/agent/service/deregister/", "b"});
  CHECK(free_port() == 21'003);
  create(service({{"Name", "c"}, {"Port", 21'003}}));
  CHECK(free_port() == 21'001);
  create(with_sidecar("f", ""));
  CHECK(free_port() == 21'005);
}

TEST_CASE_FIXTURE(racing_requests, "indexes are built from older data") {
  constexpr int logins = muster::model::index_batch_rows_max * 3 / 4;
  writes_old_data = true;
  create(auth_method("m"));
  create(with_sidecar("a", ""));
  CHECK_FALSE(catalog::is_worth_indexing(*table_snapshot));
  add_logins("m", 0, logins);
  CHECK(catalog::is_worth_indexing(*table_snapshot));
  const auto archive = ask("GET", "/v1/snapshot").body;
  CHECK(stored_indexes().empty()); // as in the data of an older release

  writes_old_data = false;
  CHECK(send(erase_method("m")).body.contains("being built"));
  // These rows are on both sides of the build's cursor.
  add_logins("m", logins, logins + 20);
  create({"PUT", "/v1/agent/service/deregister/", "a"});
  CHECK(table_snapshot->hosts().empty());
  create(erase_method("m"));
  CHECK(count(acl_tokens) + count(acl_secrets) == 0);
  check_indexes();

  create({"PUT", "/v1/snapshot", "", archive});
  check_indexes();
  create(erase_method("m"));
  CHECK(count(acl_tokens) + count(acl_secrets) == 0);
}

TEST_CASE_FIXTURE(racing_requests, "a service's checks are found by index") {
  constexpr std::size_t services = 50;
  from = "10.0.0.7";
  const auto checked_by = [](const std::string& name, const std::string& id,
                             const std::string& query = "") {
    const json::object check{{"CheckID", id}, {"TTL", "1h"}};
    return service({{"Name", name}, {"Check", check}}, query);
  };
  writes_old_data = true;
  for (std::size_t n = 0; n < services; ++n)
    create(checked_by(std::to_string(n), std::to_string(n)));
  REQUIRE(groups::build_lookups(state));
  create(checked_by("7", "8")); // moves that check
  state.visited = 0;
  create(checked_by("7", "new", "?replace-existing-checks"));
  create({"PUT", "/v1/agent/service/deregister/", "9"});
  CHECK(state.visited < services / 2);
  const auto on = table_snapshot->find_host("10-0-0-7");
  for (const auto* gone : {"7", "8", "9"})
    CHECK_FALSE(on->checks.contains(gone));
  CHECK(on->checks.contains("new"));
  CHECK(on->checks.contains("10"));
  check_indexes();
}
