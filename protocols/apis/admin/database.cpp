#include "protocols/apis/admin/database.hpp"

#include <memory>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/apis/admin/members.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/store/questions.hpp"

namespace muster::admin {

namespace {
namespace database_api {

namespace operation = database_operation;

constexpr std::size_t id_bytes_max = 64;

struct database_parts final : common::product_dependencies {
  database_control own;
};

/// Each member compares the partitions that it leads, but only one claims.
awaitable<result<std::string>> perform(context& c, std::string_view what) {
  const auto& parts = c.dependencies<database_parts>();
  const std::string id(c.request.params().get("id"));
  if (id.empty() || id.size() > id_bytes_max)
    co_return fail(errc::invalid_argument,
                   "the parameter id must have 1 to 64 characters");
  if (!parts.own)
    co_return fail(errc::failed_precondition,
                   "this node has no SQL mirror; set db.url, and for "
                   "MySQL db.mysql.enabled");
  if (c.node.state() != api::node_state::serving)
    co_return fail(errc::unavailable,
                   "this node is not serving; use another one");
  std::string json;
  common::json_out out(json);
  out.object().member("partitions", c.node.facts().partitions + 1);
  out.key("members").array().raw(parts.own(what, id));
  if (!c.node.facts().standalone && what != operation::claim) {
    const auto body = std::string(what) + ' ' + id;
    const auto others = co_await common::ask_members(
        c.node, c.request.meta, common::question_about(database_topic, body));
    if (others)
      for (const auto& each : others->answers)
        out.raw(each);
  }
  out.end().end();
  co_return json;
}

awaitable<result<std::string>> start_verification(context& c) {
  const auto repair = c.request.params().get("repair", operation::repair_none);
  if (repair != operation::repair_none && repair != operation::repair_safe
      && repair != operation::repair_all)
    co_return fail(errc::invalid_argument,
                   "the parameter repair must be none, safe or all");
  co_return co_await perform(c, repair);
}

awaitable<result<std::string>> start_claim(context& c) {
  return perform(c, operation::claim);
}

awaitable<result<std::string>> show_progress(context& c) {
  return perform(c, operation::progress);
}

/// For administrators only, because the results name configs and accounts.
constexpr common::permission of_administrators(common::action what) {
  return {common::scope::accounts, what, common::resource::fixed,
          "console/database"};
}

constexpr common::route rows[] = {
    {http::method::post, "/v1/database/verify",
     of_administrators(common::action::write), common::compat_switch::none,
     &frontend::json_handler<start_verification, answer_of>},
    {http::method::post, "/v1/database/claim",
     of_administrators(common::action::write), common::compat_switch::none,
     &frontend::json_handler<start_claim, answer_of>},
    {http::method::get, "/v1/database/progress",
     of_administrators(common::action::read), common::compat_switch::none,
     &frontend::json_handler<show_progress, answer_of>}};

constexpr std::string_view audited_params[] = {"repair"};

} // namespace database_api
} // namespace

common::product database_product(database_control own) {
  auto parts = std::make_shared<database_api::database_parts>();
  parts->own = std::move(own);
  auto out = http_product();
  out.routes = database_api::rows;
  out.parts = std::move(parts);
  out.audit = {.params = database_api::audited_params};
  return out;
}

api::question_handler database_question_handler(database_control own) {
  return [control = std::move(own)](
             const std::string& question,
             const std::function<void(result<std::string>)>& respond) {
    std::string_view id = question;
    const auto what = take_until(id, ' ');
    if (control)
      respond(control(what, id));
    else
      respond(fail(errc::failed_precondition, "this node has no SQL mirror"));
  };
}

} // namespace muster::admin
