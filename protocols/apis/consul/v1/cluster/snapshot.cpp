// Saves and restores everything that was stored through the Consul API.
#include <algorithm>

#include "actors/core/catalog/internal_documents.hpp"
#include "actors/core/catalog/reads.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/cluster/archive.hpp"

namespace muster::consul::v1 {

namespace {
namespace snapshot_api {

reply save(call& c) {
  const auto now = c.cluster();
  json::object meta{{"Version", 1},
                    {"ID", std::to_string(now.term) + '-'
                               + std::to_string(now.applied) + '-'
                               + std::to_string(to_unix_ms(c.now))},
                    {"Index", now.applied},
                    {"Term", now.term}};
  return {.effect = slow_work([table_snapshot = c.stored, meta]() mutable {
            const auto state =
                catalog::image_of(*table_snapshot).SerializeAsString();
            meta["Size"] = state.size();
            return pack_snapshot(json::serialize(meta), state);
          }),
          .then = [index = now.applied](call&, const outcome& packed) {
            if (packed.code != errc::ok)
              refuse(500, packed.message);
            return reply{.type = "application/x-gzip",
                         .body = packed.data,
                         .index = std::max<std::uint64_t>(index, 1),
                         .ends_wait = wait_end::at_once};
          }};
}

/// With ACLs off anybody can restore. A token planted that way would open
/// Nacos' configs and the cluster's administration once ACLs are enabled.
void refuse_planted_acls(const call& c, const pb::CatalogImage& image) {
  if (c.at.acl_enabled || !c.at.has_accounts)
    return;
  for (const auto& each : image.documents()) {
    if (!each.key().starts_with("acl-"))
      continue;
    const auto stored = c.stored->documents().find(each.key());
    if (!stored || stored->record.body() != each.record().body())
      refuse(403, "Permission denied: this cluster has accounts, so restoring "
                  "ACL tokens or policies needs consul.acl.enabled and a "
                  "management token");
  }
}

void keep_internal_documents(const call& c, pb::CatalogImage& image) {
  using catalog::internal_kinds;
  auto& all = *image.mutable_documents();
  all.erase(std::remove_if(all.begin(), all.end(),
                           [](const pb::CatalogImage::Document& each) {
                             return each.key().starts_with(internal_kinds);
                           }),
            all.end());
  c.stored->documents().visit(internal_kinds,
                              [&](const catalog::document& one) {
                                if (!one.name.starts_with(internal_kinds))
                                  return false;
                                auto& kept = *all.Add();
                                kept.set_key(one.name);
                                *kept.mutable_record() = one.record;
                                return true;
                              });
}

reply restore(call& c) {
  return {.effect = slow_work(
              [file = std::string(c.body)] { return unpack_snapshot(file); }),
          .then = [](call& now, const outcome& state) {
            if (state.code != errc::ok)
              refuse(500, state.message);
            pb::CatalogChange change;
            if (!change.mutable_restore()->ParseFromString(state.data))
              refuse(500, "failed to read snapshot file: state.bin is corrupt");
            refuse_planted_acls(now, change.restore());
            keep_internal_documents(now, *change.mutable_restore());
            return after(std::move(change), text_reply());
          }};
}

constexpr endpoint table[] = {
    {"GET", "/v1/snapshot", save, writes(kind::acl), blocks},
    {"PUT", "/v1/snapshot", restore, writes(kind::acl), accepts_large_body,
     "only snapshots saved from Muster"},
};

} // namespace snapshot_api
} // namespace

endpoint_list snapshot_endpoints() {
  return snapshot_api::table;
}

} // namespace muster::consul::v1
