#include "protocols/frontend/store/validation.hpp"

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/validation/content.hpp"
#include "protocols/base/validation/hazards.hpp"

namespace muster::frontend {

namespace {
namespace validating {

using boost::asio::awaitable;
using model::policy_domain;
namespace wire = pb::policies;

/// One round is enough, unless the content or the policy changes meanwhile, or
/// a command releases more documents than one outcome holds.
constexpr int rounds_max = 100;
constexpr int pause_doublings_max = 7;

std::atomic<std::uint64_t> valid_count{0};
std::atomic<std::uint64_t> invalid_count{0};

constexpr const char* hidden_cause = "the policy's masks hide the cause";

bool is_quick(std::string_view content) {
  constexpr std::size_t short_bytes_max = 8U << 10U;
  // Entities can expand a short XML document into a long one.
  return content.size() <= short_bytes_max && !content.contains("<!ENTITY");
}

std::string with_schema_name(const error& mismatch,
                             const wire::Policy::Schema& rule) {
  return mismatch.message + " (schema "
         + (rule.name().empty() ? "for " + rule.pattern() : rule.name()) + ')';
}

std::string violation_in(const wire::Document& document) {
  const auto check = [&document](std::string_view schema) {
    return check_document(document.format(), document.content(), schema,
                          document.has_masks());
  };
  if (const auto formed = check({}); !formed)
    return formed.error().message;
  for (const auto& rule : document.schemas())
    if (const auto fits = check(rule.schema()); !fits)
      return with_schema_name(fits.error(), rule);
  return {};
}

std::string hazard_in(const wire::Document& document) {
  if (auto hazard =
          validation::find_syntax_hazard(document.format(), document.content());
      !hazard.empty())
    return hazard;
  for (const auto& rule : document.schemas())
    if (const auto fits = validation::check_dotted_keys(
            document.format(), document.content(), rule.schema(),
            document.is_key_values());
        !fits)
      return "with its dotted keys nested as in Spring, "
             + with_schema_name(fits.error(), rule);
  return {};
}

std::string clipped(std::string_view problem) {
  auto out = to_utf8(problem).substr(0, model::policies::problem_bytes_max);
  out.resize(utf8_prefix(out));
  return out;
}

findings findings_in(const wire::Document& document, bool with_warning) {
  findings out{clipped(violation_in(document)), {}};
  if (out.problem.empty() && (with_warning || document.is_strict()))
    (document.is_strict() ? out.problem : out.warning) =
        clipped(hazard_in(document));
  return out;
}

awaitable<result<findings>> inspect(const wire::Document& document,
                                    bool with_warning) {
  findings out{document.problem(), {}};
  if (!out.problem.empty())
    co_return out;
  if (document.schemas().empty() && is_quick(document.content()))
    co_return findings_in(document, with_warning);
  std::function<void()> job = [&] {
    out = findings_in(document, with_warning);
  };
  MUSTER_CO_TRY(co_await common::offload(std::move(job)));
  co_return out;
}

/// Writers of one aggregated config invalidate each other's verdicts, so they
/// wait for different times. The log index of the refusal serves as the seed.
milliseconds pause_before(int round, const write_outcome& refused) {
  const auto limit = std::uint64_t{1} << std::min(round, pause_doublings_max);
  return milliseconds(refused ? mix(refused->index.value) % limit : 0);
}

/// Returns the command that stores the verdicts which `request` asks for.
awaitable<result<proposal>> judge(const proposal& refused,
                                  const model::outcome& request) {
  wire::Documents documents;
  if (!documents.ParseFromString(request.data))
    co_return fail(errc::internal, "cannot decode the contents to validate");
  wire::Change change;
  auto& verdicts = *change.mutable_verdicts();
  for (const auto& document : documents.all()) {
    const auto found = co_await inspect(document, false);
    MUSTER_CO_TRY(found);
    ++(found->problem.empty() ? valid_count : invalid_count);
    auto& verdict = *verdicts.add_all();
    verdict.set_digest(document.digest());
    verdict.set_problem(found->problem);
  }
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(refused.command->time_ms());
  model::pack(policy_domain::number, change, *command);
  co_return proposal{refused.partition, std::move(command)};
}

/// Whatever became of the verdicts, the caller's own command was not applied.
write_outcome without_verdict(const write_outcome& stored) {
  const auto why = stored ? stored->to_error() : stored.error();
  if (why.code != errc::unknown && why.code != errc::deadline_exceeded)
    return std::unexpected(why);
  return fail(errc::unavailable,
              "the config was not changed, because its validation could not be "
              "stored: "
                  + why.message);
}

/// Returns the indexes of the commands whose verdicts are now stored. The
/// other ones that waited get an error as their outcome.
awaitable<std::vector<std::size_t>>
store_verdicts(const proposal_sender& send, std::span<const proposal> all,
               std::span<write_outcome> outcomes) {
  std::vector<std::size_t> judged;
  std::vector<proposal> commands;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const auto& outcome = outcomes[at];
    if (!outcome || !awaits_validation(outcome))
      continue;
    auto command = co_await judge(all[at], *outcome);
    if (command) {
      judged.push_back(at);
      commands.push_back(std::move(*command));
    } else {
      outcomes[at] = std::unexpected(command.error());
    }
  }
  const auto stored = co_await send(std::move(commands));
  std::vector<std::size_t> ready;
  for (std::size_t at = 0; at < judged.size(); ++at)
    if (const auto& done = stored[at]; done && done->code == errc::ok)
      ready.push_back(judged[at]);
    else
      outcomes[judged[at]] = without_verdict(done);
  co_return ready;
}

} // namespace validating
} // namespace

boost::asio::awaitable<void>
validate_and_repeat(const proposal_sender& send, std::span<const proposal> all,
                    std::span<write_outcome> outcomes) {
  using namespace validating;
  for (int round = 0; std::ranges::any_of(outcomes, awaits_validation);
       ++round) {
    if (round == rounds_max) {
      std::ranges::replace_if(
          outcomes, awaits_validation,
          write_outcome(fail(errc::unavailable,
                             "the config or its policy keeps changing during "
                             "the validation; try again")));
      co_return;
    }
    // Every second round pauses and then only asks again, because documents
    // from before a pause would be out of date.
    const bool pauses = round % 2 == 1;
    std::vector<std::size_t> ready;
    if (pauses) {
      for (std::size_t at = 0; at < all.size(); ++at)
        if (awaits_validation(outcomes[at]))
          ready.push_back(at);
      co_await common::delay_until(
          system_clock().steady()
          + pause_before(round / 2 + 2, outcomes[ready.front()]));
    } else {
      ready = co_await store_verdicts(send, all, outcomes);
    }
    std::vector<proposal> again;
    again.reserve(ready.size());
    for (const auto at : ready)
      again.push_back(all[at]);
    auto repeated = co_await send(std::move(again));
    for (std::size_t at = 0; at < ready.size(); ++at)
      outcomes[ready[at]] = std::move(repeated[at]);
  }
}

boost::asio::awaitable<void> validate_and_repeat(common::call_scope by,
                                                 const proposal& one,
                                                 write_outcome& outcome) {
  const auto send = sender_for(by);
  const std::span<const proposal> all(&one, 1);
  const std::span<write_outcome> outcomes(&outcome, 1);
  co_await validate_and_repeat(send, all, outcomes);
}

boost::asio::awaitable<std::vector<write_outcome>>
propose_all(common::call_scope by, std::vector<proposal> all) {
  const auto send = sender_for(by);
  auto outcomes = co_await send(all);
  co_await validate_and_repeat(send, all, outcomes);
  co_return outcomes;
}

boost::asio::awaitable<result<findings>>
inspect_document(const pb::policies::Document& document) {
  return validating::inspect(document, true);
}

bool exists(const pb::policies::Policy& policy) {
  return policy.has_stamp() && !policy.stamp().is_removed();
}

boost::asio::awaitable<result<bool>> has_policy(store first,
                                                std::string_view space) {
  pb::policies::Read query;
  *query.mutable_stamp() = model::policies::nacos_scope(space);
  const auto found =
      co_await first.read<model::policy_domain>(query, consistency::local);
  MUSTER_CO_TRY(found);
  co_return !found->stamps().empty() && !found->stamps(0).is_removed();
}

boost::asio::awaitable<result<pb::policies::Policy>>
local_policy(common::call_scope by, const pb::policies::Scope& scope) {
  // Older members do not know the query, and cannot have a policy.
  if (!is_upgrade_complete(by.node, model::policy_domain::command_set))
    co_return pb::policies::Policy{};
  pb::policies::Read query;
  *query.mutable_policy() = scope;
  const store first(by.node, by.meta, partition_id{0});
  auto found =
      co_await first.read<model::policy_domain>(query, consistency::local);
  MUSTER_CO_TRY(found);
  co_return std::move(*found->mutable_policy());
}

boost::asio::awaitable<result<void>> preview_write(common::call_scope by,
                                                   const config_write& write) {
  const auto& key = write.key;
  // Without a policy, the partition's members may be too old for the query.
  const store first(by.node, by.meta, partition_id{0});
  const auto is_protected = co_await has_policy(first, key.space);
  MUSTER_CO_TRY(is_protected);
  if (!*is_protected)
    co_return result<void>{};
  pb::policies::Read query;
  auto& preview = *query.mutable_preview();
  preview.set_space(std::string(key.space));
  preview.set_group(std::string(key.group));
  preview.set_data_id(std::string(key.name));
  preview.set_content(std::string(write.content));
  preview.set_type(to_utf8(write.type));
  preview.set_keeps_type(write.keeps_type);
  preview.set_has_data_key(write.has_data_key);
  const store partition(by.node, by.meta,
                        model::config_partition(key.space, key.group,
                                                by.node.facts().partitions));
  co_return co_await preview_write(partition, query);
}

boost::asio::awaitable<result<void>>
preview_write(store partition, const pb::policies::Read& query) {
  const auto found =
      co_await partition.read<model::policy_domain>(query, consistency::local);
  MUSTER_CO_TRY(found);
  MUSTER_CO_TRY(co_await require_valid(found->documents()));
  co_return result<void>{};
}

boost::asio::awaitable<result<std::vector<std::string>>> require_valid(
    const google::protobuf::RepeatedPtrField<pb::policies::Document>& all) {
  std::vector<std::string> warnings;
  for (const auto& document : all) {
    const auto found = co_await inspect_document(document);
    MUSTER_CO_TRY(found);
    if (!found->problem.empty())
      co_return std::unexpected(
          model::policies::violation_of(document, found->problem));
    if (!found->warning.empty())
      warnings.push_back(document.config() + ": " + found->warning);
  }
  co_return warnings;
}

validation_counts count_validations() {
  return {validating::valid_count.load(), validating::invalid_count.load()};
}

boost::asio::awaitable<result<bool>>
has_masks(common::call_scope by, const pb::policies::Scope& scope) {
  const auto policy = co_await local_policy(by, scope);
  MUSTER_CO_TRY(policy);
  co_return !policy->masks().empty();
}

std::optional<common::syntax_fault>
syntax_fault_in(common::syntax of, std::string_view content, bool has_masks) {
  auto fault = common::check_syntax(of, content);
  if (fault && has_masks)
    fault->cause = validating::hidden_cause;
  return fault;
}

result<void> check_document(std::string_view format, std::string_view content,
                            std::string_view schema, bool has_masks) {
  auto checked = validation::check_content(format, content, schema);
  if (checked || !has_masks || validation::check_content(format, content, {}))
    return checked;
  const auto of = common::syntax_named(format);
  const auto fault = of ? syntax_fault_in(*of, content, true) : std::nullopt;
  return fail(errc::invalid_argument,
              "the content is not valid " + std::string(format) + ": "
                  + (fault ? fault->text() : validating::hidden_cause));
}

boost::asio::awaitable<result<std::optional<common::syntax_fault>>>
find_syntax_fault(common::call_scope by, std::string_view space,
                  common::syntax of, std::string_view content) {
  using verdict = result<std::optional<common::syntax_fault>>;
  verdict found;
  if (validating::is_quick(content)) {
    found = common::check_syntax(of, content);
  } else {
    std::function<verdict()> job = [of, text = std::string{content}] {
      return common::check_syntax(of, text);
    };
    found = co_await common::run_on_worker(std::move(job));
  }
  // A valid content costs no read of the policy.
  if (!found || !*found)
    co_return found;
  const auto scope = model::policies::nacos_scope(space);
  const auto is_secret = co_await has_masks(by, scope);
  MUSTER_CO_TRY(is_secret);
  if (auto& fault = *found; fault && *is_secret)
    fault->cause = validating::hidden_cause;
  co_return found;
}

boost::asio::awaitable<result<void>> require_syntax(common::call_scope by,
                                                    std::string_view space,
                                                    common::syntax of,
                                                    std::string_view content) {
  const auto found = co_await find_syntax_fault(by, space, of, content);
  MUSTER_CO_TRY(found);
  if (const auto& fault = *found)
    co_return fail(errc::invalid_argument, "invalid content, " + fault->text());
  co_return result<void>{};
}

boost::asio::awaitable<result<std::optional<common::syntax>>>
stored_syntax(common::call_scope by, key_view key, std::string_view new_type) {
  const auto config = co_await common::load_config(by, key);
  MUSTER_CO_TRY(config);
  const auto& stored = *config;
  co_return common::syntax_named(stored && stored->formal ? stored->formal->type
                                                          : new_type);
}

} // namespace muster::frontend
