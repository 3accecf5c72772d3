#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/common/formats/zip.hpp"

/// The files of Nacos' exports: `<group>/<dataId>` for each config, and one of
/// metadata. Pure, any thread.
namespace muster::nacos::transfer {

/// Of one import or export.
inline constexpr std::size_t configs_max = 100'000;

/// A config on its way, in no namespace.
struct parcel {
  std::string group;
  std::string data_id;
  std::string content;
  std::string type;
  std::optional<std::string> app_name; ///< absent: what is stored stays
  std::optional<std::string> tags;     ///< the same
  std::string description;
  std::string encrypted_data_key;
  /// Only a clone carries these three.
  std::string usage;
  std::string effect;
  std::string schema;

  std::string path() const { return group + '/' + data_id; }
};

struct shipment {
  std::vector<parcel> configs;
  /// Files that are no config, and metadata without a file.
  std::vector<std::string> unrecognized;
};

enum class metadata_form : std::uint8_t {
  lines, ///< `.meta.yml`
  yaml,  ///< `.metadata.yml`
};

/// Takes off a folder around it all, and passes over what file managers leave
/// in folders. `invalid_argument` with the line: the metadata is wrong.
result<shipment> unpack(std::vector<common::zip_entry> files);

/// `invalid_argument` for a config that would not be read back as it is.
result<std::vector<common::zip_entry>> pack(std::vector<parcel> all,
                                            metadata_form as);

} // namespace muster::nacos::transfer
