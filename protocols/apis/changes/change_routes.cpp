// The routes under /muster/v1/changes.
#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "actors/core/base/text.hpp"
#include "actors/core/model/changes/actions.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "protocols/apis/changes/change_views.hpp"
#include "protocols/apis/changes/context.hpp"
#include "protocols/apis/changes/masks.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/frontend/pipeline/request_access.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/routing/proto_json.hpp"
#include "protocols/frontend/store/change_purge.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::changes {

namespace {
namespace change_routes {

using common::context;
using frontend::change_source;
using frontend::consistency;
using model::change_domain;
namespace rules = model::changes;
namespace wire = pb::changes;
using rules::change_id;
using wire::Change;

/// JSON escapes make a content longer.
constexpr std::size_t request_bytes_max = std::size_t{16} << 20U;
constexpr std::uint32_t listed_default = 100;
constexpr auto highest = std::numeric_limits<std::uint64_t>::max();

// -- permissions --------------------------------------------------------------

wire::Actor actor_of(const context& call, const Change& row = {}) {
  wire::Actor out;
  out.set_name(frontend::account_of(call.request.caller));
  out.set_is_administrator(access::may_everything(call.request.caller));
  if (row.has_rule()
      && frontend::has_role(call.node, out.name(), row.rule().role()))
    out.set_role(row.rule().role());
  return out;
}

/// Approvers must see what they decide on.
async<bool> may_see(context& call, const Change& row) {
  const auto actor = actor_of(call, row);
  if (actor.is_administrator() || !actor.role().empty())
    co_return true;
  const auto source = source_for(call, row.target());
  if (!source)
    co_return false;
  co_return co_await (*source)->may_read(call, row.target());
}

/// Predicts the result of `intervention_in`, so that a page can hide actions.
async<bool> may_intervene(context& call, const Change& row) {
  if (!actor_of(call, row).role().empty())
    co_return true;
  const auto source = source_for(call, row.target());
  if (!source)
    co_return false;
  co_return co_await (*source)->may_publish(call, row.target());
}

/// Whoever must follow a policy's stages cannot shorten them.
bool may_promote(const wire::Actor& actor, const Change& row) {
  const bool is_approver =
      !actor.role().empty() && actor.name() != row.author();
  return is_approver || actor.is_administrator()
         || (!row.has_rule() && !row.has_minimum());
}

std::unexpected<error> not_visible() {
  return fail(errc::permission_denied,
              "this needs the permission to read the config, or the role of "
              "its approvers");
}

// -- reads --------------------------------------------------------------------

async<wire::Found> read_from(context& call, std::uint64_t partition,
                             const wire::Read& query) {
  const auto client = store_of(call, partition);
  auto found =
      co_await client.read<change_domain>(query, consistency::linearizable);
  if (!found
      && !frontend::is_upgrade_complete(call.node, change_domain::command_set))
    found.error().message +=
        "; change requests need all members to run this version of Muster";
  co_return found;
}

struct stored_change {
  change_id id;
  wire::Found found;

  const Change& row() const { return found.changes(0); }
};

/// Finds the change that the path names, if the caller can see it.
async<stored_change> find_change(context& call, bool with_parts) {
  MUSTER_CO_TRY(admit_caller(call));
  const auto id = rules::id_named(common::trim(call.request.path_value("id")));
  MUSTER_CO_TRY(id);
  result<wire::Found> found;
  if (id->partition <= call.node.facts().partitions) {
    wire::Read query;
    query.set_change(id->number);
    query.set_with_parts(with_parts);
    query.set_now_ms(to_unix_ms(call.node.time().wall()));
    query.set_partition(id->partition);
    found = co_await read_from(call, id->partition, query);
  }
  MUSTER_CO_TRY(found);
  if (found->changes().empty())
    co_return fail(errc::not_found,
                   "there is no change " + rules::id_text(*id));
  name_in_audit(call, found->changes(0).target());
  const auto is_visible = co_await may_see(call, found->changes(0));
  MUSTER_CO_TRY(is_visible);
  if (!*is_visible)
    co_return not_visible();
  co_return stored_change{*id, std::move(*found)};
}

void add_stored(common::json_out& out, const Change& row,
                std::uint64_t partition) {
  out.member("id", rules::id_text({row.id(), partition}));
  add_change(out, row);
  if (row.reverts() != 0)
    out.member("reverts", rules::id_text({row.reverts(), partition}));
  if (row.reverted_by() != 0)
    out.member("revertedBy", rules::id_text({row.reverted_by(), partition}));
}

void add_warnings(common::json_out& out,
                  const std::vector<std::string>& warnings) {
  if (!warnings.empty())
    out.key("warnings").values(warnings);
}

/// Only a POST is audited, so only that reveals the secrets.
template <bool Reveals>
async<std::string> show(context& call) {
  const auto with_diff = call.request.params().get("diff") != "false";
  auto stored = co_await find_change(call, with_diff);
  MUSTER_CO_TRY(stored);
  result<bool> is_masked = false;
  if (Reveals)
    call.request.change_details.add("reveals", rules::id_text(stored->id));
  else
    is_masked = co_await mask_diff(call, stored->found);
  MUSTER_CO_TRY(is_masked);
  const auto can_intervene = co_await may_intervene(call, stored->row());
  MUSTER_CO_TRY(can_intervene);
  // A change must stay readable, even if its policy would now refuse it.
  const auto warnings =
      co_await frontend::require_valid(stored->found.documents());
  std::string body;
  common::json_out out(body);
  add_stored(out.object(), stored->row(), stored->id.partition);
  add_history(out, stored->row());
  const auto actor = actor_of(call, stored->row());
  add_rollout(out, stored->row(),
              actor.is_administrator() || !actor.role().empty());
  out.member("mayIntervene", *can_intervene)
      .member("mayPromote",
              *can_intervene && may_promote(actor, stored->row()));
  if (warnings)
    add_warnings(out, *warnings);
  if (with_diff)
    add_diff(out.member("isMasked", *is_masked), stored->found);
  out.end();
  co_return body;
}

/// A page holds the IDs below `from`.
struct list_request {
  wire::Read::List list;
  change_id from{highest, 0};
};

result<list_request> read_list_request(const context& call) {
  const auto& params = call.request.params();
  list_request out;
  const auto with_ended = read_flag(call, "all");
  MUSTER_TRY(with_ended);
  out.list.set_with_ended(*with_ended);
  if (has_scope(call)) {
    const auto scope = read_scope(call);
    MUSTER_TRY(scope);
    *out.list.mutable_scope() = *scope;
  }
  const auto limit = params.find("limit")
                         ? parse_number<std::uint32_t>(params.get("limit"))
                         : listed_default;
  if (!limit || *limit == 0 || *limit > rules::listed_max)
    return fail(errc::invalid_argument, "limit must be 1 to 1000");
  out.list.set_limit(*limit);
  if (params.get("from").empty())
    return out;
  const auto from = rules::id_named(params.get("from"));
  if (!from || from->number == 0)
    return fail(errc::invalid_argument,
                "from must be the field next of the previous page");
  out.from = *from;
  return out;
}

/// The newest first. Those below `end` may be incomplete.
struct merged_page {
  std::map<change_id, Change, std::greater<>> rows;
  change_id end;
};

async<void> add_partition(context& call, const list_request& wanted,
                          std::uint64_t partition, merged_page& to) {
  wire::Read query;
  *query.mutable_list() = wanted.list;
  query.mutable_list()->set_id_max(
      wanted.from.number - (partition < wanted.from.partition ? 0 : 1));
  auto found = co_await read_from(call, partition, query);
  MUSTER_CO_TRY(found);
  for (auto& row : *found->mutable_changes())
    to.rows[{row.id(), partition}].Swap(&row);
  if (found->lowest_read() != 0)
    to.end = std::max(to.end, change_id{found->lowest_read(), partition});
  co_return result<void>{};
}

async<std::string> list(context& call) {
  MUSTER_CO_TRY(admit_caller(call));
  const auto wanted = read_list_request(call);
  MUSTER_CO_TRY(wanted);
  merged_page page;
  const common::numbered_step read = [&](std::size_t partition) {
    return add_partition(call, *wanted, partition, page);
  };
  const bool is_in_first_only =
      wanted->list.has_scope()
      && !model::policies::is_distributed(wanted->list.scope());
  const auto outcomes = co_await common::run_all(
      is_in_first_only ? 1 : call.node.facts().partitions + 1, read);
  for (const auto& done : outcomes)
    MUSTER_CO_TRY(done);
  std::string body;
  common::json_out out(body);
  out.object().key("changes").array();
  std::uint32_t read_rows = 0;
  for (const auto& entry : page.rows) {
    if (entry.first < page.end)
      break;
    const auto is_visible = co_await may_see(call, entry.second);
    MUSTER_CO_TRY(is_visible);
    if (*is_visible) {
      add_stored(out.object(), entry.second, entry.first.partition);
      out.end();
    }
    if (++read_rows == wanted->list.limit())
      page.end = entry.first;
  }
  out.end().member("next",
                   page.end.number == 0 ? "" : rules::id_text(page.end));
  out.end();
  co_return body;
}

// -- writes -------------------------------------------------------------------

/// `body` is a `Request` or a `Review`.
template <class Body>
result<wire::Operation> operation_of(context& call, Body& body,
                                     const Change& about) {
  if (!common::blank(call.request.body))
    MUSTER_TRY(frontend::read_body(call, body));
  if (!body.emergency().empty() && common::blank(body.emergency()))
    return fail(errc::invalid_argument, "an emergency needs a reason");
  wire::Operation out;
  *out.mutable_by() = actor_of(call, about);
  *out.mutable_target() = about.target();
  out.set_gray(about.gray());
  out.set_comment(body.note());
  out.set_emergency(body.emergency());
  if (body.emergency().empty())
    return out;
  call.request.change_details.add("emergency", body.emergency());
  if (!call.request.caller.may(common::action::write, "console/emergency"))
    return fail(errc::permission_denied,
                "only an administrator, or a user with the permission to write "
                "console/emergency, can declare an emergency");
  // Every version requires this flag for an emergency. It gives nothing else,
  // because an emergency can only create, approve or revert a change.
  out.mutable_by()->set_is_administrator(true);
  return out;
}

/// It costs a message for each client, so the caller must ask for it.
async<std::vector<std::size_t>> count_listeners(context& call,
                                                const wire::Found& found) {
  const auto is_wanted = read_flag(call, "clients");
  MUSTER_CO_TRY(is_wanted);
  if (!*is_wanted || found.changes().empty() || !found.changes(0).has_rollout())
    co_return std::vector<std::size_t>{};
  const auto& target = found.changes(0).target();
  const auto source = source_for(call, target);
  MUSTER_CO_TRY(source);
  co_return co_await (*source)->count_listeners(call, target);
}

async<wire::Found> rehearse(context& call, std::uint64_t partition,
                            const wire::Operation& operation, bool with_parts) {
  MUSTER_CO_TRY(change_domain::check(operation));
  wire::Read query;
  *query.mutable_preview() = operation;
  query.set_now_ms(to_unix_ms(call.node.time().wall()));
  query.set_with_parts(with_parts);
  query.set_partition(partition);
  co_return co_await read_from(call, partition, query);
}

/// Errors are left to the write that follows.
boost::asio::awaitable<std::vector<std::string>>
warnings_about(context& call, std::uint64_t partition,
               const wire::Operation& operation) {
  const std::vector<std::string> none;
  if (!operation.has_request())
    co_return none;
  const auto scope = rules::scope_of(operation.target());
  const common::call_scope by{call.node, call.request.meta};
  const auto policy = co_await frontend::local_policy(by, scope);
  if (!policy || !frontend::exists(*policy) || policy->strict())
    co_return none;
  const auto found = co_await rehearse(call, partition, operation, false);
  if (!found)
    co_return none;
  const auto warnings = co_await frontend::require_valid(found->documents());
  co_return warnings.value_or(none);
}

async<http::response> preview(context& call, std::uint64_t partition,
                              const wire::Operation& operation) {
  call.request.change_details.add("dry-run");
  auto found = co_await rehearse(call, partition, operation, true);
  MUSTER_CO_TRY(found);
  if (found->refusal_code() != 0)
    co_return fail(static_cast<errc>(found->refusal_code()), found->refusal());
  const auto warnings = co_await frontend::require_valid(found->documents());
  MUSTER_CO_TRY(warnings);
  const auto is_masked = co_await mask_diff(call, *found);
  MUSTER_CO_TRY(is_masked);
  const auto listeners = co_await count_listeners(call, *found);
  MUSTER_CO_TRY(listeners);
  std::string body;
  common::json_out out(body);
  if (out.object(); found->changes().empty()) {
    out.member("state", "UNCHANGED");
  } else {
    add_change(out, found->changes(0));
    add_rollout(out, found->changes(0), false, *listeners);
  }
  add_warnings(out, *warnings);
  add_diff(out.member("isMasked", *is_masked), *found);
  out.end();
  co_return frontend::json_response(std::move(body));
}

result<http::response> respond(context& call, std::uint64_t partition,
                               const result<model::outcome>& done,
                               const std::vector<std::string>& warnings) {
  const auto row = frontend::decode_outcome<Change>(done);
  MUSTER_TRY(row);
  if (row->id() == 0)
    return frontend::json_response(R"({"state":"UNCHANGED"})");
  const auto id = rules::id_text({row->id(), partition});
  call.request.change_details.add("change", id);
  call.request.change_details.add("state", rules::state_name(*row));
  if (row->status() == Change::FAILED && !row->is_rolled_back())
    return fail(errc::aborted, "the change " + id + " is "
                                   + rules::state_name(*row) + ": "
                                   + row->history().rbegin()->comment());
  std::string body;
  common::json_out out(body);
  add_stored(out.object(), *row, partition);
  add_history(out, *row);
  add_warnings(out, warnings);
  out.end();
  return frontend::json_response(std::move(body),
                                 rules::is_open(*row) ? 202 : 200);
}

/// `may_create` is false if the operation cannot create the config.
async<http::response> submit(context& call, const wire::Operation& operation,
                             bool may_create) {
  const auto& target = operation.target();
  const auto partition =
      rules::partition_of(target, call.node.facts().partitions).value;
  const auto is_dry_run = read_flag(call, "dryRun");
  MUSTER_CO_TRY(is_dry_run);
  if (*is_dry_run)
    co_return co_await preview(call, partition, operation);
  const auto warnings = co_await warnings_about(call, partition, operation);
  const change_source::writer write = [&] {
    return store_of(call, partition).write<change_domain>(operation);
  };
  const auto source = source_for(call, target);
  auto writing = may_create && source && operation.gray().empty()
                     ? (*source)->within_quotas(call, target, write)
                     : write();
  const auto done = co_await std::move(writing);
  co_return respond(call, partition, done, warnings);
}

async<http::response> create(context& call) {
  const auto target = read_target(call);
  MUSTER_CO_TRY(target);
  const auto source = source_for(call, *target);
  MUSTER_CO_TRY(source);
  Change about;
  *about.mutable_target() = *target;
  wire::Request wanted;
  auto operation = operation_of(call, wanted, about);
  MUSTER_CO_TRY(operation);
  MUSTER_CO_TRY(frontend::refuse_if(
      wanted.to_release() != 0 && wanted.action() != wire::Request::ROLL_BACK,
      "only a rollback has toRelease"));
  MUSTER_CO_TRY(frontend::refuse_if(
      !wanted.if_md5().empty()
          && (target->api() != wire::Target::NACOS
              || wanted.action() != wire::Request::PUBLISH
              || frontend::is_for_gray(wanted)),
      "only a publish of a Nacos config's main version has ifMd5"));
  MUSTER_CO_TRY(co_await (*source)->authorize(call, *target, wanted.action()));
  const auto is_visible = co_await may_see(call, about);
  MUSTER_CO_TRY(is_visible);
  if (!*is_visible)
    co_return fail(errc::permission_denied,
                   "a change request shows the current content, so it also "
                   "needs the permission to read the config");
  const auto action = co_await (*source)->command_for(call, *target, wanted);
  MUSTER_CO_TRY(action);
  MUSTER_CO_TRY(rules::check_action(*action));
  MUSTER_CO_TRY(co_await check_queries(call, wanted.rollout()));
  if (wanted.has_rollout())
    *operation->mutable_plan() = wanted.rollout();
  operation->set_request(action->SerializeAsString());
  operation->set_gray(rules::gray_of(*action));
  co_return co_await submit(call, *operation,
                            wanted.action() == wire::Request::PUBLISH);
}

async<void> authorize_write(context& call, const wire::Target& target) {
  const auto source = source_for(call, target);
  MUSTER_CO_TRY(source);
  co_return co_await (*source)->authorize(call, target, wire::Request::PUBLISH);
}

/// Approvers and writers can revert a change, and steer its rollout.
async<wire::Operation> intervention_in(context& call, const Change& row) {
  wire::Review review;
  auto operation = operation_of(call, review, row);
  if (operation && operation->by().role().empty()) {
    MUSTER_CO_TRY(co_await authorize_write(call, operation->target()));
  }
  co_return operation;
}

async<http::response> revert(context& call) {
  const auto stored = co_await find_change(call, false);
  MUSTER_CO_TRY(stored);
  auto operation = co_await intervention_in(call, stored->row());
  MUSTER_CO_TRY(operation);
  operation->set_revert(stored->id.number);
  const auto original = rules::id_text(stored->id);
  call.request.change_details.add("reverts", original);
  // Its notices would otherwise show a change that lacks its approvals.
  const auto note = operation->comment();
  operation->set_comment("Reverts " + original + (note.empty() ? "" : ": ")
                         + note);
  co_return co_await submit(call, *operation, true);
}

async<http::response> decide(context& call, Change::Status to) {
  const auto stored = co_await find_change(call, false);
  MUSTER_CO_TRY(stored);
  wire::Review review;
  auto operation = operation_of(call, review, stored->row());
  MUSTER_CO_TRY(operation);
  if (to == Change::APPROVED && operation->by().name().empty())
    co_return fail(errc::permission_denied,
                   "only a logged-in account can approve a change; enable "
                   "authentication");
  // Without a policy, the API's own permissions say who decides. They also
  // limit an emergency to the configs that its declarer can write or approve.
  const bool is_delegated_emergency =
      !operation->emergency().empty() && operation->by().role().empty()
      && !access::may_everything(call.request.caller);
  if ((!stored->row().has_rule() || is_delegated_emergency)
      && rules::is_open(stored->row())) {
    MUSTER_CO_TRY(co_await authorize_write(call, operation->target()));
  }
  operation->mutable_decision()->set_change(stored->id.number);
  operation->mutable_decision()->set_to(to);
  co_return co_await submit(call, *operation, to == Change::APPROVED);
}

template <Change::Status To>
async<http::response> decide_to(context& call) {
  return decide(call, To);
}

template <pb::rollouts::Step::Kind Kind>
async<http::response> steer(context& call) {
  const auto stored = co_await find_change(call, false);
  MUSTER_CO_TRY(stored);
  auto operation = co_await intervention_in(call, stored->row());
  MUSTER_CO_TRY(operation);
  if (Kind == pb::rollouts::Step::PROMOTE
      && !may_promote(operation->by(), stored->row()))
    co_return fail(errc::permission_denied,
                   "only an administrator, or an approver other than the "
                   "author, can promote a change that has a policy");
  auto& steering = *operation->mutable_rollout();
  steering.set_change(stored->id.number);
  steering.mutable_step()->set_kind(Kind);
  steering.mutable_step()->set_reason(operation->comment());
  co_return co_await submit(call, *operation, false);
}

// -- purging ------------------------------------------------------------------

/// A purge removes the evidence of approvals, so approvers cannot do it.
result<void> admit_purge(context& call) {
  MUSTER_TRY(admit_caller(call));
  if (access::may_everything(call.request.caller))
    return {};
  return fail(errc::permission_denied,
              "only an administrator can purge changes");
}

std::string report_purged(context& call, std::uint64_t count) {
  call.request.change_details.add("purged", std::to_string(count));
  return R"({"purged":)" + std::to_string(count) + '}';
}

async<std::string> purge_by_id(context& call) {
  MUSTER_CO_TRY(admit_purge(call));
  const auto stored = co_await find_change(call, false);
  MUSTER_CO_TRY(stored);
  call.request.change_details.add("change", rules::id_text(stored->id));
  wire::Operation::Purge selection;
  selection.set_change(stored->id.number);
  const auto count = co_await frontend::purge_changes(
      store_of(call, stored->id.partition), selection);
  MUSTER_CO_TRY(count);
  co_return report_purged(call, *count);
}

async<std::string> purge_by_age(context& call) {
  MUSTER_CO_TRY(admit_purge(call));
  const auto days =
      parse_number<std::uint32_t>(call.request.params().get("olderThanDays"));
  if (!days)
    co_return fail(errc::invalid_argument,
                   "olderThanDays must be a number of days; 0 selects all "
                   "changes that have ended");
  wire::Operation::Purge selection;
  const std::uint64_t end_ms = to_unix_ms(call.node.time().wall()) + 1;
  selection.set_ended_before_ms(end_ms
                                - std::min(end_ms, *days * rules::day_ms));
  if (has_scope(call)) {
    const auto scope = read_scope(call);
    MUSTER_CO_TRY(scope);
    *selection.mutable_scope() = *scope;
    call.request.changed_resources.add(model::policies::api_name(*scope) + '/'
                                       + model::policies::scope_name(*scope));
  }
  call.request.change_details.add("olderThanDays", std::to_string(*days));
  std::uint64_t total = 0;
  for (std::uint64_t partition = 0; partition <= call.node.facts().partitions;
       ++partition) {
    const auto count =
        co_await frontend::purge_changes(store_of(call, partition), selection);
    MUSTER_CO_TRY(count);
    total += *count;
  }
  co_return report_purged(call, total);
}

/// Any account gets to the handler, which knows the config.
template <auto Run>
constexpr common::route row(http::method verb, std::string_view pattern) {
  return {.verb = verb,
          .pattern = pattern,
          .needs = {.where = common::scope::accounts,
                    .what = verb == http::method::get ? common::action::read
                                                      : common::action::write,
                    .of = common::resource::identity,
                    .fixed_name = "changes",
                    .subject = common::audit_subject::config,
                    .checked_in_handler = true},
          .call = &frontend::json_handler<Run>,
          .body_bytes_max = pattern == "/v1/changes" ? request_bytes_max : 0};
}

using http::method;
using pb::rollouts::Step;
constexpr common::route rows[] = {
    row<list>(method::get, "/v1/changes"),
    row<create>(method::post, "/v1/changes"),
    row<purge_by_age>(method::del, "/v1/changes"),
    row<purge_by_id>(method::del, "/v1/changes/{id}"),
    row<show<false>>(method::get, "/v1/changes/{id}"),
    row<show<true>>(method::post, "/v1/changes/{id}/reveal"),
    row<decide_to<Change::APPROVED>>(method::post, "/v1/changes/{id}/approve"),
    row<decide_to<Change::REJECTED>>(method::post, "/v1/changes/{id}/reject"),
    row<decide_to<Change::CANCELED>>(method::post, "/v1/changes/{id}/cancel"),
    row<steer<Step::PAUSE>>(method::post, "/v1/changes/{id}/pause"),
    row<steer<Step::RESUME>>(method::post, "/v1/changes/{id}/resume"),
    row<steer<Step::PROMOTE>>(method::post, "/v1/changes/{id}/promote"),
    row<steer<Step::ROLL_BACK>>(method::post, "/v1/changes/{id}/abort"),
    row<revert>(method::post, "/v1/changes/{id}/revert")};

} // namespace change_routes
} // namespace

common::product change_product(std::shared_ptr<const api_context> shared) {
  return {.name = "changes",
          .context_path = "/muster",
          .routes = change_routes::rows,
          .parts = std::move(shared)};
}

} // namespace muster::changes
