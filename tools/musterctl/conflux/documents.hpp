#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

/// Parses and formats JSON and YAML documents. These functions do no I/O.
namespace muster::ctl::conflux {

namespace json = boost::json;

/// Thrown to end a command. `carry_out` converts it to an error result.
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

/// Null if there is no such member.
const json::value& member(const json::value& of, std::string_view name);
/// Returns an empty array if `what` is not an array.
const json::array& list_of(const json::value& what);
/// Returns a string as is, null as "", and anything else as JSON.
std::string text_of(const json::value& what);
inline std::string text_at(const json::value& of, std::string_view name) {
  return text_of(member(of, name));
}
/// Returns 0 if the field is missing or not an integer.
std::int64_t number_at(const json::value& of, std::string_view name);

/// `name=value,name=value`
std::string pairs_text(const json::value& mapping);
/// Parses such pairs from the values of `flag`.
json::object pairs_in(const std::vector<std::string>& words,
                      const std::string& flag);

/// Throws `stop` unless the bytes are valid UTF-8.
void check_encoding(std::string_view bytes);
/// Removes a byte order mark and converts CR LF to LF.
std::string plain_text(std::string_view bytes);

/// Parses one document. An unquoted scalar becomes an integer or boolean only
/// if JSON writes it the same way, so `1.10` and `007` stay strings.
json::value from_yaml(const std::string& text);
std::string to_yaml(const json::value& what);

/// `json` and `yaml` print the whole value. Other formats print a table with
/// these columns, for the object or for each element of the list.
std::string shown_as(const std::string& output, const json::value& what,
                     const std::vector<std::string>& columns);

} // namespace muster::ctl::conflux
