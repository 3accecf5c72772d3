#include "protocols/base/validation/schema_files.hpp"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/base/http/params.hpp"

namespace muster::validation {

namespace {
namespace embedding {

namespace json = boost::json;

std::string_view without_fragment(std::string_view address) {
  return address.substr(0, address.find('#'));
}

std::string last_segment(std::string_view address) {
  return common::path_decode(address.substr(address.rfind('/') + 1));
}

std::string id_of(const schema_file& file) {
  for (const auto* keyword : {"$id", "id"})
    if (const auto* id = file.schema.is_object()
                             ? file.schema.get_object().if_contains(keyword)
                             : nullptr;
        id != nullptr && id->is_string())
      return std::string(without_fragment(id->get_string().subview()));
  return {};
}

std::string pointer_to(const schema_file& file) {
  std::string out = "#/x-files/";
  for (const char c : file.name)
    if (c == '~' || c == '/')
      out += c == '~' ? "~0" : "~1";
    else
      out += c == '%' ? "%25" : std::string(1, c);
  return out;
}

bool is_any_of(std::string_view keyword,
               std::initializer_list<std::string_view> keywords) {
  return std::ranges::count(keywords, keyword) != 0;
}

class embedder {
public:
  embedder(const schema_file& main, std::span<const schema_file> files) {
    known_.push_back({&main, id_of(main), "#", true});
    for (const auto& file : files)
      known_.push_back({&file, id_of(file), pointer_to(file), false});
  }

  result<bool> run(json::object& main) {
    redirect(main, known_.front());
    json::object embedded;
    while (!waiting_.empty()) {
      auto& next = *waiting_.back();
      waiting_.pop_back();
      auto& copy = embedded[next.file->name] = next.file->schema;
      if (auto* keywords = copy.if_object()) {
        keywords->erase("$id");
        keywords->erase("id");
        redirect(*keywords, next);
      }
    }
    if (!embedded.empty())
      main["x-files"] = std::move(embedded);
    MUSTER_TRY(outcome_);
    return has_changed_;
  }

private:
  struct source {
    const schema_file* file;
    std::string id;
    std::string pointer;
    bool is_used;
    /// The path by which it refers to each other file.
    std::map<const source*, std::string> paths = {};
  };

  source* find(std::string_view address) {
    auto found = std::ranges::find(known_, address, &source::id);
    const auto name = last_segment(address);
    if (found == known_.end() && !name.empty())
      found = std::ranges::find_if(known_, [&name](const source& candidate) {
        return candidate.file->name == name
               || last_segment(candidate.id) == name;
      });
    return found == known_.end() ? nullptr : &*found;
  }

  /// Files have no folders, so `a/port.json` and `b/port.json` would be the
  /// same.
  void note_path(source& from, const source& target, std::string_view address) {
    const auto path =
        std::filesystem::path(address).lexically_normal().string();
    if (const auto& first = from.paths.try_emplace(&target, path).first->second;
        first != path)
      outcome_ = fail(errc::invalid_argument,
                      from.file->name + " refers to " + first + " and " + path
                          + "; give those files different names");
  }

  void redirect_reference(json::string& reference, source& from) {
    const auto address = without_fragment(reference.subview());
    auto* target = address.empty() ? &from : find(address);
    const std::string fragment(
        reference.subview(std::min(address.size() + 1, reference.size())));
    if (target == nullptr || (!fragment.empty() && fragment[0] != '/'))
      return;
    if (!address.empty() && !address.contains("://"))
      note_path(from, *target, address);
    has_changed_ = has_changed_ || !address.empty();
    reference = target->pointer + fragment;
    if (!std::exchange(target->is_used, true))
      waiting_.push_back(target);
  }

  /// The parser limits the depth.
  // NOLINTNEXTLINE(misc-no-recursion)
  void redirect(json::object& schema, source& from) {
    for (auto& member : schema) {
      auto& rule = member.value();
      const auto descend = [&](json::value& part) {
        if (part.is_object())
          redirect(part.get_object(), from);
      };
      if (member.key() == "$ref" && rule.is_string())
        redirect_reference(rule.get_string(), from);
      else if (is_any_of(member.key(),
                         {"const", "enum", "default", "examples"}))
        continue;
      else if (rule.is_array())
        std::ranges::for_each(rule.get_array(), descend);
      else if (rule.is_object()
               && is_any_of(member.key(),
                            {"properties", "patternProperties", "definitions",
                             "$defs", "dependencies"}))
        for (auto& named : rule.get_object())
          descend(named.value());
      else
        descend(rule);
    }
  }

  std::vector<source> known_;
  std::vector<source*> waiting_;
  bool has_changed_ = false;
  result<void> outcome_;
};

} // namespace embedding
} // namespace

result<bool> embed_files(schema_file& main,
                         std::span<const schema_file> files) {
  if (!main.schema.is_object())
    return false;
  return embedding::embedder(main, files).run(main.schema.get_object());
}

} // namespace muster::validation
