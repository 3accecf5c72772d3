#include "protocols/apis/changes/masks.hpp"

#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/changes/formats.hpp"
#include "actors/core/model/changes/lifecycle.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/validation/masking.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/routing/proto_json.hpp"
#include "protocols/frontend/store/validation.hpp"

namespace muster::changes {

namespace {
namespace mask_routes {

constexpr int texts_max = 10;
constexpr std::size_t request_bytes_max = std::size_t{16} << 20U;

using pb::policies::Policy;

async<Policy> policy_of(common::context& call,
                        const pb::changes::Target& config) {
  const auto scope = model::changes::scope_of(config);
  const common::call_scope by{call.node, call.request.meta};
  co_return co_await frontend::local_policy(by, scope);
}

/// `texts` are versions of the config, the oldest first. `type` can be empty.
/// Returns whether it has hidden something.
async<bool> mask_texts(const Policy& policy, const pb::changes::Target& config,
                       std::string type, std::vector<std::string>& texts) {
  if (policy.masks().empty() || texts.empty())
    co_return false;
  const std::vector masks(policy.masks().begin(), policy.masks().end());
  type = model::changes::format_of(config, type);
  const validation::masking_rules rules{
      masks, model::policies::mask_placeholder, type};
  std::function<result<bool>()> task = [&]() -> result<bool> {
    return validation::mask_secrets(rules, texts);
  };
  co_return co_await common::run_on_worker(std::move(task));
}

/// The caller brings the texts, so it needs no permission for the config. To
/// reveal them, it only has that recorded.
template <bool Reveals>
async<std::string> mask(common::context& call) {
  const auto target = named_target(call);
  MUSTER_CO_TRY(target);
  name_in_audit(call, *target);
  pb::changes::Texts body;
  if (Reveals)
    call.request.change_details.add("reveals");
  else if (!common::blank(call.request.body))
    MUSTER_CO_TRY(frontend::read_body(call, body));
  if (body.texts_size() > texts_max)
    co_return fail(errc::invalid_argument, "pass at most 10 texts");
  std::vector<std::string> texts(body.texts().begin(), body.texts().end());
  const auto policy = co_await policy_of(call, *target);
  MUSTER_CO_TRY(policy);
  const auto is_masked =
      co_await mask_texts(*policy, *target, body.type(), texts);
  MUSTER_CO_TRY(is_masked);
  std::string response;
  common::json_out out(response);
  out.object()
      .member("needsRequest", model::changes::needs_request(*policy, *target))
      .member("hasPolicy", frontend::exists(*policy))
      .member("hasMasks", !policy->masks().empty())
      .member("isMasked", *is_masked);
  out.key("texts").values(texts).end();
  co_return response;
}

template <bool Reveals>
constexpr common::route row(std::string_view pattern) {
  return {.verb = http::method::post,
          .pattern = pattern,
          .needs = {.where = common::scope::accounts,
                    .what = common::action::read,
                    .of = common::resource::identity,
                    .fixed_name = "masks",
                    .recorded = Reveals ? common::audited::change
                                        : common::audited::nothing,
                    .subject = common::audit_subject::config},
          .call = &frontend::json_handler<mask<Reveals>>,
          .body_bytes_max = Reveals ? 0 : request_bytes_max};
}

constexpr common::route rows[] = {row<false>("/v1/masks"),
                                  row<true>("/v1/masks/reveal")};

} // namespace mask_routes
} // namespace

common::product mask_product(std::shared_ptr<const api_context> shared) {
  return {.name = "changes",
          .context_path = "/muster",
          .routes = mask_routes::rows,
          .parts = std::move(shared)};
}

async<bool> mask_diff(common::context& call, pb::changes::Found& found) {
  if (found.parts().empty())
    co_return false;
  const auto& target = found.changes(0).target();
  const auto policy = co_await mask_routes::policy_of(call, target);
  MUSTER_CO_TRY(policy);
  bool is_masked = false;
  for (auto& part : *found.mutable_parts()) {
    if (!part.name().starts_with("content") && !part.name().contains("release"))
      continue;
    std::vector<std::string> texts;
    if (part.has_before())
      texts.push_back(part.before());
    if (part.has_after())
      texts.push_back(part.after());
    const auto has_hidden =
        co_await mask_routes::mask_texts(*policy, target, {}, texts);
    MUSTER_CO_TRY(has_hidden);
    is_masked = is_masked || *has_hidden;
    if (part.has_before())
      part.set_before(texts.front());
    if (part.has_after())
      part.set_after(texts.back());
  }
  co_return is_masked;
}

} // namespace muster::changes
