#include "actors/core/model/apollo/releasing/ledger.hpp"

#include <map>
#include <set>
#include <utility>

#include "actors/core/base/json_text.hpp"
#include "actors/core/model/apollo/retention.hpp"

namespace muster::model::apollo::releasing {

namespace {

std::string list_member(std::string_view name, const key_list& texts) {
  std::string out;
  append_json_string(out, name);
  out += ":[";
  for (const auto& text : texts) {
    if (out.back() != '[')
      out += ',';
    append_json_string(out, text);
  }
  return out + ']';
}

std::string emergency_member(const rp::Note& note) {
  return std::string(R"("isEmergencyPublish":)")
         + (note.is_emergency() ? "true" : "false");
}

/// Makes `row`, whose values are already set, the current release of `of`.
result<ap::Release> add_release(work& on, const ap::Namespace& main,
                                ap::Namespace& of, ap::Release row,
                                const rp::Note& note,
                                const release_action& what) {
  if (row.ByteSizeLong() > release_bytes_max)
    return refuse("a release may have at most "
                  + std::to_string(release_bytes_max >> 20U) + " MiB");
  row.set_id(on.allocate_id("release"));
  row.set_key(on.generate_name());
  *row.mutable_place() = of.place();
  row.set_namespace_id(of.id());
  row.set_title(note.title());
  row.set_comment(note.comment());
  on.stamp(*row.mutable_stamps());
  releases::put(on.state, newest_first(of.id(), row.id()), row, std::nullopt);
  const auto previous = of.release();
  of.set_release(row.id());
  put(on, of);
  record(on, main, of, previous, what);
  return row;
}

/// Keys from the release of `main` keep their order.
ap::Release laid_over(const state_reader& state, const ap::Namespace& main,
                      const value_list& own, const key_list& deleted) {
  ap::Release out;
  *out.mutable_deleted_keys() = deleted;
  std::map<std::string_view, const ap::Value*> over;
  for (const auto& one : own) {
    over[one.key()] = &one;
    out.add_branch_keys(one.key());
  }
  std::set<std::string_view> settled(deleted.begin(), deleted.end());
  const auto base = current_release(state, main).value_or(ap::Release{});
  for (const auto* list : {&base.values(), &own})
    for (const auto& one : *list) {
      const auto other = over.find(one.key());
      if (settled.insert(one.key()).second)
        *out.add_values() = other == over.end() ? one : *other->second;
    }
  return out;
}

std::string gray_context(const ap::Namespace& main, const ap::Namespace& branch,
                         const ap::Release& row, const rp::Note& note) {
  auto out = R"("baseReleaseId":)" + std::to_string(main.release()) + ','
             + emergency_member(note) + ','
             + list_member("branchReleaseKeys", row.branch_keys());
  if (branch.has_rule_stamps())
    out += ',' + json_member("rules", branch.rules());
  return out;
}

} // namespace

std::string json_member(std::string_view name, std::string_view text) {
  std::string out;
  append_json_string(out, name);
  out += ':';
  append_json_string(out, text);
  return out;
}

std::string json_member(std::string_view name, const rule_list& rules) {
  std::string out;
  append_json_string(out, name);
  out += ":[";
  for (const auto& rule : rules) {
    if (out.back() != '[')
      out += ',';
    out += '{' + json_member("clientAppId", rule.client_app()) + ','
           + list_member("clientIpList", rule.ips()) + ','
           + list_member("clientLabelList", rule.labels()) + '}';
  }
  return out + ']';
}

void record(work& on, const ap::Namespace& main, const ap::Namespace& of,
            std::uint64_t previous_release, const release_action& action) {
  ap::History line;
  line.set_id(on.allocate_id("history"));
  line.set_branch(of.place().cluster());
  line.set_release(of.release());
  line.set_previous_release(previous_release);
  line.set_operation(action.operation);
  line.set_context('{' + action.context + '}');
  on.stamp(*line.mutable_stamps());
  histories::put(on.state, newest_first(main.id(), line.id()), line);
  retention::history_added(on, main, of, line);
}

result<ap::Release> release_main(work& on, ap::Namespace& main,
                                 value_list values, const rp::Note& note,
                                 release_action action) {
  retention::items_released(on, main, values);
  ap::Release row;
  *row.mutable_values() = std::move(values);
  action.context +=
      (action.context.empty() ? "" : ",") + emergency_member(note);
  main.clear_locked_by();
  auto made = add_release(on, main, main, std::move(row), note, action);
  MUSTER_TRY(made);
  MUSTER_TRY(
      rebase(on, main, note, ap::History::MASTER_NORMAL_RELEASE_MERGE_TO_GRAY));
  announce(on, main);
  return made;
}

result<ap::Release> release_branch(work& on, const ap::Namespace& main,
                                   ap::Namespace& branch, const value_list& own,
                                   const key_list& deleted,
                                   const rp::Note& note) {
  retention::items_released(on, branch, own);
  auto row = laid_over(on.state, main, own, deleted);
  const release_action what{ap::History::GRAY_RELEASE,
                            gray_context(main, branch, row, note)};
  branch.clear_locked_by();
  return add_release(on, main, branch, std::move(row), note, what);
}

result<void> rebase(work& on, const ap::Namespace& main, const rp::Note& note,
                    ap::History::Operation operation) {
  auto branch = branch_of(on.state, main);
  if (!branch)
    return {};
  const auto was = current_release(on.state, *branch);
  if (!was)
    return {};
  const std::set<std::string_view> keys(was->branch_keys().begin(),
                                        was->branch_keys().end());
  value_list own;
  for (const auto& one : was->values())
    if (keys.contains(one.key()))
      *own.Add() = one;
  auto row = laid_over(on.state, main, own, was->deleted_keys());
  if (are_alike(row.values(), was->values()))
    return {};
  // The branch stays locked, because this release omits its unreleased edits.
  const release_action what{operation, gray_context(main, *branch, row, note)};
  MUSTER_TRY(add_release(on, main, *branch, std::move(row), note, what));
  return {};
}

bool are_alike(const value_list& one, const value_list& other) {
  const auto by_key = [](const value_list& values) {
    std::map<std::string_view, std::string_view> out;
    for (const auto& value : values)
      out[value.key()] = value.value();
    return out;
  };
  return by_key(one) == by_key(other);
}

void each_active(
    const state_reader& state, const ap::Namespace& of,
    const std::function<bool(std::uint64_t id, std::string_view raw)>& visit) {
  const auto prefix = encode(of.id());
  state.scan(releases::id, newest_first(of.id(), of.release()),
             [&](std::string_view key, std::string_view raw) {
               if (!key.starts_with(prefix))
                 return false;
               const auto row = table<releases::id, rp::Standing>::parse(raw);
               return row.is_abandoned() || visit(row.id(), raw);
             });
}

std::optional<ap::Namespace> branch_of(const state_reader& state,
                                       const ap::Namespace& main) {
  if (main.branch().empty())
    return std::nullopt;
  auto place = main.place();
  place.set_cluster(main.branch());
  return namespaces::get(state, key_of(place));
}

ap::Place main_place(const ap::Namespace& row) {
  auto place = row.place();
  if (!row.parent_cluster().empty())
    place.set_cluster(row.parent_cluster());
  return place;
}

std::string no_branch(const ap::Place& place, const std::string& name) {
  return "Namespace's branch not exist. AppId = " + place.app()
         + ", ClusterName = " + place.cluster()
         + ", NamespaceName = " + place.name() + ", BranchName = " + name;
}

} // namespace muster::model::apollo::releasing

namespace muster::model::apollo {

result<ap::Release> publish(work& on, ap::Namespace& main, value_list values,
                            const std::string& title,
                            const std::string& comment) {
  releasing::rp::Note note;
  note.set_title(title);
  note.set_comment(comment);
  return releasing::release_main(on, main, std::move(values), note,
                                 {ap::History::NORMAL_RELEASE});
}

} // namespace muster::model::apollo
