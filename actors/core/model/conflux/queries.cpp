#include <algorithm>
#include <utility>

#include "actors/core/model/conflux/adapter.hpp"
#include "actors/core/model/conflux/changes.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/rollout/selection.hpp"

namespace muster::model {

namespace releases {

namespace {

using cx::Read;
using limits = releases_domain;

constexpr std::uint32_t rows_default = 100;
/// The most rows that one query scans, including those that do not match.
constexpr std::size_t looked_at_max = 10'000;

template <class Row>
using row_list = google::protobuf::RepeatedPtrField<Row>;

template <class Row>
void add(row_list<Row>* to, std::optional<Row> row) {
  if (row)
    *to->Add() = std::move(*row);
}

bool fits(const std::string& wanted, const std::string& part) {
  return wanted.empty() || wanted == part;
}

/// Executes one query.
class inquiry {
public:
  inquiry(const state_reader& state, const Read& what, cx::Found& answer)
      : state_(state), what_(what), answer_(answer),
        limit_(what.limit() == 0 ? rows_default
                                 : std::min(what.limit(), limits::rows_max)) {}

  void run() {
    if (what_.has_id())
      add_config(config_with(state_, what_.id()));
    else if (what_.has_name())
      add_config(configs::get(state_, key_of(what_.name())));
    if (!answer_.configs().empty())
      ask_config(*answer_.mutable_configs(0));
    ask_others();
  }

private:
  void add_tenant(const std::string& name) {
    if (answer_.tenants().empty())
      add(answer_.mutable_tenants(), tenants::get(state_, encode(name)));
  }

  void add_config(std::optional<cx::Config> row) {
    add_tenant(row ? row->name().tenant() : what_.name().tenant());
    add(answer_.mutable_configs(), std::move(row));
  }

  void ask_config(cx::Config& config) {
    switch (what_.what_case()) {
    case Read::kResolve:
      return resolve(config);
    case Read::kVersion:
      return add(answer_.mutable_versions(),
                 with_content(state_, config.id(), what_.version()));
    case Read::kVersions:
      return list<versions>(encode(config.id()), answer_.mutable_versions());
    case Read::kRetentionAt:
      return list_verdicts(config);
    case Read::kRelease:
      return add(answer_.mutable_releases(),
                 current_releases::get(state_, key_of(config.name())));
    default:
      return;
    }
  }

  void ask_others() {
    switch (what_.what_case()) {
    case Read::kConfigsBelow:
      return list_configs(what_.configs_below());
    case Read::kTenant:
      return add_tenant(what_.tenant());
    case Read::kTenants:
      return list<tenants>({}, answer_.mutable_tenants());
    case Read::kProposal:
      return find_proposal();
    case Read::kProposalsOf:
      return list_proposals(what_.proposals_of());
    case Read::kWebhook:
      add(answer_.mutable_webhooks(),
          webhooks::get(state_, encode(what_.webhook())));
      if (!answer_.webhooks().empty())
        add_tenant(answer_.webhooks(0).tenant());
      return;
    case Read::kWebhooks:
      return list<webhooks>({}, answer_.mutable_webhooks());
    case Read::kCollected:
      if (auto row = collections::get(state_, last_collection))
        *answer_.mutable_collected() = std::move(*row);
      return;
    case Read::kDeliveries:
      return list_deliveries();
    case Read::kUnmirrored:
      return list<unmirrored>({}, answer_.mutable_releases());
    case Read::kChores:
      return list_maintenance();
    default:
      return;
    }
  }

  void resolve(cx::Config& config) {
    config.clear_schema();
    for (auto& tenant : *answer_.mutable_tenants())
      tenant.clear_applications();
    const auto* rule = match(config.rules(), what_.resolve().labels());
    if (!rule)
      return;
    *answer_.mutable_rule() = *rule;
    if (const auto overlay = rule->labels().empty() ? overlay_of(state_, config)
                                                    : std::nullopt) {
      answer_.set_selection(overlay->selection());
      if (rollout::selection::parse(overlay->selection())
              .selects(what_.resolve().client(),
                       zone_in(what_.resolve().labels()))) {
        *answer_.add_versions() = versions::parse(overlay->candidate());
        return answer_.mutable_rule()->set_version(answer_.versions(0).id());
      }
    }
    add(answer_.mutable_versions(),
        with_content(state_, config.id(), rule->version()));
  }

  /// Visits the rows of one page. `take(key, value)` returns the bytes that it
  /// added to the result, 0 for a skipped row, or nullopt to stop.
  template <class Take>
  void walk(table_id in, const std::string& prefix, const Take& take) {
    std::size_t rows = 0;
    std::size_t looked_at = 0;
    std::size_t bytes = 0;
    state_.scan(in, std::max(prefix, what_.from()),
                [&](std::string_view key, std::string_view value) {
                  if (!key.starts_with(prefix))
                    return false;
                  if (rows == limit_ || bytes >= limits::page_bytes_max
                      || ++looked_at > looked_at_max) {
                    answer_.set_next(std::string(key));
                    return false;
                  }
                  const std::optional<std::size_t> taken = take(key, value);
                  rows += taken > 0U ? 1U : 0U;
                  bytes += taken.value_or(0);
                  return taken.has_value();
                });
  }

  template <class Table>
  void list(const std::string& prefix,
            row_list<typename Table::value_type>* to) {
    walk(Table::id, prefix, [to](std::string_view, std::string_view value) {
      *to->Add() = Table::parse(value);
      return value.size();
    });
  }

  template <class Table>
  typename Table::value_type row_at(std::string_view key) const {
    auto row = Table::get(state_, key);
    if (!row)
      corrupt("an index leads to no row");
    return std::move(*row);
  }

  template <class Table>
  void list_by(table_id index, const std::string& prefix,
               row_list<typename Table::value_type>* to) {
    walk(index, prefix, [&](std::string_view, std::string_view key) {
      return (*to->Add() = row_at<Table>(key)).ByteSizeLong();
    });
  }

  void list_configs(const cx::Name& below) {
    add_tenant(below.tenant());
    std::string prefix;
    for (const auto* part :
         {&below.tenant(), &below.app(), &below.env(), &below.name()}) {
      if (part->empty())
        break;
      prefix += encode(*part);
    }
    walk(configs::id, prefix,
         [&](std::string_view key, std::string_view value) -> std::size_t {
           std::string tenant, app, env, name;
           if (!key_codec::decode(key, tenant, app, env, name))
             corrupt("a config's key does not parse");
           if (!fits(below.app(), app) || !fits(below.env(), env)
               || !fits(below.name(), name))
             return 0;
           *answer_.add_configs() = configs::parse(value);
           return value.size();
         });
  }

  /// A verdict depends on the newer versions, so each page scans from the
  /// newest.
  void list_verdicts(const cx::Config& config) {
    judge_versions(state_, config, what_.now_ms(),
                   [&](const cx::Version& row, std::string_view kept_for) {
                     auto key = version_key(config.id(), row.id());
                     if (key < what_.from())
                       return true;
                     if (std::cmp_equal(answer_.verdicts_size(), limit_)) {
                       answer_.set_next(std::move(key));
                       return false;
                     }
                     auto& verdict = *answer_.add_verdicts();
                     verdict.set_version(row.id());
                     verdict.set_kept_for(std::string(kept_for));
                     return true;
                   });
  }

  void find_proposal() {
    auto row = proposals::get(state_, changes::change_key(what_.proposal()));
    if (row && !row->has_plan())
      return;
    if (row && answer_.configs().empty()) {
      add_tenant(row->name().tenant());
      add(answer_.mutable_configs(), config_with(state_, row->config()));
    }
    add(answer_.mutable_proposals(), std::move(row));
  }

  void list_proposals(const std::string& tenant) {
    if (tenant.empty())
      return walk(proposals::id, {},
                  [this](std::string_view, std::string_view value) {
                    auto row = proposals::parse(value);
                    if (!row.has_plan())
                      return std::size_t{0};
                    *answer_.add_proposals() = std::move(row);
                    return value.size();
                  });
    add_tenant(tenant);
    list_by<proposals>(proposal_index::id, encode("tenant", tenant),
                       answer_.mutable_proposals());
  }

  void list_deliveries() {
    std::vector<std::uint64_t> hooks;
    walk(delivery_index::id, encode("due"),
         [&](std::string_view,
             std::string_view key) -> std::optional<std::size_t> {
           auto row = row_at<deliveries>(key);
           if (row.due_ms() > what_.now_ms())
             return std::nullopt;
           if (std::ranges::find(hooks, row.webhook()) == hooks.end())
             hooks.push_back(row.webhook());
           return (*answer_.add_deliveries() = std::move(row)).ByteSizeLong();
         });
    for (const auto id : hooks)
      add(answer_.mutable_webhooks(), webhooks::get(state_, encode(id)));
  }

  void list_maintenance() {
    list_by<proposals>(maintenance_table, encode("execute"),
                       answer_.mutable_proposals());
    list_by<configs>(maintenance_table, encode("promote"),
                     answer_.mutable_configs());
  }

  const state_reader& state_;
  const Read& what_;
  cx::Found& answer_;
  std::uint32_t limit_;
};

} // namespace

} // namespace releases

void releases_domain::query(const state_reader& state,
                            const pb::conflux::Read& request,
                            pb::conflux::Found& output) {
  releases::inquiry(state, request, output).run();
}

} // namespace muster::model
