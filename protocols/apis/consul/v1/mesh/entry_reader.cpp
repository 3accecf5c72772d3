#include "protocols/apis/consul/v1/mesh/entry_reader.hpp"

#include <cmath>
#include <limits>
#include <optional>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/consul/v1/mesh/entry_fields.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

/// Each unknown key is reported with its path, which a client can make long.
constexpr std::size_t unknown_keys_max = 20;

struct known_field {
  std::string_view name, type;
};

/// Finds a field, so that `mesh_gateway` matches `MeshGateway`.
std::optional<known_field> field_named(std::string_view fields,
                                       std::string key) {
  std::erase(key, '_');
  while (!fields.empty() && !key.empty()) {
    auto type = take_until(fields, ' ');
    auto other = take_until(type, ':');
    const auto name = take_until(other, '|');
    if (common::same_letters(name, key) || common::same_letters(other, key))
      return known_field{name, type.empty() ? "text" : type};
  }
  return std::nullopt;
}

template <class Value>
json::value or_null(const std::optional<Value>& one) {
  return one ? json::value(*one) : json::value();
}

json::value duration_of(const std::string& text, bool as_text) {
  const auto count = parse_number<std::int64_t>(text.empty() ? "0" : text);
  const auto span = count ? nanoseconds{*count} : read_duration(text);
  if (!span)
    return nullptr;
  return as_text ? json::value(duration_text(*span))
                 : json::value(span->count());
}

/// Returns null if conversion fails. Consul accepts "80" for 80 and vice versa.
json::value scalar_of(const json::value& given, std::string_view type) {
  if (given.is_structured() || given.is_null())
    return nullptr;
  json::error_code is_no_integer;
  const auto whole = given.to_number<std::int64_t>(is_no_integer);
  const auto text = given.is_string() ? std::string(given.get_string())
                    : is_no_integer   ? json::serialize(given)
                                      : std::to_string(whole);
  if (type == "flag")
    return or_null(filter::read_boolean(text));
  if (type == "int")
    return or_null(parse_number<std::int64_t>(text));
  if (type == "count")
    return or_null(parse_number<std::uint32_t>(text));
  if (type == "index")
    return or_null(parse_number<std::uint64_t>(text));
  if (type == "span" || type == "nanos")
    return duration_of(text, type == "span");
  if (type == "real") {
    constexpr double real_max = std::numeric_limits<float>::max();
    const auto number = parse_number<double>(text);
    if (number && std::abs(*number) <= real_max)
      return given.is_number() ? given : json::value(*number);
  }
  if (type == "bytes")
    if (const auto bytes = decode(
            base64::plain, text.substr(0, text.find_last_not_of('=') + 1)))
      return json::string(encode(base64::plain, *bytes));
  if (type == "text" || (type == "time" && read_time(text)))
    return json::string(text);
  return nullptr;
}

class entry_reader {
public:
  json::value read(const json::value& given, std::string_view type) {
    if (type == "any")
      return given;
    if (type.starts_with("[]"))
      return list(given, type.substr(2));
    if (type.starts_with("{}"))
      return map(members(given), type.substr(2));
    if (const auto fields = entry_fields(type); !fields.empty())
      return object(members(given), fields);
    auto out = scalar_of(given, type);
    if (out.is_null())
      expected(type == "span" || type == "nanos"    ? "duration"
               : type == "count" || type == "index" ? "unsigned int"
                                                    : type);
    return out;
  }

  void refuse_unknown_keys() const {
    if (unknown_.empty())
      return;
    auto text = std::string(entry_failed) + std::to_string(unknown_.size())
                + (unknown_.size() == 1 ? " error" : " errors")
                + " occurred:\n";
    for (const auto& each : unknown_)
      text.append("\t* invalid config key ").append(quote(each)).append("\n");
    refuse(400, text + '\n');
  }

private:
  [[noreturn]] void expected(std::string_view type) const {
    refuse(400, std::string(entry_failed) + quote(path_)
                    + " must be of the type " + std::string(type));
  }

  /// Tools that convert HCL to JSON wrap each block in a list.
  const json::object& members(const json::value& given) const {
    const auto* all = given.if_array();
    const auto& one = all && all->size() == 1 ? all->front() : given;
    if (!one.is_object())
      expected("object");
    return one.get_object();
  }

  json::value below(const std::string& step, const json::value& given,
                    std::string_view type) {
    path_ += step;
    auto out = read(given, type);
    path_.resize(path_.size() - step.size());
    return out;
  }

  json::array list(const json::value& given, std::string_view type) {
    json::array out;
    if (!given.is_array())
      out.push_back(read(given, type));
    else
      for (const auto& each : given.get_array())
        out.push_back(
            below('[' + std::to_string(out.size()) + ']', each, type));
    return out;
  }

  json::object map(const json::object& given, std::string_view type) {
    json::object out;
    for (const auto& each : given)
      if (!each.value().is_null())
        out[each.key()] =
            below('[' + std::string(each.key()) + ']', each.value(), type);
    return out;
  }

  json::object object(const json::object& given, std::string_view fields) {
    const std::string dot = path_.empty() ? "" : ".";
    json::object out;
    for (const auto& each : given) {
      const std::string key(each.key());
      const auto known = field_named(fields, key);
      if (known && !each.value().is_null())
        out[known->name] =
            below(dot + std::string(known->name), each.value(), known->type);
      else if (!known && unknown_.size() < unknown_keys_max)
        unknown_.emplace_back(path_).append(dot).append(key);
    }
    return out;
  }

  std::string path_; ///< the path of the value that is being read
  std::vector<std::string> unknown_;
};

} // namespace

json::value read_entry(const json::value& input, std::string_view type) {
  entry_reader reader;
  auto out = reader.read(input, type);
  reader.refuse_unknown_keys();
  return out;
}

} // namespace muster::consul::v1
