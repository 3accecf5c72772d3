#include "actors/core/model/apollo/migration/checks.hpp"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <string_view>

#include "actors/core/model/apollo/access.hpp"
#include "actors/core/model/apollo/editing.hpp"
#include "actors/core/model/apollo/migration.hpp"

namespace muster::model::apollo::migration {

namespace {

using limits = apollo_migration_domain;

/// The size in bytes of Apollo's widest column other than values.
constexpr std::size_t text_bytes_max = 8'192;
constexpr std::size_t unit_bytes_max = std::size_t{128} << 10U;
constexpr std::uint32_t releases_max = 10'000'000;
/// The end of the year 9999.
constexpr std::uint64_t time_ms_max = 253'402'300'799'000;

/// Keeps the first error.
class checker {
public:
  result<void> outcome;

  void unit(const mg::Unit& one) {
    require(one.what_case() != mg::Unit::WHAT_NOT_SET,
            "the record has no type");
    require(one.ByteSizeLong() <= unit_bytes_max, "the record is too large");
    if (one.has_app())
      app(one.app());
    if (one.has_definition())
      definition(one.definition());
    if (one.has_cluster())
      cluster(one.cluster());
    if (one.has_keys())
      keys(one.keys());
    if (one.has_setting())
      setting(one.setting());
    if (one.has_head())
      head(one.head());
    if (one.has_consumer())
      consumer(one.consumer());
    texts({one.grant().user(), one.grant().role()});
  }

  void piece(const mg::Piece& one) {
    require(one.ByteSizeLong() < limits::bytes_max,
            "a row has more than " + std::to_string(limits::bytes_max >> 20U)
                + " MiB");
    auto count = one.histories_size();
    for (const auto* rows : {&one.main(), &one.branch()}) {
      count +=
          rows->items_size() + rows->commits_size() + rows->releases_size();
      for (const auto& row : rows->items())
        item(row);
      for (const auto& row : rows->commits())
        commit(row);
      for (const auto& row : rows->releases())
        release(row);
    }
    require(count <= limits::rows_max, "a batch has too many rows");
    for (const auto& row : one.histories()) {
      names({row.branch()});
      require(ap::History::Operation_IsValid(row.operation()),
              "its history has an unknown operation");
      stamps(row.stamps());
    }
  }

private:
  void require(bool holds, std::string_view otherwise) {
    if (!holds && outcome)
      outcome = refuse(std::string(otherwise));
  }

  void names(std::initializer_list<std::string_view> all) {
    require(std::ranges::all_of(all, is_name),
            "a name must have 1 to 128 digits, letters or - _ .");
  }

  void texts(std::initializer_list<std::string_view> all) {
    for (const auto text : all)
      require(text.size() <= text_bytes_max, "a text is too long");
  }

  void stamps(const ap::Stamps& of) {
    texts({of.created_by(), of.modified_by()});
    require(std::max(of.created_ms(), of.modified_ms()) <= time_ms_max,
            "a time is out of range");
  }

  void app(const ap::App& row) {
    names({row.app()});
    texts({row.name(), row.org_id(), row.org_name(), row.owner_name(),
           row.owner_email()});
    stamps(row.stamps());
  }

  void definition(const ap::Definition& row) {
    names({row.app(), row.name()});
    require(format_of("." + row.format()) == row.format(),
            "its format is unknown");
    texts({row.comment()});
    stamps(row.stamps());
  }

  void cluster(const ap::Cluster& row) {
    names({row.place().app(), row.place().cluster()});
    require(row.place().name().empty(),
            "a cluster record must not name a namespace");
    texts({row.comment()});
    stamps(row.stamps());
  }

  void keys(const mg::Keys& all) {
    constexpr int keys_max = 100;
    names({all.app()});
    require(all.keys_size() <= keys_max, "there are too many access keys");
    for (const auto& row : all.keys()) {
      require(!row.secret().empty(), "an access key has no secret");
      texts({row.secret()});
      stamps(row.stamps());
    }
  }

  void setting(const mg::Setting& row) {
    names({row.name()});
    texts({row.is().value(), row.is().comment()});
    stamps(row.is().stamps());
  }

  void head(const mg::Head& of) {
    const auto& place = of.main().place();
    names({place.app(), place.cluster(), place.name()});
    require(of.digest() != 0, "it has no digest");
    require(of.releases() <= releases_max, "it has too many releases");
    require(of.main().rules().empty(), "only a branch can have gray rules");
    if (of.has_branch()) {
      const auto& name = of.branch().place().cluster();
      names({name});
      require(lower(name) != lower(place.cluster()),
              "its branch has the name of its cluster");
    }
    for (const auto* row : {&of.main(), &of.branch()}) {
      require(!row->has_link(),
              "a migrated namespace cannot be linked to a Nacos config");
      texts({row->locked_by()});
      stamps(row->stamps());
      stamps(row->rule_stamps());
    }
  }

  void consumer(const ap::access::Consumer& row) {
    apollo_access_domain::change making;
    *making.mutable_make_consumer() = row;
    making.mutable_make_consumer()->clear_roles();
    if (outcome)
      outcome = apollo_access_domain::check(making);
    require(row.expires_ms() <= time_ms_max, "a time is out of range");
    stamps(row.stamps());
  }

  void item(const ap::Item& row) {
    require(row.type() <= 3, "an item's type must be between 0 and 3");
    texts({row.key(), row.comment()});
    stamps(row.stamps());
  }

  void commit(const ap::Commit& row) {
    for (const auto* rows : {&row.created(), &row.deleted()})
      for (const auto& each : *rows)
        item(each);
    for (const auto& pair : row.updated()) {
      item(pair.was());
      item(pair.is());
    }
    texts({row.comment()});
    stamps(row.stamps());
  }

  void release(const ap::Release& row) {
    // Clients get keys joined by `+`.
    require(!row.key().empty() && row.key().find('+') == std::string::npos,
            "a release's key is empty or has a +");
    texts({row.key(), row.title(), row.comment()});
    stamps(row.stamps());
    std::set<std::string_view> seen;
    for (const auto& value : row.values())
      require(seen.insert(value.key()).second, "a release has a duplicate key");
  }
};

} // namespace

result<void> check_unit(const mg::Unit& unit) {
  checker looks;
  looks.unit(unit);
  return looks.outcome;
}

result<void> check_piece(const mg::Piece& piece) {
  checker looks;
  looks.piece(piece);
  return looks.outcome;
}

result<void> check_item_totals(std::uint64_t count, std::uint64_t bytes) {
  if (count > namespace_items_max || bytes > namespace_bytes_max)
    return refuse("it has more than " + std::to_string(namespace_items_max)
                  + " items, or more than "
                  + std::to_string(namespace_bytes_max >> 20U)
                  + " MiB of them");
  return {};
}

mg::Unit names_of(const mg::Unit& unit) {
  mg::Unit out;
  if (unit.has_app())
    out.mutable_app()->set_app(unit.app().app());
  if (unit.has_definition()) {
    out.mutable_definition()->set_app(unit.definition().app());
    out.mutable_definition()->set_name(unit.definition().name());
  }
  if (unit.has_cluster())
    *out.mutable_cluster()->mutable_place() = unit.cluster().place();
  if (unit.has_keys())
    out.mutable_keys()->set_app(unit.keys().app());
  if (unit.has_setting()) {
    out.mutable_setting()->set_name(unit.setting().name());
    out.mutable_setting()->set_of_portal(unit.setting().of_portal());
  }
  if (unit.has_consumer())
    out.mutable_consumer()->set_app(unit.consumer().app());
  if (unit.has_grant())
    *out.mutable_grant() = unit.grant();
  if (unit.has_head())
    *out.mutable_head()->mutable_main()->mutable_place() =
        unit.head().main().place();
  return out;
}

std::string name_of(const mg::Unit& unit) {
  const auto& place =
      unit.has_head() ? unit.head().main().place() : unit.cluster().place();
  switch (unit.what_case()) {
  case mg::Unit::kApp:
    return unit.app().app();
  case mg::Unit::kDefinition:
    return unit.definition().app() + '/' + unit.definition().name();
  case mg::Unit::kCluster:
    return place.app() + '/' + place.cluster();
  case mg::Unit::kKeys:
    return unit.keys().app();
  case mg::Unit::kSetting:
    return (unit.setting().of_portal() ? "portal/" : "")
           + unit.setting().name();
  case mg::Unit::kHead:
    return place.app() + '/' + place.cluster() + '/' + place.name();
  case mg::Unit::kConsumer:
    return unit.consumer().app();
  case mg::Unit::kGrant:
    return unit.grant().role() + " of " + unit.grant().user();
  default:
    return {};
  }
}

} // namespace muster::model::apollo::migration
