#include <algorithm>

#include <openssl/rand.h>

#include "actors/core/base/field_lengths.hpp"
#include "protocols/frontend/store/census.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/store.hpp"
#include "actors/core/naming/internal_namespace.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/configs/capacity.hpp"
#include "protocols/apis/nacos/http/calls.hpp"
#include "protocols/apis/nacos/http/core_handlers.hpp"
#include "protocols/apis/nacos/http/read.hpp"

/// Namespaces in all versions.
namespace muster::nacos {

namespace {

using common::json_out;

constexpr std::size_t quota = 200;

/// A namespace as lists show it.
struct space_row {
  std::string id;
  std::string name;
  std::string description;
  std::uint64_t config_count = 0;
  bool is_created = true;
};

std::string row_json(const space_row& row) {
  std::string out;
  json_out json(out);
  json.object()
      .member("namespace", row.id)
      .member("namespaceShowName", row.name)
      .member("namespaceDesc", row.description)
      .member("quota", quota)
      .member("configCount", row.config_count)
      // 0 = the default one, 2 = made by somebody.
      .member("type", row.id == public_namespace ? 0 : 2);
  if (!row.is_created)
    json.member("isCreated", false);
  json.end();
  return out;
}

space_row public_row(std::uint64_t config_count) {
  return {std::string{public_namespace}, std::string{public_namespace},
          "Default Namespace", config_count};
}

/// Adds the other namespaces that have configs or services, if the caller can
/// read those. `counts` has the number of configs by namespace.
awaitable<result<void>>
add_uncreated(context& c, std::map<std::string, std::uint64_t> counts,
              std::vector<space_row>& rows) {
  constexpr std::size_t uncreated_max = 1'000;
  const auto can_read = [&c](std::string_view type, std::string_view id) {
    return c.request.caller.may(access::action::read,
                                resource_name(type, {id, {}, {}}));
  };
  std::erase_if(counts, [&](const auto& entry) {
    return entry.second == 0 || !can_read(config_type, entry.first);
  });
  for (const auto& id : c.node.services().spaces())
    if (id != internal_namespace && can_read(naming_type, id))
      counts.try_emplace(id, 0);
  for (const auto& row : rows)
    counts.erase(row.id);
  std::size_t examined = 0;
  for (const auto& entry : counts) {
    if (++examined > uncreated_max)
      break;
    // A mere subscription also puts a namespace into the service directory.
    if (entry.second == 0) {
      api::list_services all{c.request.meta, entry.first, {}};
      const auto listed =
          co_await common::ask(c.node.namespaces(), std::move(all));
      if (!listed)
        co_return std::unexpected(listed.error());
      if (listed->services.empty())
        continue;
    }
    rows.push_back({entry.first, entry.first, {}, entry.second, false});
  }
  co_return result<void>{};
}

/// All namespaces, `public` first.
awaitable<result<std::vector<space_row>>>
load_spaces(context& c, bool with_uncreated = false) {
  const frontend::store spaces(c.node, c.request.meta, partition_id{0});
  pb::Query query;
  query.mutable_namespaces();
  const auto stored = co_await spaces.read_local(std::move(query));
  if (!stored)
    co_return std::unexpected(stored.error());
  const auto counted = co_await common::count_configs(asker_of(c));
  if (!counted)
    co_return std::unexpected(counted.error());
  std::vector<space_row> rows;
  rows.push_back(public_row(0));
  for (const auto& row : stored->what->namespaces().rows())
    rows.push_back(
        {row.id(), row.record().name(), row.record().description(), 0});
  for (auto& row : rows)
    if (const auto it = counted->find(row.id); it != counted->end())
      row.config_count = it->second;
  if (with_uncreated) {
    const auto added = co_await add_uncreated(c, *counted, rows);
    if (!added)
      co_return std::unexpected(added.error());
  }
  co_return rows;
}

/// Returns rows that include the namespace if it exists.
awaitable<result<std::vector<space_row>>> load_space(context& c,
                                                     std::string_view id) {
  const auto found = co_await configs::summary_of(asker_of(c), id);
  if (!found)
    co_return std::unexpected(found.error());
  std::vector<space_row> rows;
  if (id == public_namespace)
    rows.push_back(public_row(found->config_count));
  else if (const auto& record = found->record)
    rows.push_back({std::string{id}, record->name(), record->description(),
                    found->config_count});
  co_return rows;
}

awaitable<or_error<std::string>> namespaces_json(context& c) {
  // The older lists need no login.
  const bool with_uncreated = truth(c.request.params().get("withUncreated"))
                              && c.row->pattern.starts_with("/v3/");
  const auto rows = co_await load_spaces(c, with_uncreated);
  if (!rows)
    co_return refuse(to_api_error(rows.error()));
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& row : *rows)
    out.raw(row_json(row));
  out.end();
  co_return body;
}

awaitable<or_error<std::string>> one_json(context& c, std::string_view id,
                                          unsigned status_if_absent) {
  const auto wanted = space_or_public(id);
  const auto rows = co_await load_space(c, wanted);
  if (!rows)
    co_return refuse(to_api_error(rows.error()));
  const auto it = std::ranges::find(*rows, wanted, &space_row::id);
  if (it == rows->end())
    co_return refuse({status_if_absent, wire_code::namespace_not_exist,
                      "namespaceId [ " + std::string{id} + " ] not exist"});
  co_return row_json(*it);
}

/// A random id in the text form of RFC 4122, version 4.
std::string new_id() {
  std::array<std::uint8_t, 16> bytes{};
  RAND_bytes(bytes.data(), static_cast<int>(bytes.size()));
  bytes[6] = static_cast<std::uint8_t>((bytes[6] & 0x0F) | 0x40);
  bytes[8] = static_cast<std::uint8_t>((bytes[8] & 0x3F) | 0x80);
  std::string id;
  common::append_hex(id, bytes.data(), bytes.size());
  for (const std::size_t at : {20U, 16U, 12U, 8U})
    id.insert(at, 1, '-');
  return id;
}

/// How the versions call the same three things.
struct space_names {
  std::string_view id;
  std::string_view name;
};
constexpr space_names create_v1{"customNamespaceId", "namespaceName"};
constexpr space_names update_v1{"namespace", "namespaceShowName"};
constexpr space_names names_v2{"namespaceId", "namespaceName"};

or_error<void> check_space(const context& c, const space_names& names) {
  const auto& params = c.request.params();
  checked_names checked;
  checked.space = trim(params.get(names.id));
  checked.space_name = params.get(names.name);
  if (auto fault = check_names(checked, parts_of(c).rules))
    return refuse(illegal_name(std::move(*fault)));
  if (auto fault =
          check_lengths({{"namespaceName", checked.space_name},
                         {"namespaceDesc", params.get("namespaceDesc")}}))
    return refuse(illegal_name(std::move(*fault)));
  return {};
}

awaitable<result<model::outcome>>
put_space(context& c, const space_names& names, pb::NamespacePut::Mode mode) {
  const auto& params = c.request.params();
  const auto id = trim(params.get(names.id));
  auto command = stamped(c);
  auto& put = *command.mutable_namespace_put();
  put.set_id(id.empty() ? new_id() : std::string{id});
  if (id.empty())
    c.request.change_details.add("generatedId", put.id());
  put.set_name(std::string{params.get(names.name)});
  put.set_description(std::string{params.get("namespaceDesc")});
  put.set_mode(mode);
  co_return co_await common::propose(asker_of(c), partition_id{0},
                                     share(std::move(command)));
}

awaitable<result<model::outcome>> remove_space(context& c) {
  auto command = stamped(c);
  command.mutable_namespace_remove()->set_id(
      std::string{trim(c.request.params().get("namespaceId"))});
  co_return co_await common::propose(asker_of(c), partition_id{0},
                                     share(std::move(command)));
}

/// Absent is as good as done.
bool done_or_absent(const result<model::outcome>& done) noexcept {
  return done || done.error().code == errc::not_found;
}

/// v1 console: what the framework misses ends as 500.
api_error missing_console(std::string_view name) {
  auto error = missing_argument(name);
  error.status = 500;
  return error;
}

api_error missing_v2_form(std::string_view name) {
  return {400, wire_code::parameter_missing,
          "required parameter '" + std::string{name} + "' is missing"};
}

api_error missing_v2(std::string_view name) {
  return missing_argument(name);
}

response console_error(context& c, const api_error& error) {
  return error_reply(family::console_v1, c.request, error);
}

response v2_error(context& c, const api_error& error) {
  return error_reply(family::envelope, c.request, error);
}

awaitable<or_error<bool>> has_space(context& c, std::string_view parameter,
                                    api_error (*missing)(std::string_view)) {
  const auto id = need(c.request.params(), parameter, missing, blanks::count);
  if (!id)
    co_return refuse(id.error());
  if (blank(*id))
    co_return false;
  const auto row = co_await one_json(c, *id, 404);
  if (!row && row.error().code != wire_code::namespace_not_exist)
    co_return refuse(row.error());
  co_return row.has_value();
}

awaitable<response> namespace_exists_v1(context& c) {
  const auto is = co_await has_space(c, create_v1.id, &missing_console);
  co_return is ? json_reply(*is ? "true" : "false")
               : console_error(c, is.error());
}

awaitable<response> exists_v3(context& c, std::string_view parameter,
                              std::string_view yes, std::string_view no) {
  const auto is = co_await has_space(c, parameter, &missing_v2);
  co_return is ? envelope(*is ? yes : no) : v2_error(c, is.error());
}

api_error taken_v2(const std::string& id) {
  return {400, wire_code::illegal_namespace,
          "the namespaceId is existed, namespaceId: " + id};
}

api_error taken_v3(const std::string& id) {
  return {400, wire_code::namespace_already_exists,
          "namespaceId [" + id + "] already exist."};
}

/// v2 and v3, once the names are checked.
awaitable<response> create_space(context& c, const space_names& names,
                                 api_error (*taken)(const std::string&)) {
  const auto& params = c.request.params();
  if (const auto name = need(params, names.name, &missing_v2_form); !name)
    co_return v2_error(c, name.error());
  const std::string id{trim(params.get(names.id))};
  if (id == public_namespace)
    co_return v2_error(c, {400, wire_code::namespace_already_exists,
                           "namespaceId [public] is default namespace id and "
                           "already exist."});
  const auto done = co_await put_space(c, names, pb::NamespacePut::CREATE);
  if (done)
    co_return envelope("true");
  co_return v2_error(c, done.error().code == errc::already_exists
                            ? taken(id)
                            : to_api_error(done.error()));
}

/// The administration API checks by itself, whatever the settings say.
std::optional<std::string> fault_of_names(const common::params& params) {
  checked_names names;
  names.space = trim(params.get(names_v2.id));
  if (check_names(names, request_rules{}))
    return "namespaceId [" + std::string{names.space}
           + "] mismatch the pattern";
  names.space_name = params.get(names_v2.name);
  auto fault = check_names(names, request_rules{});
  if (fault && fault->contains("characters"))
    return "namespaceName [" + std::string{names.space_name}
           + "] contains illegal char";
  return fault;
}

} // namespace

awaitable<response> namespace_get_v1(context& c) {
  const auto& params = c.request.params();
  if (truth(params.get("checkNamespaceIdExist")))
    co_return co_await namespace_exists_v1(c);
  if (params.get("show") != "all") {
    const auto rows = co_await namespaces_json(c);
    co_return rows ? rest_result(200, {}, *rows)
                   : console_error(c, rows.error());
  }
  const auto id = need(params, "namespaceId", &missing_console, blanks::count);
  if (!id)
    co_return console_error(c, id.error());
  auto row = co_await one_json(c, *id, 500);
  co_return row ? json_reply(std::move(*row)) : console_error(c, row.error());
}

awaitable<response> namespace_create_v1(context& c) {
  const auto& params = c.request.params();
  if (auto fine = check_space(c, create_v1); !fine)
    co_return console_error(c, fine.error());
  const auto name =
      need(params, create_v1.name, &missing_console, blanks::count);
  if (!name)
    co_return console_error(c, name.error());
  if (trim(params.get(create_v1.id)) == public_namespace)
    co_return json_reply("false");
  const auto done = co_await put_space(c, create_v1, pb::NamespacePut::CREATE);
  if (!done && done.error().code != errc::already_exists)
    co_return console_error(c, to_api_error(done.error()));
  co_return json_reply(done ? "true" : "false");
}

awaitable<response> namespace_update_v1(context& c) {
  const auto& params = c.request.params();
  for (const auto name : {update_v1.id, update_v1.name})
    if (const auto value = need(params, name, &missing_console, blanks::count);
        !value)
      co_return console_error(c, value.error());
  // A bad name is no refusal here, only not done.
  if (!check_space(c, update_v1))
    co_return json_reply("false");
  const auto done = co_await put_space(c, update_v1, pb::NamespacePut::UPDATE);
  if (!done_or_absent(done))
    co_return console_error(c, to_api_error(done.error()));
  co_return json_reply("true");
}

awaitable<response> namespace_remove_v1(context& c) {
  const auto id =
      need(c.request.params(), "namespaceId", &missing_console, blanks::count);
  if (!id)
    co_return console_error(c, id.error());
  const auto done = co_await remove_space(c);
  if (!done_or_absent(done))
    co_return console_error(c, to_api_error(done.error()));
  co_return json_reply("true");
}

awaitable<response> namespace_list_v2(context& c) {
  const auto rows = co_await namespaces_json(c);
  co_return rows ? envelope(*rows) : v2_error(c, rows.error());
}

awaitable<response> namespace_get_v2(context& c) {
  const auto id =
      need(c.request.params(), "namespaceId", &missing_v2, blanks::count);
  if (!id)
    co_return v2_error(c, id.error());
  const auto row = co_await one_json(c, *id, 404);
  co_return row ? envelope(*row) : v2_error(c, row.error());
}

awaitable<response> namespace_create_v2(context& c) {
  const auto& params = c.request.params();
  if (auto fine = check_space(c, names_v2); !fine)
    co_return v2_error(c, fine.error());
  const auto id = need(params, names_v2.id, &missing_v2_form, blanks::count);
  if (!id)
    co_return v2_error(c, id.error());
  co_return co_await create_space(c, names_v2, &taken_v2);
}

awaitable<response> namespace_update_v2(context& c) {
  const auto& params = c.request.params();
  if (auto fine = check_space(c, names_v2); !fine)
    co_return v2_error(c, fine.error());
  for (const auto name : {names_v2.id, names_v2.name})
    if (const auto value = need(params, name, &missing_v2_form); !value)
      co_return v2_error(c, value.error());
  const auto done = co_await put_space(c, names_v2, pb::NamespacePut::UPDATE);
  if (!done_or_absent(done))
    co_return v2_error(c, to_api_error(done.error()));
  co_return envelope("true");
}

awaitable<response> namespace_remove_v2(context& c) {
  const auto id =
      need(c.request.params(), "namespaceId", &missing_v2, blanks::count);
  if (!id)
    co_return v2_error(c, id.error());
  const auto done = co_await remove_space(c);
  if (!done_or_absent(done))
    co_return v2_error(c, to_api_error(done.error()));
  co_return envelope("true");
}

awaitable<response> namespace_create_admin(context& c) {
  if (const auto fault = fault_of_names(c.request.params()))
    co_return v2_error(c, {400, wire_code::illegal_namespace, *fault});
  co_return co_await create_space(c, names_v2, &taken_v3);
}

awaitable<response> namespace_create_console(context& c) {
  if (auto fine = check_space(c, create_v1); !fine)
    co_return v2_error(c, fine.error());
  co_return co_await create_space(c, create_v1, &taken_v3);
}

awaitable<response> namespace_count_admin(context& c) {
  return exists_v3(c, names_v2.id, "1", "0");
}

awaitable<response> namespace_exists_admin(context& c) {
  return exists_v3(c, names_v2.id, "true", "false");
}

awaitable<response> namespace_exists_console(context& c) {
  return exists_v3(c, create_v1.id, "true", "false");
}

} // namespace muster::nacos
