#include <doctest/doctest.h>

#include <cstdint>

#include "actors/core/model/changes/purge.hpp"
#include "actors/core/model/conflux/domain.hpp"
#include "actors/core/model/conflux/tables.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;

namespace {

struct tenant_tables : test::model_fixture {
  pb::conflux::Changed changed;

  errc run(const pb::conflux::Change& change) {
    pb::Command command;
    model::pack(model::releases_domain::number, change, command);
    const auto done = apply(command).result;
    REQUIRE(changed.ParseFromString(done.data));
    return done.code;
  }

  /// Its ID is 1.
  void create_config_with_approval() {
    pb::conflux::Change change;
    auto& created = *change.mutable_create()->mutable_config();
    created.mutable_name()->set_tenant("acme");
    created.mutable_approval()->set_is_required(true);
    REQUIRE(run(change) == errc::ok);
  }

  void propose_and_cancel() {
    pb::conflux::Change change;
    change.mutable_act()->set_config(1);
    change.mutable_act()->mutable_plan()->mutable_rollback()->set_version(1);
    REQUIRE(run(change) == errc::ok);
    change.mutable_decide()->set_proposal(changed.proposal().id());
    change.mutable_decide()->set_to(pb::conflux::Proposal::CANCELED);
    REQUIRE(run(change) == errc::ok);
  }

  void remove_config() {
    pb::conflux::Change change;
    change.mutable_configure()->set_config(1);
    change.mutable_configure()->mutable_approval();
    REQUIRE(run(change) == errc::ok);
    change.set_remove(1);
    REQUIRE(run(change) == errc::ok);
  }
};

} // namespace

TEST_CASE_FIXTURE(tenant_tables,
                  "a tenant with many proposals is deleted in steps") {
  create_config_with_approval();
  for (std::uint64_t count = 0; count <= model::changes::purged_at_once_max;
       ++count)
    propose_and_cancel();
  pb::conflux::Change removal;
  removal.set_remove_tenant("acme");
  CHECK(run(removal) == errc::failed_precondition);
  remove_config();
  CHECK(run(removal) == errc::ok);
  CHECK(changed.has_tenant());
  CHECK(run(removal) == errc::ok);
  CHECK_FALSE(changed.has_tenant());
  CHECK(state.count(model::releases::tenants::id) == 0);
  CHECK(state.count(model::releases::proposals::id) == 0);
  CHECK(state.count(model::releases::proposal_index::id) == 0);
  CHECK(run(removal) == errc::not_found);
}
