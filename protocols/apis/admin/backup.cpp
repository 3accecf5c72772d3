#include "protocols/apis/admin/backup.hpp"

#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/check.hpp"
#include "actors/support/sealing/archive_parts.hpp"
#include "muster/peer.pb.h"
#include "protocols/apis/admin/backup_age.hpp"
#include "protocols/apis/admin/members.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/base/async/ask_each.hpp"
#include "protocols/base/async/wait_for.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

namespace muster::admin {

namespace {
namespace backup_api {

using common::json_out;
using http::method;
using answer = awaitable<result<std::string>>;

constexpr unsigned jobs_max = 16;
constexpr milliseconds expire_every{10'000};
/// SDKs time out a write after 3 s.
constexpr std::uint64_t hold_ms_max = 2'000;

result<std::uint64_t> number_in(const context& c, const char* name) {
  if (const auto got =
          parse_number<std::uint64_t>(c.request.params().get(name)))
    return *got;
  return fail(errc::invalid_argument, std::string(name) + " must be a number");
}

result<std::vector<partition_id>> partitions_in(const context& c) {
  const auto last = c.node.facts().partitions;
  std::vector<partition_id> out;
  const auto list = c.request.params().get("partitions");
  for (const auto item : split(list, ',')) {
    const auto number = parse_number<std::uint64_t>(item);
    if (!number || *number > last || out.size() > last)
      return fail(errc::invalid_argument,
                  "partitions must be numbers from 0 to " + std::to_string(last)
                      + ", separated by commas");
    out.emplace_back(*number);
  }
  return out;
}

/// Returns each partition's commit index, confirmed by a majority after this
/// call.
awaitable<result<std::vector<log_index>>>
barriers(context& c, const std::vector<partition_id>& partitions) {
  std::vector<api::replica_actor> replicas;
  replicas.reserve(partitions.size());
  for (const auto each : partitions)
    replicas.push_back(c.node.replica(each));
  const auto make = [&c](std::size_t) {
    return api::read_barrier{c.request.meta};
  };
  const auto told = co_await common::ask_each(std::move(replicas), make);
  std::vector<log_index> out;
  for (std::size_t i = 0; i < told.size(); ++i) {
    if (!told[i])
      co_return fail(errc::unavailable,
                     "partition " + std::to_string(partitions[i].value) + ": "
                         + told[i].error().message);
    out.push_back(*told[i]);
  }
  co_return out;
}

void write_members(json_out& out, const api::member_list& members) {
  out.member("process", std::to_string(members.own().boot));
  out.key("others").array();
  for (const auto& each : members.all)
    if (each.id != members.self && each.state != api::member_state::down)
      out.object()
          .member("address", cluster::address_text(each.host, each.http_port))
          .member("process", std::to_string(each.boot))
          .end();
  out.end();
}

answer positions(context& c, const backup_parts& parts) {
  std::vector<partition_id> all;
  for (std::uint64_t each = 0; each <= c.node.facts().partitions; ++each)
    all.emplace_back(each);
  const auto indexes = co_await barriers(c, all);
  MUSTER_CO_TRY(indexes);
  const auto members = c.node.members();
  std::string body;
  json_out out(body);
  out.object()
      .member("version", c.node.facts().version)
      .member("dataFormat", parts.data_format)
      .member("commandSet", model::newest_commands)
      .member("publicKey", parts.public_key ? parts.public_key->text() : "")
      .member("recordsBackups", parts.records_backups);
  write_members(out, *members);
  out.key("partitions").array();
  for (const auto each : all)
    out.object()
        .member("index", (*indexes)[each.value].value)
        .member("held", parts.has_tables(each))
        .member("leads", c.node.group(each).leader == members->self)
        .end();
  out.end().end();
  co_return body;
}

answer hold(context& c, const backup_parts& parts) {
  const auto ms = number_in(c, "ms");
  if (!ms || *ms > hold_ms_max)
    co_return fail(errc::invalid_argument, "ms must be a number from 0 to "
                                               + std::to_string(hold_ms_max));
  parts.hold_writes(milliseconds(*ms));
  co_return "{}";
}

result<std::string> pin_now(backup_pins& pins, std::uint64_t backup,
                            const std::vector<partition_id>& partitions) {
  const auto pinned = pins.pin(backup, partitions);
  MUSTER_TRY(pinned);
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& each : *pinned)
    out.object()
        .member("term", each.term.value)
        .member("index", each.index.value)
        .end();
  out.end();
  return body;
}

answer pin(context& c, const backup_parts& parts) {
  const auto backup = number_in(c, "backup");
  MUSTER_CO_TRY(backup);
  const auto wanted = partitions_in(c);
  MUSTER_CO_TRY(wanted);
  MUSTER_CO_TRY(co_await barriers(c, *wanted));
  for (const auto each : *wanted)
    if (!parts.has_tables(each))
      co_return fail(errc::unavailable, "partition "
                                            + std::to_string(each.value)
                                            + " is not on this node");
  backup_worker::job job = [id = *backup, all = *wanted](backup_pins& pins) {
    return pin_now(pins, id, all);
  };
  co_return co_await parts.worker.run(std::move(job));
}

answer renew(context& c, const backup_parts& parts) {
  return parts.worker.run([backup = number_in(c, "backup")](
                              backup_pins& pins) -> result<std::string> {
    MUSTER_TRY(backup);
    MUSTER_TRY(pins.renew(*backup));
    return "{}";
  });
}

answer release(context& c, const backup_parts& parts) {
  return parts.worker.run([backup = number_in(c, "backup")](
                              backup_pins& pins) -> result<std::string> {
    MUSTER_TRY(backup);
    return pins.release(*backup) ? R"({"changed":true})"
                                 : R"({"changed":false})";
  });
}

result<std::string> encrypted(const sealing::public_key& recipient,
                              std::uint64_t partition,
                              const std::string& part) {
  pb::SnapshotPart envelope;
  pb::SnapshotRows contents;
  if (!envelope.ParseFromString(part)
      || !contents.ParseFromString(envelope.rows()))
    return fail(errc::internal, "a part of the snapshot cannot be parsed");
  sealing::part_label label{.partition = partition,
                            .number = contents.part(),
                            .is_last = contents.last()};
  for (const auto& row : contents.rows()) {
    ++label.rows;
    label.bytes += row.key().size() + row.value().size();
  }
  return sealing::seal_part(recipient, label, part);
}

answer rows(context& c, const backup_parts& parts) {
  const bool expects_encryption = c.request.params().get("encrypted") == "true";
  const auto backup = number_in(c, "backup");
  const auto partition = number_in(c, "partition");
  const auto part = number_in(c, "part");
  return parts.worker.run([=, recipient = parts.public_key](
                              backup_pins& pins) -> result<std::string> {
    for (const auto* each : {&backup, &partition, &part})
      if (!*each)
        return std::unexpected(each->error());
    if (recipient && !expects_encryption)
      return fail(errc::failed_precondition,
                  "backup.public-key is set, so a backup needs a version of "
                  "musterctl that supports encrypted archives");
    auto plain = pins.part(*backup, partition_id{*partition}, *part);
    if (!plain || !recipient)
      return plain;
    return encrypted(*recipient, *partition, *plain);
  });
}

answer record(context& c, const backup_parts& parts) {
  if (!parts.records_backups)
    co_return R"({"changed":false})";
  MUSTER_CO_TRY(co_await record_backup(c));
  co_return R"({"changed":true})";
}

/// An archive contains the key with which its reader could sign an
/// administrator's token, and the tokens of other APIs. An account that gets
/// only ciphertext therefore needs nothing more, and anyone else everything.
result<void> admit(const context& c, const backup_parts& parts) {
  const auto& caller = c.request.caller;
  if (parts.public_key && caller.who && !caller.who->name.empty())
    return {};
  if (!access::may_everything(caller))
    return fail(errc::permission_denied,
                "only an administrator can take a backup that is not "
                "encrypted; set backup.public-key on all members");
  return parts.admit(c.request);
}

using step = answer (*)(context&, const backup_parts&);

/// Every route goes through here, so that none can forget `admit`.
template <step Run, bool IsJson>
awaitable<result<response>> admit_and_run(context& c) {
  if (c.parts == nullptr)
    co_return fail(errc::unimplemented, "this node does not support backups");
  const auto& parts = c.dependencies<backup_parts>();
  MUSTER_CO_TRY(admit(c, parts));
  auto body = co_await Run(c, parts);
  MUSTER_CO_TRY(body);
  auto out =
      IsJson ? frontend::json_response(std::move(*body))
             : http::reply(200, "application/octet-stream", std::move(*body));
  out.headers.emplace_back("Cache-Control", "no-store");
  co_return out;
}

template <step Run>
constexpr common::handler as_json =
    &frontend::json_handler<admit_and_run<Run, true>, answer_of>;
template <step Run>
constexpr common::handler as_bytes =
    &frontend::json_handler<admit_and_run<Run, false>, answer_of>;

constexpr common::route row(method verb, std::string_view path,
                            common::handler call) {
  const auto what =
      verb == method::get ? common::action::read : common::action::write;
  return {verb,
          path,
          {common::scope::accounts, what, common::resource::fixed,
           "console/backup"},
          common::compat_switch::none,
          call};
}

constexpr common::route table[] = {
    row(method::get, "/v1/backup/positions", as_json<positions>),
    row(method::put, "/v1/backup/hold", as_json<hold>),
    row(method::post, "/v1/backup/pins", as_json<pin>),
    row(method::put, "/v1/backup/pins", as_json<renew>),
    row(method::del, "/v1/backup/pins", as_json<release>),
    row(method::get, "/v1/backup/rows", as_bytes<rows>),
    row(method::put, "/v1/backup/last", as_json<record>),
};

} // namespace backup_api
} // namespace

backup_worker::backup_worker(raft::state_store& tables, const clock& time)
    : pins_(tables, time) {
  expire_later();
}

void backup_worker::expire_later() {
  timer_.expires_after(backup_api::expire_every);
  timer_.async_wait([this](const boost::system::error_code&) {
    pins_.expire();
    if (!stops_)
      expire_later();
  });
}

backup_api::answer backup_worker::run(job task) {
  if (++waiting_ > backup_api::jobs_max) {
    --waiting_;
    co_return fail(errc::resource_exhausted,
                   "too many concurrent backup requests; try again");
  }
  const auto start = [this, &task](const auto& done) {
    boost::asio::post(thread_, [this, work = std::move(task), done] {
      done(work(pins_));
      --waiting_;
    });
  };
  co_return co_await common::wait_for<std::string>(start);
}

void backup_worker::stop() {
  boost::asio::post(thread_, [this] {
    stops_ = true;
    timer_.cancel();
  });
  thread_.join();
}

common::product backup_product(std::shared_ptr<const backup_parts> parts) {
  static constexpr std::string_view told[] = {"ms", "partitions"};
  auto out = http_product();
  out.routes = backup_api::table;
  out.parts = std::move(parts);
  out.audit = {.params = told};
  return out;
}

} // namespace muster::admin
