#include "tools/musterctl/migrate/apollo/sender.hpp"

#include <algorithm>
#include <cstdio>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/core/model/apollo/migration/checks.hpp"
#include "actors/core/model/apollo/names.hpp"
#include "actors/core/model/table.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl::apollo {

namespace {

namespace checks = model::apollo::migration;
using model::apollo::lower;
using storage::sql::must;
using verdict = mg::Verdict;

constexpr const char* taking = "/migration";
constexpr const char* comparing = "/migration/comparison";
/// Indexed by `verdict::Kind`.
constexpr std::array verdict_names{"refused", "added", "updated",
                                   "same",    "kept",  "left out"};
/// Indexed by `mg::Unit::WhatCase`.
constexpr std::array kind_names{"",          "app",         "definition",
                                "cluster",   "access-keys", "setting",
                                "namespace", "consumer",    "role"};
constexpr milliseconds progress_every{2'000};

const char* name_of(mg::Unit::WhatCase kind) {
  return kind_names.at(static_cast<std::size_t>(kind));
}

void report(const char* what, const mg::Unit& unit, const std::string& reason) {
  const auto line =
      checks::name_of(unit) + (reason.empty() ? "" : ": ") + reason;
  std::printf("%s %s %s\n", what, name_of(unit.what_case()),
              printable(line).c_str());
}

bool is_taken(const verdict& said) {
  return said.kind() == verdict::ADDED || said.kind() == verdict::UPDATED;
}

void require(result<void> sound) {
  if (!sound)
    throw unreadable{std::move(sound.error().message)};
}

} // namespace

void report_skipped_unit(const mg::Unit& unit, const std::string& why) {
  report("left out", unit, why);
}

sender::sender(node_client to, const migration_options& options,
               std::string token)
    : to_(std::move(to)), wanted_(options), token_(std::move(token)) {
  ask(comparing, mg::Read{}, 0);
}

mg::Answer sender::ask(const char* path,
                       const google::protobuf::MessageLite& message,
                       int verdicts) const {
  node_request request{.method = "POST",
                       .path = "/openapi/v1/envs/"
                               + percent_encode(wanted_.apollo.env) + path,
                       .bytes = to_bytes(message)};
  if (!token_.empty())
    request.headers.emplace_back("Authorization", token_);
  auto body = to_.ask(request);
  if (!body && body.error().code == errc::unauthenticated)
    body.error().message =
        to_.name()
        + " requires a super administrator; pass apollo.admin-token with "
          "--token-file, or run 'musterctl login'";
  mg::Answer answer;
  if (!answer.ParseFromString(must(std::move(body)))
      || answer.verdicts_size() != verdicts
      || !std::ranges::all_of(answer.verdicts(), [](const verdict& each) {
           return verdict::Kind_IsValid(each.kind());
         }))
    throw state_error{
        {errc::data_loss, to_.name()
                              + " returned an unexpected response; is this "
                                "Muster's Apollo port?"}};
  return answer;
}

mg::Answer sender::offer(const std::vector<mg::Unit>& units, bool to_take) {
  const auto send_as = [&](auto what, const char* path) {
    what.set_overwrites(wanted_.overwrite);
    what.mutable_units()->Add(units.begin(), units.end());
    return ask(path, what, what.units_size());
  };
  has_written_ |= to_take;
  return to_take ? send_as(mg::Change{}, taking)
                 : send_as(mg::Read{}, comparing);
}

void sender::send(const std::vector<mg::Unit>& units) {
  constexpr std::ptrdiff_t at_once = 40;
  for (auto from = units.begin(); from != units.end();) {
    const auto to = from + std::min(at_once, units.end() - from);
    const auto answer = offer({from, to}, !wanted_.dry_run);
    for (const auto& said : answer.verdicts())
      count(*from++, said);
  }
}

void sender::send(const database& from, const row& main, const row* branch) {
  auto unit = namespace_named(main);
  verdict said;
  try {
    space rows(from, main, branch);
    auto digest = stable_hash(to_bytes(rows.head()));
    int items = 0;
    int commits = 0;
    int histories = 0;
    rows.read(1, [&](const mg::Piece& piece) {
      require(checks::check_piece(piece));
      digest = stable_hash(to_bytes(piece), digest);
      items += piece.main().items_size() + piece.branch().items_size();
      commits += piece.main().commits_size() + piece.branch().commits_size();
      histories += piece.histories_size();
    });
    *unit.mutable_head() = rows.head();
    unit.mutable_head()->set_digest(digest | 1U);
    said = offer({unit}, false).verdicts(0);
    if (is_taken(said) && !wanted_.dry_run)
      said = bring(unit, rows);
    if (is_taken(said)) {
      items_ += static_cast<std::size_t>(items);
      commits_ += static_cast<std::size_t>(commits);
      histories_ += static_cast<std::size_t>(histories);
      releases_ += rows.head().releases();
      branches_ += branch != nullptr ? 1 : 0;
      for (const auto& remark : rows.remarks())
        report("left out of", unit, remark);
    }
  } catch (const unreadable& problem) {
    said.set_kind(verdict::REFUSED);
    said.set_reason(problem.why);
  }
  count(unit, said);
}

verdict sender::bring(const mg::Unit& unit, space& rows) {
  const auto stage = offer({unit}, true);
  auto answer = stage;
  if (is_taken(stage.verdicts(0)))
    rows.read(stage.first_release(), [&](mg::Piece& piece) {
      mg::Change change;
      change.set_overwrites(wanted_.overwrite);
      piece.set_ticket(stage.ticket());
      *change.mutable_piece() = std::move(piece);
      answer = ask(taking, change, change.piece().is_last() ? 1 : 0);
    });
  if (answer.has_litter())
    sweep();
  return answer.verdicts(0);
}

void sender::sweep() {
  mg::Change change;
  change.set_sweeps(true);
  while (ask(taking, change, 0).has_litter()) {
  }
}

void sender::count(const mg::Unit& unit, const verdict& said) {
  seen_[{unit.what_case(), lower(checks::name_of(unit))}] = !said.is_absent();
  // Such as the access keys of an application that has none.
  if (said.kind() == verdict::SAME && said.is_absent())
    return;
  const auto kind = static_cast<std::size_t>(said.kind());
  ++counts_[unit.what_case()].at(kind);
  refused_ += said.kind() == verdict::REFUSED ? 1 : 0;
  if (said.kind() != verdict::SAME)
    report(verdict_names.at(kind), unit, said.reason());
  if (const auto now = system_clock().steady(); now >= next_progress_) {
    std::fprintf(stderr, "%zu records so far\n", seen_.size());
    next_progress_ = now + progress_every;
  }
}

bool sender::has(mg::Unit::WhatCase kind, const std::string& called) const {
  const auto found = seen_.find({kind, lower(called)});
  return found != seen_.end() && found->second;
}

void sender::finish() {
  // Clean up after an interrupted run.
  if (!wanted_.dry_run)
    sweep();
  report_extra_units(false);
  if (!wanted_.apollo.portal.empty())
    report_extra_units(true);
}

void sender::report_extra_units(bool of_portal) const {
  mg::Read question;
  question.set_of_portal(of_portal);
  do {
    const auto page = ask(comparing, question, 0);
    for (const auto& unit : page.taken())
      if (!seen_.contains({unit.what_case(), lower(checks::name_of(unit))}))
        report("extra", unit, "is no longer in Apollo");
    question.set_from(page.next());
  } while (!question.from().empty());
}

std::string sender::totals_text() const {
  text_table out{{"kind", "added", "updated", "same", "kept", "refused"}, {}};
  for (const auto& [kind, of_kind] : counts_) {
    auto& line = out.rows.emplace_back();
    line.emplace_back(name_of(kind));
    for (const auto each : {verdict::ADDED, verdict::UPDATED, verdict::SAME,
                            verdict::KEPT, verdict::REFUSED})
      line.push_back(
          std::to_string(of_kind.at(static_cast<std::size_t>(each))));
  }
  return as_table(out) + "\nin the namespaces that are added or updated: items "
         + std::to_string(items_) + ", commits " + std::to_string(commits_)
         + ", releases " + std::to_string(releases_) + ", lines of history "
         + std::to_string(histories_) + ", branches "
         + std::to_string(branches_) + "\n";
}

} // namespace muster::ctl::apollo
