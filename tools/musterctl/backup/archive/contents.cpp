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

std::unexpected<error> corrupted_in_transit(partition_id partition) {
  return fail(errc::data_loss, "rows of partition "
                                   + std::to_string(partition.value)
                                   + " were corrupted in transit");
}

result<void> write_partition(frame_writer& to, partition_id partition,
                             const part_source& parts, importer& rows) {
  for (raft::snapshot_sink sink; !sink.complete();) {
    const auto part = parts(partition, sink.next());
    MUSTER_TRY(part);
    if (!sink.take(*part) || !sink.fill(rows))
      return corrupted_in_transit(partition);
    MUSTER_TRY(to.add(*part));
  }
  return {};
}

/// Counts the rows of a sealed part, and returns whether it is the partition's
/// last one. Returns nullopt for a damaged part or another one.
std::optional<bool> count_sealed(std::string_view part, partition_id partition,
                                 std::uint64_t number, summary& total) {
  const auto label = sealing::label_of(part);
  if (!label || label->partition != partition.value || label->number != number)
    return std::nullopt;
  total.rows += label->rows;
  total.bytes += label->bytes;
  return label->is_last;
}

result<void> write_sealed_partition(frame_writer& to, partition_id partition,
                                    const part_source& parts, summary& total) {
  for (std::uint64_t number = 0;; ++number) {
    const auto part = parts(partition, number);
    MUSTER_TRY(part);
    const auto is_last = count_sealed(*part, partition, number, total);
    if (!is_last)
      return corrupted_in_transit(partition);
    MUSTER_TRY(to.add(*part));
    if (*is_last)
      return {};
  }
}

result<void> read_labels(frame_reader& from, partition_id partition,
                         summary& total) {
  for (std::uint64_t number = 0;; ++number) {
    const auto part = from.next();
    MUSTER_TRY(part);
    const auto is_last = count_sealed(*part, partition, number, total);
    if (!is_last)
      return from.damaged("rows are missing or cannot be read");
    if (*is_last)
      return {};
  }
}

result<manifest> read_manifest(frame_reader& from) {
  std::optional<sealing::public_key> recipient;
  auto frame = from.next();
  MUSTER_TRY(frame);
  if (from.format() == encrypted_format) {
    recipient = sealing::public_key::parse(*frame);
    if (!recipient)
      return from.damaged("its public key cannot be read");
    frame = from.next();
    MUSTER_TRY(frame);
  }
  auto about = manifest_in(*frame);
  if (!about)
    return from.damaged("its manifest cannot be read");
  about->encrypted_for = std::move(recipient);
  return std::move(*about);
}

/// `key` is null for an archive that is not encrypted.
result<void> read_partition(frame_reader& from, const raft::log_position& at,
                            const sealing::private_key* key, importer& rows) {
  for (raft::snapshot_sink sink; !sink.complete();) {
    auto part = from.next();
    MUSTER_TRY(part);
    result<std::string> opened;
    if (key != nullptr) {
      opened = key->open_part(*part);
      if (!opened)
        return from.damaged("a part cannot be decrypted");
      part = *opened;
    }
    if (part->empty() || !sink.take(*part))
      return from.damaged("rows are missing or cannot be read");
    MUSTER_TRY(sink.fill(rows));
  }
  return rows.finish({at, {}});
}

} // namespace

std::unexpected<error> needs_key(const std::filesystem::path& file,
                                 const sealing::public_key& recipient) {
  return fail(errc::failed_precondition,
              file.string() + " is encrypted for " + recipient.text()
                  + "; pass the private key with --key-file");
}

result<summary> write(frame_writer& to, const manifest& about,
                      const part_source& parts) {
  summary out{about};
  counting_importer rows(out, nullptr);
  const auto& recipient = about.encrypted_for;
  MUSTER_TRY(to.begin(recipient ? encrypted_format : plain_format));
  if (recipient)
    MUSTER_TRY(to.add(recipient->text()));
  auto done = to.add(text_of(about));
  for (std::size_t each = 0; done && each < about.positions.size(); ++each)
    done = recipient
               ? write_sealed_partition(to, partition_id{each}, parts, out)
               : write_partition(to, partition_id{each}, parts, rows);
  if (done)
    done = to.finish();
  MUSTER_TRY(done);
  return out;
}

result<summary> read(const std::filesystem::path& file,
                     const std::optional<sealing::private_key>& key,
                     const importer_source& into) {
  auto from = frame_reader::open(file);
  MUSTER_TRY(from);
  const auto about = read_manifest(*from);
  MUSTER_TRY(about);
  if (about->made_by.data_format > storage::data_dir::format_version
      || about->made_by.command_set > model::newest_commands)
    return fail(errc::failed_precondition,
                file.string() + " contains data from Muster "
                    + about->made_by.version + " and needs a newer musterctl");
  const auto& recipient = about->encrypted_for;
  if (recipient && key && key->public_part() != *recipient)
    return fail(errc::failed_precondition,
                file.string() + " is encrypted for " + recipient->text()
                    + ", but the key file belongs to "
                    + key->public_part().text());
  if (recipient && !key && into)
    return needs_key(file, *recipient);
  summary out{*about};
  for (std::size_t each = 0; each < about->positions.size(); ++each) {
    if (recipient && !key) {
      MUSTER_TRY(read_labels(*from, partition_id{each}, out));
      continue;
    }
    counting_importer rows(out, into ? into(partition_id{each}) : nullptr);
    MUSTER_TRY(read_partition(*from, about->positions[each],
                              recipient ? &*key : nullptr, rows));
  }
  MUSTER_TRY(from->finish());
  return out;
}

} // namespace muster::archive
