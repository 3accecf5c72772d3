#include "protocols/apis/conflux/graphql/plan.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/result.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::conflux::graphql {

namespace {

using kind = literal::kind;
using name_set = std::set<std::string_view>;

std::string quote(std::string_view name) {
  constexpr std::size_t shown_max = 100;
  return "'" + to_utf8(name.substr(0, shown_max)) + "'";
}

/// A type without some of its outer wrappers.
struct type_view {
  std::string_view name;
  std::string_view wrappers;

  static type_view of(const type_ref& all) { return {all.name, all.wrappers}; }
  bool is_required() const { return wrappers.starts_with('!'); }
  type_view inner() const { return {name, wrappers.substr(1)}; }
  type_view nullable() const { return is_required() ? inner() : *this; }
  std::string text() const {
    return quote(spell(type_ref{std::string(name), std::string(wrappers)}));
  }
};

bool fits(type_view variable, type_view place) {
  if (place.is_required() && !variable.is_required())
    return false;
  variable = variable.nullable();
  place = place.nullable();
  if (variable.wrappers.empty() || place.wrappers.empty())
    return variable.wrappers == place.wrappers && variable.name == place.name;
  return fits(variable.inner(), place.inner());
}

std::set<std::string> spell_each(const std::vector<literal>& arguments) {
  std::set<std::string> out;
  for (const auto& one : arguments)
    out.insert(one.name + ':' + spell(one));
  return out;
}

/// Walks an operation with its fragments expanded: without variables to
/// validate it, and with them to plan it. It stops at the first error.
class planner {
public:
  explicit planner(const document& all) : all_(all) {}

  const std::optional<fault>& failure() const { return failure_; }

  void validate() {
    if (all_.size() > definitions_max)
      return refuse("a query can have at most "
                        + std::to_string(definitions_max)
                        + " operations and fragments",
                    {});
    name_set operations;
    for (const auto& one : all_) {
      if (one.keyword == "fragment" ? !fragments_.emplace(one.name, &one).second
                                    : !operations.insert(one.name).second)
        refuse("there are two definitions named " + quote(one.name), one.at);
      if (!one.directives.empty())
        refuse("directives are not allowed here", one.directives.front().at);
    }
    if (operations.size() > 1 && operations.contains(""))
      refuse("an anonymous operation must be the only operation", {});
    for (const auto& one : all_)
      if (one.keyword != "fragment")
        follow_spreads(one.below);
    for (const auto& [name, one] : fragments_)
      if (!is_followed_.contains(name))
        refuse("fragment " + quote(name) + " is never used", one->at);
    for (const auto& one : all_)
      if (one.keyword != "fragment" && !failure_)
        validate(one);
  }

  plan run(const definition& operation, const json::object& variables) {
    steps_ = bytes_ = 0;
    is_validating_ = false;
    for (const auto& one : operation.members) {
      const auto type = type_view::of(one.type);
      const auto what = "variable " + quote("$" + one.name);
      if (const auto* given = variables.if_contains(one.name)) {
        is_from_json_ = true;
        values_[one.name] = coerce(literal_of(*given, one.at), type, what);
        is_from_json_ = false;
      } else if (one.fallback) {
        values_[one.name] = coerce(*one.fallback, type, what);
      } else if (type.is_required()) {
        refuse(what + " of type " + type.text() + " was not provided", one.at);
      }
    }
    return {operation.keyword == "mutation", roots_of(operation)};
  }

private:
  using group = std::vector<const selection*>;
  /// Fields grouped by response key, in order of appearance.
  struct collected {
    std::vector<group> groups;
    std::map<std::string_view, std::size_t> by_key;
    name_set spread;
  };

  void refuse(std::string why, position at) {
    if (!failure_)
      failure_ = fault{std::move(why), at};
  }

  bool may_step(std::size_t bytes, position at) {
    bytes_ += bytes;
    if (++steps_ > steps_max || bytes_ > bytes_max)
      refuse("the query is too large after expanding fragments and variables",
             at);
    return !failure_;
  }

  void follow_spreads(const std::vector<selection>& all) {
    for (const auto& one : all) {
      follow_spreads(one.below);
      if (one.is != selection::kind::spread)
        continue;
      const auto found = fragments_.find(one.name);
      if (found == fragments_.end())
        return refuse("unknown fragment " + quote(one.name), one.at);
      const auto [state, is_new] = is_followed_.emplace(one.name, false);
      if (is_new)
        follow_spreads(found->second->below);
      else if (!state->second)
        return refuse("fragment " + quote(one.name) + " refers to itself",
                      one.at);
      state->second = true;
    }
  }

  void validate(const definition& operation) {
    if (operation.keyword == "subscription")
      return refuse("subscriptions are not supported; use /api/v1/watch",
                    operation.at);
    declared_.clear();
    used_.clear();
    for (const auto& one : operation.members) {
      const auto what = "variable " + quote("$" + one.name);
      const auto* type = find_type(one.type.name);
      if (!declared_.emplace(one.name, &one).second)
        refuse(what + " appears twice", one.at);
      else if (type == nullptr || type->keyword == "type")
        refuse(what + ": unknown input type " + quote(one.type.name), one.at);
      else if (one.fallback)
        coerce(*one.fallback, type_view::of(one.type), what);
    }
    if (roots_of(operation).size() > root_fields_max)
      refuse("an operation can have at most " + std::to_string(root_fields_max)
                 + " root fields",
             operation.at);
    for (const auto& one : operation.members)
      if (!used_.contains(one.name))
        refuse("variable " + quote("$" + one.name) + " is never used", one.at);
  }

  // -- values -----------------------------------------------------------------

  literal literal_of(const json::value& given, position at) {
    literal out{.at = at};
    if (!may_step(0, at) || given.is_null())
      return out;
    if (const auto* items = given.if_array()) {
      out.is = kind::list;
      for (const auto* one = items->begin(); one != items->end() && !failure_;)
        out.items.push_back(literal_of(*one++, at));
    } else if (const auto* members = given.if_object()) {
      out.is = kind::object;
      for (const auto* one = members->begin();
           one != members->end() && !failure_; ++one) {
        out.items.push_back(literal_of(one->value(), at));
        out.items.back().name = one->key();
      }
    } else if (const auto* text = given.if_string()) {
      out.is = kind::text;
      out.text = *text;
    } else if (const auto* real = given.if_double();
               real != nullptr && std::abs(*real) < 1e15
               && std::trunc(*real) == *real) {
      out.is = kind::integer; // JSON does not distinguish 2.0 from 2
      out.text = std::to_string(static_cast<std::int64_t>(*real));
    } else {
      out.is = given.is_double() ? kind::real : kind::integer;
      out.is = given.is_bool() ? kind::flag : out.is;
      out.text = json::serialize(given);
    }
    return out;
  }

  /// `place` has no name if any type is allowed.
  json::value variable(const literal& use, type_view place, bool has_fallback) {
    const auto what = "variable " + quote("$" + use.text);
    if (!is_validating_) {
      const auto* value = values_.if_contains(use.text);
      if (value != nullptr && !value->is_null())
        return may_step(json::serialize(*value).size(), use.at) ? *value
                                                                : json::value();
      if (place.is_required())
        refuse(what + " must not be null", use.at);
      return {};
    }
    const auto found = declared_.find(use.text);
    if (found == declared_.end()) {
      refuse(what + " is not defined", use.at);
      return {};
    }
    used_.insert(use.text);
    const auto& own = found->second->fallback;
    const auto type = type_view::of(found->second->type);
    const bool may_be_absent = has_fallback || (own && own->is != kind::null);
    if (!place.name.empty()
        && !fits(type, may_be_absent ? place.nullable() : place))
      refuse(what + " of type " + type.text() + " is used where " + place.text()
                 + " is expected",
             use.at);
    return {};
  }

  json::value labels(const literal& value, const std::string& what) {
    json::object out;
    for (const auto& one : value.items) {
      if (!may_step(one.name.size() + one.text.size(), one.at))
        break;
      if (out.contains(one.name))
        refuse(what + " has " + quote(one.name) + " twice", one.at);
      else if (one.is == kind::variable)
        out[one.name] = variable(one, {"", "!"}, false);
      else if (one.is == kind::null || one.is >= kind::list)
        refuse(what + ": label " + quote(one.name) + " must be a string",
               one.at);
      else
        out[one.name] = one.text;
    }
    return out;
  }

  /// Returns nullopt if the value does not have that type.
  std::optional<json::value> named(const literal& value, const definition& type,
                                   const std::string& what) {
    const auto is = [&](kind wanted, std::string_view name) {
      return value.is == wanted && type.name == name;
    };
    const bool is_word = value.is == (is_from_json_ ? kind::text : kind::word);
    if (type.keyword == "input" && value.is == kind::object)
      return json::value(members(value.items, type.members, what, value.at));
    if (is(kind::object, "Labels"))
      return labels(value, what);
    if (is(kind::flag, "Boolean"))
      return json::value(value.text == "true");
    if (is(kind::integer, "Int"))
      if (const auto number = parse_number<std::int32_t>(value.text))
        return json::value(*number);
    if (is(kind::text, "String") || is(kind::text, "ID")
        || is(kind::integer, "ID")
        || (type.keyword == "enum" && is_word
            && std::ranges::count(type.members, value.text, &declaration::name)
                   != 0))
      return json::value(std::string_view(value.text));
    return std::nullopt;
  }

  json::value coerce(const literal& value, type_view type,
                     const std::string& what, bool has_fallback = false) {
    if (!may_step(value.text.size(), value.at))
      return {};
    if (value.is == kind::variable)
      return variable(value, type, has_fallback);
    if (value.is == kind::null) {
      if (type.is_required())
        refuse(what + " must not be null", value.at);
      return {};
    }
    if (const auto list = type.nullable(); !list.wrappers.empty()) {
      json::array out;
      if (value.is != kind::list)
        out.push_back(coerce(value, list.inner(), what));
      else
        for (const auto& one : value.items)
          out.push_back(coerce(one, list.inner(), what));
      return out;
    }
    auto out = named(value, *find_type(type.name), what);
    if (out)
      return std::move(*out);
    refuse(what + " expects a value of type " + type.text(), value.at);
    return {};
  }

  /// Coerces a list of arguments, or the fields of an input object.
  json::object members(const std::vector<literal>& given,
                       const std::vector<declaration>& known,
                       const std::string& owner, position at) {
    json::object out;
    name_set seen;
    for (const auto& one : given) {
      const auto found = std::ranges::find(known, one.name, &declaration::name);
      if (found == known.end())
        refuse(owner + " does not accept " + quote(one.name), one.at);
      else if (!seen.insert(one.name).second)
        refuse(owner + " has " + quote(one.name) + " twice", one.at);
      if (failure_)
        return out;
      // A variable without a value counts as an omitted argument.
      if (is_validating_ || one.is != kind::variable
          || values_.contains(one.text))
        out[member_name(one.name)] =
            coerce(one, type_view::of(found->type),
                   quote(one.name) + " of " + owner, bool(found->fallback));
    }
    for (const auto& one : known) {
      const auto type = type_view::of(one.type);
      if ((!one.fallback && !type.is_required())
          || out.contains(member_name(one.name)))
        continue;
      if (one.fallback)
        out[member_name(one.name)] = coerce(*one.fallback, type, owner);
      else
        refuse(owner + " requires " + quote(one.name) + " of type "
                   + type.text(),
               at);
    }
    return out;
  }

  // -- selections -------------------------------------------------------------

  bool is_wanted(const selection& what) {
    bool out = true;
    name_set seen;
    for (const auto& one : what.directives) {
      const auto called = "directive " + quote("@" + one.name);
      const auto* known = find_directive(one.name);
      if (known == nullptr || !seen.insert(one.name).second) {
        refuse(called + (known == nullptr ? " is unknown" : " appears twice"),
               one.at);
        return false;
      }
      auto given = members(one.arguments, known->arguments, called, one.at);
      if (const auto* flag = given["if"].if_bool(); flag && !is_validating_)
        out = out && *flag == (one.name == "include");
    }
    return out;
  }

  void collect(const definition& type, const std::vector<selection>& all,
               collected& into) {
    for (const auto& one : all) {
      if (!may_step(one.key.size() + one.name.size(), one.at))
        return;
      if (!is_wanted(one))
        continue;
      if (one.is == selection::kind::field) {
        const auto [at, is_new] =
            into.by_key.emplace(one.key, into.groups.size());
        if (is_new)
          into.groups.emplace_back();
        into.groups[at->second].push_back(&one);
        continue;
      }
      const auto* fragment =
          one.is == selection::kind::spread ? fragments_.at(one.name) : nullptr;
      const auto& on = fragment != nullptr ? fragment->on : one.name;
      // The schema has neither interfaces nor unions.
      if (!on.empty() && on != type.name)
        refuse("a fragment on " + quote(on) + " cannot be spread in "
                   + quote(type.name),
               one.at);
      else if (fragment == nullptr)
        collect(type, one.below, into);
      else if (into.spread.insert(one.name).second)
        collect(type, fragment->below, into);
    }
  }

  field merge(const definition& parent, const group& same, std::size_t depth) {
    const auto& first = *same.front();
    const auto what = "field " + quote(first.name);
    field out{first.key, find_field(parent, first.name), {}, {}, first.at};
    if (out.declared == nullptr)
      refuse("type " + quote(parent.name) + " has no " + what, first.at);
    if (depth > depth_max)
      refuse("nested deeper than " + std::to_string(depth_max), first.at);
    if (out.declared == nullptr || failure_)
      return out;
    const auto& type = *find_type(out.declared->type.name);
    const bool is_object = type.keyword == "type";
    collected below;
    for (const auto* one : same) {
      if (one != &first && !failure_
          && (one->name != first.name
              || spell_each(one->arguments) != spell_each(first.arguments)))
        refuse(quote(first.key)
                   + " refers to conflicting fields or arguments; use aliases",
               one->at);
      out.given =
          members(one->arguments, out.declared->arguments, what, one->at);
      if (is_object == one->below.empty())
        refuse(what
                   + (is_object ? " requires a selection of subfields"
                                : " has no subfields"),
               one->at);
      collect(type, one->below, below);
    }
    for (const auto& each : below.groups)
      out.below.push_back(merge(type, each, depth + 1));
    return out;
  }

  std::vector<field> roots_of(const definition& operation) {
    const auto& type =
        *find_type(operation.keyword == "mutation" ? "Mutation" : "Query");
    collected roots;
    collect(type, operation.below, roots);
    std::vector<field> out;
    out.reserve(roots.groups.size());
    for (const auto& each : roots.groups)
      out.push_back(merge(type, each, 1));
    return out;
  }

  const document& all_;
  std::map<std::string_view, const definition*> fragments_;
  /// The fragments reached so far. False means that it is still being followed.
  std::map<std::string_view, bool> is_followed_;
  std::map<std::string_view, const declaration*> declared_;
  name_set used_;
  json::object values_;
  bool is_validating_ = true;
  bool is_from_json_ = false;
  std::size_t steps_ = 0;
  std::size_t bytes_ = 0;
  std::optional<fault> failure_;
};

std::expected<const definition*, fault> choose(const document& all,
                                               std::string_view name) {
  const definition* out = nullptr;
  for (const auto& one : all) {
    if (one.keyword == "fragment" || (!name.empty() && one.name != name))
      continue;
    if (out != nullptr)
      return std::unexpected(fault{
          "operationName is required when the query has several operations"});
    out = &one;
  }
  if (out == nullptr)
    return std::unexpected(fault{"unknown operation " + quote(name)});
  return out;
}

} // namespace

std::expected<plan, fault> make_plan(std::string_view query,
                                     std::string_view operation_name,
                                     const json::object& variables) {
  const auto parsed = parse_request(query);
  MUSTER_TRY(parsed);
  planner walk(*parsed);
  walk.validate();
  if (const auto& failure = walk.failure())
    return std::unexpected(*failure);
  const auto chosen = choose(*parsed, operation_name);
  MUSTER_TRY(chosen);
  auto out = walk.run(**chosen, variables);
  if (const auto& failure = walk.failure())
    return std::unexpected(*failure);
  return out;
}

json::object error_of(const fault& reason) {
  json::object out;
  out["message"] = reason.message;
  if (reason.at.line != 0) {
    json::object at;
    at["line"] = reason.at.line;
    at["column"] = reason.at.column;
    out["locations"].emplace_array().push_back(std::move(at));
  }
  return out;
}

void response_builder::add(const field& root, const json::value& found) {
  path_.emplace_back(root.key);
  auto value = complete(root, root.declared->type.wrappers, found);
  path_.clear();
  if (is_full())
    return add_failure(
        root, "ANSWER_TOO_LARGE",
        "the operation was executed, but its response is too large");
  data_[root.key] = value ? std::move(*value) : json::value();
}

void response_builder::add_failure(const field& root, std::string_view code,
                                   std::string_view message) {
  path_.emplace_back(root.key);
  add_field_error(root, code, message);
  path_.clear();
  data_[root.key] = nullptr;
  is_null_ = is_null_ || root.declared->type.wrappers.starts_with('!');
}

json::object response_builder::finish() {
  json::object out;
  if (!errors_.empty())
    out["errors"] = std::move(errors_);
  out["data"] = is_null_ ? json::value() : json::value(std::move(data_));
  return out;
}

void response_builder::add_field_error(const field& selected,
                                       std::string_view code,
                                       std::string_view message) {
  auto out = error_of({std::string(message), selected.at});
  out["path"] = path_;
  out["extensions"].emplace_object()["code"] = code;
  errors_.push_back(std::move(out));
}

std::optional<json::value>
response_builder::complete(const field& selected, std::string_view wrappers,
                           const json::value& found) {
  bytes_ += value_bytes + selected.key.size();
  if (is_full())
    return std::nullopt;
  const bool is_required = wrappers.starts_with('!');
  wrappers.remove_prefix(is_required ? 1 : 0);
  std::optional<json::value> out;
  if (found.is_null() && is_required)
    add_field_error(selected, "INTERNAL", "a non-nullable field is null");
  else if (found.is_null())
    return json::value();
  else if (!wrappers.empty())
    out = complete_list(selected, wrappers.substr(1), found.as_array());
  else if (find_type(selected.declared->type.name)->keyword == "type")
    out = complete_object(selected, found);
  else
    out = complete_leaf(selected, found);
  if (!out && !is_required)
    out.emplace();
  return out;
}

std::optional<json::value>
response_builder::complete_list(const field& selected,
                                std::string_view wrappers,
                                const json::array& found) {
  json::array out;
  for (const auto& each : found) {
    path_.push_back(out.size());
    auto value = complete(selected, wrappers, each);
    path_.pop_back();
    if (!value || is_full())
      return std::nullopt;
    out.push_back(std::move(*value));
  }
  return json::value(std::move(out));
}

std::optional<json::value>
response_builder::complete_object(const field& selected,
                                  const json::value& found) {
  const auto& type = selected.declared->type.name;
  const auto* members = &found.as_object();
  if (const auto* name = members->if_contains("name"); name && type == "__Type")
    members = &described_type(name->as_string()).as_object();
  json::object out;
  for (const auto& each : selected.below) {
    const auto& name = each.declared->name;
    json::value own;
    if (name == "__typename")
      own = type;
    const auto* member = members->if_contains(member_name(name));
    path_.emplace_back(each.key);
    auto value = complete(each, each.declared->type.wrappers,
                          member != nullptr ? *member : own);
    path_.pop_back();
    if (!value || is_full())
      return std::nullopt;
    out[each.key] = std::move(*value);
  }
  return json::value(std::move(out));
}

json::value response_builder::complete_leaf(const field& selected,
                                            const json::value& found) {
  const auto& type = *find_type(selected.declared->type.name);
  if (!found.is_string()) {
    const auto text = json::serialize(found);
    bytes_ += text.size();
    const bool is_text = type.name == "ID" || type.name == "String";
    return is_text ? json::value(std::string_view(text)) : found;
  }
  bytes_ += found.get_string().size();
  for (const auto& one : type.members) // only an enum has members here
    if (common::same_letters(one.name, found.get_string()))
      return json::string(one.name);
  return found;
}

} // namespace muster::conflux::graphql
