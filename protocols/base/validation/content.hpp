#pragma once

#include <span>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Validates config content before it is stored. These pure functions can run
/// on any thread, and their time grows with the text. Errors are
/// `invalid_argument`, with the position and the cause.
namespace muster::validation {

/// Returns json, yaml, toml, xml, ini, properties or text for a format name in
/// any letter case, a file extension or a media type.
result<std::string> format_named(std::string_view word);
std::string_view media_type_of(std::string_view format);

result<void> check_schema(std::string_view schema);
/// Checks the format's syntax, then the JSON Schema if there is one.
result<void> check_content(std::string_view format, std::string_view content,
                           std::string_view schema);

/// Checks the schema again, against the dotted keys of YAML or properties as
/// Spring nests them. The content must have passed `check_content`.
/// `is_key_values` says that the content is JSON that stands for properties.
result<void> check_dotted_keys(std::string_view format,
                               std::string_view content,
                               std::string_view schema, bool is_key_values);

struct schema_text {
  std::string_view name;
  std::string_view text;
};
/// Returns the schema together with the files that it refers to, as one schema.
result<std::string> join_schema(const schema_text& schema,
                                std::span<const schema_text> files);

} // namespace muster::validation
