#include "protocols/apis/nacos/ai/store.hpp"

#include <algorithm>
#include <optional>

#include <boost/asio/post.hpp>

#include "actors/core/model/ai/agent.hpp"
#include "actors/core/model/ai/domain.hpp"
#include "actors/core/model/ai/mcp.hpp"
#include "actors/core/model/config/registry_index.hpp"
#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/codec/resource_name.hpp"
#include "protocols/apis/nacos/configs/capacity.hpp"
#include "protocols/apis/nacos/configs/store.hpp"
#include "protocols/base/http/request_id.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/frontend/store/instance_calls.hpp"
#include "protocols/frontend/store/naming_command.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::nacos::ai {

namespace {

using model::ai_domain;
using model::ai::part_place;
using model::ai::to_entry;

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

frontend::store store_of(const session& s, std::string_view group) {
  return {
      s.by.node, s.by.meta,
      model::config_partition(s.space, group, s.by.node.facts().partitions)};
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

awaitable<void> catch_up(const session& s, frontend::store partition) {
  if (s.by.node.facts().standalone)
    co_return;
  const auto got = co_await partition.barrier();
  if (!got)
    throw rejection{fault::of_node, got.error()};
}

awaitable<stored> read_config(const session& s, std::string_view group,
                              std::string data_id, bool with_content = true) {
  const auto partition = store_of(s, group);
  co_await catch_up(s, partition);
  pb::Query query;
  auto& wanted = *query.mutable_config_values();
  wanted.mutable_name()->set_space(s.space);
  wanted.mutable_name()->set_group(std::string(group));
  wanted.mutable_name()->set_data_id(std::move(data_id));
  wanted.set_with_content(with_content);
  auto got = co_await partition.read_local(std::move(query));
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
  const auto partition = store_of(s, group);
  auto done = co_await partition.propose(command);
  if (done && done->code != errc::ok)
    done = std::unexpected(done->to_error());
  co_return done_unless(errc::aborted, done);
}

/// Creates the index with the tags by which Nacos searches for it.
awaitable<bool> create_index(const session& s, const entry& of,
                             const std::string& name,
                             const std::string& content) {
  const auto data_id = of.data_id();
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

/// Builds the name index on first use. Returns nullopt if it is unavailable.
awaitable<std::optional<pb::AiAnswer>> indexed_ids(const session& s,
                                                   std::string_view name) {
  const auto index = store_of(s, model::ai::mcp::stored_as.index_group);
  pb::AiQuery wanted;
  wanted.mutable_mcp_name()->set_space(s.space);
  wanted.mutable_mcp_name()->set_name(std::string(name));
  const pb::AiCommand next_batch;
  co_await catch_up(s, index);
  for (unsigned batch = 0; batch < index_batches_max; ++batch) {
    auto found =
        co_await index.read<ai_domain>(wanted, frontend::consistency::local);
    if (!found)
      break;
    if (found->is_indexed())
      co_return std::move(*found);
    const auto built = co_await index.write<ai_domain>(next_batch);
    if (!built)
      break;
  }
  co_return std::nullopt;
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
      co_await read_config(s, of.kind->index_group, of.data_id(), false);
  co_return row.revision == of.revision;
}

/// The part's revision is read before the index is checked again, so that a
/// slow request cannot overwrite what a later change wrote. Like the
/// functions for services, it returns false if it gave up for that reason.
awaitable<bool> write_part(const session& s, const entry& of,
                           std::string data_id, const value& content) {
  const auto at = place_of(of, data_id);
  stored next;
  if (content.is_string())
    next.content.emplace(content.get_string());
  for (attempts tries;; tries.next()) {
    const auto now = co_await read_config(s, at.group, at.data_id);
    if (now.content == next.content)
      co_return true;
    const bool wanted = co_await is_still_pending(s, of);
    if (!wanted)
      co_return false;
    next.revision = now.revision;
    const bool written = co_await swap_config(s, at.group, at.data_id, next);
    if (written)
      co_return true;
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

awaitable<bool> put_address(const session& s, const entry& of,
                            const service_key& key, const object& wanted) {
  auto host = instance_at(wanted);
  host.ephemeral = false;
  host.custom_id = naming::id_of(host, key.view());
  co_await define_service(s, key);
  const auto before = common::view_of(s.by.node, key.view());
  const bool is_due = co_await is_still_pending(s, of);
  if (!is_due)
    co_return false;
  const auto done = co_await common::register_instance(s.by, key, "", host);
  // Clients that registered since the change was validated keep the service.
  done_unless(errc::failed_precondition, done);
  if (before && flag_in(wanted, "replace"))
    co_await remove_hosts(s, *before, host);
  co_return true;
}

/// A service that clients registered in is removed when they leave.
awaitable<bool> remove_service(const session& s, const entry& of,
                               const service_key& key) {
  const frontend::store of_services(s.by.node, s.by.meta, partition_id{0});
  co_await catch_up(s, of_services);
  const auto before = common::view_of(s.by.node, key.view());
  if (!before || before->definition.ephemeral)
    co_return true;
  const bool is_due = co_await is_still_pending(s, of);
  if (!is_due)
    co_return false;
  const naming::instance none;
  co_await remove_hosts(s, *before, none);
  const auto command = new_command(s);
  common::set_key(*command->mutable_service_remove()->mutable_key(), key);
  const auto done = co_await common::change_service(s.by, key, command);
  if (!done && done.error().code != errc::failed_precondition)
    done_unless(errc::not_found, done);
  co_return true;
}

/// The index is an ordinary config that others may have written, so its pending
/// writes are confined to the registry's own groups. Returns false if the index
/// changed before all of them were done.
awaitable<bool> finish_change(const session& asking, const entry& of) {
  auto meta = asking.by.meta;
  const session s{
      {asking.by.node, meta}, asking.rules, asking.who, asking.space};
  for (const auto& part : object_in(of.pending, "parts")) {
    const std::string data_id(part.key());
    if (!data_id.starts_with(of.stem))
      continue;
    const bool is_done = co_await write_part(s, of, data_id, part.value());
    if (!is_done)
      co_return false;
    meta.deadline = s.by.node.time().steady() + part_deadline;
  }
  for (const auto& service : object_in(of.pending, "services")) {
    const service_key key{s.space, std::string(of.kind->service_group),
                          std::string(service.key())};
    if (key.group.empty())
      break;
    bool is_done = false;
    if (service.value().is_object())
      is_done = co_await put_address(s, of, key, service.value().get_object());
    else
      is_done = co_await remove_service(s, of, key);
    if (!is_done)
      co_return false;
  }
  stored next;
  next.revision = of.revision;
  if (!of.index.empty()) {
    auto index = of.index;
    index[model::ai::change_member] = of.change_id;
    next.content = model::ai::stored_json(index);
  }
  co_await swap_config(s, of.kind->index_group, of.data_id(), next);
  co_return true;
}

/// A later change takes over the pending writes, so they are read again.
awaitable<void> finish_own_change(const session& s, const entry& of) {
  try {
    for (attempts tries;; tries.next()) {
      const auto now = co_await read_entry(s, *of.kind, of.stem);
      if (now.pending.empty())
        co_return;
      const bool is_done = co_await finish_change(s, now);
      if (is_done)
        co_return;
    }
  } catch (const rejection&) {
    // The change is committed, and a reader or the job will finish it.
    co_return;
  }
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

void session::require(access::action action, std::string_view name) const {
  if (!who.may(action, resource_of(space, name)))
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

pb::AiChange request_for(const session& s, const entry& of,
                         std::string_view name) {
  pb::AiChange out;
  out.mutable_key()->set_namespace_id(s.space);
  out.mutable_key()->set_group(std::string(of.kind->index_group));
  out.mutable_key()->set_data_id(of.data_id());
  out.set_name(std::string(name));
  out.set_id(common::generate_request_id());
  out.set_user(s.user());
  out.set_source_ip(std::string(s.who.from));
  out.set_is_admin(access::may_everything(s.who));
  out.set_bytes_max(std::min(change_bytes_max, s.rules.content_length_max));
  out.set_may_create(!configs::is_enforced(s.rules.capacity));
  return out;
}

awaitable<std::optional<std::string>> commit(const session& s, entry read,
                                             const pb::AiChange& request,
                                             decision planned) {
  if (!planned.next)
    co_return std::move(planned.version);
  // Opening the entry has finished these writes, which changed its revision.
  if (!read.pending.empty() && read.index.empty())
    co_return std::nullopt;
  read.pending.clear();
  // This also rejects a change that is too large before it enters the log.
  const auto journal =
      model::ai::journal_of(read, std::move(*planned.next), request);
  bool is_committed = false;
  if (read.revision != 0 || request.may_create()) {
    pb::AiCommand command;
    *command.mutable_change() = request;
    const auto partition = store_of(s, read.kind->index_group);
    auto done = co_await partition.write<ai_domain>(command);
    if (!done && done.error().code == errc::already_exists)
      reject(fault::conflict, std::move(done.error().message));
    is_committed = done_unless(errc::aborted, done);
    if (is_committed)
      planned.version = std::move(done->data);
  } else {
    is_committed = co_await create_index(s, read, request.name(), *journal);
  }
  if (!is_committed)
    co_return std::nullopt;
  co_await finish_own_change(s, read);
  co_return std::move(planned.version);
}

awaitable<bool> replace_entry(const session& s, const entry& read,
                              const object& next) {
  stored config;
  config.revision = read.revision;
  if (!next.empty())
    config.content = model::ai::stored_json(next);
  if (read.revision == 0 && config.content) {
    const auto name = text_in(next, read.kind->name_member);
    co_return co_await create_index(s, read, name, *config.content);
  }
  co_return co_await swap_config(s, read.kind->index_group, read.data_id(),
                                 config);
}

awaitable<std::vector<entry>>
entries_named(const session& s, const layout& kind, std::string_view name) {
  std::vector<entry> out;
  std::vector<std::string> stems;
  if (&kind == &model::ai::agent::stored_as) {
    stems.push_back(model::ai::agent::stem_of(name));
  } else if (&kind != &model::ai::mcp::stored_as) {
    stems.emplace_back(name);
  } else {
    const auto indexed = co_await indexed_ids(s, name);
    if (indexed)
      stems.assign(indexed->mcp_ids().begin(), indexed->mcp_ids().end());
    else
      out = co_await list_entries(s, kind, name);
  }
  for (const auto& stem : stems) {
    auto one = co_await read_entry(s, kind, stem);
    out.push_back(std::move(one));
  }
  std::erase_if(out, [name](const entry& one) { return one.name() != name; });
  co_return out;
}

awaitable<std::vector<entry>> list_entries(const session& s, const layout& kind,
                                           std::string_view holding) {
  const auto partition = store_of(s, kind.index_group);
  co_await catch_up(s, partition);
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
    auto one = to_entry(kind, model::ai::stem_in(kind, row.key.data_id),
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
