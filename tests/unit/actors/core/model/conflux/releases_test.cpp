#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <set>

#include "actors/core/config/choose.hpp"
#include "actors/core/mirror/backlog.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/config/admin.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/mirror.hpp"
#include "actors/core/model/conflux/rules.hpp"
#include "actors/core/model/conflux/tables.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "actors/core/model/policy/tables.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
using namespace muster::pb::conflux;
namespace releases = model::releases;
using limits = model::releases_domain;
using mirror_domain = model::release_mirror_domain;

namespace {

using labels = std::map<std::string, std::string>;

struct plain_rule {
  labels wanted;
  std::uint64_t version = 0;
  std::int32_t priority = 0;
};

void add_labels(const labels& all, releases::label_list& to) {
  for (const auto& [name, value] : all) {
    auto& label = *to.Add();
    label.set_name(name);
    label.set_value(value);
  }
}

Name name_of(const std::string& name) {
  Name out;
  out.set_tenant("acme");
  out.set_app("shop");
  out.set_env("prod");
  out.set_name(name);
  return out;
}

std::string lower(std::string_view text) {
  std::string out(text);
  for (auto& c : out)
    c = static_cast<char>(std::tolower(c));
  return out;
}

Change creation(const std::string& name, const std::string& content = "v1") {
  Change out;
  *out.mutable_create()->mutable_config()->mutable_name() = name_of(name);
  out.mutable_create()->mutable_first()->set_content(content);
  return out;
}

Change addition(std::uint64_t config, const std::string& content) {
  Change out;
  out.mutable_add_version()->set_config(config);
  out.mutable_add_version()->mutable_version()->set_content(content);
  return out;
}

Change publication(std::uint64_t config, const std::string& content,
                   const labels& canary = {}, std::uint32_t minutes = 0) {
  Change out;
  out.mutable_act()->set_config(config);
  auto& publish = *out.mutable_act()->mutable_plan()->mutable_publish();
  publish.mutable_fresh()->set_content(content);
  add_labels(canary, *publish.mutable_canary_labels());
  publish.set_make_default_after_mins(minutes);
  return out;
}

Change ruling(std::uint64_t config, const std::vector<plain_rule>& rules) {
  Change out;
  out.mutable_act()->set_config(config);
  auto& list = *out.mutable_act()->mutable_plan()->mutable_rules();
  for (const auto& rule : rules) {
    auto& one = *list.add_rules();
    add_labels(rule.wanted, *one.mutable_labels());
    one.set_version(rule.version);
    one.set_priority(rule.priority);
  }
  return out;
}

Change rollback(std::uint64_t config, std::uint64_t version, bool drops) {
  Change out;
  out.mutable_act()->set_config(config);
  auto& back = *out.mutable_act()->mutable_plan()->mutable_rollback();
  back.set_version(version);
  back.set_is_emergency(drops);
  return out;
}

Change decision(std::uint64_t proposal, Proposal::Status to) {
  Change out;
  out.mutable_decide()->set_proposal(proposal);
  out.mutable_decide()->set_to(to);
  return out;
}

Change about(void (Change::*set)(std::uint64_t), std::uint64_t id) {
  Change out;
  (out.*set)(id);
  return out;
}

/// Partition 0, and one partition of configs.
struct cluster {
  test::map_state home, nacos;
  log_index index;
  std::uint64_t now_ms = 1'000'000;
  std::vector<model::event> told;
  Changed changed;

  model::outcome apply(pb::Command command, test::map_state& to) {
    command.set_time_ms(now_ms);
    if (const auto fine = model::check_command(command); !fine)
      return {.code = fine.error().code, .message = {}, .index = {}};
    const auto before = to.rows;
    index = index.next();
    auto done =
        model::apply(command, partition_id{&to == &home ? 0U : 1U}, index, to);
    told = std::move(done.events);
    if (done.result.code != errc::ok) {
      REQUIRE(to.rows == before);
      REQUIRE(told.empty());
    }
    return done.result;
  }

  errc tries(Change what, const char* actor = "ann") {
    what.set_actor(actor);
    pb::Command command;
    model::pack(limits::number, what, command);
    const auto done = apply(command, home);
    REQUIRE(changed.ParseFromString(done.data));
    return done.code;
  }

  Changed does(const Change& what, const char* actor = "ann") {
    REQUIRE(tries(what, actor) == errc::ok);
    return changed;
  }

  Found ask(const Read& what) const {
    Found out;
    limits::query(home, what, out);
    return out;
  }

  /// Empty: nothing.
  std::string fetch(const std::string& name, const labels& has = {}) const {
    Read what;
    *what.mutable_name() = name_of(name);
    add_labels(has, *what.mutable_resolve()->mutable_labels());
    const auto found = ask(what);
    return found.versions().empty() ? "" : found.versions(0).content();
  }

  std::string fetch_by_nacos(const std::string& name,
                             const labels& has = {}) const {
    const auto now = model::load_config(nacos, {"acme", "shop.prod", name});
    config::labels reader;
    reader.value_in_any_case = [&has](std::string_view wanted) {
      for (const auto& [given, value] : has)
        if (lower(given) == lower(wanted))
          return std::string_view{value};
      return std::string_view{};
    };
    const auto* body = config::choose(now.get(), reader).body;
    return body ? body->content : "";
  }

  Mirrors owed() const {
    Mirrors out;
    mirror_domain::query(home, {}, out);
    return out;
  }

  model::outcome send(const Mirror& one) {
    pb::Command command;
    model::pack(mirror_domain::number, one, command);
    return apply(command, nacos);
  }

  /// As the mirror job does.
  void mirror() {
    Change done;
    for (auto all = owed(); auto& one : *all.mutable_mirrors()) {
      auto said = send(one);
      if (said.code == errc::out_of_range) {
        one.set_gray_places(releases::rules_max);
        said = send(one);
      }
      REQUIRE(said.code == errc::ok);
      REQUIRE(told.size() <= 1);
      auto& release = *done.mutable_mirrored()->add_releases();
      *release.mutable_name() = name_of(one.name());
      release.set_revision(one.revision());
      release.set_mirror_note(said.data);
    }
    if (done.has_mirrored())
      does(done);
    REQUIRE(owed().mirrors().empty());
  }

  bool notified_watchers() const {
    return std::ranges::any_of(told, [](const model::event& one) {
      return std::get<model::row_changed>(one.what).table
             == releases::release_table;
    });
  }

  void set_quotas(std::uint64_t configs, std::uint64_t bytes,
                  std::uint64_t versions) {
    Change what;
    auto& tenant = *what.mutable_put_tenant();
    tenant.set_name("acme");
    tenant.set_is_new(true);
    tenant.mutable_quotas()->set_configs(configs);
    tenant.mutable_quotas()->set_config_bytes(bytes);
    tenant.mutable_quotas()->set_versions_per_config(versions);
    does(what);
  }

  void suspend(bool is) {
    Change what;
    what.mutable_put_tenant()->set_name("acme");
    what.mutable_put_tenant()->set_is_suspended(is);
    does(what);
  }

  void require_approval(std::uint64_t config, bool is = true) {
    Change what;
    what.mutable_configure()->set_config(config);
    what.mutable_configure()->mutable_approval()->set_is_required(is);
    does(what);
  }

  void retain(std::uint64_t config, std::uint32_t count, std::uint32_t days,
              bool needs_all) {
    Change what;
    what.mutable_configure()->set_config(config);
    auto& policy = *what.mutable_configure()->mutable_retention();
    policy.set_needs_all(needs_all);
    policy.add_rules()->set_amount(count);
    auto& age = *policy.add_rules();
    age.set_is_days(true);
    age.set_amount(days);
    does(what);
  }

  std::vector<std::uint64_t> versions_of(std::uint64_t config) const {
    Read what;
    what.set_id(config);
    what.set_versions(true);
    what.set_limit(3);
    std::vector<std::uint64_t> out;
    do {
      const auto page = ask(what);
      for (const auto& row : page.versions()) {
        REQUIRE(row.content().empty());
        out.push_back(row.id());
      }
      what.set_from(page.next());
    } while (!what.from().empty());
    return out;
  }

  Change webhook() {
    Change what;
    what.mutable_add_webhook()->set_tenant("acme");
    what.mutable_add_webhook()->set_url("http://127.0.0.1/");
    return what;
  }

  std::vector<std::string> calls_owed() const {
    Read what;
    what.set_deliveries(true);
    what.set_now_ms(now_ms);
    std::vector<std::string> out;
    for (const auto found = ask(what); const auto& row : found.deliveries())
      out.push_back(row.event_type());
    return out;
  }
};

pb::Command publication_by_nacos(const std::string& name) {
  pb::Command out;
  *out.mutable_config_publish()->mutable_key() =
      releases::nacos_key(name_of(name));
  out.mutable_config_publish()->set_content("by Nacos");
  return out;
}

/// A config as the manual describes it.
struct expected_config {
  std::uint64_t id = 0;
  std::uint64_t latest = 1;
  std::set<std::uint64_t> kept{1}, sealed;
  std::vector<plain_rule> rules{{{}, 1, 0}};

  std::string text(std::uint64_t version) const {
    return std::to_string(id) + "/" + std::to_string(version);
  }

  std::uint64_t version_for(const labels& has) const {
    auto order = rules;
    std::ranges::stable_sort(order, std::greater{}, &plain_rule::priority);
    const auto folded = [](const labels& all) {
      labels out;
      for (const auto& [name, value] : all)
        out[lower(name)] = value;
      return out;
    };
    for (const auto& rule : order)
      if (std::ranges::includes(folded(has), folded(rule.wanted)))
        return rule.version;
    return 0;
  }

  void set_default(std::uint64_t version) {
    const auto found = std::ranges::find(rules, labels{}, &plain_rule::wanted);
    if (found != rules.end()) {
      found->version = version;
      return;
    }
    std::int32_t lowest = 0;
    for (const auto& rule : rules)
      lowest = std::min(lowest, rule.priority);
    rules.push_back({{}, version, lowest});
  }
};

struct random_run : cluster {
  static constexpr std::uint64_t configs_max = 3;
  static constexpr std::uint64_t versions_max = 8;

  explicit random_run(unsigned seed) : random(seed) {
    set_quotas(configs_max, 0, versions_max);
  }

  std::uint64_t below(std::uint64_t end) { return random() % end; }

  labels some_labels(bool in_capitals = false) {
    // What would be operators in an expression of Nacos.
    static constexpr std::array values{"a", "a,b", "a||zone=b", " a", "%61"};
    labels out;
    for (const std::string name : {"zone", "host"})
      if (below(2) == 0)
        out[(in_capitals ? (name == "zone" ? "Zone" : "HOST") : name)] =
            values.at(below(2) == 0 ? 0 : below(values.size()));
    return out;
  }

  void create(const std::string& name) {
    const auto code = tries(creation(name, std::to_string(last_id + 1) + "/1"));
    if (all.contains(name) || all.size() == configs_max) {
      REQUIRE(code
              == (all.contains(name) ? errc::already_exists
                                     : errc::resource_exhausted));
      return;
    }
    REQUIRE(changed.config().id() == ++last_id);
    all[name].id = last_id;
  }

  void add(expected_config& it) {
    const bool publishes = below(2) == 0;
    const bool is_sealed = !publishes && below(3) == 0;
    const auto text = it.text(it.latest + 1);
    auto what = publishes ? publication(it.id, text) : addition(it.id, text);
    if (is_sealed)
      what.mutable_add_version()
          ->mutable_version()
          ->mutable_envelope()
          ->set_wrapped_dek("key");
    const bool is_full = it.kept.size() == versions_max;
    REQUIRE(tries(what) == (is_full ? errc::resource_exhausted : errc::ok));
    if (is_full)
      return;
    REQUIRE(notified_watchers() == publishes);
    REQUIRE(changed.version() == ++it.latest);
    it.kept.insert(it.latest);
    if (is_sealed)
      it.sealed.insert(it.latest);
    if (publishes)
      it.set_default(it.latest);
  }

  std::uint64_t some_version(const expected_config& it) {
    const auto place = static_cast<long>(below(it.kept.size()));
    return below(20) == 0 ? 1 + below(it.latest + 1)
                          : *std::next(it.kept.begin(), place);
  }

  void set_rules(expected_config& it) {
    std::vector<plain_rule> rules(below(6));
    auto code = errc::ok;
    for (auto& rule : rules) {
      rule = {some_labels(below(2) == 0), some_version(it),
              static_cast<std::int32_t>(below(3)) - 1};
      if (!it.kept.contains(rule.version))
        code = errc::not_found;
    }
    if (std::ranges::count(rules, labels{}, &plain_rule::wanted) > 1)
      code = errc::invalid_argument;
    REQUIRE(tries(ruling(it.id, rules)) == code);
    if (code == errc::ok)
      it.rules = rules;
  }

  void roll_back(expected_config& it) {
    const auto version = some_version(it);
    const bool drops = below(2) == 0;
    const bool is_there = it.kept.contains(version);
    REQUIRE(tries(rollback(it.id, version, drops))
            == (is_there ? errc::ok : errc::not_found));
    if (!is_there)
      return;
    std::erase_if(it.rules, [drops](const plain_rule& rule) {
      return drops && !rule.wanted.empty();
    });
    it.set_default(version);
  }

  void prune(expected_config& it) {
    retain(it.id, 2, 0, false);
    does(about(&Change::set_prune, it.id));
    const auto second = *std::prev(it.kept.end(), it.kept.size() > 1 ? 2 : 1);
    std::erase_if(it.kept, [&](std::uint64_t version) {
      return version < second
             && std::ranges::count(it.rules, version, &plain_rule::version)
                    == 0;
    });
  }

  void step() {
    const auto name = "c" + std::to_string(below(4));
    const auto kind = below(20);
    if (kind == 0 || !all.contains(name))
      return create(name);
    auto& it = all[name];
    if (kind == 1) {
      does(about(&Change::set_remove, it.id));
      all.erase(name);
    } else if (kind < 9) {
      add(it);
    } else if (kind < 16) {
      set_rules(it);
    } else if (kind < 18) {
      roll_back(it);
    } else {
      prune(it);
    }
  }

  void compare(const std::string& name) {
    const expected_config absent{};
    const auto config = all.contains(name) ? all[name] : absent;
    for (int i = 0; i < 6; ++i) {
      const auto has = some_labels();
      const auto version = config.id == 0 ? 0 : config.version_for(has);
      const auto text = version == 0 ? "" : config.text(version);
      REQUIRE(fetch(name, has) == text);
      REQUIRE(fetch_by_nacos(name, has)
              == (config.sealed.contains(version) ? "" : text));
    }
    if (config.id != 0)
      REQUIRE(versions_of(config.id)
              == std::vector(config.kept.rbegin(), config.kept.rend()));
  }

  std::mt19937 random;
  std::map<std::string, expected_config> all;
  std::uint64_t last_id = 0;
};

} // namespace

TEST_CASE("clients of both APIs get what a reference model predicts") {
  for (unsigned seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    random_run run(seed);
    for (int round = 0; round < 120; ++round) {
      for (auto left = 1 + run.below(3); left > 0; --left)
        run.step();
      run.mirror();
      for (const auto* name : {"c0", "c1", "c2", "c3"})
        run.compare(name);
    }
    for (const auto& [_, it] : run.all)
      run.does(about(&Change::set_remove, it.id));
    run.mirror();
    Read what;
    what.set_tenant("acme");
    CHECK(run.ask(what).tenants(0).configs() == 0);
    CHECK(run.ask(what).tenants(0).stored_bytes() == 0);
    CHECK(run.home.rows.size() == 1 + run.home.count(releases::singles_table));
    CHECK(run.nacos.count(table_id::config) + run.nacos.count(table_id::gray)
          == 0);
  }
}

TEST_CASE_FIXTURE(cluster, "a fetch reads four rows and scans none") {
  does(creation("a"));
  does(publication(1, "v2", {{"canary", "true"}}));
  home.gets = home.scans = 0;
  CHECK(fetch("a", {{"CANARY", "true"}}) == "v2");
  CHECK(home.gets == 4);
  CHECK(home.scans == 0);
  CHECK(fetch("a", {{"canary", "True"}}) == "v1");
}

TEST_CASE_FIXTURE(cluster, "names, sizes and suspended tenants are refused") {
  set_quotas(0, 4, 0);
  for (const auto* name : {"", "..", "a/b", "a b", "ä"})
    CHECK(tries(creation(name)) == errc::invalid_argument);
  CHECK(tries(creation("a", "12345")) == errc::out_of_range);
  CHECK(does(creation("a", "1234")).config().id() == 1);
  CHECK(tries(publication(1, "v2", {{"a", "1"}, {"A", "2"}}))
        == errc::invalid_argument);
  suspend(true);
  for (const auto& what : {creation("b"), addition(1, "x"), publication(1, "x"),
                           about(&Change::set_remove, 1), webhook()})
    CHECK(tries(what) == errc::permission_denied);
}

TEST_CASE_FIXTURE(cluster, "a canary beyond the last rule leaves no version") {
  does(creation("a"));
  for (int i = 1; i < releases::rules_max; ++i)
    does(publication(1, "x", {{"n", std::to_string(i)}}));
  CHECK(tries(publication(1, "x", {{"n", "0"}})) == errc::invalid_argument);
  does(publication(1, "again", {{"N", "7"}}));
  mirror();
  CHECK(fetch_by_nacos("a", {{"n", "7"}}) == "again");
  does(rollback(1, 1, true));
  mirror();
  CHECK(nacos.count(table_id::gray) == 0);
}

TEST_CASE_FIXTURE(cluster, "an idempotency key holds for a day and an actor") {
  does(creation("a"));
  auto what = addition(1, "x");
  what.set_idempotency_key("k");
  CHECK(does(what).version() == 2);
  now_ms += limits::day_ms - 1;
  CHECK(does(what).version() == 2);
  CHECK(changed.is_repeated());
  CHECK(does(what, "bob").version() == 3);
  what.set_request_hash("other");
  CHECK(tries(what) == errc::failed_precondition);
  ++now_ms;
  CHECK(does(what).version() == 4);
  now_ms += limits::day_ms;
  what.set_idempotency_key("next");
  does(what);
  CHECK(home.count(releases::outcomes::id) == 1);
}

TEST_CASE_FIXTURE(cluster, "a canary is promoted unless another decided") {
  const labels canary{{"canary", "true"}};
  const auto promotion = about(&Change::set_promote, 1);
  does(creation("a"));
  does(publication(1, "v2", canary, 1));
  CHECK(tries(promotion) == errc::failed_precondition);
  now_ms += 60'000;
  SUBCASE("in time") {
    CHECK(does(promotion).config().rules_size() == 1);
    CHECK(notified_watchers());
    CHECK(fetch("a") == "v2");
    CHECK(home.count(releases::maintenance_table) == 0);
  }
  SUBCASE("not while its tenant is suspended") {
    suspend(true);
    CHECK(does(promotion).config().promote_at_ms() > now_ms);
    CHECK(fetch("a") == "v1");
  }
  SUBCASE("not after a later release") {
    const auto before = home;
    for (const auto& later : {rollback(1, 1, false), publication(1, "v3"),
                              publication(1, "v3", canary), ruling(1, {})}) {
      home = before;
      does(later);
      CHECK(tries(promotion) == errc::failed_precondition);
    }
  }
}

TEST_CASE_FIXTURE(cluster, "a proposal takes only the legal steps") {
  does(creation("a"));
  require_approval(1);
  does(webhook());
  does(publication(1, "v2"));
  CHECK(!notified_watchers());
  does(rollback(1, 1, true));
  CHECK(tries(about(&Change::set_remove, 1)) == errc::failed_precondition);
  CHECK(tries(decision(1, Proposal::APPROVED)) == errc::permission_denied);
  CHECK(tries(decision(1, Proposal::CANCELED), "bob")
        == errc::permission_denied);
  CHECK(tries(decision(1, Proposal::EXECUTED)) == errc::failed_precondition);
  CHECK(tries(decision(1, Proposal::FAILED)) == errc::invalid_argument);
  does(decision(1, Proposal::APPROVED), "bob");
  does(decision(2, Proposal::APPROVED), "bob");
  CHECK(tries(decision(1, Proposal::CANCELED)) == errc::failed_precondition);
  CHECK(fetch("a") == "v1");
  does(decision(1, Proposal::EXECUTED));
  CHECK(notified_watchers());
  CHECK(does(decision(2, Proposal::EXECUTED)).proposal().status()
        == Proposal::FAILED);
  CHECK(fetch("a") == "v2");
  CHECK(home.count(releases::maintenance_table) == 0);
  CHECK(calls_owed()
        == std::vector<std::string>{"PROPOSAL_CREATED", "PROPOSAL_CREATED",
                                    "PROPOSAL_APPROVED", "PROPOSAL_APPROVED",
                                    "PROPOSAL_EXECUTED", "PROPOSAL_FAILED"});
  does(about(&Change::set_remove_webhook, 1));
  CHECK(calls_owed().empty());
  now_ms += limits::ended_proposal_ms + 1;
  does(rollback(1, 1, true));
  CHECK(home.count(releases::proposals::id) == 1);
}

TEST_CASE_FIXTURE(cluster, "open proposals and pending calls have limits") {
  does(creation("a"));
  require_approval(1);
  does(webhook());
  for (std::size_t i = 0; i < limits::open_proposals_max; ++i)
    does(rollback(1, 1, true));
  CHECK(tries(publication(1, "x")) == errc::resource_exhausted);
  does(decision(1, Proposal::CANCELED));
  for (std::uint64_t id = 100; id < 100 + limits::deliveries_max; ++id) {
    pb::changes::Delivery row;
    row.set_id(id);
    row.set_webhook(1);
    model::changes::delivery_table::put(home, key_codec::encode(id), row);
  }
  CHECK(tries(publication(1, "x")) == errc::resource_exhausted);
  does(decision(2, Proposal::REJECTED), "bob");
  // Under a policy, the oldest call is dropped instead.
  using namespace model::policies;
  pb::policies::Policy policy;
  policy.mutable_stamp()->set_revision(1);
  policy.mutable_approval()->set_count(1);
  policy_table::put(home, scope_key(conflux_scope("acme")), policy);
  does(rollback(1, 1, true), "ann");
  CHECK(releases::webhooks::get(home, key_codec::encode(1UL))->dropped() == 1);
}

TEST_CASE_FIXTURE(cluster, "retention keeps by any rule, or only by all") {
  using ids = std::vector<std::uint64_t>;
  does(creation("a"));
  for (int day = 2; day <= 7; ++day) {
    now_ms += limits::day_ms;
    does(addition(1, "x"));
  }
  const auto pruning = about(&Change::set_prune, 1);
  CHECK(does(pruning).pruned().versions() == 0);
  require_approval(1);
  does(rollback(1, 2, false));
  retain(1, 2, 4, false);
  does(pruning);
  CHECK(versions_of(1) == ids{7, 6, 5, 4, 2, 1});
  retain(1, 2, 4, true);
  CHECK(does(pruning).pruned().bytes() == 2);
  CHECK(versions_of(1) == ids{7, 6, 2, 1});
  does(decision(1, Proposal::CANCELED));
  now_ms += 9 * limits::day_ms;
  does(pruning);
  CHECK(versions_of(1) == ids{7, 1});
}

TEST_CASE_FIXTURE(cluster, "a list of configs is filtered and paged") {
  for (const auto* env : {"dev", "prod"})
    for (const auto* name : {"a", "b", "c"}) {
      auto what = creation(name);
      what.mutable_create()->mutable_config()->mutable_name()->set_env(env);
      does(what);
    }
  Read what;
  what.mutable_configs_below()->set_env("prod");
  what.set_limit(2);
  const auto first = ask(what);
  what.set_from(first.next());
  const auto second = ask(what);
  REQUIRE(first.configs_size() == 2);
  REQUIRE(second.configs_size() == 1);
  CHECK(first.configs(0).id() == 4);
  CHECK(second.configs(0).id() == 6);
  CHECK(second.next().empty());
}

TEST_CASE_FIXTURE(cluster, "no canary takes the default release's room") {
  const std::string half(mirror_domain::contents_bytes_max / 2 + 1, 'x');
  does(creation("a", half));
  does(publication(1, half, {{"canary", "true"}}));
  const auto due = owed().mirrors(0);
  CHECK(due.has_formal());
  CHECK(!due.grays(0).has_text());
}

TEST_CASE_FIXTURE(cluster, "a late mirror changes nothing") {
  does(creation("a"));
  const auto late = owed().mirrors(0);
  does(publication(1, "v2"));
  mirror();
  send(late);
  CHECK(fetch_by_nacos("a") == "v2");
  does(about(&Change::set_remove, 1));
  mirror();
  send(late);
  CHECK(fetch_by_nacos("a").empty());
}

TEST_CASE_FIXTURE(cluster, "each config has one master") {
  apply(publication_by_nacos("theirs"), nacos);
  does(creation("theirs"));
  does(creation("ours"));
  mirror();
  Read what;
  what.set_id(1);
  CHECK(ask(what).configs(0).mirror_note() == releases::name_is_taken);
  does(about(&Change::set_remove, 1));
  mirror();
  CHECK(fetch_by_nacos("theirs") == "by Nacos");

  const auto key = releases::nacos_key(name_of("ours"));
  std::vector<pb::Command> writes(6);
  writes[0] = publication_by_nacos("ours");
  *writes[1].mutable_config_remove()->mutable_key() = key;
  *writes[2].mutable_gray_publish()->mutable_key() = key;
  writes[2].mutable_gray_publish()->set_name("beta");
  *writes[3].mutable_gray_remove()->mutable_key() = key;
  *writes[4].mutable_config_value()->mutable_key() = key;
  pb::ConfigChange part;
  *part.mutable_key() = key;
  part.mutable_part()->set_name("p");
  part.mutable_part()->set_content("x");
  model::pack(model::config_admin_domain::number, part, writes[5]);
  for (const auto& write : writes)
    CHECK(apply(write, nacos).code == errc::failed_precondition);
  does(about(&Change::set_remove, 2));
  mirror();
  CHECK(apply(writes[0], nacos).code == errc::ok);
}

TEST_CASE_FIXTURE(cluster, "the SQL mirror follows gray releases") {
  does(creation("a"));
  does(publication(1, "v2", {{"canary", "true"}}));
  const auto reported_rows = [this] {
    mirror::backlog due(partition_id{1}, index);
    pb::Command command;
    model::pack(mirror_domain::number, owed().mirrors(0), command);
    apply(command, nacos);
    REQUIRE(due.note(command, index));
    std::set<std::string> out;
    due.visit_written(nacos, [&out](const imports::record& row) {
      out.insert(row.has_history() ? "history" : "+" + row.name());
    });
    due.visit_removed(nacos, [&out](const imports::record& row) {
      out.insert("-" + row.name());
    });
    return out;
  };
  auto rows = reported_rows();
  CHECK((rows.contains("+") && rows.contains("+conflux-01")));
  CHECK(rows.contains("history"));
  does(rollback(1, 1, true));
  CHECK(reported_rows().contains("-conflux-01"));
}

TEST_CASE_FIXTURE(cluster, "a change needs the entity tag that it names") {
  does(creation("a"));
  Change settings;
  settings.mutable_configure()->set_config(1);
  for (auto conditional : {addition(1, "v2"), publication(1, "v3"), settings,
                           about(&Change::set_remove, 1)}) {
    conditional.set_if_etag(limits::etag_of(changed.config()));
    CHECK(limits::command_set_of(conditional) == 9);
    does(addition(1, "theirs"));
    pb::Command outdated;
    model::pack(limits::number, conditional, outdated);
    CHECK(apply(outdated, home).code == errc::aborted);
    conditional.set_if_etag(limits::etag_of(changed.config()));
    does(conditional);
  }
}
