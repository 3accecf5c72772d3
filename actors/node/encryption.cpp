#include "actors/node/encryption.hpp"

#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/node/settings/modules.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/frontend/module/api_module.hpp"
#include "storage/rocksdb/sealing/resealer.hpp"

namespace muster {

namespace {

void report_outcome(const result<std::string>& only_key) {
  if (only_key)
    spdlog::info("all stored values are encrypted with the key {}; this node "
                 "needs no other",
                 *only_key);
  else
    spdlog::error("cannot re-encrypt all stored values; keep all keys in the "
                  "key file while this is retried: {}",
                  only_key.error().message);
}

} // namespace

sealing::key_services key_services_of(const settings& s,
                                      std::string_view remark) {
  sealing::key_services services;
  for (const auto& entry : module_entries()) {
    if (!entry.spec->is_enabled(s))
      continue;
    if (auto service = entry.make()->make_key_service(s)) {
      std::string title = "the key service ";
      title.append(entry.spec->name).append(remark);
      services.add(std::string(entry.spec->name), std::move(service),
                   std::move(title));
    }
  }
  return services;
}

std::unique_ptr<storage_keys> key_file_of(const settings& s) {
  if (s.encryption.key_file.empty())
    return nullptr;
  return std::make_unique<storage_keys>(
      s.encryption.key_file, s.of<aws::kms_settings>(),
      key_services_of(s, ", which it needs in order to restart"));
}

result<std::shared_ptr<const storage::sealing_options>>
sealing_of(const settings& s) {
  return sealing_of(key_file_of(s).get());
}

result<std::shared_ptr<const storage::sealing_options>>
sealing_of(storage_keys* file) {
  if (file == nullptr)
    return nullptr;
  auto ring = file->read();
  MUSTER_TRY(ring);
  return std::make_shared<const storage::sealing_options>(
      storage::sealing_options{std::move(*ring), &report_outcome});
}

void report_keys(const storage::resealer& of) {
  const auto in_use = of.keys().now();
  const auto& newest = in_use->keys.front().name();
  if (in_use->is_settled())
    report_outcome(newest);
  else
    spdlog::info("new values are encrypted with the key {}; existing values "
                 "are re-encrypted in the background",
                 newest);
}

void renew_keys(storage_keys& file, storage::resealer& of) {
  const auto ring = file.read();
  const auto done = ring ? of.renew(*ring) : std::unexpected(ring.error());
  file.report_reload(done);
  if (done)
    report_keys(of);
  else
    spdlog::error("cannot reload the key file; keeping the previous keys: {}",
                  done.error().message);
}

std::shared_ptr<prometheus::Collectable>
encryption_metrics(const storage::resealer& of) {
  return common::make_collector([&seals = of.keys()](common::metric_list& out) {
    const auto in_use = seals.now();
    for (const auto& key : in_use->keys)
      out.gauge(
          "muster_encryption_key_needed",
          "1 for each encryption key that this node needs in order to start", 1,
          {{"key", key.name()}});
    out.gauge("muster_encryption_pending",
              "1 while values that are unencrypted or use an older key may be "
              "on disk",
              in_use->is_settled() ? 0 : 1);
    out.counter("muster_encryption_rewrapped_total",
                "Stored values that were re-encrypted",
                static_cast<double>(seals.resealed.load()));
  });
}

} // namespace muster
