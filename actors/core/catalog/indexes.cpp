#include "actors/core/catalog/indexes.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <utility>

#include "actors/core/model/catalog/groups.hpp"
#include "actors/core/model/table.hpp"

namespace muster::catalog {

namespace {

struct indexed_field {
  std::string_view kind, path;
};
constexpr std::array indexed_fields{
    indexed_field{"acl-policy", document_field::name},
    indexed_field{"acl-role", document_field::name},
    indexed_field{"acl-binding", document_field::auth_method},
    indexed_field{"acl-token", document_field::auth_method},
    indexed_field{"acl-token", document_field::expiration},
    indexed_field{"config:service-intentions", document_field::source_name},
    indexed_field{"config:service-intentions", document_field::source_id}};

/// Takes an escape sequence, without its backslash, off the front of `in`.
/// Documents are written with `\u` for control characters only.
char take_json_escape(std::string_view& in) {
  constexpr std::string_view letters = "bfnrt";
  constexpr std::string_view meanings = "\b\f\n\r\t";
  const char letter = in.front();
  in.remove_prefix(1);
  if (letter == 'u' && in.size() >= 4) {
    unsigned code = 0;
    const auto digits = in.substr(0, 4);
    std::from_chars(digits.data(), digits.data() + digits.size(), code, 16);
    in.remove_prefix(4);
    return static_cast<char>(code);
  }
  const auto at = letters.find(letter);
  return at == letters.npos ? letter : meanings[at];
}

/// Takes a string, without its opening quote, off the front of `in`.
std::string take_json_string(std::string_view& in) {
  std::string out;
  while (!in.empty()) {
    const char next = in.front();
    in.remove_prefix(1);
    if (next == '"')
      break;
    out += next == '\\' && !in.empty() ? take_json_escape(in) : next;
  }
  return out;
}

} // namespace

void visit_json_strings(std::string_view json,
                        const std::function<void(std::string_view path,
                                                 std::string value)>& visit) {
  std::string path;
  std::vector<std::size_t> objects; // the length of the path at each open one
  while (!json.empty()) {
    const char next = json.front();
    json.remove_prefix(1);
    if (next == '{') {
      objects.push_back(path.size());
    } else if (next == '}' && !objects.empty()) {
      path.resize(objects.back());
      objects.pop_back();
    } else if (next == '"') {
      auto text = take_json_string(json);
      const auto after = json.find_first_not_of(" \t\r\n");
      if (objects.empty() || after == json.npos || json[after] != ':') {
        visit(path, std::move(text));
        continue;
      }
      path.resize(objects.back());
      path.append(objects.size() > 1 ? "." : "").append(text);
    }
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

index_entries entries_for(const std::string& host, const pb::HostRecord& one) {
  index_entries out;
  out.push_back(
      {key_codec::encode(index_by::host_address, one.address(), host), host});
  if (!one.id().empty())
    out.push_back(
        {key_codec::encode(index_by::host_id) + one.id() + '\0' + host, host});
  return out;
}

index_entries entries_for(const std::string& host,
                          const pb::HostedServiceRecord& one) {
  index_entries out;
  // Instances of other APIs have no index, and are not looked up in this way.
  if (one.create_index() == 0)
    return out;
  const auto add = [&](const auto&... parts) {
    out.push_back(
        {key_codec::encode(parts..., host, one.id()), host, one.id()});
  };
  const auto name = model::catalog::lower(one.name());
  if (one.by_agent())
    add(index_by::agent_service, one.id());
  if (!one.address().empty())
    add(index_by::address, one.address(), name, one.id());
  if (!one.sidecar_of().empty())
    add(index_by::sidecar, host, one.sidecar_of());
  if (one.kind() == "connect-proxy")
    add(index_by::mesh_name,
        model::catalog::lower(
            json_string_at(one.proxy(), "DestinationServiceName")),
        name);
  else if (!one.connect().empty())
    add(index_by::mesh_name, name, name);
  return out;
}

index_entries entries_for(const std::string& host, const pb::CheckRecord& one) {
  index_entries out;
  if (one.by_agent())
    out.push_back(
        {key_codec::encode(index_by::agent_check, one.id(), host), host});
  return out;
}

index_entries entries_for(const std::string& id, const pb::SessionRecord& one) {
  const auto host = model::catalog::lower(one.host());
  index_entries out;
  out.push_back({key_codec::encode(index_by::session_host, host, id), id});
  for (const auto* checks : {&one.host_checks(), &one.service_checks()})
    for (const auto& check : *checks)
      out.push_back(
          {key_codec::encode(index_by::session_check, host, check, id), id});
  return out;
}

index_entries entries_for(const std::string& key,
                          const pb::DocumentRecord& one) {
  const auto kind = std::string_view(key).substr(0, key.find('/'));
  index_entries out;
  const auto add = [&](std::string_view path, std::string_view value) {
    out.push_back({key_codec::encode(index_by::field, kind, path,
                                     model::catalog::lower(value), key),
                   key});
  };
  if (kind == "query")
    add(json_string_at(one.body(), "Template.Type").empty()
            ? document_field::name
            : document_field::template_name,
        json_string_at(one.body(), "Name"));
  if (std::ranges::count(indexed_fields, kind, &indexed_field::kind) == 0)
    return out;
  visit_json_strings(
      one.body(), [&](std::string_view path, const std::string& value) {
        for (const auto& each : indexed_fields)
          if (each.kind == kind && each.path == path && !value.empty())
            add(path, value);
      });
  return out;
}

} // namespace muster::catalog
