#include "protocols/apis/apollo/releasing/change_requests.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/apollo/access.hpp"
#include "actors/core/model/apollo/adapter.hpp"
#include "actors/core/model/apollo/releasing.hpp"
#include "actors/core/model/apollo/structure.hpp"
#include "actors/core/permissions/apollo.hpp"
#include "protocols/apis/apollo/clients/explain.hpp"
#include "protocols/apis/apollo/context.hpp"

namespace muster::apollo {

namespace {
namespace requesting {

namespace rp = pb::apollo::releasing;
using frontend::refuse_if;
using model::apollo_releases_domain;
using model::apollo::place_of_target;
using pb::changes::Request;

/// Whether the caller has `wanted`, or else `other`.
awaitable<result<bool>> has_right(common::context& call, const ap::Place& place,
                                  right wanted, right other) {
  model::apollo_access_domain::read query;
  query.mutable_who()->set_user(frontend::account_of(call.request.caller));
  *query.mutable_who()->mutable_about() = place;
  auto found = co_await read<model::apollo_access_domain>(
      call.node, call.request.meta, query, consistency::local);
  MUSTER_CO_TRY(found);
  if (!found->has_standing()
      || found->standing().user().profile().is_disabled())
    co_return false;
  const auto who = api_caller_of(std::move(*found->mutable_standing()));
  co_return who.may(wanted, place) || who.may(other, place);
}

bool sets_rules(const Request& wanted) {
  return !wanted.gray_ips().empty() || !wanted.gray_labels().empty();
}

result<void> check_fields(const Request& wanted) {
  MUSTER_TRY(refuse_if(wanted.has_content() || !wanted.type().empty()
                           || !wanted.encrypted_data_key().empty()
                           || wanted.action() == Request::SET_SCHEMA,
                       "a change for Apollo releases the namespace's current "
                       "items; edit those first, and pass no content"));
  return refuse_if(sets_rules(wanted) && wanted.action() != Request::PUBLISH,
                   "gray rules cannot be combined with another action");
}

rp::Note note_of(const Request& wanted) {
  auto comment =
      wanted.note().substr(0, apollo_releases_domain::text_bytes_max);
  comment.resize(utf8_prefix(comment));
  rp::Note out;
  out.set_title("change request");
  out.set_comment(std::move(comment));
  return out;
}

/// `found` has the namespace and its branch.
result<void> choose_operation(const Request& wanted, const rp::Found& found,
                              rp::Change& out) {
  const bool is_gray =
      frontend::is_for_gray(wanted) || wanted.action() == Request::MERGE;
  if (is_gray && !found.has_branch())
    return fail(errc::failed_precondition,
                "the namespace has no gray branch; create one first");
  if (is_gray)
    out.set_branch(found.branch().place().cluster());
  if (wanted.action() == Request::DELETE) {
    out.mutable_drop_branch();
  } else if (wanted.action() == Request::MERGE) {
    *out.mutable_merge()->mutable_note() = note_of(wanted);
  } else if (wanted.action() == Request::ROLL_BACK) {
    out.mutable_rollback()->set_release(
        (is_gray ? found.branch() : found.main()).release());
    if (wanted.to_release() != 0)
      out.mutable_rollback()->set_to(wanted.to_release());
  } else if (sets_rules(wanted)) {
    MUSTER_TRY(refuse_if(found.branch().release() == 0,
                         "the gray branch has no release yet, so set its rules "
                         "directly, and then request its release"));
    auto& rule = *out.mutable_set_rules()->add_rules();
    rule.set_client_app(found.main().place().app());
    *rule.mutable_ips() = wanted.gray_ips();
    *rule.mutable_labels() = wanted.gray_labels();
  } else {
    *out.mutable_publish()->mutable_note() = note_of(wanted);
  }
  return {};
}

class application_source final : public frontend::change_source {
public:
  explicit application_source(std::vector<std::string> envs)
      : envs_(std::move(envs)) {}

  target::Api api() const override { return target::APOLLO; }

  result<void> normalize(target& config) const override {
    if (std::ranges::count(envs_, config.env()) == 0)
      return fail(errc::invalid_argument, "unknown environment " + config.env()
                                              + "; this cluster has "
                                              + join(envs_, ", "));
    constexpr std::string_view suffix = ".properties";
    if (model::apollo::lower(config.name()).ends_with(suffix))
      config.mutable_name()->resize(config.name().size() - suffix.size());
    return refuse_if(config.name().empty() || !is_utf8(config.name())
                         || !model::apollo::is_name(config.group()),
                     "invalid name of a cluster or a namespace");
  }

  /// Having an account is not enough, because access keys can protect the
  /// application.
  async<bool> may_read(common::context& call,
                       const target& config) const override {
    const auto place = place_of_target(config);
    co_return co_await has_right(call, place, right::modify, right::release);
  }

  async<bool> may_publish(common::context& call,
                          const target& config) const override {
    const auto place = place_of_target(config);
    co_return co_await has_right(call, place, right::release, right::release);
  }

  async<void> authorize(common::context& call, const target& config,
                        request::Action action) const override {
    const auto place = place_of_target(config);
    const bool deletes = action == request::DELETE;
    const auto wanted = deletes ? right::delete_namespace : right::release;
    const auto allowed = co_await has_right(call, place, wanted, wanted);
    MUSTER_CO_TRY(allowed);
    if (*allowed)
      co_return result<void>{};
    co_return fail(errc::permission_denied,
                   std::string("no permission to ")
                       + (deletes ? "delete" : "release") + " this namespace");
  }

  async<pb::Command> command_for(common::context& call, const target& config,
                                 const request& wanted) const override {
    MUSTER_CO_TRY(check_fields(wanted));
    rp::Read query;
    *query.mutable_place() = place_of_target(config);
    query.set_branch("");
    const auto found = co_await read<apollo_releases_domain>(
        call.node, call.request.meta, query, consistency::linearizable);
    MUSTER_CO_TRY(found);
    if (!found->refusal().empty())
      co_return fail(errc::not_found, found->refusal());
    MUSTER_CO_TRY(refuse_if(
        model::apollo::lower(found->main().place().cluster())
                != model::apollo::lower(config.group())
            || !found->main().parent_cluster().empty(),
        "name the cluster of the gray branch, not the branch itself"));
    const auto account = frontend::account_of(call.request.caller);
    const auto by =
        author_named(account.empty() ? model::apollo::built_in_user : account);
    pb::Command out;
    if (wanted.action() == request::DELETE && !wanted.gray()) {
      MUSTER_CO_TRY(refuse_if(found->main().release() == 0
                                  && found->branch().release() == 0,
                              "the namespace has no release, so delete it "
                              "directly"));
      model::apollo_structure_domain::change removal;
      *removal.mutable_by() = by;
      *removal.mutable_delete_namespace() = found->main().place();
      model::pack(model::apollo_structure_domain::number, removal, out);
      co_return out;
    }
    rp::Change change;
    *change.mutable_by() = by;
    *change.mutable_place() = found->main().place();
    MUSTER_CO_TRY(choose_operation(wanted, *found, change));
    model::pack(apollo_releases_domain::number, change, out);
    co_return out;
  }

  async<std::vector<frontend::delivery>>
  explain(common::context& call, const target& config,
          const frontend::client_description& client) const override {
    return explain_namespace(call, config, client);
  }

  async<std::vector<frontend::neighbor>>
  find_neighbors(common::context& call, const target& config) const override {
    return apollo::find_neighbors(call, config, envs_);
  }

private:
  const std::vector<std::string> envs_;
};

} // namespace requesting
} // namespace

std::shared_ptr<const frontend::change_source>
make_change_source(std::vector<std::string> envs) {
  return std::make_shared<requesting::application_source>(std::move(envs));
}

} // namespace muster::apollo
