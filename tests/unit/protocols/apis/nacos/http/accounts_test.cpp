// Users, roles and permissions over v1 and v3, and the login response.
#include <doctest/doctest.h>

#include <boost/json.hpp>

#include "protocols/frontend/auth/authenticator.hpp"
#include "tests/unit/protocols/apis/nacos/http/memory_node.hpp"

using namespace muster;
using namespace muster::test;
using http::method;

namespace {

struct fixture {
  explicit fixture(bool asks_who = true) {
    common::authenticator_settings settings;
    settings.checker_limits.cost = quick_cost;
    auto made = std::make_shared<nacos::http_parts>();
    made->authn = std::make_shared<common::authenticator>(settings, node);
    made->asks_who = asks_who;
    run.parts = std::move(made);
  }

  /// Status and body, the whole or what an envelope says.
  std::string operator()(const call& what) {
    const auto answer = run(what);
    auto text = body_of(answer);
    if (text.starts_with("{\"timestamp\""))
      text = boost::json::parse(text).at("message").as_string();
    return std::to_string(answer.status) + " " + text;
  }
  std::string post(std::string path, std::string form) {
    return (*this)({method::post, std::move(path), std::move(form)});
  }
  std::string get(std::string target) {
    return (*this)({method::get, std::move(target)});
  }
  std::string del(std::string target) {
    return (*this)({method::del, std::move(target)});
  }
  std::string put(std::string path, std::string form,
                  access::principal_ptr who = access::anybody()) {
    return (*this)(
        {method::put, std::move(path), std::move(form), {}, std::move(who)});
  }

  memory_node node;
  caller run{node};
};

std::string v3_ok(std::string_view data) {
  return R"(200 {"code":0,"message":"success","data":)" + std::string(data)
         + "}";
}
std::string v1_ok(std::string_view data) {
  return R"(200 {"code":200,"message":null,"data":)" + std::string(data)
         + R"(,"noRight":false})";
}
std::string v3_bad(std::string_view why) {
  return R"(400 {"code":20002,"message":"parameter validate error","data":")"
         + std::string(why) + "\"}";
}
std::string page(std::string_view rows, int count = 1) {
  const auto n = std::to_string(count);
  return R"({"totalCount":)" + n + R"(,"pageNumber":1,"pagesAvailable":)" + n
         + R"(,"pageItems":[)" + std::string(rows) + "]}";
}

const std::string ann = "username=ann&password=Secret-1";

} // namespace

TEST_CASE("accounts: users over v3") {
  fixture f;
  CHECK(f.post("/v3/auth/user", ann) == v3_ok("\"create user ok!\""));
  CHECK(f.post("/v3/auth/user", ann) == v3_bad("user 'ann' already exist!"));
  CHECK(f.post("/v3/auth/user", "username=bob")
        == "400 Required parameter 'password' is not present.");
  CHECK(f.post("/v3/auth/user", "username=bob&password=x").starts_with("400 "));
  CHECK(f.get("/v3/auth/user/search?username=n") == v3_ok(R"(["ann"])"));
  const std::string row = R"({"username":"ann","password":""})";
  CHECK(f.get("/v3/auth/user/list?pageNo=1&pageSize=10") == v3_ok(page(row)));
  CHECK(f.get("/v3/auth/user/list?pageNo=1&pageSize=10&username=n")
        == v3_ok(page("", 0)));
  CHECK(f.get("/v3/auth/user/list?pageNo=1&pageSize=10&username=n&search=blur")
        == v3_ok(page(row)));
  CHECK(f.get("/v3/auth/user/list?pageNo=1")
        == "400 Required parameter 'pageSize' is not present.");
  CHECK(f.put("/v3/auth/user", "username=ann&newPassword=Secret-2")
        == v3_ok("\"update user ok!\""));
  CHECK(f.put("/v3/auth/user", "username=bob&newPassword=Secret-2")
        == v3_bad("user bob not exist!"));
  CHECK(f.del("/v3/auth/user?username=ann") == v3_ok("\"delete user ok!\""));
  CHECK(f.del("/v3/auth/user?username=ann") == v3_ok("\"delete user ok!\""));
}

TEST_CASE("accounts: users over v1") {
  fixture f;
  CHECK(f.post("/v1/auth/users", ann) == v1_ok("\"create user ok!\""));
  CHECK(f.post("/v1/auth/users", ann)
        == "400 caused: user 'ann' already exist!;");
  CHECK(f.get("/v1/auth/users?search=accurate&pageNo=1&pageSize=9")
        == "200 " + page(R"({"username":"ann","password":""})"));
  CHECK(f.get("/v1/auth/users/search?username=a") == R"(200 ["ann"])");
  CHECK(f.del("/v1/auth/users?username=ann") == v1_ok("\"delete user ok!\""));
}

TEST_CASE("accounts: names and passwords in any script") {
  fixture f;
  const std::string who = "username=%E5%BC%A0%E4%B8%89&password="
                          "%D0%9F%D0%B0%D1%80%D0%BE%D0%BB%D1%8C+1a";
  CHECK(f.post("/v3/auth/user", who) == v3_ok("\"create user ok!\""));
  CHECK(f.get("/v3/auth/user/search?username=%E5%BC%A0")
        == v3_ok("[\"\xE5\xBC\xA0\xE4\xB8\x89\"]"));
  CHECK(f.post("/v3/auth/user/login", who).starts_with("200 "));
}

TEST_CASE("accounts: only the user or an administrator can change a password") {
  fixture f;
  f.post("/v3/auth/user", ann);
  f.post("/v3/auth/user", "username=bob&password=Secret-1");
  const auto as_ann = f.node.accounts()->find("ann");
  REQUIRE(as_ann);
  CHECK(f.put("/v3/auth/user", "username=ann&newPassword=Secret-2", as_ann)
        == v3_ok("\"update user ok!\""));
  CHECK(f.put("/v3/auth/user", "username=bob&newPassword=Secret-2", as_ann)
        == "403 authorization failed!");
  CHECK(f.post("/v3/auth/user/login", "username=bob&password=Secret-1")
            .starts_with("200 "));
}

TEST_CASE("accounts: roles and permissions") {
  fixture f;
  f.post("/v3/auth/user", ann);
  const std::string to_ann = "role=dev&username=ann";
  CHECK(f.post("/v3/auth/permission", "role=dev&resource=a:*:*&action=r")
        == v3_bad("role dev not found!"));
  CHECK(f.post("/v3/auth/role", to_ann) == v3_ok("\"add role ok!\""));
  CHECK(f.post("/v3/auth/role", to_ann)
        == v3_bad("user 'ann' already bound to the role 'dev'!"));
  CHECK(f.post("/v1/auth/roles", "role=dev&username=bob")
        == "400 caused: user 'bob' not found!;");
  CHECK(f.post("/v3/auth/role", "role=ROLE_ADMIN&username=ann")
        == v3_bad("role 'ROLE_ADMIN' is not permitted to create!"));
  CHECK(f.get("/v3/auth/role/list?pageNo=1&pageSize=10&role=dev")
        == v3_ok(page(R"({"role":"dev","username":"ann"})")));
  CHECK(f.get("/v1/auth/roles/search?role=d") == R"(200 ["dev"])");

  const std::string right = "role=dev&resource=a:*:*&action=r";
  for (int twice = 0; twice < 2; ++twice)
    CHECK(f.post("/v3/auth/permission", right)
          == v3_ok("\"add permission ok!\""));
  CHECK(f.post("/v3/auth/permission", "role=dev&resource=a:*:*&action=x")
        == v3_bad("action must be r, w or rw"));
  CHECK(f.get("/v3/auth/permission?" + right) == v3_ok("true"));
  CHECK(f.get("/v1/auth/permissions?" + right) == v3_ok("true"));
  CHECK(f.get("/v3/auth/permission?role=dev&resource=a:*:*&action=w")
        == v3_ok("false"));
  const auto rights = page(R"({"role":"dev","resource":"a:*:*","action":"r"})");
  CHECK(f.get("/v3/auth/permission/list?pageNo=1&pageSize=10&role=dev")
        == v3_ok(rights));
  CHECK(f.get("/v1/auth/permissions?pageNo=1&pageSize=10") == "200 " + rights);
  CHECK(f.del("/v3/auth/permission?" + right)
        == v3_ok("\"delete permission ok!\""));
  CHECK(f.del("/v3/auth/role?" + to_ann)
        == v3_ok("\"delete role of user ann ok!\""));
  CHECK(f.del("/v1/auth/roles?role=ROLE_ADMIN")
        == "400 caused: role 'ROLE_ADMIN' is not permitted to delete!;");
}

TEST_CASE("accounts: a page of many rows") {
  fixture f;
  for (const std::string name : {"a", "b", "c", "d", "e"})
    f.post("/v3/auth/user", "username=" + name + "&password=Secret-1");
  const auto third =
      boost::json::parse(f.get("/v1/auth/users?pageNo=3&pageSize=2").substr(4));
  CHECK(third.at("totalCount") == 5);
  CHECK(third.at("pagesAvailable") == 3);
  REQUIRE(third.at("pageItems").as_array().size() == 1);
  CHECK(third.at("pageItems").at(0).at("username") == "e");
  const auto beyond =
      boost::json::parse(f.get("/v1/auth/users?pageNo=9&pageSize=2").substr(4));
  CHECK(beyond.at("totalCount") == 5);
  CHECK(beyond.at("pageItems").as_array().empty());
}

TEST_CASE("accounts: one of many requests for the first administrator wins") {
  fixture f;
  CHECK(f.get("/v1/console/server/state")
            .contains(R"("auth_admin_request":"true")"));
  std::vector<std::future<http::response>> all;
  all.reserve(20);
  for (int i = 0; i < 20; ++i)
    all.push_back(f.run.start({method::post, "/v3/auth/user/admin"},
                              std::make_shared<test_link>()));
  std::string password;
  int late = 0;
  for (auto& each : all) {
    const auto body = body_of(each.get());
    const auto said = boost::json::parse(body);
    if (said.at("code") == 0) {
      CHECK(password.empty());
      CHECK(said.at("data").at("username") == "nacos");
      password = said.at("data").at("password").as_string();
    } else {
      CHECK(body
            == R"({"code":409,"message":"have admin user cannot use it.",)"
               R"("data":null})");
      ++late;
    }
  }
  CHECK(late == 19);
  CHECK(f.post("/v1/auth/users/admin", "password=Secret-1")
        == R"(200 {"code":409,"message":"have admin user cannot use it",)"
           R"("data":null,"noRight":false})");
  CHECK(f.get("/v1/console/server/state")
            .contains(R"("auth_admin_request":"false")"));
  const auto known = boost::json::parse(
      f.post("/v1/auth/login", "username=nacos&password=" + password)
          .substr(4));
  CHECK(known.at("globalAdmin") == true);
  CHECK(f.del("/v3/auth/user?username=nacos")
        == v3_bad("cannot delete admin: nacos"));
}

TEST_CASE("accounts: the first administrator's password is returned") {
  fixture f;
  CHECK(f.post("/v1/auth/users/admin", "password=Secret-1")
        == R"(200 {"username":"nacos","password":"Secret-1"})");
}

TEST_CASE("login: by all paths, in any split, and by a token") {
  fixture f;
  f.post("/v3/auth/user", ann);
  std::string token;
  for (const std::string path :
       {"/v1/auth/login", "/v1/auth/users/login", "/v3/auth/user/login"})
    for (const auto& what :
         {call{method::post, path, ann},
          {method::post, path + "?" + ann},
          {method::post, path + "?username=ann", "password=Secret-1"}}) {
      const auto answer = f.run(what);
      CHECK(answer.status == 200);
      const auto said = boost::json::parse(body_of(answer)).as_object();
      CHECK(said.size() == 4);
      CHECK(said.at("tokenTtl").as_int64() == 18'000);
      CHECK(said.at("globalAdmin") == false);
      CHECK(said.at("username") == "ann");
      token = said.at("accessToken").as_string();
      CHECK(header_of(answer, "Authorization") == "Bearer " + token);
    }
  const auto again = boost::json::parse(
      f.post("/v1/auth/login?accessToken=" + token, "").substr(4));
  CHECK(again.at("accessToken").as_string() == token);
  CHECK(again.at("tokenTtl").as_int64() <= 18'000);
  CHECK(f.post("/v1/auth/login?accessToken=x", "") == "403 token invalid!");
}

TEST_CASE("login: the error does not reveal which credential is wrong") {
  fixture f;
  f.post("/v3/auth/user", ann);
  const std::string refused =
      "403 User not found! Please check user exist or password is right!";
  for (const auto* wrong :
       {"username=ann&password=secret-1", "username=bob&password=Secret-1",
        "username=&password=", "username=ann&password="})
    CHECK(f.post("/v1/auth/login", wrong) == refused);
  CHECK(f.post("/v1/auth/login", "username=ann")
        == "400 Required parameter 'password' is not present.");
}

TEST_CASE("login: a token stays valid when authentication is enabled") {
  fixture f(false);
  f.post("/v3/auth/user", ann);
  const auto token_for = [&f](const std::string& form) {
    const auto said =
        boost::json::parse(f.post("/v1/auth/login", form).substr(4));
    return std::string(said.at("accessToken").as_string());
  };
  CHECK(token_for("username=ann&password=wrong") == "AUTH_DISABLED");
  const auto token = token_for(ann);
  const auto& parts = static_cast<const nacos::http_parts&>(*f.run.parts);
  const auto known = parts.authn->recognise({.token = token});
  REQUIRE(*known);
  CHECK((*known)->who->name == "ann");
}

TEST_CASE("login: a starting node does not say that a user is unknown") {
  fixture f;
  f.node.state_now = api::node_state::starting;
  CHECK(f.post("/v1/auth/login", ann).starts_with("503 "));
}

TEST_CASE("login: any credentials work while authentication is disabled") {
  fixture f(false);
  const auto said = boost::json::parse(
      f.post("/v1/auth/login", "username=x&password=y").substr(4));
  CHECK(said.at("accessToken") == "AUTH_DISABLED");
  CHECK(said.at("username") == "x");
  CHECK(f.get("/v1/console/server/state")
            .contains(R"("auth_admin_request":"false")"));
}
