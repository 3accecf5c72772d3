#include "tools/musterctl/migrate/migration.hpp"

#include <array>
#include <cstdio>
#include <map>
#include <set>

#include "actors/core/base/clock.hpp"
#include "actors/core/model/keys.hpp"
#include "storage/mysql/connection.hpp"
#include "storage/postgres/connection.hpp"
#include "storage/sql/source.hpp"
#include "tools/musterctl/io/password_input.hpp"
#include "tools/musterctl/io/shown_text.hpp"
#include "tools/musterctl/migrate/nacos_source.hpp"

namespace muster::ctl {

namespace {

using imports::record;
using imports::verdict;

/// Indexed by `verdict::Kind`.
constexpr std::array verdict_names{"refused", "added", "updated", "same",
                                   "kept"};
constexpr milliseconds progress_every{2'000};

void report(const char* what, const record& one, const std::string& reason) {
  const auto line = std::string(imports::name_of(one.what_case())) + " "
                    + imports::name_of(one) + (reason.empty() ? "" : ": ")
                    + reason;
  std::printf("%s %s\n", what, printable(line).c_str());
}

/// Sends records in batches and counts the outcomes.
class sender {
public:
  sender(const node_client& to, const migration_options& wanted)
      : to_(to), wanted_(wanted) {}

  result<pb::ImportAnswer> ask(const pb::ImportBatch& batch) const {
    const auto body = to_.ask({.method = "POST",
                               .path = "/muster/v1/import",
                               .bytes = to_bytes(batch)});
    MUSTER_TRY(body);
    pb::ImportAnswer answer;
    if (!answer.ParseFromString(*body)
        || answer.verdicts_size() != batch.records_size()
        || !std::ranges::all_of(answer.verdicts(), [](const verdict& each) {
             return verdict::Kind_IsValid(each.kind());
           }))
      return fail(
          errc::data_loss,
          to_.name()
              + " returned an unexpected response; is this a Muster node?");
    return answer;
  }

  result<void> add(record one) {
    // Roles depend on the outcome for their users, so those are sent first.
    const bool follows_users = one.has_role() && !batch_.records().empty()
                               && !batch_.records(0).has_role();
    if (follows_users || bytes_ >= imports::batch_bytes
        || batch_.records_size() == imports::batch_records_max)
      MUSTER_TRY(flush());
    if (wanted_.overwrite)
      one.set_policy(record::OVERWRITE);
    // In Muster, this user name may belong to a different person.
    if (one.has_role() && !users_.contains(one.role().user()))
      one.set_policy(record::COMPARE_ONLY);
    if (one.has_config())
      configs_[one.key().namespace_id()].insert(imports::key_of(one));
    else if (one.has_space())
      configs_.try_emplace(one.name());
    bytes_ += one.ByteSizeLong();
    *batch_.add_records() = std::move(one);
    return {};
  }

  /// Reports and counts a record that is not sent.
  void refuse(const record& one, const std::string& reason) {
    if (one.has_config())
      configs_[one.key().namespace_id()].insert(imports::key_of(one));
    count(one, imports::make_verdict(verdict::REFUSED, reason));
  }

  /// Sends the rest, and names the configs that the source does not have.
  result<void> finish() {
    MUSTER_TRY(flush());
    configs_.try_emplace(std::string(public_namespace));
    for (const auto& [space, known] : configs_) {
      pb::ImportBatch question;
      question.set_list_namespace(space);
      const auto answer = ask(question);
      MUSTER_TRY(answer);
      record one;
      one.mutable_config();
      for (const auto& key : answer->listed()) {
        *one.mutable_key() = key;
        if (!known.contains(imports::key_of(one)))
          report("extra", one, "is only in Muster");
      }
    }
    return {};
  }

  std::string totals_text() const {
    text_table out{{"kind", "added", "updated", "same", "kept", "refused"}, {}};
    for (const auto& [kind, counts] : counts_) {
      auto& row = out.rows.emplace_back();
      row.emplace_back(imports::name_of(kind));
      for (const auto each : {verdict::ADDED, verdict::UPDATED, verdict::SAME,
                              verdict::KEPT, verdict::REFUSED})
        row.push_back(std::to_string(counts[static_cast<std::size_t>(each)]));
    }
    return as_table(out);
  }
  std::size_t sent() const { return sent_; }
  std::size_t refused() const { return refused_; }

private:
  result<void> flush() {
    if (batch_.records().empty())
      return {};
    batch_.set_dry_run(wanted_.dry_run);
    sent_ += static_cast<std::size_t>(batch_.records_size());
    const auto answer = ask(batch_);
    MUSTER_TRY(answer);
    for (int i = 0; i < batch_.records_size(); ++i)
      count(batch_.records(i), answer->verdicts(i));
    if (const auto now = system_clock().steady(); now >= next_progress_) {
      std::fprintf(stderr, "%zu records so far\n", sent_);
      next_progress_ = now + progress_every;
    }
    batch_ = {};
    bytes_ = 0;
    return {};
  }

  void count(const record& one, const verdict& said) {
    const auto kind = static_cast<std::size_t>(said.kind());
    ++counts_[one.what_case()][kind];
    const bool is_refused = said.kind() == verdict::REFUSED;
    refused_ += is_refused ? 1 : 0;
    if (one.has_user() && !is_refused && said.kind() != verdict::KEPT)
      users_.insert(one.name());
    if (is_refused || (said.kind() != verdict::SAME && !one.has_history()))
      report(verdict_names[kind], one, said.reason());
  }

  const node_client& to_;
  const migration_options& wanted_;
  pb::ImportBatch batch_;
  std::size_t bytes_ = 0, sent_ = 0, refused_ = 0;
  steady_time next_progress_;
  std::map<imports::record_kind, std::array<std::size_t, verdict_names.size()>>
      counts_;
  /// The users that are the same person in the source and in Muster.
  std::set<std::string> users_;
  /// Keys at the source, by namespace.
  std::map<std::string, std::set<std::string>> configs_;
};

result<void> read_database(const migration_options& wanted,
                           const secret& password,
                           const imports::record_sink& take) {
  const auto url = url_of("--from", wanted, password);
  MUSTER_TRY(url);
  const auto source = url->kind == database_url::product::postgres
                          ? storage::postgres::open_snapshot(*url)
                          : storage::mysql::open_snapshot(*url);
  MUSTER_TRY(source);
  return storage::sql::read_all(**source, take);
}

} // namespace

result<secret> password_of(const std::string& user) {
  secret password;
  if (!user.empty()) {
    auto typed = read_password("Password for " + user + " at the source");
    MUSTER_TRY(typed);
    password.text = std::move(*typed);
  }
  return password;
}

result<database_url> url_of(const std::string& flag,
                            const migration_options& options,
                            const secret& password) {
  auto url = parse_database_url(options.from);
  if (!url)
    return fail(errc::invalid_argument, flag + ": " + url.error().message);
  if (!url->password.text.empty())
    return fail(
        errc::invalid_argument,
        flag + ": other users can see a password on the command line; use "
            + flag + "-user to be prompted for it");
  url->password = password;
  if (!options.user.empty())
    url->user = options.user;
  if (!options.time_zone.empty())
    url->time_zone = options.time_zone;
  if (!options.ca.empty()) {
    url->tls_ca = options.ca;
    if (url->tls_mode != "verify-ca")
      url->tls_mode = "verify-full";
  }
  return url;
}

std::unexpected<error> migration_aborted(const error& why, bool has_written) {
  return fail(
      why.code,
      printable(why.message)
          + (has_written
                 ? "; the migration is incomplete, run it again to finish"
                 : ""));
}

result<std::string> migration_summary(const std::string& totals_text,
                                      std::size_t refused, bool dry_run) {
  std::printf("\n%s", totals_text.c_str());
  std::fflush(stdout);
  if (refused > 0)
    return fail(errc::invalid_argument,
                "records that Muster rejected: " + std::to_string(refused));
  return dry_run ? "dry run: nothing was changed\n" : "";
}

result<std::string> migrate(const migration_options& options) {
  const auto password = password_of(options.user);
  MUSTER_TRY(password);
  const auto node = node_client::of_user(options.to);
  MUSTER_TRY(node);
  sender out(*node, options);
  // Check that the node is reachable and authorizes us before reading the
  // source.
  pb::ImportBatch nothing;
  nothing.set_dry_run(true);
  MUSTER_TRY(out.ask(nothing));
  const imports::record_sink take = std::bind_front(&sender::add, &out);
  auto done = options.from.starts_with("http")
                  ? read_nacos(options, *password, take,
                               std::bind_front(&sender::refuse, &out))
                  : read_database(options, *password, take);
  if (done)
    done = out.finish();
  if (!done)
    return migration_aborted(done.error(), out.sent() > 0 && !options.dry_run);
  return migration_summary(out.totals_text(), out.refused(), options.dry_run);
}

} // namespace muster::ctl
