#include "tools/musterctl/migrate/apollo/rows.hpp"

#include <cmath>
#include <ctime>

#include <boost/json.hpp>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "protocols/base/fields/lenient_fields.hpp"

namespace muster::ctl::apollo {

namespace {

namespace json = boost::json;

/// Null if the column is empty. Objects keep the order of their members.
json::value json_at(const row& from, const char* column, json::kind wanted) {
  const auto text = text_at(from, column);
  if (text.empty())
    return nullptr;
  boost::system::error_code broken;
  auto value = json::parse(text, broken);
  if (broken || (!value.is_null() && value.kind() != wanted))
    throw unreadable{std::string(column) + " of the row with Id "
                     + text_at(from, "Id") + " is not a JSON "
                     + json::to_string(wanted).data()};
  return value;
}

template <class Number>
Number number_of(const json::value& value) {
  return parse_number<Number>(stringify(value)).value_or(0);
}

/// Parses "2024-01-31 10:00:00" as UTC. Returns 0 for any other text.
std::int64_t clock_ms_of(const json::value& value) {
  std::tm parts{};
  if (::strptime(stringify(value).c_str(), "%Y-%m-%d %H:%M:%S", &parts)
      == nullptr)
    return 0;
  return std::int64_t{::timegm(&parts)} * 1000;
}

/// Timestamps inside a commit are in the writing server's time zone. One of
/// them is the commit's own time, which reveals the zone's offset.
std::int64_t zone_ms_of(const json::value& changed, const ap::Stamps& commit) {
  constexpr std::int64_t quarter_ms = 900'000;
  const auto there =
      clock_ms_of(value_at(changed, "dataChangeLastModifiedTime"));
  const auto apart = there - static_cast<std::int64_t>(commit.created_ms());
  return there == 0
             ? 0
             : quarter_ms
                   * std::llround(static_cast<double>(apart) / quarter_ms);
}

ap::Item item_in(const json::value& from, std::int64_t zone_ms) {
  const auto time = [&](const char* name) {
    const auto there = clock_ms_of(value_at(from, name));
    return there == 0 ? 0 : static_cast<std::uint64_t>(there - zone_ms);
  };
  ap::Item out;
  out.set_key(stringify(from, "key"));
  out.set_value(stringify(from, "value"));
  out.set_comment(stringify(from, "comment"));
  out.set_type(number_of<std::uint32_t>(value_at(from, "type")));
  out.set_line(number_of<std::uint32_t>(value_at(from, "lineNum")));
  auto& stamps = *out.mutable_stamps();
  stamps.set_created_by(stringify(from, "dataChangeCreatedBy"));
  stamps.set_created_ms(time("dataChangeCreatedTime"));
  stamps.set_modified_by(stringify(from, "dataChangeLastModifiedBy"));
  stamps.set_modified_ms(time("dataChangeLastModifiedTime"));
  return out;
}

} // namespace

std::string text_at(const row& from, std::string_view column) {
  const auto found = from.find(column);
  return found == from.end() ? "" : to_utf8(found->second);
}

std::uint64_t number_at(const row& from, std::string_view column) {
  return parse_number<std::uint64_t>(text_at(from, column)).value_or(0);
}

bool flag_at(const row& from, std::string_view column) {
  return text_at(from, column) == "\x01" || number_at(from, column) != 0;
}

ap::Stamps stamps_of(const row& from) {
  ap::Stamps out;
  out.set_created_by(text_at(from, "DataChange_CreatedBy"));
  out.set_created_ms(number_at(from, "created_ms"));
  out.set_modified_by(text_at(from, "DataChange_LastModifiedBy"));
  const auto modified_ms = number_at(from, "modified_ms");
  out.set_modified_ms(modified_ms != 0 ? modified_ms : out.created_ms());
  return out;
}

ap::App app_of(const row& from) {
  ap::App out;
  out.set_app(text_at(from, "AppId"));
  out.set_name(text_at(from, "Name"));
  out.set_org_id(text_at(from, "OrgId"));
  out.set_org_name(text_at(from, "OrgName"));
  out.set_owner_name(text_at(from, "OwnerName"));
  out.set_owner_email(text_at(from, "OwnerEmail"));
  *out.mutable_stamps() = stamps_of(from);
  return out;
}

ap::Definition definition_of(const row& from) {
  ap::Definition out;
  out.set_app(text_at(from, "AppId"));
  out.set_name(text_at(from, "Name"));
  out.set_format(text_at(from, "Format"));
  out.set_is_public(flag_at(from, "IsPublic"));
  out.set_comment(text_at(from, "Comment"));
  *out.mutable_stamps() = stamps_of(from);
  return out;
}

ap::AccessKey access_key_of(const row& from) {
  ap::AccessKey out;
  out.set_secret(text_at(from, "Secret"));
  out.set_is_enabled(flag_at(from, "IsEnabled"));
  out.set_only_observes(number_at(from, "Mode") == 1);
  *out.mutable_stamps() = stamps_of(from);
  return out;
}

mg::Setting setting_of(const row& from) {
  mg::Setting out;
  out.set_name(text_at(from, "Key"));
  out.mutable_is()->set_value(text_at(from, "Value"));
  out.mutable_is()->set_comment(text_at(from, "Comment"));
  *out.mutable_is()->mutable_stamps() = stamps_of(from);
  return out;
}

ap::access::Consumer consumer_of(const row& from, const row& token) {
  ap::access::Consumer out;
  out.set_app(text_at(from, "AppId"));
  out.set_name(text_at(from, "Name"));
  out.set_org_id(text_at(from, "OrgId"));
  out.set_org_name(text_at(from, "OrgName"));
  out.set_owner_name(text_at(from, "OwnerName"));
  out.set_owner_email(text_at(from, "OwnerEmail"));
  out.set_token(text_at(token, "Token"));
  out.set_expires_ms(number_at(token, "Expires"));
  out.set_rate_limit(static_cast<std::uint32_t>(number_at(token, "RateLimit")));
  *out.mutable_stamps() = stamps_of(from);
  return out;
}

mg::Unit namespace_named(const row& from) {
  mg::Unit out;
  *out.mutable_head()->mutable_main()->mutable_place() =
      model::apollo::place_of({}, text_at(from, "AppId"),
                              text_at(from, "ClusterName"),
                              text_at(from, "NamespaceName"));
  return out;
}

ap::Item item_of(const row& from) {
  ap::Item out;
  out.set_key(text_at(from, "Key"));
  out.set_value(text_at(from, "Value"));
  out.set_type(static_cast<std::uint32_t>(number_at(from, "Type")));
  out.set_comment(text_at(from, "Comment"));
  out.set_line(static_cast<std::uint32_t>(number_at(from, "LineNum")));
  *out.mutable_stamps() = stamps_of(from);
  return out;
}

ap::Commit commit_of(const row& from) {
  ap::Commit out;
  out.set_comment(text_at(from, "Comment"));
  *out.mutable_stamps() = stamps_of(from);
  const auto sets = json_at(from, "ChangeSets", json::kind::object);
  for (const auto& each : items_at(sets, "createItems"))
    *out.add_created() = item_in(each, zone_ms_of(each, out.stamps()));
  for (const auto& each : items_at(sets, "deleteItems"))
    *out.add_deleted() = item_in(each, zone_ms_of(each, out.stamps()));
  for (const auto& each : items_at(sets, "updateItems")) {
    const auto zone_ms = zone_ms_of(value_at(each, "newItem"), out.stamps());
    auto& pair = *out.add_updated();
    *pair.mutable_was() = item_in(value_at(each, "oldItem"), zone_ms);
    *pair.mutable_is() = item_in(value_at(each, "newItem"), zone_ms);
  }
  return out;
}

ap::Release release_of(const row& from) {
  ap::Release out;
  out.set_key(text_at(from, "ReleaseKey"));
  out.set_title(text_at(from, "Name"));
  out.set_comment(text_at(from, "Comment"));
  out.set_is_abandoned(flag_at(from, "IsAbandoned"));
  *out.mutable_stamps() = stamps_of(from);
  const auto values = json_at(from, "Configurations", json::kind::object);
  if (values.is_object())
    for (const auto& each : values.get_object())
      if (!each.value().is_null()) {
        auto& value = *out.add_values();
        value.set_key(std::string(each.key()));
        value.set_value(stringify(each.value()));
      }
  return out;
}

std::vector<ap::GrayRule> rules_of(const row& from) {
  std::vector<ap::GrayRule> out;
  const auto rules = json_at(from, "Rules", json::kind::array);
  for (const auto& each : items_at(rules)) {
    auto& rule = out.emplace_back();
    rule.set_client_app(stringify(each, "clientAppId"));
    for (const auto& ip : items_at(each, "clientIpList"))
      rule.add_ips(stringify(ip));
    for (const auto& label : items_at(each, "clientLabelList"))
      rule.add_labels(stringify(label));
  }
  return out;
}

ap::History history_of(const row& from, const release_ids& id_of) {
  ap::History out;
  out.set_branch(text_at(from, "BranchName"));
  out.set_release(id_of(number_at(from, "ReleaseId")));
  out.set_previous_release(id_of(number_at(from, "PreviousReleaseId")));
  out.set_operation(
      static_cast<ap::History::Operation>(number_at(from, "Operation")));
  *out.mutable_stamps() = stamps_of(from);
  auto context = json_at(from, "OperationContext", json::kind::object);
  if (auto* base = context.is_null()
                       ? nullptr
                       : context.get_object().if_contains("baseReleaseId"))
    *base = id_of(number_of<std::uint64_t>(*base));
  out.set_context(context.is_null() ? "{}" : json::serialize(context));
  return out;
}

bool take_branch_keys(const row& history, ap::Release& to) {
  const auto context = json_at(history, "OperationContext", json::kind::object);
  const auto& keys = value_at(context, "branchReleaseKeys");
  for (const auto& key : items_at(keys))
    to.add_branch_keys(stringify(key));
  return keys.is_array();
}

} // namespace muster::ctl::apollo
