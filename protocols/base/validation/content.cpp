#include "protocols/base/validation/content.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <boost/json/serialize.hpp>

#include "actors/core/audit/text.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/fields/yaml_values.hpp"
#include "protocols/base/formats/syntax.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/base/validation/documents.hpp"
#include "protocols/base/validation/dotted_keys.hpp"
#include "protocols/base/validation/outline.hpp"
#include "protocols/base/validation/schema.hpp"
#include "protocols/base/validation/schema_files.hpp"

namespace muster::validation {

namespace {

using common::syntax;

constexpr std::size_t schema_bytes_max = std::size_t{256} << 10U;

struct known_format {
  std::string_view name;
  std::string_view media_type;
  std::string_view also; ///< other extensions and subtypes, space-delimited
};

constexpr known_format formats[] = {
    {"json", "application/json", ""},
    {"yaml", "application/yaml", " yml "},
    {"toml", "application/toml", ""},
    {"xml", "application/xml", ""},
    {"ini", "text/plain; charset=utf-8", ""},
    {"properties", "text/x-java-properties; charset=utf-8",
     " java-properties "},
    {"text", "text/plain; charset=utf-8", " txt plain "}};

std::unexpected<error> malformed(std::string_view format,
                                 const std::string& cause) {
  return fail(errc::invalid_argument,
              "the content is not valid " + std::string(format) + ": " + cause);
}

result<json::value> read_schema(std::string_view text) {
  if (text.size() > schema_bytes_max)
    return fail(errc::invalid_argument, "the schema is longer than 256 KiB");
  if (const auto fault = check_syntax(syntax::json, text))
    return fail(errc::invalid_argument,
                "the schema is not valid JSON: " + fault->text());
  return json_as_value(common::without_byte_order_mark(text));
}

result<std::vector<json::value>> only(result<json::value> document) {
  MUSTER_TRY(document);
  std::vector<json::value> out;
  out.push_back(std::move(*document));
  return out;
}

result<std::vector<json::value>> documents_of(std::string_view format,
                                              std::string_view text) {
  if (format == "json")
    return only(json_as_value(text));
  if (format == "yaml")
    return frontend::yaml_as_values(text);
  if (format == "toml")
    return only(toml_as_value(text));
  if (format == "ini")
    return only(ini_as_value(text));
  if (format == "properties")
    return only(properties_as_value(text));
  return fail(errc::invalid_argument,
              "a JSON Schema cannot be used with the format "
                  + std::string(format));
}

result<void> check_form(std::string_view format, std::string_view content) {
  if (const auto of = common::syntax_named(format)) {
    if (const auto fault = check_syntax(*of, content))
      return malformed(format, fault->text());
    return {};
  }
  if (const auto good = utf8_prefix(content); good < content.size()) {
    const auto ends = std::ranges::count(content.substr(0, good), '\n');
    return malformed(format,
                     "line " + std::to_string(ends + 1) + ": not UTF-8");
  }
  if (format == "ini")
    if (const auto read =
            ini_as_value(common::without_byte_order_mark(content));
        !read)
      return malformed(format, read.error().message);
  return {};
}

/// Spring splits properties at `#---`.
std::vector<json::value> sections_of_properties(std::string_view text) {
  const auto parsed = outline_of("properties", text);
  if (!parsed)
    return *only(properties_as_value(text));
  std::vector<json::value> out;
  for (const auto& each : parsed->fields)
    if (each.parent == no_field)
      out.emplace_back();
    else
      (out.back().is_object() ? out.back().get_object()
                              : out.back().emplace_object())[each.key] =
          json::string(unescaped(each.value.in(text), each.escaping).text);
  return out;
}

result<schema_file> read_schema_file(const schema_text& file) {
  auto rules = read_schema(file.text);
  if (!rules)
    return fail(errc::invalid_argument,
                std::string(file.name) + ": " + rules.error().message);
  return schema_file{std::string(file.name), std::move(*rules)};
}

} // namespace

result<std::string> format_named(std::string_view word) {
  word = common::trim(word.substr(0, word.find(';')));
  auto last = ascii::lower(word.substr(word.find_last_of("./+") + 1));
  if (last.starts_with("x-"))
    last.erase(0, 2);
  for (const auto& each : formats)
    if (last == each.name
        || (!last.contains(' ') && each.also.contains(' ' + last + ' ')))
      return std::string(each.name);
  return fail(
      errc::invalid_argument,
      "invalid format '" + audit::clip(word)
          + "': expected json, yaml, toml, xml, ini, properties or text");
}

std::string_view media_type_of(std::string_view format) {
  const auto* found = std::ranges::find(formats, format, &known_format::name);
  return found == std::end(formats) ? "application/octet-stream"
                                    : found->media_type;
}

result<void> check_schema(std::string_view schema) {
  if (common::blank(schema))
    return {};
  auto rules = read_schema(schema);
  MUSTER_TRY(rules);
  return validate_against_schema(*rules, {});
}

result<void> check_content(std::string_view format, std::string_view content,
                           std::string_view schema) {
  const auto name = format_named(format);
  MUSTER_TRY(name);
  if (auto formed = check_form(*name, content);
      !formed || common::blank(schema))
    return formed;
  auto rules = read_schema(schema);
  MUSTER_TRY(rules);
  auto documents =
      documents_of(*name, common::without_byte_order_mark(content));
  if (!documents)
    return fail(errc::invalid_argument,
                "cannot validate the content: " + documents.error().message);
  return validate_against_schema(*rules, *documents);
}

result<void> check_dotted_keys(std::string_view format,
                               std::string_view content,
                               std::string_view schema, bool is_key_values) {
  if (format != "yaml" && format != "properties" && !is_key_values)
    return {};
  auto rules = read_schema(schema);
  MUSTER_TRY(rules);
  const auto text = common::without_byte_order_mark(content);
  auto documents = format == "properties" ? sections_of_properties(text)
                                          : documents_of(format, text);
  MUSTER_TRY(documents);
  const auto has_nested =
      nest_dotted_keys(*rules, *documents, format != "yaml");
  MUSTER_TRY(has_nested);
  if (!*has_nested)
    return {};
  return validate_against_schema(*rules, *documents);
}

result<std::string> join_schema(const schema_text& schema,
                                std::span<const schema_text> files) {
  auto main = read_schema_file(schema);
  MUSTER_TRY(main);
  std::vector<schema_file> others;
  for (const auto& file : files) {
    if (std::ranges::count(files, file.name, &schema_text::name) > 1)
      return fail(errc::invalid_argument, "two files have the name "
                                              + std::string(file.name)
                                              + "; rename one");
    auto other = read_schema_file(file);
    MUSTER_TRY(other);
    others.push_back(std::move(*other));
  }
  const auto has_changed = embed_files(*main, others);
  MUSTER_TRY(has_changed);
  return *has_changed ? json::serialize(main->schema)
                      : std::string(schema.text);
}

} // namespace muster::validation
