#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/model/config/fields.hpp"
#include "protocols/base/formats/zip.hpp"

/// The files of a Nacos export: `<group>/<dataId>` for each config, and one
/// metadata file. These pure functions can run on any thread.
namespace muster::nacos::transfer {

/// The limit for one import or export.
inline constexpr std::size_t configs_max = 100'000;

/// A config in transfer. It belongs to no namespace.
struct transfer_item {
  std::string group;
  std::string data_id;
  std::string content;
  std::string type;
  std::optional<std::string> app_name; ///< if absent, the stored value is kept
  std::optional<std::string> tags;     ///< likewise
  /// Of these, Nacos' archives have only the description.
  model::config_details<std::string> details;
  std::string encrypted_data_key;
  /// If set, only a config with this MD5 is overwritten; if empty, none is.
  std::optional<std::string> replaced_md5 = {};

  std::string path() const { return group + '/' + data_id; }
};

struct transfer_batch {
  std::vector<transfer_item> configs;
  /// Files that are not configs, and metadata entries without a file.
  std::vector<std::string> unrecognized;
};

enum class metadata_form : std::uint8_t {
  lines, ///< `.meta.yml`
  yaml,  ///< `.metadata.yml`
};

/// Strips a folder that wraps everything, and ignores file managers' own files.
/// Invalid metadata fails with `invalid_argument` and the line number.
result<transfer_batch> unpack(std::vector<common::zip_entry> files);

/// Fails with `invalid_argument` if a config would not survive a round trip.
result<std::vector<common::zip_entry>> pack(std::vector<transfer_item> all,
                                            metadata_form as);

} // namespace muster::nacos::transfer
