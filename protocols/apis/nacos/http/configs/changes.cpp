#include "actors/core/base/field_lengths.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/configs/capacity.hpp"
#include "protocols/apis/nacos/configs/content_check.hpp"
#include "protocols/apis/nacos/http/configs/handlers.hpp"

/// Changes to formal versions other than publishing: removal by ids, metadata,
/// and the parts of aggregated configs.
namespace muster::nacos::configs {

namespace {

constexpr std::size_t part_name_bytes_max = 255;

pb::ConfigChange change_of(const context& c, const key_view& key) {
  pb::ConfigChange out;
  set_key(*out.mutable_key(), key);
  out.set_user(std::string(author_of(c)));
  out.set_source_ip(std::string(c.request.source_ip()));
  return out;
}

or_error<void> read_part(const context& c, pb::ConfigChange::Part& into) {
  const auto& params = c.request.params();
  const auto name = need(params, "datumId", &missing_servlet);
  MUSTER_TRY(name);
  if (!valid_config_name(*name) || name->size() > part_name_bytes_max)
    return refuse(invalid("invalid datumId : " + std::string(*name)));
  into.set_name(std::string(*name));
  const auto word = params.get("method", "addDatum");
  if (c.request.verb == http::method::del || word == "deleteDatum")
    return {};
  if (word != "addDatum")
    return refuse(invalid("method must be addDatum or deleteDatum"));
  const auto content = need(params, "content", &missing_servlet);
  MUSTER_TRY(content);
  if (const auto fault = check_lengths({{"appName", params.get("appName")}}))
    return refuse(invalid(*fault));
  into.set_content(std::string(*content));
  into.set_whole_bytes_max(parts_of(c).rules.content_length_max);
  if (const auto app = params.find("appName"))
    into.set_app_name(std::string(*app));
  return {};
}

} // namespace

or_error<std::vector<std::uint64_t>> read_ids(const context& c) {
  if (!c.request.params().find("ids"))
    return refuse(missing_typed(c, "ids", "List"));
  std::vector<std::uint64_t> ids;
  for (const auto& text : read_list(c, "ids")) {
    const auto id = parse_number<std::uint64_t>(text);
    if (!id)
      return refuse(invalid("ids: " + not_a_number(text).text));
    ids.push_back(*id);
  }
  return ids;
}

handled remove_by_ids(context& c) {
  const auto ids = read_ids(c);
  MUSTER_CO_TRY(ids);
  const auto found = co_await find_by_ids(scope_of(c), *ids, false);
  MUSTER_CO_TRY(found);
  for (const auto& one : *found)
    if (!c.request.caller.may(common::action::write,
                              resource_name(config_type, one.key.view())))
      co_return refuse({403, wire_code::access_denied,
                        "no permission to delete the config "
                            + std::to_string(one.record.id())});
  for (const auto& one : *found)
    c.request.changed_resources.add(resource_name(config_type, one.key.view()));
  const auto done = co_await remove_all(scope_of(c), *found, author_of(c),
                                        c.request.source_ip());
  MUSTER_CO_TRY(done);
  co_return wrapped_response(c, "true");
}

handled put_metadata(context& c) {
  const auto key = read_key(c);
  MUSTER_CO_TRY(key);
  const auto description = c.request.params().find("desc");
  // Apply the same limits as for a publish.
  config_form form;
  form.key = *key;
  form.content = "-";
  form.details[model::description_field] = description.value_or("");
  form.tags = c.request.params().find("configTags");
  if (const auto fine = check_form(form, parts_of(c).rules); !fine)
    co_return refuse(invalid(fine.error().text));
  auto what = change_of(c, *key);
  auto& metadata = *what.mutable_metadata();
  if (description)
    metadata.set_description(std::string(*description));
  if (form.tags)
    metadata.set_tags(std::string(*form.tags));
  const auto done = co_await change(scope_of(c), what);
  MUSTER_CO_TRY(done);
  co_return envelope("true");
}

handled get_parts(context& c) {
  const auto key = read_key(c);
  MUSTER_CO_TRY(key);
  auto what = question_about(question::PARTS, *key);
  what.set_name(std::string(c.request.params().get("datumId")));
  const auto found = co_await run_config_query(scope_of(c), what);
  MUSTER_CO_TRY(found);
  std::string out;
  common::json_out json(out);
  json.array();
  for (const auto& row : found->rows())
    json.object()
        .member("datumId", row.name())
        .member("content", row.config().content())
        .end();
  json.end();
  co_return data_response(c, std::move(out));
}

handled change_part(context& c) {
  const auto key = read_key(c);
  MUSTER_CO_TRY(key);
  auto what = change_of(c, *key);
  auto& part = *what.mutable_part();
  MUSTER_CO_TRY(read_part(c, part));
  const auto formed =
      co_await check_parts(scope_of(c), *key, part, parts_of(c).rules);
  MUSTER_CO_TRY(formed);
  const auto done = co_await change_part_within_capacity(
      scope_of(c), *key, std::move(what), parts_of(c).rules.capacity);
  MUSTER_CO_TRY(done);
  co_return data_response(c, "true");
}

} // namespace muster::nacos::configs
