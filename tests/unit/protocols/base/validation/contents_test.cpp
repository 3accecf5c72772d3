#include <string>

#include <doctest/doctest.h>

#include "protocols/base/validation/content.hpp"

using namespace muster;
using namespace muster::validation;

namespace {

/// Empty if it may be stored.
std::string fault(std::string_view format, std::string_view content,
                  std::string_view schema = {}) {
  const auto verdict = check_content(format, content, schema);
  if (verdict)
    return {};
  CHECK(verdict.error().code == errc::invalid_argument);
  return verdict.error().message;
}

void check_says(const std::string& message, std::string_view part) {
  CHECK_MESSAGE(message.contains(part), message, " lacks ", std::string(part));
}

std::string repeated(std::string_view text, std::size_t times) {
  std::string out;
  while (times-- > 0)
    out += text;
  return out;
}

constexpr std::string_view pool = R"({
  "$schema": "http://json-schema.org/draft-07/schema#",
  "definitions": {"size": {"type": "integer", "minimum": 1}},
  "required": ["db"],
  "properties": {"db": {"additionalProperties": false,
                        "properties": {"pool": {"$ref": "#/definitions/size"}}}}
})";

} // namespace

TEST_CASE("formats are named by word, ending or media type") {
  for (const auto& [word, meant] :
       {std::pair{"Toml", "toml"},
        {"a.b.YML", "yaml"},
        {"application/x-yaml; charset=utf-8", "yaml"},
        {"application/ld+json", "json"},
        {"text/x-java-properties", "properties"},
        {"text/plain", "text"},
        {"my.ini", "ini"}})
    CHECK(format_named(word).value_or("") == meant);
  CHECK_FALSE(format_named(""));
  CHECK_FALSE(format_named("hcl"));
}

TEST_CASE("a syntax error reports its line") {
  check_says(fault("json", "{\n\"a\": }"), "line 2");
  check_says(fault("yaml", "a: 1\na: 2"), "line 2");
  check_says(fault("toml", "a = 1\nb ="), "line 2");
  check_says(fault("xml", "<a>\n</b>"), "line 2");
  check_says(fault("properties", "a=1\nb=\\uZ"), "line 2");
  check_says(fault("ini", "a=1\r\n[db\r\n"), "line 2");
  check_says(fault("ini", "a=1\n\nno key here"), "line 3");
  check_says(fault("ini", "= 1"), "no key");
  check_says(fault("text", "a\n\xFF"), "line 2: not UTF-8");
}

TEST_CASE("INI is taken as people write it") {
  constexpr std::string_view text =
      "\xEF\xBB\xBF; top\r\nname = \"x\"\r\n[db] # main\r\n\tskip-dns\r\n"
      "\thosts: a\r\n\t\tb\r\n[other]\r\n[db]\r\nurl=a:b=c";
  CHECK(fault("ini", text, R"({"const": {"name": "x", "other": {}, "db":
    {"skip-dns": "", "hosts": "a\nb", "url": "a:b=c"}}})")
        == "");
}

TEST_CASE("one schema judges JSON, YAML and TOML, and names the place") {
  CHECK(fault("json", R"({"db": {"pool": 2.0}})", pool) == "");
  CHECK(fault("yaml", "db: {pool: 0x10}\n---\n", pool) == "");
  CHECK(fault("toml", "[db]\npool = 2", pool) == "");
  check_says(fault("json", R"({"db": {"pool": 0}})", pool), "at /db/pool: ");
  check_says(fault("yaml", "db: {pool: '2'}", pool),
             R"(at /db/pool: must be of type "integer")");
  check_says(fault("yaml", "db: {}\n---\na: 1", pool), "document 2, at /: ");
  check_says(fault("yaml", "", R"({"type": "object"})"), "at /: ");
  check_says(fault("toml", "db.poll = 2", pool), "at /db/poll: is not allowed");
  check_says(fault("xml", "<a/>", pool), "cannot be used with the format xml");
  CHECK(fault("toml", "d = 2026-01-31", R"({"const": {"d": "2026-01-31"}})")
        == "");
  CHECK(fault("properties", "a.b = 1", R"({"const": {"a.b": "1"}})") == "");
  CHECK(fault("yaml", "a: &a {x: 1, y: no}\nb: {x: 2.5, <<: *a, 3: ~}",
              R"({"properties": {"b":
                   {"const": {"x": 2.5, "y": "no", "3": null}}}})")
        == "");
}

TEST_CASE("each schema keyword accepts valid and rejects invalid values") {
  const struct {
    std::string_view schema, good, bad;
  } all[] = {
      {R"({"pattern": "^a\\u00e4+$"})", R"("aää")", R"("ab")"},
      {R"({"format": "date"})", R"("2026-04-30")", R"("2026-04-31")"},
      {R"({"format": "date-time"})", "{}", R"("2026-04-30T25:00:00Z")"},
      {R"({"format": "ipv4"})", R"("127.0.0.1")", R"("127.0.0.256")"},
      {R"({"format": "uri"})", R"("http://[::1]/%20")", R"("a b")"},
      {R"({"format": "email"})", R"("a@b.example")", R"("a@")"},
      {R"({"multipleOf": 2})", "4", "4.5"},
      {R"({"multipleOf": 0.1})", "0.3", "0.35"},
      {R"({"maximum": 5})", "5", "18446744073709551615"},
      {R"({"minimum": 1, "exclusiveMinimum": true})", "2", "1"},
      {R"({"maxLength": 2})", R"("ää")", R"("abc")"},
      {R"({"enum": [1, "a"]})", "1.0", R"("1")"},
      {R"({"uniqueItems": true})", R"([1, "1", [1]])",
       R"([{"a": 1, "b": 2}, {"b": 2, "a": 1.0}])"},
      {R"({"propertyNames": {"maxLength": 1}})", R"({"a": 1})", R"({"ab": 1})"},
      {R"({"patternProperties": {"^n": {"type": "number"}}})",
       R"({"n": 1, "m": ""})", R"({"n": ""})"},
      {R"({"patternProperties": {"^n": {}}, "properties": {"a": {}},
           "additionalProperties": false})",
       R"({"n": 1, "a": 1})", R"({"b": 1})"},
      {R"({"items": [{"const": 1}], "additionalItems": false})", "[1]",
       "[1, 2]"},
      {R"({"contains": {"const": 1}})", "[0, 1]", "[0]"},
      {R"({"dependencies": {"a": ["b"], "c": {"required": ["a"]}}})",
       R"({"a": 1, "b": 1, "c": 1})", R"({"c": 1})"},
      {R"({"if": {"minimum": 5}, "then": {"const": 7}})", "1", "6"},
      {R"({"oneOf": [{"minimum": 1}, {"minimum": 2}]})", "1", "2"},
      {R"({"anyOf": [false, {"not": {"type": "null"}}]})", "1", "null"},
      {R"({"$ref": "#/$defs/a%20b", "minimum": 2, "$defs": {"a b": {}}})", "2",
       "1"},
      {R"({"type": "array", "items": {"$ref": "#"}})", "[[[]]]", "[[1]]"}};
  for (const auto& each : all) {
    CAPTURE(std::string(each.schema));
    CHECK(fault("json", each.good, each.schema) == "");
    check_says(fault("json", each.bad, each.schema), "match the schema: at /");
  }
}

TEST_CASE("a schema is refused for what would not be checked") {
  for (const auto& [schema, cause] :
       {std::pair{R"({"requierd": []})", "#/requierd: this keyword"},
        {R"({"items": {"prefixItems": []}})", "#/items/prefixItems"},
        {R"({"$schema": "http://json-schema.org/draft-03/schema#"})", "drafts"},
        {R"({"format": "phone"})", "#/format"},
        {R"({"$ref": "http://127.0.0.1:1/a"})", "Muster downloads nothing"},
        {R"({"$ref": "#/a"})", "does not exist"},
        {R"({"$ref": "#"})", "circular"},
        {R"({"$defs": {"a": {"not": {"$ref": "#/$defs/a"}}}})", "circular"},
        {R"-({"pattern": "(?=a)"})-", "RE2"},
        {R"({"multipleOf": 0})", "greater than 0"},
        {R"({"type": "int"})", "#/type"},
        {R"({"minLength": -1})", "#/minLength"},
        {R"({"required": true})", "#/required"},
        {"[]", "an object"},
        {"{", "not valid JSON"}}) {
    const auto verdict = check_schema(schema);
    check_says(verdict ? schema : verdict.error().message, cause);
  }
  CHECK(check_schema(R"({"title": "a", "x-owner": {"any": 1}})"));
}

TEST_CASE("no schema and no content takes unbounded stack, time or memory") {
  check_says(fault("json", '"' + repeated("a", 500'000) + "!\"",
                   R"({"pattern": "^(a+)+$"})"),
             "does not match");
  check_says(fault("json", R"("a\u0000b")", R"({"pattern": "^a$"})"), "U+0000");

  std::string involved = R"({"allOf": [true)";
  for (int each = 0; each < 100; ++each)
    involved += R"(, {"pattern": "\\pL{20})" + std::to_string(each) + "\"}";
  check_says(fault("json", "1", involved + "]}"), "too complex");

  std::string twice = R"({"$ref": "#/$defs/0", "$defs": {"40": {"items": []})";
  for (int level = 0; level < 40; ++level) {
    const auto next =
        R"({"$ref": "#/$defs/)" + std::to_string(level + 1) + "\"}";
    twice.append(",\"" + std::to_string(level)).append(R"(": {"allOf": [)");
    twice.append(next).append(",").append(next).append("]}");
  }
  for (const auto& content : {'"' + repeated("a", 10'000) + '"',
                              '[' + repeated("0,", 100'000) + "0]"})
    check_says(fault("json", content, twice + "}}"), "too long");
  check_says(fault("json", repeated("[", 250) + repeated("]", 250),
                   R"({"items": {"allOf": [{"$ref": "#"}]}})"),
             "nested too deeply");

  std::string wide = "a0: &a0 x\n";
  std::string deep = wide;
  for (int level = 1; level < 300; ++level) {
    const auto name = "a" + std::to_string(level);
    const auto before = "*a" + std::to_string(level - 1);
    wide.append(name).append(": &").append(name).append(" [");
    wide.append(repeated(before + ", ", 9)).append("]\n");
    deep.append(name).append(": &").append(name).append(" [");
    deep.append(before).append("]\n");
  }
  check_says(fault("yaml", wide, "{}"), "aliases expand to more");
  check_says(fault("yaml", deep, "{}"), "too many levels");
  check_says(fault("yaml", "&a [*a]", "{}"), "a node that contains it");
  check_says(fault("toml", repeated("a.", 300) + "a = 1", "{}"), "levels");
}
