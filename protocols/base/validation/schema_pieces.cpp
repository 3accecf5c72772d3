#include "protocols/base/validation/schema_pieces.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/http/params.hpp"

namespace muster::validation {

namespace {

constexpr std::size_t pieces_max = 5'000;
constexpr std::size_t patterns_max = 200;
// Limits for all patterns together, because compiling also takes time.
constexpr std::size_t pattern_bytes_max = 16'384;
constexpr int instructions_max = 200'000;
constexpr std::int64_t pattern_memory_max = std::int64_t{1} << 20U;

bool is_among(std::string_view word, std::string_view words) {
  return !word.contains(' ') && words.contains(' ' + std::string(word) + ' ');
}

const std::map<std::string, RE2, std::less<>>& format_patterns() {
  static const auto all = [] {
    const std::string date =
        R"(\d{4}-((0[13578]|1[02])-31|(0[13-9]|1[0-2])-30|)"
        R"((0[1-9]|1[0-2])-(0[1-9]|[12]\d)))";
    const std::string hour = R"(([01]\d|2[0-3]):[0-5]\d)";
    const auto time = hour + R"(:([0-5]\d|60)(\.\d+)?([Zz]|[-+])" + hour + ")";
    const std::string label = "[[:alnum:]]([[:alnum:]-]{0,61}[[:alnum:]])?";
    const auto host = label + R"((\.)" + label + R"()*\.?)";
    const std::string rest = R"(([][\w.~:/?#@!$&'()*+,;=-]|%[[:xdigit:]]{2})*)";
    std::map<std::string, RE2, std::less<>> out;
    out.try_emplace("date", date);
    out.try_emplace("time", time);
    out.try_emplace("date-time", date + "[Tt]" + time);
    out.try_emplace("hostname", host);
    out.try_emplace("email", R"([\w.!#$%&'*+/=?^`{|}~-]+@)" + host);
    out.try_emplace("uri", "[[:alpha:]][[:alnum:]+.-]*:" + rest);
    out.try_emplace("uri-reference", rest);
    out.try_emplace("uuid", "(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    return out;
  }();
  return all;
}

/// Never thrown out of this file.
struct unsupported {
  std::string cause;
};

void require(bool holds, const char* otherwise) {
  if (!holds)
    throw unsupported{otherwise};
}

const json::object& as_object(const json::value& value) {
  require(value.is_object(), "must be an object");
  return value.get_object();
}

const json::array& array_of(const json::value& value) {
  require(value.is_array(), "must be an array");
  return value.get_array();
}

std::string as_text(const json::value& value) {
  require(value.is_string(), "must be a string");
  return std::string(value.get_string().subview());
}

const json::value& names_of(const json::value& value) {
  require(std::ranges::all_of(array_of(value), &json::value::is_string),
          "must be an array of strings");
  return value;
}

const json::value& types_of(const json::value& value) {
  const auto check = [](const json::value& one) {
    require(is_among(as_text(one),
                     " array boolean integer null number object string "),
            "must be array, boolean, integer, null, number, object or string");
  };
  if (value.is_array())
    std::ranges::for_each(value.get_array(), check);
  else
    check(value);
  return value;
}

void require_known_draft(const std::string& uri) {
  static const RE2 known(R"(https?://json-schema\.org/)"
                         "(draft-0[467]/|draft/(2019-09|2020-12)/)?schema#?");
  require(RE2::FullMatch(uri, known),
          "only drafts 4, 6, 7, 2019-09 and 2020-12 are supported");
}

class cutter {
public:
  explicit cutter(const json::value& whole) : whole_(whole) {}

  std::deque<schema_piece> run() {
    number_of(whole_, "#");
    for (now_ = 0; now_ < sources_.size(); ++now_)
      cut();
    for (std::size_t each = 0; each < sources_.size(); ++each)
      refuse_circles(each, 0);
    return std::move(pieces_);
  }

  std::string place = "#"; ///< the location being read

private:
  struct source {
    const json::value* value;
    std::string place;
    /// Pieces that are applied to the same value as this one.
    std::vector<std::size_t> beside = {};
    bool ends = false;
  };

  std::size_t number_of(const json::value& schema, std::string at) {
    const auto [found, is_new] = numbers_.emplace(&schema, sources_.size());
    if (is_new) {
      require(sources_.size() < pieces_max, "more than 5000 subschemas");
      sources_.push_back({&schema, std::move(at)});
      pieces_.emplace_back();
    }
    return found->second;
  }

  std::size_t part(const json::value& schema, std::string_view step = {}) {
    return number_of(schema,
                     step.empty() ? place : place + '/' + shortened(step));
  }

  std::size_t beside(std::size_t number) {
    sources_[now_].beside.push_back(number);
    return number;
  }

  static json::value stub(std::size_t number) {
    json::object out;
    out[piece_keyword] = static_cast<std::int64_t>(number);
    return out;
  }

  void cut() {
    const auto& schema = *sources_[now_].value;
    place = sources_[now_].place;
    if (schema.is_bool()) {
      pieces_[now_].is_false = !schema.get_bool();
      return;
    }
    require(schema.is_object(), "a schema must be an object, true or false");
    for (const auto& [word, value] : schema.get_object()) {
      place = sources_[now_].place + '/' + shortened(word);
      if (!take_note(word, value) && !take_bound(word, value)
          && !take_own(word, value) && !take_parts(word, value))
        throw unsupported{"this keyword is not supported; custom keywords must "
                          "begin with x-"};
    }
    // Draft 4 uses a flag to make the bound exclusive.
    auto& out = pieces_[now_].for_library;
    for (const auto& [flag, bound] : {std::pair{"exclusiveMinimum", "minimum"},
                                      std::pair{"exclusiveMaximum", "maximum"}})
      if (const auto* said = schema.get_object().if_contains(flag);
          said != nullptr && *said == true) {
        place = sources_[now_].place + '/' + flag;
        require(out.contains(bound),
                "is true, but the corresponding minimum or maximum is missing");
        out[flag] = out.at(bound).to_number<double>();
      }
  }

  bool take_note(std::string_view word, const json::value& value) {
    if (word == "$schema") {
      require_known_draft(as_text(value));
    } else if (word == "$id" || word == "id") {
      require(now_ == 0, "is supported only at the top level");
    } else if (word == "definitions" || word == "$defs") {
      for (const auto& [name, schema] : as_object(value))
        part(schema, name);
    } else {
      return word.starts_with("x-")
             || is_among(word, " title description default examples $comment "
                               "deprecated readOnly writeOnly "
                               "markdownDescription ");
    }
    return true;
  }

  bool take_bound(std::string_view word, const json::value& value) {
    if (is_among(word, " minLength maxLength minItems maxItems minProperties "
                       "maxProperties ")) {
      require(value.is_int64() && value.get_int64() >= 0,
              "must be a non-negative integer");
    } else if (is_among(word, " minimum maximum exclusiveMinimum "
                              "exclusiveMaximum ")) {
      if (value.is_bool() && word.starts_with("exclusive"))
        return true;
      require(value.is_number(), "must be a number");
    } else if (word == "type") {
      types_of(value);
    } else if (word == "required") {
      names_of(value);
    } else if (word == "enum") {
      array_of(value);
    } else if (word != "const") {
      return false;
    }
    pieces_[now_].for_library[word] = value;
    return true;
  }

  bool take_own(std::string_view word, const json::value& value) {
    auto& piece = pieces_[now_];
    if (word == "$ref") {
      piece.reference = beside(referred_to(as_text(value)));
    } else if (word == "pattern") {
      piece.pattern = compiled(as_text(value));
    } else if (word == "format") {
      piece.format = as_text(value);
      require(format_patterns().contains(piece.format)
                  || is_among(piece.format, " ipv4 ipv6 "),
              "only date, time, date-time, email, hostname, ipv4, ipv6, uri, "
              "uri-reference and uuid are supported");
    } else if (word == "patternProperties") {
      for (const auto& [name, schema] : as_object(value))
        piece.pattern_properties.emplace_back(compiled(std::string(name)),
                                              part(schema, name));
    } else if (word == "additionalProperties"
               && sources_[now_].value->get_object().contains(
                   "patternProperties")) {
      piece.other_properties = part(value);
    } else if (word == "propertyNames") {
      piece.property_names = part(value);
    } else if (word == "multipleOf") {
      require(value.is_number() && value.to_number<double>() > 0,
              "must be a number greater than 0");
      piece.multiple_of = value.to_number<double>();
    } else if (word == "uniqueItems") {
      require(value.is_bool(), "must be true or false");
      piece.has_unique_items = value.get_bool();
    } else {
      return false;
    }
    return true;
  }

  bool take_parts(std::string_view word, const json::value& value) {
    json::value made;
    if (is_among(word, " not if then else ")) {
      made = stub(beside(part(value)));
    } else if (is_among(word, " allOf anyOf oneOf ")
               || (word == "items" && value.is_array())) {
      auto& stubs = made.emplace_array();
      for (const auto& each : array_of(value)) {
        const auto number = part(each, std::to_string(stubs.size()));
        stubs.push_back(stub(word == "items" ? number : beside(number)));
      }
    } else if (is_among(word, " items contains additionalItems "
                              "additionalProperties ")) {
      made = stub(part(value));
    } else if (word == "properties") {
      auto& stubs = made.emplace_object();
      for (const auto& [name, schema] : as_object(value))
        stubs[name] = stub(part(schema, name));
    } else if (word == "dependencies") {
      auto& stubs = made.emplace_object();
      for (const auto& [name, needs] : as_object(value))
        stubs[name] = needs.is_array() ? names_of(needs)
                                       : stub(beside(part(needs, name)));
    } else {
      return false;
    }
    pieces_[now_].for_library[word] = std::move(made);
    return true;
  }

  std::size_t referred_to(const std::string& reference) {
    if (reference != "#" && !reference.starts_with("#/"))
      throw unsupported{shortened(reference)
                        + " is not a place in this schema, such as "
                          "#/definitions/port; Muster downloads nothing, but a "
                          "policy takes other files with --ref-file"};
    json::error_code problem;
    const auto pointer = common::path_decode(reference).substr(1);
    const auto* found = whole_.find_pointer(pointer, problem);
    require(found != nullptr, "refers to a location that does not exist");
    return number_of(*found, shortened(reference));
  }

  schema_piece::regex compiled(std::string pattern) {
    auto& out = patterns_[pattern];
    if (out)
      return out;
    require(patterns_.size() <= patterns_max, "more than 200 patterns");
    pattern_bytes_ += pattern.size();
    require(pattern_bytes_ <= pattern_bytes_max,
            "the patterns exceed 16 KiB in total");
    // JavaScript and RE2 escape code points differently.
    static const RE2 code_point(R"(\\u([[:xdigit:]]{4}))");
    RE2::GlobalReplace(&pattern, code_point, R"(\\x{\1})");
    RE2::Options options(RE2::Quiet);
    options.set_max_mem(pattern_memory_max);
    options.set_never_capture(true);
    out = std::make_shared<const RE2>(pattern, options);
    if (!out->ok())
      throw unsupported{"invalid RE2 pattern (lookaround and backreferences "
                        "are not supported): "
                        + shortened(out->error())};
    instructions_ += out->ProgramSize();
    require(instructions_ <= instructions_max,
            "the patterns are too complex in total");
    return out;
  }

  void refuse_circles(std::size_t number, std::size_t depth) {
    constexpr std::size_t depth_max = 100;
    auto& from = sources_[number];
    if (from.ends)
      return;
    place = from.place;
    require(depth < depth_max, "$ref is circular or nested too deeply");
    for (const auto next : from.beside)
      refuse_circles(next, depth + 1);
    from.ends = true;
  }

  const json::value& whole_;
  std::deque<source> sources_;
  std::deque<schema_piece> pieces_;
  std::map<const json::value*, std::size_t> numbers_;
  std::map<std::string, schema_piece::regex> patterns_;
  std::size_t pattern_bytes_ = 0;
  int instructions_ = 0;
  std::size_t now_ = 0;
};

} // namespace

result<std::deque<schema_piece>> cut_schema(const json::value& schema) {
  cutter one(schema);
  try {
    return one.run();
  } catch (const unsupported& refused) {
    return fail(errc::invalid_argument, one.place + ": " + refused.cause);
  }
}

bool has_format(std::string_view format, const std::string& text) {
  const auto found = format_patterns().find(format);
  if (found != format_patterns().end())
    return RE2::FullMatch(text, found->second);
  const auto address = ip_address::parse(text);
  return address && address->v6 == (format != "ipv4");
}

std::string shortened(std::string_view name) {
  constexpr std::size_t bytes_max = 120;
  const auto front = name.substr(0, bytes_max);
  return std::string(front.substr(0, utf8_prefix(front)))
         + (name.size() > bytes_max ? "…" : "");
}

} // namespace muster::validation
