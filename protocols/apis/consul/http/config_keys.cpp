#include "protocols/apis/consul/http/config_keys.hpp"

#include <algorithm>
#include <set>
#include <vector>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/config/type_of_name.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/apis/consul/v1/keys/kv.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/words.hpp"
#include "protocols/frontend/store/node_calls.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::consul {

namespace {

using v1::action;
using v1::kind;
using v1::refuse;
using v1::reply;

/// Some clients ignore a change of one path if another already had that index.
constexpr std::uint64_t index_step = 1'000;
constexpr std::size_t group_size_max = 128, data_id_size_max = 256;

/// Rules always name configs under `nacos/`, whatever prefix is configured.
std::string ruled_as(const v1::call& c, std::string_view key) {
  return std::string(acl::configs)
      .append(key.substr(c.at.config_prefix.size()));
}

partition_id partition_of(const effects& by, const config_path& path) {
  return model::config_partition(path.space, path.group,
                                 by.node.facts().partitions);
}

[[noreturn]] void refuse_unanswered(const error& why) {
  auto said = cluster_error_reply(why);
  refuse(said.status, std::move(said.body));
}

template <class T>
const T& answered(const result<T>& got) {
  if (!got)
    refuse_unanswered(got.error());
  return *got;
}

frontend::store store_of(const effects& by, partition_id partition) {
  return {by.node, make_request_meta(by.node, by.trace), partition};
}

/// Waits until this node has all acknowledged writes of the partition.
awaitable<void> catch_up_with(const effects& by, const v1::call& c,
                              partition_id partition) {
  if (c.consistency == "stale" || by.node.facts().standalone)
    co_return;
  const auto current = co_await store_of(by, partition).barrier();
  if (!current)
    refuse_unanswered(current.error());
}

awaitable<result<api::answer>> query_values(const effects& by,
                                            const config_path& path,
                                            bool is_prefix, bool with_content) {
  pb::Query what;
  auto& wanted = *what.mutable_config_values();
  wanted.mutable_name()->set_space(path.space);
  wanted.mutable_name()->set_group(path.group);
  wanted.mutable_name()->set_data_id(path.data_id);
  wanted.set_is_prefix(is_prefix);
  wanted.set_with_content(with_content);
  return store_of(by, partition_of(by, path)).read_local(std::move(what));
}

const pb::ConfigValues& values_of(const result<api::answer>& got) {
  const auto& values = answered(got).what->config_values();
  if (values.is_too_much())
    refuse(400, "The matching configs exceed 32 MiB; use a longer key prefix");
  return values;
}

awaitable<result<std::vector<api::answer>>>
query_names(const effects& by, std::string_view space) {
  pb::Query what;
  what.set_config_names_in(std::string(space));
  const auto meta = make_request_meta(by.node, by.trace);
  const common::call_scope with_deadline{by.node, meta};
  co_return co_await common::ask_partitions(with_deadline, std::move(what));
}

/// A listing above group level spans partitions, so it is not a consistent
/// snapshot and has no index.
awaitable<reply> list_folders(const effects& by, v1::call& c,
                              const config_path& path) {
  if (!c.has("keys") || c.get("separator") != "/")
    refuse(400,
           "Nacos configs can be read only one group at a time. Use the prefix "
               + c.at.config_prefix
               + "NAMESPACE/GROUP/, or list namespaces and groups with "
                 "?keys&separator=/");
  std::set<std::string> names;
  if (path.slashes == 0) {
    names = co_await config_namespaces(by);
  } else {
    const auto got = co_await query_names(by, path.space);
    for (const auto& part : answered(got))
      for (const auto& each : part.what->config_names().names())
        names.insert(path.space + '/' + each.group());
  }
  v1::key_listing found(c);
  for (const auto& each : names)
    if (const auto key = c.at.config_prefix + each + '/';
        key.starts_with(c.name) && c.shows(kind::key, ruled_as(c, key)))
      found.add(key, pb::KvRecord::default_instance());
  co_return found.finish(1).when(v1::wait_end::at_once);
}

awaitable<reply> read(const effects& by, v1::call& c, const config_path& path) {
  v1::key_listing found(c);
  if (!found.is_of_prefix() || c.at.key_list_policy)
    c.require(found.is_of_prefix() ? action::list : action::read, kind::key,
              ruled_as(c, c.name));
  if (path.slashes < 2 && found.is_of_prefix())
    co_return co_await list_folders(by, c, path);
  const auto partition = partition_of(by, path);
  co_await catch_up_with(by, c, partition);
  const auto got =
      co_await query_values(by, path, found.is_of_prefix(), found.has_values());
  const auto& values = values_of(got);
  const auto folder = c.at.config_prefix + path.space + '/' + path.group + '/';
  for (const auto& row : values.rows()) {
    pb::KvRecord record;
    record.set_value(row.content());
    record.set_create_index(row.created() * index_step + partition.value);
    record.set_modify_index(row.revision() * index_step + partition.value);
    if (const auto key = folder + row.data_id();
        c.shows(kind::key, ruled_as(c, key)))
      found.add(key, record);
  }
  co_return found.finish(values.revision() * index_step + partition.value);
}

void check_content(const config_path& path, std::string_view content,
                   std::uint64_t flags) {
  if (!v1::is_made_of(path.group + path.data_id, "-_:.")
      || path.group.size() > group_size_max
      || path.data_id.size() > data_id_size_max)
    refuse(400, "Invalid config key: use only letters, digits and - _ : . with "
                "at most 128 characters for the group and 256 for the data ID");
  if (common::blank(content) || !is_utf8(content))
    refuse(400, "The value of a Nacos config must be non-blank UTF-8 text");
  if (flags != 0)
    refuse(400, "Nacos configs cannot have flags; omit the flags parameter");
  if (path.data_id.starts_with("cipher-"))
    refuse(400, "Encrypted configs (cipher-*) can be written only through the "
                "Nacos API");
}

/// With `set_content` it becomes a write. `prefix` is for the error message.
std::shared_ptr<pb::Command> removal_of(const v1::call& c,
                                        const config_path& path,
                                        const std::string& prefix) {
  if (path.space.empty() || path.group.empty() || path.data_id.empty())
    refuse(400, "The key of a Nacos config must have the form " + prefix
                    + "NAMESPACE/GROUP/DATAID");
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(c.now));
  auto& value = *command->mutable_config_value();
  value.mutable_key()->set_namespace_id(path.space);
  value.mutable_key()->set_group(path.group);
  value.mutable_key()->set_data_id(path.data_id);
  value.set_user(c.who ? c.who->caller.who->name : "");
  value.set_source_ip(std::string(c.from));
  return command;
}

void set_content(pb::ConfigValueWrite& value, std::string_view content,
                 const std::set<std::string>& namespaces) {
  const auto& key = value.key();
  if (!namespaces.contains(key.namespace_id()))
    refuse(400, "Unknown Nacos namespace " + v1::quote(key.namespace_id()));
  value.set_content(std::string(content));
  value.set_md5(common::md5_hex(content));
  value.set_type(muster::config::type_of_name(key.data_id()));
}

key_view key_of(const pb::ConfigValueWrite& value) {
  const auto& key = value.key();
  return {key.namespace_id(), key.group(), key.data_id()};
}

void refuse_if_invalid(const pb::ConfigValueWrite& value,
                       const result<void>& checked) {
  if (checked)
    return;
  const auto& why = checked.error();
  if (why.code != errc::invalid_argument)
    refuse_unanswered(why);
  const auto& key = value.key();
  refuse(400, why.reason == error_reason::policy_violation
                  ? why.message
                  : key.group() + '/' + key.data_id() + ": " + why.message);
}

awaitable<void> check_type(const effects& by,
                           const pb::ConfigValueWrite& value) {
  if (!by.parts.checks_config_types)
    co_return;
  const auto meta = make_request_meta(by.node, by.trace);
  const common::call_scope scope{by.node, meta};
  const auto stored =
      co_await frontend::stored_syntax(scope, key_of(value), value.type());
  if (const auto of = answered(stored)) {
    const auto formed = co_await frontend::require_syntax(
        scope, key_of(value).space, *of, value.content());
    refuse_if_invalid(value, formed);
  }
}

awaitable<reply> write(const effects& by, v1::call& c, const config_path& path,
                       bool removes) {
  c.require(action::write, kind::key, ruled_as(c, c.name));
  if (c.has("acquire") || c.has("release") || c.has("recurse"))
    refuse(400, "Keys below " + c.at.config_prefix
                    + " are Nacos configs, which cannot be locked or deleted "
                      "recursively");
  auto command = removal_of(c, path, c.at.config_prefix);
  auto& value = *command->mutable_config_value();
  if (!removes) {
    check_content(path, c.body, c.number("flags").value_or(0));
    const auto known = co_await config_namespaces(by);
    set_content(value, c.body, known);
    co_await check_type(by, value);
  }
  const auto partition = partition_of(by, path);
  if (const auto index = c.number("cas")) {
    if (*index != 0
        && (*index <= partition.value
            || (*index - partition.value) % index_step != 0))
      co_return v1::flag_reply(false);
    value.set_revision(*index == 0 ? 0
                                   : (*index - partition.value) / index_step);
  }
  const auto got = co_await store_of(by, partition).propose(std::move(command));
  const auto& done = answered(got);
  if (done.code != errc::ok && done.code != errc::aborted)
    refuse(done.reason == error_reason::policy_violation ? 400 : 500,
           done.message);
  co_return v1::flag_reply(done.code == errc::ok);
}

} // namespace

config_path::config_path(const v1::call& c)
    : config_path(c.name.substr(c.at.config_prefix.size())) {}

config_path::config_path(std::string_view key) {
  auto rest = key;
  for (auto* part : {&space, &group}) {
    *part = rest.substr(0, rest.find('/'));
    slashes += part->size() < rest.size() ? 1 : 0;
    rest.remove_prefix(std::min(part->size() + 1, rest.size()));
  }
  data_id = rest;
}

std::uint64_t newest_config_index(const effects& by, const config_path& path) {
  const auto partition = partition_of(by, path);
  const auto applied = by.node.group(partition).applied;
  return applied == 0 ? 0 : applied * index_step + partition.value;
}

awaitable<reply> serve_config(const effects& by, v1::call& c,
                              http::method verb) {
  const config_path path(c);
  if (verb == http::method::get)
    co_return co_await read(by, c, path);
  co_return co_await write(by, c, path, verb == http::method::del);
}

awaitable<std::set<std::string>> config_namespaces(const effects& by) {
  pb::Query what;
  what.mutable_namespaces();
  const partition_id first{0};
  const auto got = co_await store_of(by, first).read_local(std::move(what));
  const auto& found = answered(got);
  std::set<std::string> out;
  out.emplace(public_namespace);
  for (const auto& row : found.what->namespaces().rows())
    out.insert(row.id());
  co_return out;
}

awaitable<void> visit_configs(const effects& by, v1::call& c,
                              std::string_view space, std::string_view prefix,
                              const config_visitor& visit) {
  const auto root = std::string(space) + '/';
  const std::string rules(acl::configs);
  if (c.at.key_list_policy)
    c.require(action::list, kind::key,
              rules + (prefix.starts_with(root) ? std::string(prefix) : root));
  const auto is_wanted = [&](const std::string& key) {
    return key.starts_with(prefix) && c.shows(kind::key, rules + key);
  };
  for (std::uint64_t at = 1; at <= by.node.facts().partitions; ++at)
    co_await catch_up_with(by, c, partition_id{at});
  std::set<std::string> folders;
  const auto names = co_await query_names(by, space);
  for (const auto& part : answered(names))
    for (const auto& each : part.what->config_names().names())
      if (const auto folder = root + each.group() + '/';
          is_wanted(folder + each.data_id()))
        folders.insert(folder);
  for (const auto& folder : folders) {
    const config_path path(prefix.starts_with(folder) ? prefix : folder);
    const auto got = co_await query_values(by, path, true, true);
    for (const auto& row : values_of(got).rows())
      if (const auto key = folder + row.data_id(); is_wanted(key))
        visit(key, row.content());
  }
}

std::shared_ptr<const pb::Command>
checked_config_write(const v1::call& c, std::string_view key,
                     std::string_view content, std::uint64_t flags,
                     const std::set<std::string>& namespaces) {
  c.require(action::write, kind::key, std::string(acl::configs).append(key));
  const config_path path(key);
  auto command = removal_of(c, path, {});
  check_content(path, content, flags);
  set_content(*command->mutable_config_value(), content, namespaces);
  return command;
}

awaitable<void>
check_config_contents(const effects& by,
                      std::span<const std::shared_ptr<const pb::Command>> all) {
  std::set<std::string_view> unprotected;
  for (const auto& command : all) {
    const auto& value = command->config_value();
    co_await check_type(by, value);
    const auto key = key_of(value);
    if (unprotected.contains(key.space))
      continue;
    const auto first = store_of(by, partition_id{0});
    const auto is_protected = co_await frontend::has_policy(first, key.space);
    if (!answered(is_protected)) {
      unprotected.insert(key.space);
      continue;
    }
    const auto meta = make_request_meta(by.node, by.trace);
    const common::call_scope scope{by.node, meta};
    const frontend::config_write write{.key = key,
                                       .content = value.content(),
                                       .type = value.type(),
                                       .keeps_type = true};
    const auto allowed = co_await frontend::preview_write(scope, write);
    refuse_if_invalid(value, allowed);
  }
}

awaitable<result<void>>
propose_config_write(const effects& by,
                     std::shared_ptr<const pb::Command> command) {
  const auto& key = command->config_value().key();
  const auto partition = model::config_partition(
      key.namespace_id(), key.group(), by.node.facts().partitions);
  const auto done =
      co_await store_of(by, partition).propose(std::move(command));
  MUSTER_CO_TRY(done);
  if (done->code != errc::ok)
    co_return fail(errc::internal, done->message);
  co_return result<void>{};
}

} // namespace muster::consul
