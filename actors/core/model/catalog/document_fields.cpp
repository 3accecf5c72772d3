#include "actors/core/model/catalog/document_fields.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "actors/core/base/json_scanner.hpp"
#include "actors/core/model/catalog/groups.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model::catalog {

namespace {

struct indexed_field {
  std::string_view kind, path;
  /// Changing what is in the tables would need another build of their index.
  bool is_in_tables = true;
};
constexpr std::array indexed_fields{
    indexed_field{document_kind::acl_policies, document_field::name},
    indexed_field{document_kind::acl_roles, document_field::name},
    indexed_field{document_kind::acl_bindings, document_field::auth_method},
    indexed_field{document_kind::acl_tokens, document_field::auth_method},
    indexed_field{document_kind::acl_secrets, document_field::accessor},
    indexed_field{document_kind::virtual_ips, document_field::address},
    indexed_field{document_kind::acl_tokens, document_field::expiration, false},
    indexed_field{document_kind::intentions, document_field::source_name,
                  false},
    indexed_field{document_kind::intentions, document_field::source_id, false}};

} // namespace

void visit_json_strings(std::string_view json,
                        const std::function<void(std::string_view path,
                                                 std::string value)>& visit) {
  std::string path;
  std::vector<std::size_t> objects; // the length of the path at each open one
  json_scanner in(json);
  for (auto token = in.next(); token != json_token::end;) {
    if (token == json_token::string) {
      auto text = in.text();
      token = in.next();
      if (objects.empty() || token != json_token::colon) {
        visit(path, std::move(text));
        continue;
      }
      path.resize(objects.back());
      path.append(objects.size() > 1 ? "." : "").append(text);
    } else if (token == json_token::open_object) {
      objects.push_back(path.size());
    } else if (token == json_token::close_object && !objects.empty()) {
      path.resize(objects.back());
      objects.pop_back();
    }
    token = in.next();
  }
}

std::string json_string_at(std::string_view json, std::string_view path) {
  std::string out;
  visit_json_strings(json, [&](std::string_view at, std::string value) {
    if (at == path)
      out = std::move(value);
  });
  return out;
}

std::vector<std::string_view> json_parts(std::string_view json) {
  std::vector<std::string_view> out;
  std::size_t depth = 0;
  std::string_view part;
  json_scanner in(json);
  for (auto token = in.next(); token != json_token::end; token = in.next()) {
    const bool closes =
        token == json_token::close_object || token == json_token::close_array;
    const bool separates =
        token == json_token::comma || token == json_token::colon;
    if (depth == 1 && (closes || separates)) {
      if (!part.empty())
        out.push_back(std::exchange(part, {}));
    } else if (depth > 0) {
      part = {part.empty() ? in.raw().begin() : part.begin(), in.raw().end()};
    }
    if (token == json_token::open_object || token == json_token::open_array)
      ++depth;
    else if (closes && depth > 0)
      --depth;
  }
  return out;
}

std::string_view json_member(std::string_view json, std::string_view name) {
  const auto parts = json_parts(json);
  for (std::size_t at = 0; at + 1 < parts.size(); at += 2)
    if (parts[at].size() == name.size() + 2
        && parts[at].substr(1, name.size()) == name)
      return parts[at + 1];
  return {};
}

bool is_query_template(std::string_view body) {
  return !json_string_at(body, "Template.Type").empty();
}

std::string field_prefix(std::string_view kind, std::string_view field,
                         std::string_view value) {
  return key_codec::encode(kind, field, lower(value));
}

std::vector<std::string> field_keys(std::string_view key, std::string_view body,
                                    index_place place) {
  const auto kind = key.substr(0, key.find('/'));
  std::vector<std::string> out;
  const auto add = [&](std::string_view field, std::string_view value) {
    out.push_back(field_prefix(kind, field, value) + key_codec::encode(key));
  };
  if (kind == document_kind::prepared_queries)
    add(is_query_template(body) ? document_field::template_name
                                : document_field::name,
        json_string_at(body, document_field::name));
  const auto applies = [&](const indexed_field& one) {
    return one.kind == kind
           && (one.is_in_tables || place == index_place::memory);
  };
  if (std::ranges::none_of(indexed_fields, applies))
    return out;
  visit_json_strings(
      body, [&](std::string_view path, const std::string& value) {
        for (const auto& each : indexed_fields)
          if (each.path == path && applies(each) && !value.empty())
            add(path, value);
      });
  return out;
}

} // namespace muster::model::catalog
