#include "actors/node/storage_keys.hpp"

#include <chrono>
#include <condition_variable>
#include <utility>

#include "actors/node/settings/text_file.hpp"
#include "protocols/outbound/aws/kms_client.hpp"

namespace muster {

namespace {

constexpr milliseconds key_check_interval = std::chrono::minutes{1};
static_assert(key_check_interval < external::failure_lifetime);

} // namespace

storage_keys::storage_keys(std::string path, aws::kms_settings kms,
                           sealing::key_services services)
    : path_(std::move(path)), kms_settings_(std::move(kms)),
      services_(std::move(services)) {}

storage_keys::~storage_keys() {
  stop_.request_stop();
  if (checker_.joinable())
    checker_.join();
}

result<sealing::key_ring> storage_keys::read() {
  const std::scoped_lock lock(reading_);
  confirm_refusal();
  const std::string setting = "config.encryption.key-file: ";
  const auto text = source::read_text(path_);
  if (!text)
    return fail(errc::invalid_argument, setting + text.error().message);
  bool has_aws_key = false;
  auto ring = sealing::parse_key_ring(
      *text, [&](std::string_view key_id, std::string_view wrapped) {
        has_aws_key = has_aws_key || !sealing::is_module_key(key_id);
        return unwrap(key_id, wrapped);
      });
  if (!ring)
    return fail(ring.error().code,
                setting + path_ + ": " + ring.error().message);
  // No further call would end the warning about a key that was removed.
  if (kms_ && !has_aws_key)
    kms_->remote().succeeded();
  services_.forget_failures();
  return ring;
}

void storage_keys::report_reload(const result<void>& outcome) {
  const std::scoped_lock lock(reading_);
  if (outcome) {
    refusal_.clear();
    health_.succeeded();
    return;
  }
  // A failing key service has its own warning, and says nothing of the file.
  if (outcome.error().code == errc::unavailable)
    return;
  refusal_ = outcome.error().message;
  confirm_refusal();
  start_checking();
}

void storage_keys::start_checking() {
  if (!checker_.joinable())
    checker_ = std::thread([this] { keep_checking(stop_.get_token()); });
}

void storage_keys::confirm_refusal() const {
  if (!refusal_.empty())
    health_.failed(refusal_);
}

result<std::string> storage_keys::unwrap(std::string_view key_id,
                                         std::string_view ciphertext) {
  const bool is_of_module = sealing::is_module_key(key_id);
  if (!is_of_module && !kms_) {
    auto opened = aws::kms_client::open(
        kms_settings_, {.title = "AWS KMS, which it needs in order to restart",
                        .purpose = "storage",
                        .options = {.stop = stop_.get_token()}});
    MUSTER_TRY(opened);
    kms_ = std::move(*opened);
  }
  start_checking();
  if (is_of_module)
    return services_.unwrap(key_id, ciphertext, stop_.get_token());
  return kms_->decrypt_blocking(ciphertext);
}

std::uint64_t storage_keys::credentials_revision() {
  const std::scoped_lock lock(reading_);
  return kms_ ? kms_->remote().revision() : 0;
}

void storage_keys::keep_checking(const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any stopped;
  std::unique_lock lock(mutex);
  auto checked_at = system_clock().steady();
  auto checked_revision = credentials_revision();
  while (!stopped.wait_for(lock, stop, std::chrono::seconds{1},
                           [&stop] { return stop.stop_requested(); })) {
    const auto now = system_clock().steady();
    const auto revision = credentials_revision();
    if (revision == checked_revision && now - checked_at < key_check_interval)
      continue;
    checked_at = now;
    checked_revision = revision;
    // The services report to the status. Only a reload puts new keys to use.
    (void)read();
  }
}

} // namespace muster
