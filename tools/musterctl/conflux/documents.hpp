#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

/// JSON and YAML, as they are read from people and shown to them. Pure.
namespace muster::ctl::conflux {

namespace json = boost::json;

/// Ends a command; `carry_out` makes its result of it.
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
/// Empty if it is none.
const json::array& list_of(const json::value& what);
/// A text as it is, null as nothing, all else as JSON.
std::string text_of(const json::value& what);
inline std::string text_at(const json::value& of, std::string_view name) {
  return text_of(member(of, name));
}
/// 0 if it is none.
std::int64_t number_at(const json::value& of, std::string_view name);

/// `name=value,name=value`
std::string pairs_text(const json::value& mapping);
/// Of such pairs, which `flag` has brought.
json::object pairs_in(const std::vector<std::string>& words,
                      const std::string& flag);

/// Stops unless it is UTF-8.
void check_encoding(std::string_view bytes);
/// Without a byte order mark, and with LF for CR LF.
std::string plain_text(std::string_view bytes);

/// One document. A scalar without quotes is a number or a truth only where JSON
/// writes that the same way: `1.10` and `007` stay texts.
json::value from_yaml(const std::string& text);
std::string to_yaml(const json::value& what);

/// `json` and `yaml`: all of it. Else a table of these members of the object,
/// or of each in the list.
std::string shown_as(const std::string& output, const json::value& what,
                     const std::vector<std::string>& columns);

} // namespace muster::ctl::conflux
