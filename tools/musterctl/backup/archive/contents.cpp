#include "tools/musterctl/backup/archive/contents.hpp"

#include <optional>
#include <sstream>
#include <utility>

#include "actors/core/model/check.hpp"
#include "actors/core/raft/snapshot_stream.hpp"
#include "storage/rocksdb/data_dir.hpp"

namespace muster::archive {

namespace {

std::string text_of(const manifest& about) {
  std::ostringstream out;
  out << "version " << about.made_by.version << "\ndata-format "
      << about.made_by.data_format << "\ncommand-set "
      << about.made_by.command_set << "\ntime " << about.time_ms;
  for (const auto& each : about.positions)
    out << "\nterm " << each.term.value << " index " << each.index.value;
  return out.str();
}

std::optional<manifest> manifest_in(std::string_view text) {
  std::istringstream in{std::string(text)};
  manifest out;
  std::string name;
  in >> name >> out.made_by.version >> name >> out.made_by.data_format >> name
      >> out.made_by.command_set >> name >> out.time_ms;
  for (raft::log_position at;
       in >> name >> at.term.value >> name >> at.index.value;)
    out.positions.push_back(at);
  // Serializing it again checks the field names and detects trailing text.
  if (out.positions.size() < 2 || text_of(out) != text)
    return std::nullopt;
  return out;
}

/// Counts rows and forwards them to another importer, if there is one.
class counting_importer final : public importer {
public:
  counting_importer(summary& total, std::unique_ptr<importer> next)
      : total_(total), next_(std::move(next)) {}

  result<void> add(table_id table, std::string_view key,
                   std::string_view value) override {
    ++total_.rows;
    total_.bytes += key.size() + value.size();
    return next_ ? next_->add(table, key, value) : result<void>{};
  }
  result<void> finish(const raft::snapshot_meta& meta) override {
    return next_ ? next_->finish(meta) : result<void>{};
  }

private:
  summary& total_;
  std::unique_ptr<importer> next_;
};

result<void> write_partition(frame_writer& to, partition_id partition,
                             const part_source& parts, importer& rows) {
  for (raft::snapshot_sink sink; !sink.complete();) {
    const auto part = parts(partition, sink.next());
    MUSTER_TRY(part);
    if (!sink.take(*part) || !sink.fill(rows))
      return fail(errc::data_loss, "rows of partition "
                                       + std::to_string(partition.value)
                                       + " were corrupted in transit");
    MUSTER_TRY(to.add(*part));
  }
  return {};
}

result<void> read_partition(frame_reader& from, const raft::log_position& at,
                            importer& rows) {
  for (raft::snapshot_sink sink; !sink.complete();) {
    const auto part = from.next();
    MUSTER_TRY(part);
    if (part->empty() || !sink.take(*part))
      return from.damaged("rows are missing or cannot be read");
    MUSTER_TRY(sink.fill(rows));
  }
  return rows.finish({at, {}});
}

} // namespace

result<summary> write(frame_writer& to, const manifest& about,
                      const part_source& parts) {
  summary out{about};
  counting_importer rows(out, nullptr);
  auto done = to.add(text_of(about));
  for (std::size_t each = 0; done && each < about.positions.size(); ++each)
    done = write_partition(to, partition_id{each}, parts, rows);
  if (done)
    done = to.finish();
  MUSTER_TRY(done);
  return out;
}

result<summary> read(const std::filesystem::path& file,
                     const importer_source& into) {
  auto from = frame_reader::open(file);
  MUSTER_TRY(from);
  const auto first = from->next();
  MUSTER_TRY(first);
  const auto about = manifest_in(*first);
  if (!about)
    return from->damaged("its manifest cannot be read");
  if (about->made_by.data_format > storage::data_dir::format_version
      || about->made_by.command_set > model::newest_commands)
    return fail(errc::failed_precondition,
                file.string() + " contains data from Muster "
                    + about->made_by.version + " and needs a newer musterctl");
  summary out{*about};
  for (std::size_t each = 0; each < about->positions.size(); ++each) {
    counting_importer rows(out, into ? into(partition_id{each}) : nullptr);
    MUSTER_TRY(read_partition(*from, about->positions[each], rows));
  }
  MUSTER_TRY(from->finish());
  return out;
}

} // namespace muster::archive
