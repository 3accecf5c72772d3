#include "protocols/apis/consul/v1/base/json.hpp"

#include <algorithm>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

std::string_view first_name(const field& of) {
  return of.names.substr(0, of.names.find('|'));
}

const field* find_field(shape in, std::string_view name) {
  for (const auto& each : in.fields())
    for (auto rest = each.names; !rest.empty();)
      if (common::same_letters(take_until(rest, '|'), name))
        return &each;
  return nullptr;
}

/// Reads the value of one field.
struct reader {
  const field& of;
  std::string_view prefix;

  [[noreturn]] void fault(const std::string& why) const {
    refuse(400, std::string(prefix) + why);
  }

  const json::value& want(const json::value& given, bool fits,
                          std::string_view type) const {
    if (!fits)
      fault(
          "json: cannot unmarshal "
          + std::string(given.is_number() ? "number" : to_string(given.kind()))
          + (of.names.empty() ? " into Go value"
                              : " into Go struct field .Alias.")
          + std::string(first_name(of)) + " of type " + std::string(type));
    return given;
  }

  json::value bytes(std::string_view text) const {
    std::string letters(text);
    std::erase_if(letters, [](char c) { return c == '\n' || c == '\r'; });
    letters.erase(letters.find_last_not_of('=') + 1);
    if (const auto read = decode(base64::plain, letters))
      return json::string(*read);
    const auto bad = std::ranges::find_if_not(
        letters, [](char c) { return is_letter(base64::plain, c); });
    fault("illegal base64 data at input byte "
          + std::to_string(bad - letters.begin()));
  }

  json::value duration(const json::value& given) const {
    constexpr double ns_max = 9e18;
    if (given.is_double() && std::abs(given.get_double()) < ns_max)
      return static_cast<std::int64_t>(given.get_double());
    if (!given.is_string())
      return want(given, given.is_int64(), "time.Duration");
    if (given.get_string().empty())
      return 0;
    const auto span = read_duration(given.get_string());
    if (!span)
      fault(span.error().message);
    return span->count();
  }

  json::value list(const json::value& given, as elements) const {
    json::array out;
    for (const auto& each : want(given, given.is_array(), "[]").get_array())
      out.push_back(read(each, elements));
    return out;
  }

  json::value map(const json::value& given, as elements) const {
    json::object out;
    for (const auto& each : want(given, given.is_object(), "map").get_object())
      out[each.key()] = read(each.value(), elements);
    return out;
  }

  json::object object(const json::value& given) const {
    json::object out;
    if (given.is_null())
      return out;
    for (const auto& each :
         want(given, given.is_object(), "struct").get_object()) {
      const auto* known = find_field(of.of, each.key());
      if (!known && !find_field(of.of, "*"))
        fault("json: unknown field " + quote(each.key()));
      if (known && !each.value().is_null())
        out[first_name(*known)] =
            reader{*known, prefix}.read(each.value(), known->is);
    }
    return out;
  }

  json::value read(const json::value& given, as type) const {
    switch (type) {
    case as::text:
      return given.is_null() ? json::value("")
                             : want(given, given.is_string(), "string");
    case as::flag:
      return want(given, given.is_bool(), "bool");
    case as::integer:
      return want(given, given.is_int64(), "int");
    case as::index:
      return want(given,
                  given.is_uint64()
                      || (given.is_int64() && given.get_int64() >= 0),
                  "uint64");
    case as::real:
      return want(given, given.is_number(), "float64");
    case as::duration:
      return duration(given);
    case as::bytes:
      return bytes(want(given, given.is_string(), "[]uint8").get_string());
    case as::texts:
      return list(given, as::text);
    case as::text_map:
      return map(given, as::text);
    case as::object:
      return object(given);
    case as::objects:
      return list(given, as::object);
    case as::object_map:
      return map(given, as::object);
    case as::anything:
      break;
    }
    return given;
  }
};

/// Boost.JSON parses 1e999 as infinity and then serializes it as invalid JSON.
bool is_finite(const json::value& one) {
  if (const auto* all = one.if_array())
    return std::ranges::all_of(*all, is_finite);
  if (const auto* all = one.if_object())
    return std::ranges::all_of(
        *all, [](const auto& each) { return is_finite(each.value()); });
  return !one.is_double() || std::isfinite(one.get_double());
}

} // namespace

std::span<const field> shape::fields() const noexcept {
  return {all_, size_};
}

json::value parse_body(std::string_view text, std::string_view prefix) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (text.starts_with(byte_order_mark))
    text.remove_prefix(byte_order_mark.size());
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF"))
    refuse(400, std::string(prefix) + "the body is UTF-16: save it as UTF-8");
  if (common::blank(text))
    refuse(400, std::string(prefix) + "EOF");
  json::stream_parser parser;
  json::error_code fault;
  const auto read = parser.write_some(to_utf8(text), fault);
  if (fault)
    refuse(400, std::string(prefix) + "invalid JSON near byte "
                    + std::to_string(read) + ": " + fault.message());
  if (!parser.done())
    parser.finish(fault);
  if (fault)
    refuse(400, std::string(prefix) + "unexpected EOF");
  auto out = parser.release();
  if (!is_finite(out))
    refuse(400, std::string(prefix) + "a number is out of range");
  return out;
}

json::object read_object(const json::value& input, shape of,
                         std::string_view prefix) {
  const field whole{{}, as::object, of};
  return reader{whole, prefix}.object(input);
}

json::object read_body(const call& c, shape of, std::string_view prefix) {
  return read_object(parse_body(c.body, prefix), of, prefix);
}

std::int64_t integer_of(const json::object& in, std::string_view name) {
  // A value that was built in code rather than parsed may be unsigned.
  json::error_code wrong;
  const auto number = value_at(in, name).to_number<std::int64_t>(wrong);
  return wrong ? 0 : number;
}

std::uint64_t index_of(const json::object& in, std::string_view name) {
  const auto* number = value_at(in, name).if_uint64();
  return number ? *number : static_cast<std::uint64_t>(integer_of(in, name));
}

std::vector<json::object> objects_of(const json::object& in,
                                     std::string_view name) {
  std::vector<json::object> out;
  for (const auto& each : items_at(in, name))
    if (each.is_object())
      out.push_back(each.get_object());
  return out;
}

std::vector<std::pair<std::string, std::string>>
pairs_of(const json::object& in, std::string_view name) {
  std::vector<std::pair<std::string, std::string>> out;
  for (const auto& each : object_at(in, name))
    if (each.value().is_string())
      out.emplace_back(each.key(), each.value().get_string());
  return out;
}

json::object parse_object(std::string_view text) {
  json::error_code fault;
  json::parse_options options;
  options.max_depth *= 2; // parsed input may have been nested in a document
  auto read = json::parse(text, fault, {}, options);
  return read.is_object() ? std::move(read.get_object()) : json::object{};
}

json::object completed(json::object input, shape of) {
  for (const auto& each : of.fields()) {
    const auto name = first_name(each);
    if (each.is == as::object)
      input[name] = completed(object_at(input, name), each.of);
    else if (each.is == as::text)
      input.emplace(name, "");
    else if (each.is == as::flag)
      input.emplace(name, false);
    else if (each.is <= as::duration)
      input.emplace(name, 0);
    else
      input.emplace(name, nullptr);
  }
  return input;
}

json::object without_empty(json::object input) {
  static const json::array empty{
      "", 0, false, nullptr, json::array(), json::object()};
  json::object out;
  for (auto& each : input)
    if (std::ranges::find(empty, each.value()) == empty.end())
      out[each.key()] = std::move(each.value());
  return out;
}

std::string pretty(std::string_view text) {
  std::string out;
  std::size_t depth = 0;
  bool in_text = false;
  const auto next_line = [&] { out.append(1, '\n').append(4 * depth, ' '); };
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto c = text[at];
    const auto two = text.substr(at, 2);
    if (in_text ? c == '\\' : two == "{}" || two == "[]") {
      out += two;
      ++at;
      continue;
    }
    in_text ^= c == '"';
    if (!in_text && (c == '}' || c == ']')) {
      --depth;
      next_line();
    }
    out += c;
    if (!in_text && c == ':')
      out += ' ';
    if (!in_text && (c == '{' || c == '[' || c == ',')) {
      depth += c == ',' ? 0 : 1;
      next_line();
    }
  }
  return out + '\n';
}

reply answer(const json::value& with, unsigned status) {
  return json_reply(json::serialize(with), status);
}

json::object with_query_meta(const call& c, json::object input,
                             std::uint64_t index) {
  const auto now = c.cluster();
  input["Index"] = index;
  input["LastContact"] = nanoseconds(now.last_contact).count();
  input["KnownLeader"] = now.leader.value != 0;
  input["ConsistencyLevel"] = c.consistency;
  input["NotModified"] = false;
  input["Backend"] = 0;
  input["ResultsFilteredByACLs"] = c.reports_filtered();
  return input;
}

} // namespace muster::consul::v1
