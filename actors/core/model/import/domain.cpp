#include "actors/core/model/import/domain.hpp"

#include "actors/core/model/accounts/tables.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/config/fields.hpp"
#include "actors/core/model/config/overlay.hpp"
#include "actors/core/model/config/ownership.hpp"
#include "actors/core/model/config/records.hpp"
#include "actors/core/model/import/records.hpp"
#include "actors/core/model/naming/tables.hpp"

namespace muster::model {

namespace {

using imports::make_verdict;
using imported = imports::record;
using imports::verdict;

// -- comparison: timestamps and authors are ignored ---------------------------

bool same(const pb::ConfigRecord& a, const pb::ConfigRecord& b) {
  return a.content() == b.content() && a.type() == b.type()
         && have_same_fields(a, b)
         && a.encrypted_data_key() == b.encrypted_data_key();
}

bool same(const pb::GrayRecord& a, const pb::GrayRecord& b) {
  return same_delivery(a, b) && a.app_name() == b.app_name()
         && a.encrypted_data_key() == b.encrypted_data_key();
}

bool same(const pb::NamespaceRecord& a, const pb::NamespaceRecord& b) {
  return a.name() == b.name() && a.description() == b.description();
}

bool same(const pb::UserRecord& a, const pb::UserRecord& b) {
  return a.password_hash() == b.password_hash();
}

bool same(const pb::CapacityRecord& a, const pb::CapacityRecord& b) {
  return a.quota() == b.quota() && a.max_size() == b.max_size()
         && a.max_aggr_count() == b.max_aggr_count()
         && a.max_aggr_size() == b.max_aggr_size()
         && a.max_history_count() == b.max_history_count();
}

/// Returns when this config or gray version was last changed in Muster, as
/// opposed to at the source.
std::optional<std::uint64_t> own_change_ms(const state_reader& state,
                                           const imported& one) {
  std::optional<std::uint64_t> found;
  scan_prefix(state, table_id::history, key_of(one.key()),
              [&](std::string_view, std::string_view value) {
                const auto row = history_table::parse(value);
                if (row.source_nid() == 0 && row.gray_name() == one.name())
                  found = row.change_time_ms();
                return !found;
              });
  return found;
}

/// A row without `source_nid` was created here and is coming back from a
/// mirror.
bool has_history(const state_reader& state, const imported& one) {
  const auto config = key_of(one.key());
  const auto& given = one.history();
  const auto time = key_codec::encode(given.change_time_ms());
  std::vector<std::uint64_t> nids;
  scan_prefix(
      state, table_id::history_by_time, time,
      [&](std::string_view key, std::string_view owner) {
        if (owner == config
            && !key_codec::decode(key.substr(time.size()), nids.emplace_back()))
          corrupt("history time does not parse");
        return true;
      });
  return std::ranges::any_of(nids, [&](std::uint64_t nid) {
    const auto row = history_table::get(state, history_key(config, nid));
    return row && row->op() == given.op() && row->md5() == given.md5()
           && (row->source_nid() == 0
               || row->source_nid() == given.source_nid());
  });
}

template <class Table>
verdict judge_row(const state_reader& state, const imported& one,
                  const typename Table::value_type& given) {
  const auto stored = Table::get(state, imports::key_of(one));
  if (stored && same(*stored, given))
    return make_verdict(verdict::SAME);
  if (one.policy() != imported::OVERWRITE) {
    // No source records when a namespace or user was changed.
    if constexpr (Table::id == table_id::name_space
                  || Table::id == table_id::user) {
      if (stored)
        return make_verdict(verdict::KEPT, "differs in Muster");
    } else {
      if (stored && stored->modify_time_ms() > given.modify_time_ms())
        return make_verdict(verdict::KEPT, "is newer in Muster");
      if (!stored && own_change_ms(state, one) > given.modify_time_ms())
        return make_verdict(verdict::KEPT, "was deleted in Muster");
    }
  }
  return make_verdict(stored ? verdict::UPDATED : verdict::ADDED);
}

/// A second spelling would keep granting access after the first is revoked.
bool has_either_spelling(const state_reader& state, const imported& one) {
  const auto has = [&](std::string_view spelling) {
    const auto key = imports::key_of(imports::with_public_as(one, spelling));
    return state.get(table_id::permission, key).has_value();
  };
  return has("") || has(public_namespace);
}

verdict compare(const state_reader& state, const imported& one) {
  const auto by_presence = [](bool is_there) {
    return make_verdict(is_there ? verdict::SAME : verdict::ADDED);
  };
  switch (one.what_case()) {
  case imported::kConfig:
    return judge_row<config_table>(state, one, one.config());
  case imported::kGray:
    return judge_row<gray_table>(state, one, one.gray());
  case imported::kHistory:
    return by_presence(has_history(state, one));
  case imported::kSpace:
    return judge_row<namespace_table>(state, one, one.space());
  case imported::kUser:
    return judge_row<user_table>(state, one, one.user());
  case imported::kGroupCapacity:
    return judge_row<imports::group_capacity_table>(state, one,
                                                    one.group_capacity());
  case imported::kSpaceCapacity:
    return judge_row<imports::space_capacity_table>(state, one,
                                                    one.space_capacity());
  case imported::kPermission:
    if (one.keeps_nacos_access())
      return by_presence(has_either_spelling(state, one));
    [[fallthrough]];
  case imported::kRole:
    return by_presence(
        state.get(imports::table_of(one.what_case()), imports::key_of(one))
            .has_value());
  default:
    return make_verdict(verdict::REFUSED, "unknown record type");
  }
}

bool writes(const verdict& said) {
  return said.kind() == verdict::ADDED || said.kind() == verdict::UPDATED;
}

verdict judge(const state_reader& state, const imported& one) {
  auto said = compare(state, one);
  if (writes(said) && one.policy() == imported::COMPARE_ONLY)
    return make_verdict(verdict::KEPT,
                        "depends on a record that was not imported");
  if (writes(said) && (one.has_config() || one.has_gray())) {
    const auto owner = owner_of(state, key_of(one.key()));
    if (owner.api != nullptr)
      return make_verdict(verdict::KEPT,
                          std::string("is managed by ") + owner.api->name);
    if (owner)
      return make_verdict(verdict::KEPT,
                          owner.kind == owner_kind::bridge
                              ? "follows Nacos through a bridge"
                              : "has its home in another datacenter");
  }
  // Such a user could never log in, not even through a company directory.
  if (writes(said) && one.has_user() && one.user().password_hash().empty())
    return make_verdict(verdict::REFUSED, "the source has no password hash");
  return said;
}

// -- writing ------------------------------------------------------------------

/// The source's history lacks a version that was published here, so record it.
void keep_own_version(const apply_step& step, const imported& one,
                      pb::HistoryRecord replaced) {
  if (own_change_ms(step.state, one))
    write_history(step, key_of(one.key()), "U", "import", "",
                  std::move(replaced));
}

config_changed store_config(const apply_step& step, imported& one) {
  const auto key = key_of(one.key());
  auto stored = config_table::get(step.state, key);
  auto& row = *one.mutable_config();
  row.set_id(stored ? stored->id() : step.new_id());
  row.set_revision(step.index.value);
  row.set_gray_count(count_grays_and_overlay(step.state, key));
  config_table::put(step.state, key, row, stored);
  config_changed change;
  change.created = !stored;
  change.content_changed = !stored || stored->content() != row.content();
  if (stored)
    keep_own_version(step, one, to_history(std::move(*stored)));
  return change;
}

config_changed store_gray(const apply_step& step, imported& one) {
  const auto config = key_of(one.key());
  const auto key = gray_key(config, one.name());
  auto stored = gray_table::get(step.state, key);
  auto& row = *one.mutable_gray();
  row.set_id(stored ? stored->id() : step.new_id());
  row.set_revision(step.index.value);
  if (auto formal = config_table::get(step.state, config)) {
    row.set_type(formal->type()); // no source stores a gray's own type
    formal->set_gray_count(formal->gray_count() + (stored ? 0U : 1U));
    formal->set_revision(step.index.value);
    config_table::put(step.state, config, *formal, formal);
  }
  gray_table::put(step.state, key, row);
  config_changed change;
  change.content_changed = !stored || !same_delivery(*stored, row);
  if (stored)
    keep_own_version(step, one, to_history(std::move(*stored), one.name()));
  return change;
}

template <class Table>
void put_row(const apply_step& step, const imported& one,
             typename Table::value_type row, applied& out) {
  static constexpr std::array told{table_id::name_space, table_id::user,
                                   table_id::role_binding,
                                   table_id::permission};
  row_recorder rows{step.state, told};
  row.set_revision(step.index.value);
  Table::put(rows, imports::key_of(one), row);
  rows.emit_events(step, out);
}

pb::UserRecord new_user(const apply_step& step, const imported& one) {
  pb::UserRecord row;
  row.set_password_hash(one.user().password_hash());
  row.set_create_time_ms(step.time_ms);
  // Nacos' tokens are valid if they are newer than this time. Replacing a hash
  // is a password change, and "!" marks a user that is disabled.
  if (!one.keeps_nacos_access() || row.password_hash().starts_with('!')
      || step.state.get(table_id::user, imports::key_of(one)))
    row.set_modify_time_ms(step.time_ms);
  row.set_credentials(step.index.value);
  return row;
}

void store_imported(const apply_step& step, imported& one, applied& out) {
  switch (one.what_case()) {
  case imported::kConfig:
  case imported::kGray: {
    auto change =
        one.has_config() ? store_config(step, one) : store_gray(step, one);
    change.key = to_config_key(one.key());
    change.now = load_config(step.state, change.key);
    return step.tell(out, std::move(change));
  }
  case imported::kHistory:
    one.mutable_history()->set_nid(step.new_id());
    return history_table::put(step.state, imports::key_of(one), one.history(),
                              std::nullopt);
  case imported::kSpace:
    return put_row<namespace_table>(step, one, one.space(), out);
  case imported::kUser:
    return put_row<user_table>(step, one, new_user(step, one), out);
  case imported::kRole:
    return put_row<role_binding_table>(step, one, {}, out);
  case imported::kPermission:
    return put_row<permission_table>(step, one, {}, out);
  case imported::kGroupCapacity:
    return put_row<imports::group_capacity_table>(step, one,
                                                  one.group_capacity(), out);
  case imported::kSpaceCapacity:
    return put_row<imports::space_capacity_table>(step, one,
                                                  one.space_capacity(), out);
  case imported::WHAT_NOT_SET:
    return;
  }
}

/// Returns a record without a kind if the bytes do not parse.
imported parse(const std::string& bytes) {
  imported one;
  if (!one.ParseFromString(bytes))
    one.Clear();
  return one;
}

} // namespace

std::uint32_t import_domain::command_set_of(const std::string& bytes) {
  return parse(bytes).keeps_nacos_access() ? nacos_access_command_set
                                           : command_set;
}

result<void> import_domain::check(const std::string& bytes) {
  return imports::check(parse(bytes));
}

applied import_domain::apply(const apply_step& step, const std::string& bytes) {
  auto one = parse(bytes);
  if (has_unknown_variant(one))
    return step.refuse(errc::unimplemented, "unknown record type");
  auto said = judge(step.state, one);
  // This check is not in `judge`, because a dry run has not added the user.
  if (writes(said) && one.has_role()
      && !step.state.get(table_id::user, key_codec::encode(one.role().user())))
    said = make_verdict(verdict::REFUSED, "the user does not exist");
  auto out = step.done(0, said.kind() != verdict::ADDED);
  const auto store = [&](const apply_step& to) {
    store_imported(to, one, out);
  };
  if (auto violation =
          writes(said) ? changes::attempt(step, store) : std::nullopt) {
    said = make_verdict(verdict::REFUSED, std::move(violation->message));
    out.events.clear();
  }
  out.result.data = to_bytes(said);
  return out;
}

void import_domain::query(const state_reader& state, const std::string& bytes,
                          std::string& response) {
  response = to_bytes(judge(state, parse(bytes)));
}

} // namespace muster::model
