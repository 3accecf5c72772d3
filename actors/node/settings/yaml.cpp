#include <algorithm>
#include <exception>
#include <vector>

#include <yaml-cpp/yaml.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/security_rows.hpp"
#include "actors/node/settings/source.hpp"

namespace muster::source {
namespace {

constexpr std::size_t entries_max = 20000;
constexpr int depth_max = 64;

/// yaml-cpp lets a quote that is never closed take the rest of the file. This
/// comment is appended to the text, and then shows up in that value.
constexpr std::string_view end_marker = "#muster-end-of-settings";

/// Whether the node has a tag that only some other program could interpret.
bool has_foreign_tag(const YAML::Node& node) {
  const auto& tag = node.Tag();
  if (tag.empty() || tag == "?" || tag == "!")
    return false;
  return std::ranges::none_of(
      split("str int float bool null map seq", ' '),
      [&](std::string_view type) {
        return tag == "tag:yaml.org,2002:" + std::string(type);
      });
}

/// The value is left out of the message: it is often a secret.
std::string read_as_syntax(char first, std::string_view meaning) {
  return std::string("the value begins with '") + first
         + "', which YAML reads as " + std::string(meaning)
         + "; put the value in quotes, or use ${NAME} to read an environment "
           "variable";
}

/// Walks a document; throws `error` when a bound is hit (caught in this file).
class flattener {
public:
  flattener(const std::string& name, std::string_view text)
      : name_(name), lines_(split(text, '\n')) {}

  void walk(const YAML::Node& node, const std::string& key, int line,
            int depth) {
    if (depth > depth_max)
      throw error{errc::invalid_argument, place(line) + ": nested too deeply"};
    const auto first = out_.size();
    switch (node.Type()) {
      case YAML::NodeType::Map:
        walk_map(node, key, line, depth);
        break;
      case YAML::NodeType::Sequence:
        walk_list(node, key, line, depth);
        break;
      case YAML::NodeType::Scalar:
        add(key, node.Scalar(), line);
        break;
      case YAML::NodeType::Null:
      case YAML::NodeType::Undefined:
        add(key, "", line);
        out_.back().problem = swallowed_value(key, line);
    }
    if (has_foreign_tag(node))
      for (auto at = first; at < out_.size(); ++at)
        out_[at].problem = read_as_syntax('!', "a tag");
  }

  entries take() { return std::move(out_); }

private:
  static std::string join(const std::string& key, const std::string& next) {
    return key.empty() ? next : key + "." + next;
  }

  std::string place(int line) const {
    return name_ + ":" + std::to_string(line);
  }

  void add(const std::string& key, const std::string& value, int line) {
    if (key.empty())
      throw error{errc::invalid_argument,
                  place(line) + ": expected \"key: value\" lines"};
    if (out_.size() == entries_max)
      throw error{errc::invalid_argument, place(line) + ": too many keys"};
    if (value.contains(end_marker) || key.contains(end_marker))
      throw error{errc::invalid_argument,
                  place(line) + ": a quote is opened here and never closed"};
    out_.push_back({key, value, place(line)});
  }

  /// Why a key has no value although text follows its colon; else empty.
  std::string swallowed_value(const std::string& key, int line) const {
    const auto* row = keys::find(key);
    if (row == nullptr || !row->hidden || line < 1 || line > std::ssize(lines_))
      return {};
    const auto text = lines_[static_cast<std::size_t>(line - 1)];
    const auto rest = ascii::trim_space(text.substr(text.find(':') + 1));
    if (rest.starts_with('&'))
      return read_as_syntax('&', "an anchor");
    if (keys::is_security(*row) && rest.size() > 1 && rest[0] == '#'
        && rest[1] != ' ')
      return read_as_syntax('#', "a comment");
    return {};
  }

  void walk_map(const YAML::Node& node, const std::string& key, int line,
                int depth) {
    // `token: {abc}` is a map with the key "abc" and no value.
    if (node.Style() == YAML::EmitterStyle::Flow && node.size() == 1
        && node.begin()->second.IsNull())
      if (const auto* row = keys::find(key); row && row->set != nullptr) {
        add(key, "", line);
        out_.back().problem = read_as_syntax('{', "a map");
        return;
      }
    for (const auto& pair : node)
      walk(pair.second, join(key, pair.first.as<std::string>()),
           pair.first.Mark().line + 1, depth + 1);
  }

  void walk_list(const YAML::Node& node, const std::string& key, int line,
                 int depth) {
    std::string joined;
    std::size_t index = 0;
    bool is_tagged = false;
    for (const auto& item : node) {
      is_tagged = is_tagged || has_foreign_tag(item);
      if (item.IsScalar())
        joined += (joined.empty() ? "" : ",") + item.Scalar();
      else
        walk(item, join(key, std::to_string(index)), item.Mark().line + 1,
             depth + 1);
      ++index;
    }
    if (!joined.empty() || index == 0 || is_tagged)
      add(key, joined, line);
    if (is_tagged)
      out_.back().problem = read_as_syntax('!', "a tag");
  }

  const std::string& name_;
  std::vector<std::string_view> lines_;
  entries out_;
};

/// What is wrong in a line. A tab in front is what people do not see, and the
/// parser calls it many things.
std::string cause(std::string_view text, const YAML::Exception& problem) {
  for (int line = 0; line < problem.mark.line && !text.empty(); ++line)
    text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  const auto own = text.substr(0, text.find('\n'));
  if (problem.msg == YAML::ErrorMsg::END_OF_MAP && !own.contains(": ")
      && !ascii::trim_space(own).ends_with(':') && !own.contains('\t'))
    return problem.msg + "; a name must be followed by a colon and a space";
  const auto indent = text.substr(0, text.find_first_not_of(" \t"));
  return indent.find('\t') == indent.npos
             // What follows the colon is a piece of the value.
             ? problem.msg.substr(0, problem.msg.find(": "))
             : "the line is indented with a tab; YAML requires spaces";
}

} // namespace

result<entries> parse_yaml(std::string_view text, const std::string& name) {
  try {
    const auto documents = YAML::LoadAll(
        std::string(text) + "\n" + std::string(end_marker) + "\n");
    if (documents.empty() || (documents.size() == 1 && documents[0].IsNull()))
      return entries{};
    if (documents.size() > 1)
      return fail(errc::invalid_argument,
                  name + ": more than one YAML document");
    flattener walker(name, text);
    walker.walk(documents[0], "", 1, 0);
    return walker.take();
  } catch (const error& problem) {
    return std::unexpected(problem);
  } catch (const YAML::Exception& problem) {
    // Not a line of `end_marker`.
    const auto line = std::min<std::ptrdiff_t>(problem.mark.line,
                                               std::ranges::count(text, '\n'));
    return fail(errc::invalid_argument,
                name + ":" + std::to_string(line + 1) + ": "
                  + cause(text, problem));
  } catch (const std::exception& problem) {
    return fail(errc::invalid_argument, name + ": " + problem.what());
  }
}

} // namespace muster::source
