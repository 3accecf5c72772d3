#include "protocols/apis/conflux/operations/change_requests.hpp"

#include <utility>

#include "actors/core/model/conflux/adapter.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/core/model/packed.hpp"
#include "protocols/apis/conflux/operations/explain.hpp"
#include "protocols/apis/conflux/operations/steps.hpp"

namespace muster::conflux {

namespace {
namespace requesting {

using frontend::refuse_if;
using model::releases::name_of_target;
using muster::pb::changes::Request;

result<void> check_fields(const Request& wanted) {
  MUSTER_TRY(refuse_if(frontend::is_for_gray(wanted)
                           || wanted.action() == Request::ROLL_BACK
                           || wanted.action() == Request::MERGE,
                       "request a canary or a rollback through Conflux's own "
                       "API, which makes it a proposal"));
  MUSTER_TRY(refuse_if(!wanted.encrypted_data_key().empty(),
                       "only a Nacos config has an encrypted data key"));
  return refuse_if(wanted.has_content() == (wanted.action() == Request::DELETE),
                   "a deletion has no content, and any other change needs one");
}

awaitable<result<pb::Change>> publication(const call& by, const pb::Name& name,
                                          const pb::Found& found,
                                          const Request& wanted) {
  json::object fields;
  fields["content"] = wanted.content();
  if (!wanted.type().empty())
    fields["format"] = wanted.type();
  auto content = extract::content_of(fields);
  MUSTER_CO_TRY(content);
  pb::Config config;
  *config.mutable_name() = name;
  config.set_format(steps::format_by_ending(name.name()));
  if (!found.configs().empty())
    config = found.configs(0);
  pb::Change out;
  const auto is_same = co_await steps::is_released(by, config, *content);
  MUSTER_CO_TRY(is_same);
  // Another version would always differ. This has no effect, so nothing is
  // stored.
  if (*is_same) {
    out.mutable_configure()->set_config(config.id());
    co_return out;
  }
  auto version = co_await steps::prepare(by, config, steps::tenant_in(found),
                                         std::move(*content));
  MUSTER_CO_TRY(version);
  if (found.configs().empty()) {
    *out.mutable_create()->mutable_config() = std::move(config);
    *out.mutable_create()->mutable_first() = std::move(*version);
  } else {
    out.mutable_act()->set_config(config.id());
    *out.mutable_act()->mutable_plan()->mutable_publish()->mutable_fresh() =
        std::move(*version);
  }
  co_return out;
}

awaitable<result<pb::Change>> change_for(const call& by, const pb::Name& name,
                                         const pb::Found& found,
                                         const Request& wanted) {
  if (wanted.action() == Request::PUBLISH)
    co_return co_await publication(by, name, found, wanted);
  if (found.configs().empty())
    co_return fail(errc::not_found, "there is no config " + path_text(name));
  pb::Change out;
  if (wanted.action() == Request::DELETE) {
    out.set_remove(found.configs(0).id());
    co_return out;
  }
  MUSTER_CO_TRY(co_await steps::examine_schema(wanted.content()));
  out.mutable_configure()->set_config(found.configs(0).id());
  out.mutable_configure()->set_schema(wanted.content());
  co_return out;
}

class tenant_source final : public frontend::change_source {
public:
  explicit tenant_source(const std::shared_ptr<api_context>& shared)
      : shared_(shared) {}

  target::Api api() const override { return target::CONFLUX; }

  result<void> normalize(target& config) const override {
    return extract::check_name(name_of_target(config));
  }

  async<bool> may_read(common::context& call,
                       const target& config) const override {
    co_return may(call.request.caller, act::read, name_of_target(config));
  }

  async<bool> may_publish(common::context& call,
                          const target& config) const override {
    const auto name = name_of_target(config);
    co_return may(call.request.caller, act::publish, name)
        && may(call.request.caller, act::write, name);
  }

  async<void> authorize(common::context& call, const target& config,
                        request::Action action) const override {
    const auto name = name_of_target(config);
    const auto found = co_await find(call, name);
    MUSTER_CO_TRY(found);
    const auto by = call_for(call);
    if (action == request::PUBLISH)
      MUSTER_CO_TRY(admit(by, act::publish, name, nullptr));
    co_return admit(by, action == request::DELETE ? act::remove : act::write,
                    name, steps::tenant_in(*found));
  }

  async<muster::pb::Command> command_for(common::context& call,
                                         const target& config,
                                         const request& wanted) const override {
    MUSTER_CO_TRY(check_fields(wanted));
    const auto name = name_of_target(config);
    const auto found = co_await find(call, name);
    MUSTER_CO_TRY(found);
    const auto by = call_for(call);
    const auto body = co_await change_for(by, name, *found, wanted);
    MUSTER_CO_TRY(body);
    muster::pb::Command out;
    model::pack(model::releases::domain_number, *body, out);
    co_return out;
  }

  async<std::vector<frontend::delivery>>
  explain(common::context& call, const target& config,
          const frontend::client_description& client) const override {
    return explain_config(call, config, client);
  }

  async<std::vector<frontend::neighbor>>
  find_neighbors(common::context& call, const target& config) const override {
    return conflux::find_neighbors(call, config);
  }

private:
  conflux::call call_for(const common::context& call) const {
    return {call.node, *shared_, call.request.meta, call.request.caller};
  }

  static async<pb::Found> find(common::context& call, const pb::Name& name) {
    pb::Read query;
    *query.mutable_name() = name;
    return read(call.node, call.request.meta, std::move(query),
                consistency::linearizable);
  }

  const std::shared_ptr<api_context>& shared_;
};

} // namespace requesting
} // namespace

std::shared_ptr<const frontend::change_source>
make_change_source(const std::shared_ptr<api_context>& shared) {
  return std::make_shared<requesting::tenant_source>(shared);
}

} // namespace muster::conflux
