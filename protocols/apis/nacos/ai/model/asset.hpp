#pragma once

#include "actors/core/model/ai/asset.hpp"
#include "protocols/apis/nacos/ai/model/document.hpp"
#include "protocols/base/formats/zip.hpp"

/// Validates, packs and renders prompts, skills and agent specs. These pure
/// functions can run on any thread. They throw `rejection` for invalid input.
namespace muster::nacos::ai::asset {

using model::ai::asset::adopt;
using model::ai::asset::choose;
using model::ai::asset::content_part;
using model::ai::asset::descriptor_part;
using model::ai::asset::is_foreign;
using model::ai::asset::is_prompt;
using model::ai::asset::is_served;
using model::ai::asset::is_spec;
using model::ai::asset::prompts;
using model::ai::asset::skills;
using model::ai::asset::specs;

/// `tags` is a JSON array or a comma-separated list.
array read_tags(std::string_view tags);
/// Returns the asset's row for list responses.
object summary(const layout& kind, const object& index, std::string_view space);
/// Returns the versions, newest first.
array versions_of(const layout& kind, const object& index);

// -- contents -----------------------------------------------------------------

object prompt_content(std::string_view text, std::string_view variables,
                      std::string_view message);

/// Limits on the unpacked files of a skill or an agent spec.
inline constexpr common::zip_limits skill_limits{.entries_max = 500,
                                                 .bytes_max = 2U << 20U};
/// Validates a skill that was sent as JSON and returns its stored form.
object skill_content(const object& card);
/// Does the same for files. `SKILL.md` has the name and an optional `version`.
object skill_of_files(const std::vector<common::zip_entry>& files);
std::vector<common::zip_entry> files_of_skill(const object& skill);
/// Does the same for an agent spec, whose name is in its `manifest.json`.
object spec_content(const object& card);
object spec_of_files(const std::vector<common::zip_entry>& files);

} // namespace muster::nacos::ai::asset
