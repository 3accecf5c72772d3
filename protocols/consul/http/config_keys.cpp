#include "protocols/consul/http/config_keys.hpp"

#include <algorithm>
#include <set>

#include "actors/core/base/utf8.hpp"
#include "protocols/common/calls/node_calls.hpp"
#include "protocols/common/text/digest.hpp"
#include "protocols/common/text/words.hpp"
#include "protocols/consul/v1/base/values.hpp"
#include "protocols/consul/v1/keys/kv.hpp"

namespace muster::consul {

namespace {

using v1::action;
using v1::kind;
using v1::refuse;
using v1::reply;

/// Some clients take an index that one of their paths has for no news of
/// another.
constexpr std::uint64_t index_step = 1'000;
constexpr std::size_t group_size_max = 128, data_id_size_max = 256;

/// Rules name configs in one way, whatever their prefix is.
std::string ruled_as(const v1::call& c, std::string_view key) {
  return std::string(acl::configs)
      .append(key.substr(c.at.config_prefix.size()));
}

partition_id partition_of(const effects& by, const config_path& path) {
  return model::config_partition(path.space, path.group,
                                 by.node.facts().partitions);
}

template <class T>
const T& answered(const result<T>& got) {
  if (got)
    return *got;
  auto said = unanswered(got.error());
  refuse(said.status, std::move(said.body));
}

awaitable<result<api::answer>> query(const effects& by, partition_id of,
                                     pb::Query what) {
  return common::ask(by.node.tables(of), api::query{one_ask(by.node, by.trace),
                                                    of, std::move(what)});
}

awaitable<std::set<std::string>> namespaces(const effects& by) {
  pb::Query what;
  what.mutable_namespaces();
  const partition_id first{0};
  const auto got = co_await query(by, first, std::move(what));
  const auto& found = answered(got);
  std::set<std::string> out;
  out.emplace(public_namespace);
  for (const auto& row : found.what->namespaces().rows())
    out.insert(row.id());
  co_return out;
}

/// Above a group there are several partitions, so no one moment and no index.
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
    names = co_await namespaces(by);
  } else {
    pb::Query what;
    what.set_config_names_in(path.space);
    const auto meta = one_ask(by.node, by.trace);
    const common::asker asker{by.node, meta};
    const auto got = co_await common::ask_partitions(asker, std::move(what));
    for (const auto& part : answered(got))
      for (const auto& each : part.what->config_names().names())
        names.insert(path.space + '/' + each.group());
  }
  v1::key_listing found(c);
  for (const auto& each : names)
    if (const auto key = c.at.config_prefix + each + '/';
        key.starts_with(c.name) && c.shows(kind::key, ruled_as(c, key)))
      found.add(key, pb::KvRecord::default_instance());
  co_return found.finish(1).when(v1::news::at_once);
}

awaitable<reply> read(const effects& by, v1::call& c, const config_path& path) {
  v1::key_listing found(c);
  if (!found.is_of_prefix() || c.at.key_list_policy)
    c.require(found.is_of_prefix() ? action::list : action::read, kind::key,
              ruled_as(c, c.name));
  if (path.slashes < 2 && found.is_of_prefix())
    co_return co_await list_folders(by, c, path);
  const auto partition = partition_of(by, path);
  if (c.consistency != "stale" && !by.node.facts().standalone) {
    api::read_barrier barrier{one_ask(by.node, by.trace)};
    const auto got =
        co_await common::ask(by.node.replica(partition), std::move(barrier));
    answered(got);
  }
  pb::Query what;
  auto& wanted = *what.mutable_config_values();
  wanted.mutable_name()->set_space(path.space);
  wanted.mutable_name()->set_group(path.group);
  wanted.mutable_name()->set_data_id(path.data_id);
  wanted.set_is_prefix(found.is_of_prefix());
  wanted.set_with_content(found.has_values());
  const auto got = co_await query(by, partition, std::move(what));
  const auto& said = answered(got);
  const auto& values = said.what->config_values();
  if (values.is_too_much())
    refuse(400, "The matching configs exceed 32 MiB; use a longer key prefix");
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

std::string type_of(std::string_view data_id) {
  auto suffix = v1::groups::lower(
      data_id.substr(std::min(data_id.rfind('.'), data_id.size())));
  for (const auto* known :
       {".json", ".xml", ".yaml", ".html", ".properties", ".toml"})
    if (suffix == known)
      return suffix.substr(1);
  return suffix == ".yml" ? "yaml" : "text";
}

void check_content(const v1::call& c, const config_path& path) {
  if (!v1::is_made_of(path.group + path.data_id, "-_:.")
      || path.group.size() > group_size_max
      || path.data_id.size() > data_id_size_max)
    refuse(400, "Invalid config key: use only letters, digits and - _ : . with "
                "at most 128 characters for the group and 256 for the data ID");
  if (common::blank(c.body) || !is_utf8(c.body))
    refuse(400, "The value of a Nacos config must be non-blank UTF-8 text");
  if (c.number("flags").value_or(0) != 0)
    refuse(400, "Nacos configs cannot have flags; omit the flags parameter");
  if (path.data_id.starts_with("cipher-"))
    refuse(400, "Encrypted configs (cipher-*) can be written only through the "
                "Nacos API");
}

awaitable<reply> write(const effects& by, v1::call& c, const config_path& path,
                       bool removes) {
  c.require(action::write, kind::key, ruled_as(c, c.name));
  if (c.has("acquire") || c.has("release") || c.has("recurse"))
    refuse(400, "Keys below " + c.at.config_prefix
                    + " are Nacos configs, which cannot be locked or deleted "
                      "recursively");
  if (path.space.empty() || path.group.empty() || path.data_id.empty())
    refuse(400, "The key of a Nacos config must have the form "
                    + c.at.config_prefix + "NAMESPACE/GROUP/DATAID");
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(c.now));
  auto& value = *command->mutable_config_value();
  value.mutable_key()->set_namespace_id(path.space);
  value.mutable_key()->set_group(path.group);
  value.mutable_key()->set_data_id(path.data_id);
  value.set_user(c.who ? c.who->caller.who->name : "");
  value.set_source_ip(std::string(c.from));
  if (!removes) {
    check_content(c, path);
    const auto known = co_await namespaces(by);
    if (!known.contains(path.space))
      refuse(400, "Unknown Nacos namespace " + v1::quote(path.space));
    value.set_content(std::string(c.body));
    value.set_md5(common::md5_hex(c.body));
    value.set_type(type_of(path.data_id));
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
  api::propose message{one_ask(by.node, by.trace), std::move(command)};
  const auto got =
      co_await common::ask(by.node.replica(partition), std::move(message));
  const auto& done = answered(got);
  if (done.code != errc::ok && done.code != errc::aborted)
    refuse(500, done.message);
  co_return v1::flag_reply(done.code == errc::ok);
}

} // namespace

config_path::config_path(const v1::call& c) {
  auto rest = c.name.substr(c.at.config_prefix.size());
  for (auto* part : {&space, &group}) {
    *part = rest.substr(0, rest.find('/'));
    slashes += part->size() < rest.size() ? 1 : 0;
    rest.remove_prefix(std::min(part->size() + 1, rest.size()));
  }
  data_id = rest;
}

awaitable<reply> serve_config(const effects& by, v1::call& c,
                              http::method verb) {
  const config_path path(c);
  if (verb == http::method::get)
    co_return co_await read(by, c, path);
  co_return co_await write(by, c, path, verb == http::method::del);
}

} // namespace muster::consul
