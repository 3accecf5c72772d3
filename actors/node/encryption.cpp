#include "actors/node/encryption.hpp"

#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/node/settings/text_file.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "storage/rocksdb/sealing/resealer.hpp"

namespace muster {

namespace {

result<storage::key_ring> read_ring(const std::string& path) {
  const std::string setting = "config.encryption.key-file: ";
  const auto text = source::read_text(path);
  if (!text)
    return fail(errc::invalid_argument, setting + text.error().message);
  auto ring = sealing::parse_key_ring(*text);
  if (!ring)
    return fail(errc::invalid_argument,
                setting + path + ": " + ring.error().message);
  return ring;
}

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

result<std::shared_ptr<const storage::sealing_options>>
sealing_of(const settings& s) {
  if (s.encryption.key_file.empty())
    return nullptr;
  auto ring = read_ring(s.encryption.key_file);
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

void renew_keys(const settings& s, storage::resealer& of) {
  const auto ring = read_ring(s.encryption.key_file);
  const auto done = ring ? of.renew(*ring) : std::unexpected(ring.error());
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
