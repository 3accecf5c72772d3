#pragma once

#include "protocols/common/formats/zip.hpp"
#include "protocols/nacos/ai/model/document.hpp"

/// Prompts, skills and agent specs, here called assets: a version is a draft
/// first, then online or offline, and its content changes no more. Pure, any
/// thread; what is refused is thrown as a `rejection`.
namespace muster::nacos::ai::asset {

/// The stem is the name.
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
/// Where Nacos has a prompt's description and tags.
std::string descriptor_part(std::string_view name);
/// Whether Nacos wrote that index, so that it needs `adopt`.
bool is_foreign(const object& index);
void adopt(object& index, const object& descriptor);

/// Collects one change of an asset.
class editor {
public:
  /// An empty index: a new asset.
  editor(const layout& kind, std::string name, object index, std::string user,
         std::uint64_t now_ms);

  /// Its version; empty if there is none.
  std::string draft() const;
  /// A blank version is the next one. Gives the version.
  std::string add_draft(std::string version, object content);
  void replace_draft(object content);
  void drop_draft();
  /// Online and the latest at once, beside any draft.
  void add_published(const std::string& version, object content);

  /// A blank version is the draft. Nobody reviews: it goes online as the
  /// latest.
  std::string submit(std::string version);
  /// Only `forced` takes a version that was not submitted.
  void publish(const std::string& version, bool as_latest, bool forced);
  void set_online(const std::string& version, bool online);

  void bind(std::string_view label, const std::string& version);
  void unbind(std::string_view label);
  void replace_labels(const object& labels);
  void describe(std::string_view description);
  /// A JSON list, or with commas between.
  void tag(std::string_view tags);
  void enable(bool enabled);
  void set_scope(std::string_view scope);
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

/// Rejects a version that there is not; a blank one is that of the label, or
/// the latest.
const object& choose(const layout& kind, const object& index,
                     std::string_view version, std::string_view label);
bool is_served(const object& index, const object& row);

array read_tags(std::string_view tags);
/// A row of a list.
object summary(const layout& kind, const object& index, std::string_view space);
/// The newest first.
array versions_of(const layout& kind, const object& index);

// -- contents -----------------------------------------------------------------

object prompt_content(std::string_view text, std::string_view variables,
                      std::string_view message);

/// Of the files of a skill or an agent spec, unpacked.
inline constexpr common::zip_limits skill_limits{.entries_max = 500,
                                                 .bytes_max = 2U << 20U};
/// What is kept of a skill that came as JSON, checked.
object skill_content(const object& card);
/// The same of files; `SKILL.md` names it, and may have a `version`.
object skill_of_files(const std::vector<common::zip_entry>& files);
std::vector<common::zip_entry> files_of_skill(const object& skill);
/// The same of an agent spec, which its `manifest.json` names.
object spec_content(const object& card);
object spec_of_files(const std::vector<common::zip_entry>& files);

} // namespace muster::nacos::ai::asset
