#include "protocols/apis/changes/masks.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/access/pattern.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/model/changes/formats.hpp"
#include "actors/core/model/changes/lifecycle.hpp"
#include "actors/core/model/policy/domain.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/validation/masking.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/routing/proto_json.hpp"

namespace muster::changes {

namespace {
namespace mask_routes {

constexpr int texts_max = 10;
constexpr std::size_t request_bytes_max = std::size_t{16} << 20U;

struct masked_texts {
  std::vector<std::string> texts;
  bool has_masks = false; ///< the policy has some
  bool is_masked = false;
  bool needs_request = false; ///< the policy refuses direct writes
};

/// `texts` are versions of the config, the oldest first. `type` can be empty.
async<masked_texts> mask_texts(common::context& call,
                               const pb::changes::Target& config,
                               std::string type,
                               std::vector<std::string> texts) {
  pb::policies::Read query;
  *query.mutable_policy() = model::changes::scope_of(config);
  const auto first = store_of(call, 0);
  result<pb::policies::Found> found;
  // Older members do not know the query, and cannot have a policy.
  if (frontend::is_upgrade_complete(call.node,
                                    model::policy_domain::command_set))
    found = co_await first.read<model::policy_domain>(
        query, frontend::consistency::local);
  MUSTER_CO_TRY(found);
  std::vector<access::pattern> patterns;
  for (const auto& mask : found->policy().masks())
    patterns.push_back(access::pattern::glob(ascii::lower(mask)));
  masked_texts out{std::move(texts), !patterns.empty()};
  out.needs_request = model::changes::needs_request(found->policy(), config);
  if (patterns.empty() || out.texts.empty())
    co_return out;
  type = model::changes::format_of(config, type);
  const validation::masking_rules rules{
      [&patterns](std::string_view key) {
        return std::ranges::any_of(
            patterns, [key](const auto& one) { return one.matches(key); });
      },
      model::policies::mask_placeholder, type};
  std::function<result<bool>()> task = [&]() -> result<bool> {
    return validation::mask_secrets(rules, out.texts);
  };
  const auto is_masked = co_await common::run_on_worker(std::move(task));
  MUSTER_CO_TRY(is_masked);
  out.is_masked = *is_masked;
  co_return out;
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
  const auto shown =
      co_await mask_texts(call, *target, body.type(), std::move(texts));
  MUSTER_CO_TRY(shown);
  std::string response;
  common::json_out out(response);
  out.object()
      .member("needsRequest", shown->needs_request)
      .member("hasMasks", shown->has_masks)
      .member("isMasked", shown->is_masked);
  out.key("texts").values(shown->texts).end();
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
  bool is_masked = false;
  for (auto& part : *found.mutable_parts()) {
    if (!part.name().starts_with("content") && !part.name().contains("release"))
      continue;
    std::vector<std::string> texts;
    if (part.has_before())
      texts.push_back(part.before());
    if (part.has_after())
      texts.push_back(part.after());
    auto shown = co_await mask_routes::mask_texts(
        call, found.changes(0).target(), {}, std::move(texts));
    MUSTER_CO_TRY(shown);
    is_masked = is_masked || shown->is_masked;
    if (part.has_before())
      part.set_before(shown->texts.front());
    if (part.has_after())
      part.set_after(shown->texts.back());
  }
  co_return is_masked;
}

} // namespace muster::changes
