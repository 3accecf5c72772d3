#include "protocols/nacos/ai/store.hpp"

#include <algorithm>
#include <optional>

#include <boost/asio/post.hpp>
#include <boost/json/serialize.hpp>

#include "actors/core/model/ai/domain.hpp"
#include "actors/core/model/ai/mcp_index.hpp"
#include "protocols/common/calls/instance_calls.hpp"
#include "protocols/common/calls/naming_command.hpp"
#include "protocols/common/requests/request_id.hpp"
#include "protocols/common/text/digest.hpp"
#include "protocols/frontend/store/store.hpp"
#include "protocols/nacos/ai/model/mcp.hpp"
#include "protocols/nacos/codec/instance_json.hpp"
#include "protocols/nacos/codec/names.hpp"
#include "protocols/nacos/codec/resource_name.hpp"
#include "protocols/nacos/configs/store.hpp"

namespace muster::nacos::ai {

namespace {

constexpr std::string_view pending_member = "musterPending";
constexpr std::string_view change_member = "musterChange";
constexpr std::size_t data_id_length_max = 255;
constexpr unsigned attempts_max = 200;
/// Each part has its own deadline, because a change may have more parts than
/// fit into the request's deadline.
constexpr milliseconds part_deadline{5000};
/// How many bytes are parsed before yielding to the thread's other requests.
constexpr std::size_t turn_bytes = 256U << 10U;
/// How many batches of the name index one request builds before it scans.
constexpr unsigned index_batches_max = 32;

/// A config as stored. `content` is nullopt if the config does not exist.
struct stored {
  std::optional<std::string> content;
  std::uint64_t revision = 0;
};

partition_id partition_of(const session& s, std::string_view group) {
  return model::config_partition(s.space, group, s.by.node.facts().partitions);
}

std::string index_id(const entry& of) {
  return std::string(of.stem).append(of.kind->index_suffix);
}

part_place place_of(const entry& of, const std::string& part) {
  if (of.kind->place_of)
    return of.kind->place_of(part);
  return {std::string(of.kind->part_group(part)), part};
}

std::shared_ptr<pb::Command> new_command(const session& s) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(s.now_ms());
  return command;
}

/// Returns whether the call succeeded. Throws any error other than `expected`.
template <class T>
bool done_unless(errc expected, const result<T>& outcome) {
  if (!outcome && outcome.error().code != expected)
    throw rejection{fault::of_node, outcome.error()};
  return outcome.has_value();
}

awaitable<void> catch_up(const session& s, partition_id partition) {
  if (s.by.node.facts().standalone)
    co_return;
  api::read_barrier barrier{s.by.meta};
  auto got =
      co_await common::ask(s.by.node.replica(partition), std::move(barrier));
  answered(std::move(got));
}

awaitable<stored> read_config(const session& s, std::string_view group,
                              std::string data_id, bool with_content = true) {
  const auto partition = partition_of(s, group);
  co_await catch_up(s, partition);
  api::query query{s.by.meta, partition, {}};
  auto& wanted = *query.what.mutable_config_values();
  wanted.mutable_name()->set_space(s.space);
  wanted.mutable_name()->set_group(std::string(group));
  wanted.mutable_name()->set_data_id(std::move(data_id));
  wanted.set_with_content(with_content);
  auto got =
      co_await common::ask(s.by.node.tables(partition), std::move(query));
  const auto answer = answered(std::move(got));
  stored out;
  for (const auto& row : answer.what->config_values().rows()) {
    out.content = row.content();
    out.revision = row.revision();
  }
  co_return out;
}

/// Writes the config if it has the revision in `next`, else returns false.
awaitable<bool> swap_config(const session& s, std::string_view group,
                            std::string data_id, const stored& next) {
  const auto command = new_command(s);
  auto& write = *command->mutable_config_value();
  write.mutable_key()->set_namespace_id(s.space);
  write.mutable_key()->set_group(std::string(group));
  write.mutable_key()->set_data_id(std::move(data_id));
  if (next.content) {
    write.set_content(*next.content);
    write.set_md5(common::md5_hex(*next.content));
  }
  write.set_type("json");
  write.set_user(s.user());
  write.set_source_ip(std::string(s.who.from));
  write.set_revision(next.revision);
  const auto done =
      co_await common::propose(s.by, partition_of(s, group), command);
  co_return done_unless(errc::aborted, done);
}

/// Creates the index with the tags by which Nacos searches for it.
awaitable<bool> create_index(const session& s, const entry& of,
                             const std::string& name,
                             const std::string& content) {
  const auto data_id = index_id(of);
  const auto tags = std::string(of.kind->tags) + name;
  const auto user = s.user();
  config_form form;
  form.key = {s.space, of.kind->index_group, data_id};
  form.content = content;
  form.type = "json";
  form.app_name = name;
  if (!of.kind->tags.empty())
    form.tags = tags;
  form.user = user;
  form.source_ip = s.who.from;
  form.cas_md5 = model::ai::cas_unique_name;
  const auto done = co_await configs::publish(s.by, form, s.rules);
  co_return done_unless(errc::aborted, done);
}

/// Builds the name index on first use. Returns nullopt if it is unavailable,
/// as it is while a member runs an older release.
awaitable<std::optional<pb::McpIds>> indexed_ids(const session& s,
                                                 std::string_view name) {
  using domain = model::ai_domain;
  if (!frontend::is_upgrade_complete(s.by.node, domain::command_set))
    co_return std::nullopt;
  const auto partition = partition_of(s, model::ai::mcp_group);
  const frontend::store index(s.by.node, s.by.meta, partition);
  pb::McpIdsRead wanted;
  wanted.set_space(s.space);
  wanted.set_name(std::string(name));
  const pb::McpIndexBuild next_batch;
  co_await catch_up(s, partition);
  for (unsigned batch = 0; batch < index_batches_max; ++batch) {
    auto found =
        co_await index.read<domain>(wanted, frontend::consistency::local);
    if (!found)
      break;
    if (found->is_complete())
      co_return std::move(*found);
    const auto built = co_await index.write<domain>(next_batch);
    if (!built)
      break;
  }
  co_return std::nullopt;
}

entry to_entry(const layout& kind, std::string stem, std::string_view content,
               std::uint64_t revision) {
  entry out;
  out.kind = &kind;
  out.stem = std::move(stem);
  out.revision = revision;
  if (auto parsed = parse_value(content); parsed.is_object())
    out.index = std::move(parsed.get_object());
  out.change_id = text_in(out.index, change_member);
  out.pending = std::move(object_at(out.index, pending_member));
  out.index.erase(change_member);
  out.index.erase(pending_member);
  if (out.name().empty())
    out.index.clear();
  return out;
}

awaitable<entry> read_entry(const session& s, const layout& kind,
                            std::string stem) {
  const auto data_id = std::string(stem).append(kind.index_suffix);
  const auto row = co_await read_config(s, kind.index_group, data_id);
  co_return to_entry(kind, std::move(stem), row.content.value_or(""),
                     row.revision);
}

awaitable<bool> is_still_pending(const session& s, const entry& of) {
  const auto row =
      co_await read_config(s, of.kind->index_group, index_id(of), false);
  co_return row.revision == of.revision;
}

/// The part's revision is read before the index is checked again, so that a
/// slow request cannot overwrite what a later change wrote.
awaitable<void> write_part(const session& s, const entry& of,
                           std::string data_id, const value& content) {
  const auto at = place_of(of, data_id);
  stored next;
  if (content.is_string())
    next.content.emplace(content.get_string());
  for (attempts tries;; tries.next()) {
    const auto now = co_await read_config(s, at.group, at.data_id);
    if (now.content == next.content)
      co_return;
    const bool wanted = co_await is_still_pending(s, of);
    if (!wanted)
      co_return;
    next.revision = now.revision;
    const bool written = co_await swap_config(s, at.group, at.data_id, next);
    if (written)
      co_return;
  }
}

/// Health checks are off, so that a request cannot have an address probed.
awaitable<void> define_service(const session& s, const service_key& key) {
  const auto command = new_command(s);
  auto& put = *command->mutable_service_put();
  common::set_key(*put.mutable_key(), key);
  put.set_mode(pb::ServicePut::UPSERT);
  auto& record = *put.mutable_record();
  record.set_by_hand(true);
  (*record.mutable_metadata())["__nacos.ai.mcp.service__"] = "true";
  auto& cluster = (*record.mutable_clusters())[std::string(default_cluster)];
  cluster.set_health_checker(R"({"type":"NONE"})");
  cluster.set_use_instance_port(true);
  const auto done = co_await common::change_service(s.by, key, command);
  done_unless(errc::failed_precondition, done);
}

awaitable<void> remove_hosts(const session& s, const naming::service_view& of,
                             const naming::instance& but) {
  for (const auto& host : of.hosts) {
    const auto& one = *host->registered;
    if (one.ephemeral || (one.ip == but.ip && one.port == but.port))
      continue;
    const common::instance_at where{one.ip, one.port, false};
    const auto done = co_await common::remove_instance(s.by, of.key, "", where);
    done_unless(errc::not_found, done);
  }
}

awaitable<void> put_address(const session& s, const entry& of,
                            const service_key& key, const object& wanted) {
  auto host = instance_at(wanted);
  host.ephemeral = false;
  host.instance_id = make_instance_id(host, grouped_name(key));
  co_await define_service(s, key);
  const auto before = common::view_of(s.by.node, key.view());
  const bool is_due = co_await is_still_pending(s, of);
  if (!is_due)
    co_return;
  const auto done = co_await common::register_instance(s.by, key, "", host);
  // Clients that registered since the change was validated keep the service.
  done_unless(errc::failed_precondition, done);
  if (before && flag_in(wanted, "replace"))
    co_await remove_hosts(s, *before, host);
}

/// A service that clients registered in is removed when they leave.
awaitable<void> remove_service(const session& s, const entry& of,
                               const service_key& key) {
  const partition_id of_services{0};
  co_await catch_up(s, of_services);
  const auto before = common::view_of(s.by.node, key.view());
  if (!before || before->definition.ephemeral)
    co_return;
  const bool is_due = co_await is_still_pending(s, of);
  if (!is_due)
    co_return;
  const naming::instance none;
  co_await remove_hosts(s, *before, none);
  const auto command = new_command(s);
  common::set_key(*command->mutable_service_remove()->mutable_key(), key);
  const auto done = co_await common::change_service(s.by, key, command);
  if (!done && done.error().code != errc::failed_precondition)
    done_unless(errc::not_found, done);
}

/// The index is an ordinary config that others may have written, so its pending
/// writes are confined to the registry's own groups.
awaitable<void> finish_change(const session& asking, const entry& of) {
  auto meta = asking.by.meta;
  const session s{
      {asking.by.node, meta}, asking.rules, asking.who, asking.space};
  for (const auto& part : object_in(of.pending, "parts")) {
    const std::string data_id(part.key());
    if (data_id.starts_with(of.stem))
      co_await write_part(s, of, data_id, part.value());
    meta.deadline = s.by.node.time().steady() + part_deadline;
  }
  for (const auto& service : object_in(of.pending, "services")) {
    const service_key key{s.space, std::string(of.kind->service_group),
                          std::string(service.key())};
    if (key.group.empty())
      break;
    if (service.value().is_object())
      co_await put_address(s, of, key, service.value().get_object());
    else
      co_await remove_service(s, of, key);
  }
  stored next;
  next.revision = of.revision;
  if (!of.index.empty()) {
    auto index = of.index;
    index[change_member] = of.change_id;
    next.content = serialize(index);
  }
  co_await swap_config(s, of.kind->index_group, index_id(of), next);
}

/// Serializes the index with the pending change. Rejects a change that could
/// not be completed after its commit.
std::string journal_of(const session& s, change next) {
  for (const auto& part : next.parts)
    if (java_length(part.key()) > data_id_length_max)
      reject(fault::invalid, "name and version are too long for a config");
  next.index[change_member] = common::draw_request_id();
  if (!next.parts.empty() || next.index.size() == 1) {
    auto& pending = object_at(next.index, pending_member);
    pending["parts"] = std::move(next.parts);
    pending["services"] = std::move(next.services);
  }
  auto text = serialize(next.index);
  const auto bytes_max = std::min(change_bytes_max, s.rules.content_length_max);
  if (text.size() > bytes_max)
    reject(fault::invalid,
           "a change stores at most " + std::to_string(bytes_max) + " bytes");
  return text;
}

} // namespace

std::string resource_of(std::string_view space, std::string_view name) {
  return resource_name(ai_type, {space, default_group, name});
}

std::string checked_space(std::string_view sent) {
  checked_names names;
  names.space = space_or_public(sent);
  if (auto wrong = check_names(names, {}))
    reject(fault::invalid, std::move(*wrong));
  return std::string(names.space);
}

std::uint64_t session::now_ms() const {
  return to_unix_ms(by.node.time().wall());
}

std::string session::user() const {
  return who.who ? who.who->name : std::string();
}

bool session::may_read(std::string_view name) const {
  return who.may(access::action::read, resource_of(space, name));
}

void session::require(access::action what, std::string_view name) const {
  if (!who.may(what, resource_of(space, name)))
    reject(fault::denied, "authorization failed!");
}

void attempts::next() {
  if (++made_ == attempts_max)
    reject(fault::of_node,
           "too many concurrent changes to this entry; try again");
}

awaitable<entry> open_entry(const session& s, const layout& kind,
                            std::string stem) {
  auto found = co_await read_entry(s, kind, std::move(stem));
  if (!found.pending.empty())
    co_await finish_change(s, found);
  co_return found;
}

awaitable<object> read_part(const session& s, const entry& of,
                            std::string data_id) {
  const auto& pending = object_in(of.pending, "parts");
  auto content = text_in(pending, data_id);
  if (!pending.contains(data_id)) {
    const auto at = place_of(of, data_id);
    auto row = co_await read_config(s, at.group, at.data_id);
    content = std::move(row.content).value_or("");
  }
  const auto parsed = parse_value(content);
  co_return object_of(parsed);
}

awaitable<bool> is_current(const session& s, const entry& read) {
  const auto now = co_await read_entry(s, *read.kind, read.stem);
  co_return now.change_id == read.change_id&& now.index.empty()
      == read.index.empty();
}

awaitable<bool> commit(const session& s, const entry& read, change next) {
  if (!read.pending.empty())
    co_return false; // completing it changed the revision
  if (read.revision != 0 && read.index.empty())
    reject(fault::conflict,
           "config " + ticked(index_id(read)) + " of group "
               + ticked(read.kind->index_group)
               + " exists but is not an entry of the AI registry");
  const auto name = text_in(next.index, read.kind->name_member);
  const stored journal{journal_of(s, std::move(next)), read.revision};
  bool won = false;
  if (read.revision == 0)
    won = co_await create_index(s, read, name, *journal.content);
  else
    won = co_await swap_config(s, read.kind->index_group, index_id(read),
                               journal);
  if (!won)
    co_return false;
  try {
    co_await open_entry(s, *read.kind, read.stem);
  } catch (const rejection&) {
    // The change is committed. The next request to open the entry completes it.
  }
  co_return true;
}

awaitable<std::vector<entry>> servers_named(const session& s,
                                            std::string_view name) {
  std::vector<entry> out;
  const auto indexed = co_await indexed_ids(s, name);
  if (indexed) {
    for (const auto& id : indexed->ids()) {
      auto one = co_await read_entry(s, mcp::stored_as, id);
      out.push_back(std::move(one));
    }
  } else {
    out = co_await list_entries(s, mcp::stored_as, name);
  }
  std::erase_if(out, [name](const entry& one) { return one.name() != name; });
  co_return out;
}

awaitable<std::vector<entry>> list_entries(const session& s, const layout& kind,
                                           std::string_view holding) {
  co_await catch_up(s, partition_of(s, kind.index_group));
  configs::search_request wanted;
  wanted.space = s.space;
  wanted.group = kind.index_group;
  wanted.data_id.append("*").append(kind.index_suffix);
  wanted.is_blur = true;
  if (!holding.empty())
    wanted.content.append("*").append(holding).append("*");
  wanted.limit = configs::rows_max;
  wanted.with_content = true;
  auto got = co_await configs::search(s.by, wanted);
  const auto found = answered(std::move(got));
  if (found.total > configs::rows_max)
    reject(fault::invalid, "a namespace with more than "
                               + std::to_string(configs::rows_max)
                               + " entries of a kind cannot be listed");
  const auto here = co_await boost::asio::this_coro::executor;
  std::vector<entry> out;
  std::size_t bytes = 0;
  for (const auto& row : found.rows) {
    const auto& id = row.key.data_id;
    auto one =
        to_entry(kind, id.substr(0, id.size() - kind.index_suffix.size()),
                 row.record.content(), row.record.revision());
    if (!one.index.empty())
      out.push_back(std::move(one));
    bytes += row.record.content().size();
    if (bytes > turn_bytes) {
      bytes = 0;
      co_await boost::asio::post(here, boost::asio::use_awaitable);
    }
  }
  std::ranges::sort(out, {}, [](const entry& one) {
    return std::pair(one.name(), std::string_view(one.stem));
  });
  co_return out;
}

} // namespace muster::nacos::ai
