#include "protocols/base/validation/schema.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <set>

#include <boost/json/serialize.hpp>

// Without this, valijson ends the process on an invalid schema.
#define VALIJSON_USE_EXCEPTIONS 1
#include <valijson/adapters/boost_json_adapter.hpp>
#include <valijson/schema.hpp>
#include <valijson/schema_parser.hpp>
#include <valijson/validator.hpp>

#include "protocols/base/validation/schema_pieces.hpp"

namespace muster::validation {

namespace {

using adapter = valijson::adapters::BoostJsonAdapter;
using valijson::ValidationResults;

/// About a second of work.
constexpr std::size_t steps_max = 20'000'000;
constexpr std::size_t steps_of_a_visit = 16;
constexpr std::size_t bytes_per_step = 16;
constexpr std::size_t schema_depth_max = 400;
constexpr std::size_t faults_max = 5;

/// Never thrown out of this file.
struct refusal {
  const char* cause;
};

struct fault {
  std::string place; ///< like a JSON pointer
  std::string cause;
};
using faults = std::vector<fault>;

/// Rewrites 1.0 as 1, which JSON Schema treats as equal, and rejects what the
/// library would misread. Returns the length of the longest string.
std::size_t prepare_schema(json::value& value) {
  const auto length = [](std::string_view text) {
    if (text.contains('\0'))
      throw refusal{"strings that contain U+0000 cannot be validated"};
    return text.size();
  };
  constexpr double exact_max = 9e15;
  std::size_t longest = 0;
  if (auto* members = value.if_object())
    for (auto& each : *members)
      longest =
          std::max({longest, length(each.key()), prepare_schema(each.value())});
  else if (auto* items = value.if_array())
    for (auto& each : *items)
      longest = std::max(longest, prepare_schema(each));
  else if (const auto* text = value.if_string())
    longest = length(*text);
  else if (value.is_uint64())
    value = static_cast<double>(value.get_uint64());
  else if (const auto* real = value.if_double();
           real && std::abs(*real) < exact_max && std::trunc(*real) == *real)
    value = static_cast<std::int64_t>(*real);
  return longest;
}

/// Two values have the same fingerprint exactly if they are equal.
std::string fingerprint(const adapter& value) {
  std::string out;
  if (value.isObject()) {
    std::map<std::string, std::string> sorted;
    for (const auto& [name, member] : value.getObject())
      sorted.emplace(name, fingerprint(member));
    for (const auto& [name, member] : sorted)
      out.append(name).append(1, '\0').append(member);
    return '{' + std::to_string(out.size()) + ':' + out;
  }
  if (value.isArray()) {
    for (const auto& item : value.getArray())
      out += fingerprint(item);
    return '[' + std::to_string(out.size()) + ':' + out;
  }
  if (value.isString())
    return '"' + value.getString() + '\0';
  if (value.isInteger())
    return std::to_string(value.getInteger()) + 'i';
  if (value.isDouble())
    return std::to_string(std::bit_cast<std::uint64_t>(value.getDouble()))
           + 'd';
  if (value.isBool())
    return value.getBool() ? "t" : "f";
  return "n";
}

bool is_multiple(const adapter& value, double of) {
  constexpr double exact_max = 9e15;
  if (value.isInteger() && of < exact_max && std::trunc(of) == of)
    return value.getInteger() % static_cast<std::int64_t>(of) == 0;
  // 0.3 is a multiple of 0.1, although not in binary floating point.
  const auto times = value.getNumber() / of;
  return std::abs(times - std::round(times))
         <= 4 * std::numeric_limits<double>::epsilon() * std::abs(times);
}

/// The library follows each error with another for every enclosing level.
bool is_echo(std::string_view said) {
  constexpr std::string_view echoes[] = {
      "Failed to validate item #",
      "Failed to validate against child schema",
      "Failed to validate against schema associated",
      "Failed to validate against additional",
      "Failed to validate against dependent",
      "Failed to validate against a conditional"};
  return std::ranges::any_of(
      echoes, [said](auto echo) { return said.starts_with(echo); });
}

/// The context's steps are `<root>`, `[name]`, and the paths that we returned.
std::string json_path(const std::vector<std::string>& context) {
  std::string out;
  for (const std::string_view step : context)
    if (step.starts_with('['))
      out += '/' + shortened(step.substr(1, step.size() - 2));
    else if (step.starts_with('/'))
      out += step;
  return out;
}

class judge {
public:
  judge(std::deque<schema_piece> pieces, std::size_t longest_text);

  faults check(std::size_t number, const adapter& value) {
    const auto& piece = pieces_[number];
    spend(steps_[number] + steps_of(value));
    if (piece.is_false)
      return {{"", "is not allowed"}};
    if (++depth_ > schema_depth_max)
      throw refusal{"nested too deeply to validate against this schema"};
    auto found = ask_library(number, value);
    if (piece.reference)
      add(found, {}, check(*piece.reference, value));
    if (value.isString())
      check_text(piece, value.getString(), found);
    if (value.isObject())
      check_members(piece, value, found);
    if (value.isArray() && piece.has_unique_items && has_doubles(value))
      found.push_back({"", "has duplicate items"});
    if (value.isNumber() && piece.multiple_of > 0
        && !is_multiple(value, piece.multiple_of))
      found.push_back(
          {"", "is not a multiple of " + std::to_string(piece.multiple_of)});
    --depth_;
    return found;
  }

private:
  void spend(std::size_t steps) {
    spent_ += steps;
    if (spent_ > steps_max)
      throw refusal{"validation against this schema takes too long"};
  }

  static std::size_t steps_of(const adapter& value) {
    std::size_t steps = steps_of_a_visit;
    if (value.isString())
      steps += value.getString().size() / bytes_per_step;
    // The library also walks over items that have no piece.
    if (value.isArray())
      steps += 4 * value.getArraySize();
    if (value.isObject())
      for (const auto& member : value.getObject())
        steps += 2 + member.first.size() / bytes_per_step;
    return steps;
  }

  void add(faults& to, const std::string& step, faults more) {
    for (auto& each : more) {
      spend(steps_of_a_visit + each.place.size() / bytes_per_step);
      if (to.size() < faults_max)
        to.push_back({step + each.place, std::move(each.cause)});
    }
  }

  faults ask_library(std::size_t number, const adapter& value) {
    ValidationResults said;
    faults out;
    if (valijson::Validator().validate(parsed_[number], value, &said))
      return out;
    for (const auto& each : said) {
      if (out.size() == faults_max || is_echo(each.description))
        continue;
      auto cause = each.description;
      if (cause.starts_with("Value type not permitted"))
        cause = "must be of type "
                + json::serialize(pieces_[number].for_library.at("type"));
      add(out, {}, {{json_path(each.context), shortened(cause)}});
    }
    if (out.empty())
      out.push_back({"", "does not match the schema"});
    return out;
  }

  bool matches(const RE2& pattern, const std::string& text) {
    // In the worst case, RE2 runs its whole program for each byte.
    const auto program = static_cast<std::size_t>(pattern.ProgramSize());
    spend(2 + text.size() * program / bytes_per_step);
    return RE2::PartialMatch(text, pattern);
  }

  void check_text(const schema_piece& piece, const std::string& text,
                  faults& found) {
    if (piece.pattern && !matches(*piece.pattern, text))
      found.push_back(
          {"", "does not match " + shortened(piece.pattern->pattern())});
    if (piece.format.empty())
      return;
    spend(text.size());
    if (!has_format(piece.format, text))
      found.push_back({"", "does not have the format " + piece.format});
  }

  void check_members(const schema_piece& piece, const adapter& value,
                     faults& found) {
    if (!piece.property_names && !piece.other_properties
        && piece.pattern_properties.empty())
      return;
    const auto* named = piece.for_library.if_contains("properties");
    for (const auto& [name, member] : value.getObject()) {
      const auto step = '/' + shortened(name);
      if (piece.property_names) {
        const json::value text = json::string(name);
        add(found, step + " (property name)",
            check(*piece.property_names, adapter(text)));
      }
      bool is_other = !named || !named->get_object().contains(name);
      for (const auto& [pattern, number] : piece.pattern_properties)
        if (matches(*pattern, name)) {
          is_other = false;
          add(found, step, check(number, member));
        }
      if (is_other && piece.other_properties)
        add(found, step, check(*piece.other_properties, member));
    }
  }

  bool has_doubles(const adapter& value) {
    std::set<std::string> seen;
    for (const auto& item : value.getArray()) {
      auto print = fingerprint(item);
      spend(4 + print.size());
      if (!seen.insert(std::move(print)).second)
        return true;
    }
    return false;
  }

  std::deque<schema_piece> pieces_;
  std::deque<valijson::Schema> parsed_;
  std::vector<std::size_t> steps_;
  std::size_t spent_ = 0;
  std::size_t depth_ = 0;
};

/// The constraint through which the library moves from one piece to the next.
class next_piece final : public valijson::constraints::PolyConstraint {
public:
  next_piece(judge& by, std::size_t number) : by_(&by), number_(number) {}

  bool validate(const valijson::adapters::Adapter& target,
                const std::vector<std::string>& context,
                ValidationResults* results) const override {
    const auto found =
        by_->check(number_, dynamic_cast<const adapter&>(target));
    if (results != nullptr && results->numErrors() < 4 * faults_max)
      for (const auto& each : found)
        results->pushError({json_path(context) + each.place}, each.cause);
    return found.empty();
  }

private:
  Constraint* cloneInto(void* room) const override {
    return new (room) next_piece(*this);
  }
  std::size_t sizeOf() const override { return sizeof(next_piece); }

  judge* by_;
  std::size_t number_;
};

class next_piece_builder final : public valijson::ConstraintBuilder {
public:
  explicit next_piece_builder(judge& by) : by_(by) {}

  valijson::constraints::Constraint*
  make(const valijson::adapters::Adapter& number) const override {
    return new next_piece(by_, static_cast<std::size_t>(number.asInteger()));
  }

private:
  judge& by_;
};

judge::judge(std::deque<schema_piece> pieces, std::size_t longest_text)
    : pieces_(std::move(pieces)) {
  valijson::SchemaParser parser;
  // The parser deletes it.
  parser.addConstraintBuilder(std::string(piece_keyword),
                              new next_piece_builder(*this));
  for (const auto& each : pieces_) {
    const json::value words = each.for_library;
    parser.populateSchema(adapter(words), parsed_.emplace_back());
    auto steps = json::serialize(words).size() / 4;
    // Each comparison copies the content's text.
    if (each.for_library.contains("enum") || each.for_library.contains("const"))
      steps *= 1 + longest_text / 1024;
    steps_.push_back(steps);
  }
}

std::string told(const faults& found) {
  std::string out;
  for (const auto& each : found) {
    auto cause = std::string_view(each.cause);
    cause.remove_suffix(cause.ends_with('.') ? 1 : 0);
    out.append(out.empty() ? "at " : "; at ")
        .append(each.place.empty() ? "/" : each.place)
        .append(": ")
        .append(cause);
  }
  return out;
}

} // namespace

result<void> validate_against_schema(json::value& schema,
                                     std::span<json::value> documents) {
  std::string about = "the schema is not valid: ";
  try {
    prepare_schema(schema);
    auto pieces = cut_schema(schema);
    if (!pieces)
      return fail(errc::invalid_argument, about + pieces.error().message);
    if (!documents.empty())
      about = "the content does not match the schema: ";
    std::size_t longest_text = 0;
    for (auto& each : documents)
      longest_text = std::max(longest_text, prepare_schema(each));
    judge by(std::move(*pieces), longest_text);
    for (std::size_t at = 0; at < documents.size(); ++at) {
      // Spring skips a section that is empty or commented out.
      if (documents.size() > 1 && documents[at].is_null())
        continue;
      const auto found = by.check(0, adapter(documents[at]));
      if (found.empty())
        continue;
      if (documents.size() > 1)
        about += "document " + std::to_string(at + 1) + ", ";
      return fail(errc::invalid_argument, about + told(found));
    }
    return {};
  } catch (const refusal& refused) {
    return fail(errc::invalid_argument, about + refused.cause);
  } catch (const std::runtime_error& thrown) {
    return fail(errc::invalid_argument, about + shortened(thrown.what()));
  }
}

} // namespace muster::validation
