#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"
#include "protocols/base/fields/lenient_fields.hpp"

/// Parses the hand-edited text and YAML files of a config folder. Does no I/O.
namespace muster::config_folder {

namespace json = boost::json;

/// Thrown to end a task, whose entry point converts it to an error result.
struct stop {
  error why;
};

[[noreturn]] inline void refuse(std::string message,
                                errc code = errc::invalid_argument) {
  throw stop{{code, std::move(message)}};
}

template <class T>
T must(result<T> done) {
  if (!done)
    throw stop{done.error()};
  return *std::move(done);
}

/// Throws `stop` unless the bytes are valid UTF-8.
void check_encoding(std::string_view bytes);
/// Removes a byte order mark and converts CR LF to LF.
std::string plain_text(std::string_view bytes);

/// Parses one document. An unquoted scalar becomes an integer or boolean only
/// if JSON writes it the same way, so `1.10` and `007` stay strings.
json::value from_yaml(const std::string& text);

/// Rejects unknown keys, so that a typo cannot silently disable a setting.
void allow_only(const json::value& in, const std::string& subject,
                std::initializer_list<std::string_view> names);
std::optional<bool> optional_bool_at(const json::value& in,
                                     const std::string& name);

} // namespace muster::config_folder
