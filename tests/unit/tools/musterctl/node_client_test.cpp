// What musterctl makes of a node's answers about accounts.
#include <doctest/doctest.h>

#include "tools/musterctl/accounts/account_client.hpp"

using namespace muster;
using namespace muster::ctl;

TEST_CASE("musterctl: what a refusal says") {
  struct row {
    unsigned status;
    const char* body;
    errc code;
    const char* text;
  };
  for (
      const auto& [status, body, code, text] : {
          // Muster's own API, Nacos' framework, its envelopes, its login
          row{401, R"({"error":"refused","message":"token expired!"})",
              errc::unauthenticated, "the token has expired or was revoked"},
          row{403,
              R"({"status":403,"message":"Code: 401, Message: token expired!."})",
              errc::unauthenticated, "the token has expired or was revoked"},
          row{403,
              R"({"status":403,"message":"Code: 403, Message: authorization failed!."})",
              errc::permission_denied, "permission denied"},
          row{400,
              R"({"code":20002,"message":"parameter validate error","data":"role x not found!"})",
              errc::failed_precondition, "role x does not exist"},
          row{200,
              R"({"code":409,"message":"have admin user cannot use it.","data":null})",
              errc::failed_precondition,
              "an administrator already exists; log in with 'musterctl login'"},
          row{403,
              "User not found! Please check user exist or password is "
              "right!\r\n",
              errc::permission_denied, "wrong user name or password"},
          row{503, "busy", errc::unavailable, "busy"},
          row{502, "<html>", errc::unavailable, ""},
          row{500, R"({"message":"\u001b[2J"})", errc::failed_precondition,
              "\\u001b[2J"},
      }) {
    CAPTURE(body);
    const auto why = refusal_in(status, body);
    CHECK(why.code == code);
    CHECK(why.message == text);
  }
}

TEST_CASE("musterctl: parameters are sent as they are meant") {
  CHECK(encoded({{"username", "a&b=c d"}, {"password", "+%é\n"}})
        == "username=a%26b%3Dc%20d&password=%2B%25%C3%A9%0A");
  CHECK(encoded(parameters{}).empty());
}

TEST_CASE("musterctl: pages of a list") {
  const auto first = parse_page(
      R"({"code":0,"message":"success","data":{"totalCount":3,"pageNumber":1,
          "pagesAvailable":2,"pageItems":[{"username":"a","role":"r"},
          {"role":"s","username":"b"}]}})",
      roles);
  REQUIRE(first);
  CHECK_FALSE(first->is_last);
  CHECK(first->rows
        == std::vector<std::vector<std::string>>{{"r", "a"}, {"s", "b"}});
  // Somebody removed the rest meanwhile.
  const auto none = parse_page(
      R"({"code":0,"data":{"pageNumber":2,"pagesAvailable":3,"pageItems":[]}})",
      roles);
  REQUIRE(none);
  CHECK(none->is_last);
  for (const char* body :
       {"", "[]", "{}", R"({"code":0,"data":null})",
        R"({"code":0,"data":{"pageItems":[1]}})", R"({"code":500})"}) {
    CAPTURE(body);
    CHECK_FALSE(parse_page(body, roles));
  }
}

TEST_CASE("musterctl: a node is named by host and port") {
  CHECK(*address_in("N1.example") == host_port{"n1.example", 8848});
  CHECK(*address_in("https://[fd00::1]:1") == host_port{"fd00::1", 1});
  CHECK(*address_in("http://a:1") == host_port{"a", 1});
  for (const char* text : {"", "a b", "https://", "ftp://a:1", "a:0", "a:1/"}) {
    CAPTURE(text);
    CHECK_FALSE(address_in(text));
  }
  CHECK(node_client::without_login({.node = "[fd00::1]:1"})->name()
        == "[fd00::1]:1");
  CHECK(addresses_in("https://a:1, b,http://c")
        == std::vector<std::string>{"https://a:1", "https://b", "http://c"});
  // Without TLS there is nobody to vouch for.
  CHECK_FALSE(
      node_client::without_login({.node = "http://a:1", .ca = "ca.crt"}));
}
