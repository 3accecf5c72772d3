#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "actors/node/certificates.hpp"
#include "actors/node/settings/settings.hpp"
#include "protocols/base/limits/overload.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"

/// Traffic limits per address, per user and for all clients together.
namespace muster {

/// Creates the traffic control that HTTP and gRPC share.
std::shared_ptr<common::traffic_control> traffic_control_of(const settings& s);

common::overload_rules overload_rules_of(const settings& s);

/// Warns for a minute after a port has refused a request for overload.
void warn_of_overload(common::metrics_registry& into, const std::string& node,
                      std::shared_ptr<const common::traffic_control> traffic);

/// Loads Nacos' rule files in the data directory: `connection/limitRule` and
/// `tps/<point>`. An invalid file is logged and its rule keeps its previous
/// value. Only the main thread uses this class.
class limit_files {
public:
  limit_files(const std::string& data_directory,
              std::shared_ptr<common::traffic_control> into);

  /// Reloads the files unconditionally.
  void read();
  void reload_if_changed();

private:
  void read_clients(common::traffic_rules& into) const;
  void read_points(common::traffic_rules& into) const;
  void read_point(const std::filesystem::path& file,
                  common::traffic_rules& into) const;

  const std::filesystem::path clients_, points_;
  const std::shared_ptr<common::traffic_control> into_;
  file_watch watch_;
  common::traffic_rules rules_; ///< the rules in effect
};

} // namespace muster
