#include "protocols/base/formats/syntax.hpp"

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include <boost/json/monotonic_resource.hpp>
#include <boost/json/stream_parser.hpp>

// Declares the limits on entity expansion, which Debian's library has.
#define XML_DTD 1
#include <expat.h>

// Debian's shared library has the parser.
#define TOML_SHARED_LIB 1
#define TOML_HEADER_ONLY 0
#include <toml++/toml.h>

#include "actors/core/base/properties.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/formats/yaml_reader.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::common {

namespace {

using verdict = std::optional<syntax_fault>;

syntax_fault fault_at(std::string_view text, std::size_t offset,
                      std::string cause) {
  const auto ends = std::ranges::count(text.substr(0, offset), '\n');
  return {static_cast<std::size_t>(ends) + 1, std::move(cause)};
}

std::string too_deep() {
  return "more than " + std::to_string(nesting_max) + " levels of nesting";
}

/// Quotes the start of a text for a message.
std::string excerpt(std::string_view text) {
  constexpr std::size_t bytes_max = 40;
  text = text.substr(0, std::min(bytes_max, text.find_first_of("\r\n")));
  return "'" + std::string{text.substr(0, utf8_prefix(text))} + "'";
}

verdict check_json(std::string_view text) {
  namespace json = boost::json;
  json::parse_options options;
  options.max_depth = nesting_max;
  json::monotonic_resource memory;
  json::stream_parser parser({}, options);
  parser.reset(&memory);
  json::error_code problem;
  const auto read = parser.write(text.data(), text.size(), problem);
  if (problem == json::error::too_deep)
    return fault_at(text, read, too_deep());
  if (problem)
    return fault_at(text, read,
                    problem.message() + " at " + excerpt(text.substr(read)));
  parser.finish(problem);
  if (problem)
    return fault_at(text, read, "unexpected end of input");
  return std::nullopt;
}

/// Checks YAML's rules beyond its grammar.
class yaml_rules {
public:
  /// Checks the reader's event. Returns an error message, or "" if it is valid.
  std::string judge(const yaml_reader& in) {
    const auto& data = in.event().data;
    switch (in.event().type) {
    case YAML_DOCUMENT_START_EVENT:
      anchors_.clear();
      return {};
    case YAML_ALIAS_EVENT:
      enter_node(nullptr);
      if (anchors_.contains(name_of(data.alias.anchor)))
        return {};
      return "no anchor for the alias " + excerpt(name_of(data.alias.anchor));
    case YAML_SCALAR_EVENT:
      if (enter_node(data.scalar.anchor) && in.scalar() != "<<"
          && !open_.back().keys.emplace(in.scalar()).second)
        return "duplicate key " + excerpt(in.scalar());
      return {};
    case YAML_SEQUENCE_START_EVENT:
      return open(data.sequence_start.anchor, false);
    case YAML_MAPPING_START_EVENT:
      return open(data.mapping_start.anchor, true);
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT:
      open_.pop_back();
      return {};
    default:
      return {};
    }
  }

private:
  struct level {
    bool is_mapping = false;
    std::size_t nodes = 0;
    std::set<std::string> keys;
  };

  static std::string name_of(const yaml_char_t* anchor) {
    return reinterpret_cast<const char*>(anchor);
  }

  /// Returns whether the node is a key.
  bool enter_node(const yaml_char_t* anchor) {
    if (anchor != nullptr)
      anchors_.insert(name_of(anchor));
    return !open_.empty() && open_.back().is_mapping
           && open_.back().nodes++ % 2 == 0;
  }

  std::string open(const yaml_char_t* anchor, bool is_mapping) {
    enter_node(anchor);
    open_.emplace_back().is_mapping = is_mapping;
    return open_.size() > nesting_max ? too_deep() : std::string{};
  }

  std::vector<level> open_;
  std::set<std::string> anchors_;
};

/// LibYAML compares each directive with all earlier ones, in quadratic time.
verdict bound_directives(std::string_view text) {
  constexpr std::size_t count_max = 1'000;
  constexpr std::string_view word = "%TAG";
  std::size_t count = 0;
  for (auto at = text.find(word); at != text.npos; at = text.find(word, at + 1))
    if (++count > count_max)
      return fault_at(text, at, "too many %TAG directives");
  return std::nullopt;
}

verdict check_yaml(std::string_view text) {
  if (auto fault = bound_directives(text))
    return fault;
  yaml_reader in(text);
  yaml_rules rules;
  while (in.next() != YAML_NO_EVENT)
    if (auto cause = rules.judge(in); !cause.empty())
      return syntax_fault{in.line(), std::move(cause)};
  const auto& parser = in.parser();
  if (parser.error == YAML_NO_ERROR)
    return std::nullopt;
  std::string cause = parser.problem ? parser.problem : "out of memory";
  if (parser.error == YAML_READER_ERROR)
    return fault_at(text, parser.problem_offset, std::move(cause));
  if (parser.context != nullptr)
    cause += std::string{" "} + parser.context + " from line "
             + std::to_string(parser.context_mark.line + 1);
  return syntax_fault{parser.problem_mark.line + 1, std::move(cause)};
}

/// Stops a parse that would use too much time, memory or stack.
struct xml_bounds {
  static constexpr std::size_t entities_max = 1'000;
  /// Expat compares each declared attribute with the earlier ones, and visits
  /// all of an element's declared attributes at each of its start tags.
  static constexpr std::size_t attributes_max = 10'000;
  static constexpr std::size_t attribute_visits_max = 50'000'000;

  XML_Parser parser = nullptr;
  std::size_t depth = 0;
  std::size_t entities = 0;
  std::size_t attributes = 0;
  std::size_t attribute_visits = 0;
  std::map<std::string, std::size_t, std::less<>> attributes_by_element = {};
  std::string cause = {};

  void stop(std::string why) {
    cause = std::move(why);
    XML_StopParser(parser, XML_FALSE);
  }

  static void on_start(void* self, const char* name, const char**) {
    auto& bounds = *static_cast<xml_bounds*>(self);
    if (++bounds.depth > nesting_max)
      bounds.stop(too_deep());
    const auto declared = bounds.attributes_by_element.find(name);
    if (declared == bounds.attributes_by_element.end())
      return;
    bounds.attribute_visits += declared->second;
    if (bounds.attribute_visits > attribute_visits_max)
      bounds.stop("the DTD declares too many attributes for the frequent "
                  "element "
                  + excerpt(name));
  }

  static void on_attribute(void* self, const char* element, const char*,
                           const char*, const char*, int) {
    auto& bounds = *static_cast<xml_bounds*>(self);
    ++bounds.attributes_by_element[element];
    if (++bounds.attributes > attributes_max)
      bounds.stop("the DTD declares more than " + std::to_string(attributes_max)
                  + " attributes");
  }

  static void on_end(void* self, const char*) {
    --static_cast<xml_bounds*>(self)->depth;
  }

  static void on_entity(void* self, const char*, int, const char*, int,
                        const char*, const char*, const char*, const char*) {
    auto& bounds = *static_cast<xml_bounds*>(self);
    if (++bounds.entities > entities_max)
      bounds.stop("too many entities");
  }
};

verdict check_xml(std::string_view text) {
  if (text.size() > std::numeric_limits<int>::max())
    return syntax_fault{1, "too long"};
  // The text is UTF-8 by now, whatever its declaration says.
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> owner(
      XML_ParserCreate("UTF-8"), &XML_ParserFree);
  auto* parser = owner.get();
  if (parser == nullptr)
    throw std::bad_alloc();
  // Expat's defaults let entities expand to 8 MiB or 100 times the text.
  XML_SetBillionLaughsAttackProtectionActivationThreshold(parser, 1U << 20U);
  XML_SetBillionLaughsAttackProtectionMaximumAmplification(parser, 10);
  xml_bounds bounds{parser};
  XML_SetUserData(parser, &bounds);
  XML_SetElementHandler(parser, &xml_bounds::on_start, &xml_bounds::on_end);
  XML_SetEntityDeclHandler(parser, &xml_bounds::on_entity);
  XML_SetAttlistDeclHandler(parser, &xml_bounds::on_attribute);
  if (XML_Parse(parser, text.data(), static_cast<int>(text.size()), XML_TRUE)
      == XML_STATUS_OK)
    return std::nullopt;
  if (bounds.cause.empty())
    bounds.cause = XML_ErrorString(XML_GetErrorCode(parser));
#pragma GCC diagnostic push
// Debian 13 deprecates this function, and Debian 12 lacks its successor.
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  return syntax_fault{XML_GetCurrentLineNumber(parser), bounds.cause};
#pragma GCC diagnostic pop
}

/// toml++ recurses over the parts of dotted keys without a limit. The keys
/// above one value span at most `nesting_max` lines, so the lines with the most
/// dots give an upper limit for the depth.
verdict bound_dotted_keys(std::string_view text) {
  constexpr std::size_t dots_max = 10'000;
  std::multiset<std::size_t> most;
  std::size_t sum = 0;
  for (std::size_t at = 0; at < text.size();) {
    const auto line = text.substr(at, text.find('\n', at) - at);
    const auto keys = trim(line).starts_with('[')
                          ? line
                          : line.substr(0, line.rfind('=') + 1);
    sum +=
        *most.insert(static_cast<std::size_t>(std::ranges::count(keys, '.')));
    if (most.size() > nesting_max)
      sum -= most.extract(most.begin()).value();
    if (sum > dots_max)
      return fault_at(text, at, "dotted keys have too many parts");
    at += line.size() + 1;
  }
  return std::nullopt;
}

verdict check_toml(std::string_view text) {
  // The parser's time grows with the square of the number of tables.
  constexpr std::size_t bytes_max = 512U << 10U;
  if (text.size() > bytes_max)
    return fault_at(text, bytes_max,
                    "TOML larger than 512 KiB cannot be validated");
  if (auto fault = bound_dotted_keys(text))
    return fault;
  try {
    static_cast<void>(toml::parse(text));
    return std::nullopt;
  } catch (const toml::parse_error& problem) {
    return syntax_fault{problem.source().begin.line,
                        to_utf8(problem.description())};
  }
}

verdict check_properties(std::string_view text) {
  const auto line = read_properties(text, [](const property&) {});
  if (!line)
    return std::nullopt;
  return syntax_fault{static_cast<std::size_t>(*line),
                      "malformed \\u escape; write a backslash as \\\\"};
}

} // namespace

std::optional<syntax> syntax_named(std::string_view name) noexcept {
  constexpr std::pair<std::string_view, syntax> names[] = {
      {"json", syntax::json}, {"yaml", syntax::yaml},
      {"yml", syntax::yaml},  {"xml", syntax::xml},
      {"toml", syntax::toml}, {"properties", syntax::properties}};
  for (const auto& [word, meant] : names)
    if (same_letters(trim(name), word))
      return meant;
  return std::nullopt;
}

std::string syntax_fault::text() const {
  return "line " + std::to_string(line) + ": " + cause;
}

std::optional<syntax_fault> check_syntax(syntax of, std::string_view text) {
  text = without_byte_order_mark(text);
  if (const auto good = utf8_prefix(text); good < text.size())
    return fault_at(text, good, "not UTF-8");
  switch (of) {
  case syntax::json:
    return check_json(text);
  case syntax::yaml:
    return check_yaml(text);
  case syntax::xml:
    return check_xml(text);
  case syntax::toml:
    return check_toml(text);
  case syntax::properties:
    break;
  }
  return check_properties(text);
}

} // namespace muster::common
