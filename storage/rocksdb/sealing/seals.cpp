#include "storage/rocksdb/sealing/seals.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "actors/core/base/base64.hpp"

namespace muster::storage {
namespace {

constexpr const char* note_name = "SEALS";

/// Finds the ring's key with this ID, whatever its name in the ring.
result<sealing_key> key_of(const key_ring& ring, std::string_view salt,
                           std::string_view id, const std::string& name) {
  for (const auto& each : ring)
    if (sealing_key key(each, salt); key.id() == id)
      return key;
  const bool is_named =
      std::ranges::find(ring, name, &named_key::name) != ring.end();
  return fail(
      errc::failed_precondition,
      "the data directory needs the key " + name
          + ", and config.encryption.key-file has "
          + (is_named ? "a different key with that name" : "no such key"));
}

/// The lines are: the salt; "plain" or "sealed"; each key's name and ID; and a
/// seal over all of that, so that plain values cannot be re-enabled without a
/// key.
std::string note_text(std::string_view salt, const keys_in_use& in_use) {
  auto out = encode(base64::url, salt);
  out += in_use.plain_too ? "\nplain\n" : "\nsealed\n";
  for (const auto& key : in_use.keys)
    out += key.name() + ' ' + encode(base64::url, key.id()) + '\n';
  std::string proof;
  in_use.keys.front().seal(proof, note_name + out, {});
  return out + encode(base64::url, proof);
}

struct note {
  std::string salt;
  keys_in_use in_use;
};

result<note> parse_note(const std::string& text, const key_ring& ring) {
  const auto bytes = [](const std::string& word) {
    return decode(base64::url, word).value_or("");
  };
  const auto body = text.substr(0, text.rfind('\n') + 1);
  std::istringstream words(body);
  std::string salt;
  std::string state;
  words >> salt >> state;
  note out{bytes(salt), {{}, state == "plain"}};
  auto& keys = out.in_use.keys;
  for (std::string name, id; words >> name >> id;) {
    auto key = key_of(ring, out.salt, bytes(id), name);
    MUSTER_TRY(key);
    keys.push_back(std::move(*key));
  }
  std::string nothing;
  if (keys.empty()
      || !keys.front().open(nothing, note_name + body,
                            bytes(text.substr(body.size()))))
    return fail(errc::data_loss,
                "SEALS in the data directory is corrupt or was tampered with");
  return out;
}

} // namespace

result<std::unique_ptr<seals>> seals::open(const data_dir& directory,
                                           const key_ring* ring) {
  const auto marked = directory.is_sealed();
  MUSTER_TRY(marked);
  const auto text = directory.load_note(note_name);
  MUSTER_TRY(text);
  if (*marked && !*text)
    return fail(
        errc::data_loss,
        "the data directory is encrypted, and its file SEALS is missing");
  if (!ring && *text)
    return fail(errc::failed_precondition,
                "the data directory is encrypted, and "
                "config.encryption.key-file is not set");
  if (!ring || (directory.is_read_only() && !*text))
    return std::unique_ptr<seals>{};
  auto found = *text ? parse_note(**text, *ring)
                     : result<note>(note{sealing::generate_salt(), {{}, true}});
  MUSTER_TRY(found);
  std::unique_ptr<seals> made{new seals(found->salt, found->in_use)};
  if (directory.is_read_only())
    return made;
  auto done = made->add(directory, *ring);
  if (done && !*marked)
    done = directory.mark_sealed();
  MUSTER_TRY(done);
  return made;
}

seals::seals(std::string salt, keys_in_use first) : salt_(std::move(salt)) {
  publish_locked(std::move(first));
}

result<void> seals::add(const data_dir& directory, const key_ring& ring) {
  const auto before = now();
  keys_in_use next{{sealing_key(ring.front(), salt_)}, before->plain_too};
  for (const auto& used : before->keys) {
    auto key = key_of(ring, salt_, used.id(), used.name());
    MUSTER_TRY(key);
    if (key->id() != next.keys.front().id())
      next.keys.push_back(std::move(*key));
  }
  // Starting with the same keys must not need free disk space.
  if (next.keys == before->keys)
    return {};
  return store(directory, std::move(next));
}

result<void> seals::settle(const data_dir& directory) {
  return store(directory, {{now()->keys.front()}, false});
}

result<void> seals::store(const data_dir& directory, keys_in_use next) {
  MUSTER_TRY(directory.store_note(note_name, note_text(salt_, next)));
  const std::lock_guard lock{mutex_};
  publish_locked(std::move(next));
  return {};
}

void seals::publish_locked(keys_in_use next) {
  for (const auto& key : next.keys)
    known_.emplace(key.id(), key);
  std::erase_if(earlier_, [](const auto& each) { return each.expired(); });
  earlier_.emplace_back(now_);
  now_ = std::make_shared<const keys_in_use>(std::move(next));
}

std::shared_ptr<const keys_in_use> seals::now() const {
  const std::lock_guard lock{mutex_};
  return now_;
}

const sealing_key* seals::find(std::string_view id) const {
  const std::lock_guard lock{mutex_};
  const auto at = known_.find(id);
  return at == known_.end() ? nullptr : &at->second;
}

void seals::turn() {
  const std::lock_guard lock{mutex_};
  publish_locked(*now_);
}

bool seals::has_earlier_users() const {
  const std::lock_guard lock{mutex_};
  return std::ranges::any_of(earlier_,
                             [](const auto& each) { return !each.expired(); });
}

std::string_view sealer::place_of(std::string_view key) {
  return place_.assign(1, static_cast<char>(family_)).append(key);
}

std::string_view sealer::encrypt(std::string_view key, std::string_view value) {
  in_use_->keys.front().seal(value_, place_of(key), value);
  return value_;
}

std::optional<std::string_view> sealer::decrypt(std::string_view key,
                                                std::string_view stored) {
  const auto id = stored.substr(0, sealing_key::id_bytes);
  const auto& newest = in_use_->keys.front();
  const auto* with = id == newest.id() ? &newest : all_->find(id);
  if (!with && in_use_->plain_too)
    return stored;
  if (!with || !with->open(value_, place_of(key), stored))
    return std::nullopt;
  return value_;
}

} // namespace muster::storage
