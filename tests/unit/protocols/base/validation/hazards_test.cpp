#include "protocols/base/validation/hazards.hpp"

#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/base/validation/content.hpp"

namespace {
namespace misreading {

using namespace muster::validation;

std::string hazard(std::string_view format, std::string_view content) {
  REQUIRE_MESSAGE(check_content(format, content, {}), content);
  const auto found = find_syntax_hazard(format, content);
  return found.substr(0, found.find(','));
}

constexpr std::string_view spring_schema = R"({
  "definitions": {"host": {"properties": {"port": {"type": "integer"}}}},
  "properties": {
    "server": {"allOf": [{"$ref": "#/definitions/host"}]},
    "hosts": {"type": "array", "items": {"$ref": "#/definitions/host"}},
    "zones": {"additionalProperties": {"$ref": "#/definitions/host"}},
    "flags": {"properties": {"debug": {"type": "boolean"},
                             "sizes": {"type": "array",
                                       "items": {"type": "integer"}}}},
    "levels": {"additionalProperties": {"type": "string"}},
    "server.name": {"type": "string"}}})";

/// Returns the place of the violation, or an empty text.
std::string nested_fault(std::string_view format, std::string_view content,
                         bool is_key_values = false) {
  REQUIRE_MESSAGE(check_content(format, content, spring_schema), content);
  const auto fits =
      check_dotted_keys(format, content, spring_schema, is_key_values);
  if (fits)
    return {};
  const auto& message = fits.error().message;
  const auto begin = message.find("at /") + 3;
  return message.substr(begin, message.find(':', begin) - begin);
}

} // namespace misreading
} // namespace

TEST_CASE("a byte order mark is a hazard, except in YAML") {
  using misreading::hazard;
  const std::string mark = "\xEF\xBB\xBF";
  CHECK(hazard("json", mark + "{}") == "it starts with a byte order mark");
  CHECK(hazard("properties", mark + "a=1").contains("byte order mark"));
  CHECK(hazard("yaml", mark + "a: 1").empty());
}

TEST_CASE("a tab is a hazard where SnakeYAML rejects it") {
  using misreading::hazard;
  CHECK(hazard("yaml", "port:\t81\n") == "line 1 has a tab outside a value");
  CHECK(hazard("yaml", "名: 值\r\nb:\t\r\n  c: 1\r\n").starts_with("line 2 "));
  CHECK(hazard("yaml", "port: 83\n \t\nname: a\n").starts_with("line 2 "));
  CHECK(hazard("yaml", "a: 'b'\t\n").starts_with("line 1 "));
  CHECK(hazard("yaml", "a: b\n \tc\n").starts_with("line 2 "));
  CHECK(hazard("yaml", "a: |\t\n b\n").starts_with("line 1 "));
  CHECK(hazard("yaml", "a: b\tc\t# d\te\nf: '\t'\ng: |\n h\n \ti\n").empty());
}

TEST_CASE("a repeated key is a hazard within one object or section") {
  using misreading::hazard;
  CHECK(hazard("json", "{\"a\": 1,\n\"\\u0061\": 2}")
        == "line 2 repeats a key of line 1");
  CHECK(hazard("json", R"([{"a": 1}, {"a": {"a": 2}}])").empty());
  CHECK(hazard("json", "\"a\"").empty());
  CHECK(hazard("properties", "a=1\nb=\\\na=2\n\na 3")
        == "line 5 repeats a key of line 1");
  CHECK(hazard("properties", "a=1\r\n#---\r\na=2\n").empty());
  CHECK_FALSE(hazard("properties", "a=1\n #---\na=2\n").empty());
  CHECK_FALSE(hazard("properties", "a=1\n# b\n#---\na=2\n").empty());
}

TEST_CASE("a schema applies to dotted keys as Spring nests them") {
  using misreading::nested_fault;
  CHECK(nested_fault("yaml", "server.port: eighty") == "/server/port");
  CHECK(nested_fault("yaml", "server: {a: 1}\nserver.port: x")
        == "/server/port");
  CHECK(nested_fault("yaml", "zones.east.port: x") == "/zones/east/port");
  CHECK(nested_fault("yaml", "hosts[0].port: x") == "/hosts/0/port");
  CHECK(nested_fault("yaml", "server.port: 80\nserver.name: a").empty());
  CHECK(nested_fault("yaml", "levels: {server.port: info}").empty());
  CHECK(nested_fault("yaml", "levels.com.example: info").empty());
  CHECK(nested_fault("properties", "server.port=x\n#---\nserver.port=1")
        == "/server/port");
  CHECK(nested_fault("properties", "server.port=80.0") == "/server/port");
  CHECK(nested_fault("properties", "flags.sizes=1, x") == "/flags/sizes/1");
  CHECK(nested_fault("properties", "server.port=80 \nflags.debug=On\n"
                                   "flags.sizes=1,2\nlevels.a=1")
            .empty());
  CHECK(nested_fault("json", R"({"server.port": "x"})").empty());
  CHECK(nested_fault("json", R"({"server.port": "x"})", true)
        == "/server/port");
}

TEST_CASE("dotted keys must neither repeat a key nor skip an index") {
  const auto problem = [](std::string_view format, std::string_view content) {
    const auto fits = muster::validation::check_dotted_keys(
        format, content, misreading::spring_schema, false);
    return fits ? std::string() : fits.error().message;
  };
  CHECK(problem("yaml", "server: {port: 1}\nserver.port: 2").contains("both"));
  CHECK(problem("properties", "hosts[0].port=1\nhosts[2].port=1")
            .contains("gap"));
  CHECK(problem("properties", "hosts[1].port=1\nhosts[0].port=1").empty());
}

TEST_CASE("a schema skips the empty sections of a YAML file") {
  using misreading::check_content;
  constexpr std::string_view schema = R"({"type": "object"})";
  CHECK(check_content("yaml", "a: 1\n--- # mail\n# b: 2\n---\nc: 3\n", schema));
  CHECK(check_content("yaml", "---\n---\ntext\n", schema)
            .error()
            .message.contains("document 2"));
  CHECK_FALSE(check_content("yaml", "---\n---\n", schema));
}

TEST_CASE("a schema refers to the files that are given with it") {
  using namespace misreading;
  const std::vector<schema_text> files{
      {"host.json", R"({"$id": "https://example.com/v1/server",
          "definitions": {"name": {"type": "string"}},
          "properties": {"default": {"$ref": "#/definitions/name"},
                         "port": {"$ref": "../100%25.json#/$defs/port"},
                         "next": {"$ref": "main.json"}}})"},
      {"100%.json", R"({"$defs": {"port": {"maximum": 9}}, "unknown": 1})"},
      {"unused.json", R"({"unknown": 1})"}};
  const auto joined = join_schema({"main.json", R"({"properties": {
          "a": {"$ref": "https://example.com/v1/server#"},
          "b": {"const": {"$ref": "host.json"}}}})"},
                                  files);
  REQUIRE(joined);
  CHECK_FALSE(joined->contains("unused"));
  const auto fits = [&joined](std::string_view content) {
    return check_content("yaml", content, *joined).has_value();
  };
  CHECK(fits("{a: {default: x, port: 9}, b: {$ref: host.json}}"));
  CHECK_FALSE(fits("a: {default: 1}"));
  CHECK_FALSE(fits("a: {next: {a: {port: 10}}}"));

  constexpr std::string_view remote = R"({"$ref": "http://127.0.0.1/b.json"})";
  CHECK(join_schema({"a.json", remote}, files) == remote);
  CHECK(check_schema(remote).error().message.contains("--ref-file"));
  CHECK_FALSE(join_schema({"a.json", R"({"anyOf": [{"$ref": "a/host.json"},
                                                   {"$ref": "b/host.json"}]})"},
                          files));
  const std::vector twice{files[0], files[0]};
  CHECK_FALSE(join_schema({"a.json", "{}"}, twice));
}
