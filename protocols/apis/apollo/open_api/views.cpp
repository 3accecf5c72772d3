#include "protocols/apis/apollo/open_api/views.hpp"

namespace muster::apollo {

namespace {

void add_comment(json::object& to, const std::string& comment) {
  if (!comment.empty())
    to["comment"] = comment;
}

json::object place_view(const ap::Place& place) {
  return {{"appId", place.app()},
          {"clusterName", place.cluster()},
          {"namespaceName", place.name()}};
}

} // namespace

void add_stamps(json::object& to, const ap::Stamps& stamps) {
  to["dataChangeCreatedBy"] = stamps.created_by();
  to["dataChangeLastModifiedBy"] = stamps.modified_by();
  to["dataChangeCreatedTime"] = date_text(stamps.created_ms());
  to["dataChangeLastModifiedTime"] = date_text(stamps.modified_ms());
}

json::object view_of(const ap::Item& row) {
  json::object out{{"key", row.key()},
                   {"value", row.value()},
                   {"type", row.type()},
                   {"comment", row.comment()}};
  add_stamps(out, row.stamps());
  return out;
}

json::object view_of(const ap::Release& row) {
  auto out = place_view(row.place());
  out["id"] = row.id();
  out["name"] = row.title();
  auto& values = out["configurations"].emplace_object();
  for (const auto& one : row.values())
    values[one.key()] = one.value();
  add_comment(out, row.comment());
  add_stamps(out, row.stamps());
  return out;
}

json::object view_of(const ap::GrayRule& rule) {
  return {{"clientAppId", rule.client_app()},
          {"clientIpList", json::array(rule.ips().begin(), rule.ips().end())},
          {"clientLabelList",
           json::array(rule.labels().begin(), rule.labels().end())}};
}

json::object view_of(const ap::Namespace& row, const ap::Definition& kind) {
  auto out = place_view(row.place());
  out["format"] = model::apollo::format_of(row.place().name());
  out["isPublic"] = kind.is_public();
  add_comment(out, kind.comment());
  add_stamps(out, row.stamps());
  return out;
}

} // namespace muster::apollo
