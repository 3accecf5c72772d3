#pragma once

#include "actors/core/model/ai/document.hpp"

/// The AI registry's prompts, skills and agent specs, together called assets. A
/// version starts as a draft; after that it is online or offline, and its
/// content is immutable. Pure, any thread; invalid input throws `rejection`.
namespace muster::model::ai::asset {

inline constexpr std::string_view latest_label = "latest";

/// An asset's stem is its name.
extern const layout prompts;
extern const layout skills;
extern const layout specs;

inline bool is_prompt(const layout& kind) {
  return &kind == &prompts;
}

inline bool is_spec(const layout& kind) {
  return &kind == &specs;
}

std::string content_part(const layout& kind, std::string_view name,
                         std::string_view version);
/// The config in which Nacos stores a prompt's description and tags.
std::string descriptor_part(std::string_view name);
/// Whether Nacos wrote the index, in which case it needs `adopt`.
bool is_foreign(const object& index);
void adopt(object& index, const object& descriptor);

/// Builds one change to an asset. The caller owns it and uses it on one thread.
class editor {
public:
  /// An empty index creates the asset.
  editor(const layout& kind, std::string name, object index, std::string user,
         std::uint64_t now_ms);

  /// Returns the draft's version, or "" if there is no draft.
  std::string draft() const;
  /// Returns the new version. A blank `version` selects the next number.
  std::string add_draft(std::string version, object content);
  void replace_draft(object content);
  void drop_draft();
  /// Adds a version that is online and the latest at once. Any draft is kept.
  void add_published(const std::string& version, object content);

  /// A blank version selects the draft. There is no review, so the version goes
  /// online as the latest.
  std::string submit(std::string version);
  /// A version that was not submitted can only be published with `forced`.
  void publish(const std::string& version, bool as_latest, bool forced);
  void set_online(const std::string& version, bool online);

  void bind(std::string_view label, const std::string& version);
  void unbind(std::string_view label);
  void replace_labels(const object& labels);
  void describe(std::string_view description);
  void tag(array tags);
  void enable(bool enabled);
  void set_private(bool is_private);
  void erase();

  change finish() &&;

private:
  object& row_of(const std::string& version);
  void add_version(const std::string& version, object content);
  void store(const std::string& version, object content);
  std::string required_draft() const;

  const layout& kind_;
  std::string name_;
  std::string user_;
  std::uint64_t now_ms_;
  change next_;
};

/// Returns a version's row, and rejects an unknown version. A blank version
/// selects the one with the label, or else the latest.
const object& choose(const layout& kind, const object& index,
                     std::string_view version, std::string_view label);
bool is_served(const object& index, const object& row);

std::vector<std::string> versions_with(const object& index,
                                       std::string_view status);
/// A private asset is visible only to its owner and to administrators.
bool is_visible(const object& index, std::string_view user, bool is_admin);
/// Rejects an asset that is not visible, or is required and does not exist.
void check_access(const layout& kind, const object& index,
                  std::string_view name, std::string_view user, bool is_admin,
                  bool is_required);
/// Limits descriptions, messages and tags, which are stored in the index.
void check_remark(std::string_view subject, std::string_view text);

} // namespace muster::model::ai::asset
