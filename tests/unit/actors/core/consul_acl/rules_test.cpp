// Rules as people and programs write them, and what is said of wrong ones.
#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/consul_acl/hcl_reader.hpp"
#include "actors/core/consul_acl/rules.hpp"

using namespace muster::consul::acl;

namespace {

using rules = std::vector<rule>;

/// What stands there, as text; else the reason.
std::string read(std::string_view text) {
  const auto found = read_rules(text);
  return found ? to_text(*found) : found.error().message;
}

/// One rule for a key, and one for all of a kind.
const rules two{{.of = kind::key, .name = "app/port", .allows = level::read},
                {.of = kind::service,
                 .is_prefix = true,
                 .name = "web",
                 .allows = level::write,
                 .intentions = level::read}};

} // namespace

TEST_CASE("rules: HCL as people write it") {
  CHECK(read_rules(R"(key "app/port" { policy = "read" }
    service_prefix "web" { policy = "write" intentions = "read" })")
        == two);
  CHECK(read_rules("\xEF\xBB\xBF# all of it\r\n"
                   "KEY \"app/port\" {\r\n  Policy = \"Read\" // as ever\r\n}"
                   " /* and\r\n the rest */ service_prefix web {\r\n"
                   "policy=\"write\", intentions=\"read\",\r\n}\r\n")
        == two);
  CHECK(read_rules(R"("key" = { "app/port" = { policy = "read" } }
    service_prefix { "web" { policy = "write" intentions = "read" } })")
        == two);
  CHECK(read_rules("") == rules{});
  CHECK(read_rules(" # nothing") == rules{});
}

TEST_CASE("rules: JSON in each of its forms") {
  for (const auto* const text :
       {R"({"key": {"app/port": {"policy": "read"}},
            "service_prefix": {"web": {"policy": "write", "intentions": "read"}}})",
        R"({"key": [{"app/port": {"policy": "read"}}], "service_prefix":
            [{"web": [{"policy": "write", "intentions": "read"}]}]})",
        R"( {"key": {"app\/port": [{"policy": "read"}]}, "service_prefix":
            {"w\u0065b": {"intentions": "read", "policy": "write",}}} )"})
    CHECK(read_rules(text) == two);
  CHECK(read_rules(R"({"key": {}, "node": [], "operator": null})") == rules{});
  CHECK(read_rules("{}") == rules{});
}

TEST_CASE("rules: the last value of a single-valued rule wins") {
  CHECK(read(R"(operator = "read" operator = "write" acl = "")")
        == "\noperator = \"write\"");
  CHECK(read(R"(node "a" { policy = "read" policy = "deny" })")
        == "\nnode \"a\" {\n\tpolicy = \"deny\"\n}");
  // Blocks of one name all count, and are weighed against each other later.
  CHECK(read_rules(R"(key "a" { policy = "read" } key "a" { policy = "list" })")
            ->size()
        == 2);
}

TEST_CASE("rules: unknown entries are ignored") {
  CHECK(read(R"(
    foo = 1.5e3 bar "a" "b" { c = [1, true, {d = "}"}, [2]] } intention = "x"
    acl_prefix "" { policy = "none" }
    key "a" {
      policy = "read"
      intentions = "none"
      sentinel {
        code = <<-EOF
          import "strings" }
          main = rule { strings.has_suffix(value, "EOF") }
          EOF
        enforcementlevel = "hard-mandatory"
      }
    })") == "\nkey \"a\" {\n\tpolicy = \"read\"\n}");
}

TEST_CASE("rules: names are texts") {
  const auto name = [](std::string_view hcl) {
    const auto found =
        read_rules("key " + std::string(hcl) + R"( {policy = "read"})");
    return found ? found->front().name : found.error().message;
  };
  CHECK(name(R"("a\"b\\c\n\t")") == "a\"b\\c\n\t");
  CHECK(name(R"("\x41\102\u00e9\U0001F600\ud83d\ude00")")
        == "AB\u00e9\U0001F600\U0001F600");
  CHECK(name(R"("${var["a"]}/$b")") == R"(${var["a"]}/$b)");
  CHECK(name(R"("café/*")") == "café/*");
  CHECK(name(R"("")").empty());
}

TEST_CASE("rules: a syntax error reports its position") {
  const std::string at = "Failed to parse ACL rules: At ";
  CHECK(read(R"(key "a" {)")
        == at + "1:11: object expected closing RBRACE got: EOF");
  CHECK(read("key \"é\" {\n\n policy = read }")
        == at + "3:11: Unknown token: 3:11 IDENT read");
  CHECK(read(R"(key "a")")
        == at
               + "1:8: key 'key \"a\"' expected start of object ('{') or "
                 "assignment ('=')");
  CHECK(read("}")
        == at + "1:1: expected: IDENT | STRING | ASSIGN | LBRACE got: RBRACE");
  CHECK(read(R"(key "a" = {})")
        == at + "1:9: nested object expected: LBRACE got: ASSIGN");
  CHECK(read("key “a” {}") == at + "1:5: illegal char");
  CHECK(read(R"(key "a\q" {})") == at + "1:8: illegal char escape");
  CHECK(read("key \"a\n\" {}") == at + "1:7: literal not terminated");
  CHECK(read("/* a") == at + "1:5: comment not terminated");
  CHECK(read("a = <<E\nE") == at + "2:2: heredoc not terminated");
  CHECK(read("a = [1") == at + "1:7: unexpected token while parsing list: EOF");
  CHECK(read("a\xFF") == at + "1:2: illegal UTF-8 encoding");
  CHECK(read(std::string_view("a\0", 2))
        == at + "1:2: unexpected null character (0x00)");
  CHECK(read(R"(key "a" { policy = ["read"] })")
        == at + "1:20: policy has to be a string");
  CHECK(read(R"(operator { policy = "read" })")
        == at + "1:10: operator has to be a string");
  CHECK(read(R"({"key": "a"})") == at + "1:9: key has to be an object");
}

// Consul takes what it has read so far of such a text, and with it policies
// that lack their last rules.
TEST_CASE("rules: JSON has to be whole") {
  const std::string at = "Failed to parse ACL rules: At ";
  CHECK(read(R"({"key": {"a": {"policy": "read"}})")
        == at + "1:35: object expected closing RBRACE got: EOF");
  CHECK(read(R"({"acl": "read" "key": {}})")
        == at + "1:16: expected: COMMA | RBRACE got: STRING");
  CHECK(read(R"({"acl": "read"}})") == at + "1:16: expected: EOF got: RBRACE");
}

TEST_CASE("rules: a wrong level names the rule") {
  CHECK(read(R"(key "a" { policy = "foo" })")
        == R"(Invalid key policy: &acl.KeyRule{Prefix:"a", Policy:"foo", )"
           R"(EnterpriseRule:acl.EnterpriseRule{}})");
  CHECK(read(R"(query_prefix "a\"\x07" { policy = "list" })")
        == R"(Invalid query_prefix policy: &acl.PreparedQueryRule{)"
           R"(Prefix:"a\"\a", Policy:"list"})");
  CHECK(read(R"(service "a" { policy = "read" intentions = "list" })")
        == R"(Invalid service intentions policy: &acl.ServiceRule{Name:"a", )"
           R"(Policy:"read", Intentions:"list", )"
           R"(EnterpriseRule:acl.EnterpriseRule{}})");
  CHECK(read(R"(agent "" {})")
        == R"(Invalid agent policy: &acl.AgentRule{Node:"", Policy:""})");
  CHECK(read(R"(key "a" "b" { policy = "read" })")
            .starts_with(R"(Invalid key policy: &acl.KeyRule{Prefix:"a", )"
                         R"(Policy:"")"));
  CHECK(read(R"(mesh = "list")") == R"(Invalid mesh policy: "list")");
}

TEST_CASE("rules: input limits") {
  const auto nested = [](std::size_t depth) {
    std::string out = "a = ";
    return out + std::string(depth, '[') + std::string(depth, ']');
  };
  CHECK(read(nested(hcl_reader::depth_max)).empty());
  CHECK(read(nested(hcl_reader::depth_max + 1))
        == "Failed to parse ACL rules: At 1:69: nested too deeply");
  CHECK(read(nested(100'000)).ends_with("nested too deeply"));
  const std::string comment(rules_bytes_max, '#');
  CHECK(read(comment).empty());
  CHECK(read(comment + '#')
        == "Failed to parse ACL rules: more than 524288 bytes");
}
