#include "runner/transcript_writer.hpp"

#include <fmt/format.h>

#include "live/clients/client_run.hpp"

namespace faultrig {

RunHooks TranscriptWriter::attach(RunParts& parts) {
  if (!is_wanted_ || parts.folder == nullptr) return {};
  path_ = parts.folder->file(transcript_file);
  clients_.transcriber.set_clock([&driver = parts.driver] { return driver.now(); });
  return {.on_event = true};
}

void TranscriptWriter::on_event(const Event& event) {
  if (event.type == EventType::invoke) {
    invocations_[event.process] = event.index;
    return;
  }
  const auto invocation = invocations_.extract(event.process);
  const auto requests = clients_.transcriber.finish(event.process, clients_.secrets);
  if (invocation.empty() || requests.empty()) return;
  if (written_ != clients_.transcriber.sql) {
    written_ = clients_.transcriber.sql;
    append(transcript_line(written_));
  }
  append(transcript_line(invocation.mapped(), requests));
}

// An exception must not unwind through the driver's event loop.
void TranscriptWriter::append(const std::string& line) {
  if (!failure_.empty()) return;
  try {
    if (!file_) file_.emplace(path_);
    file_->append(line);
  } catch (const EnvironmentError& error) {
    failure_ = error.what();
  }
}

void TranscriptWriter::note_in(RunRecord& record) {
  clients_.transcriber.set_clock(nullptr);
  if (!failure_.empty()) record.warnings.push_back("the transcript is incomplete: " + failure_);
  const SqlSetup& sql = clients_.transcriber.sql;
  for (const auto& [form, error] : sql.dropped) {
    record.warnings.push_back(fmt::format(
        "the SQL form `{}` was dropped, because the server rejected it: {}", form, error));
  }
  if (sql.schema_changes == 0 && std::ranges::count(sql.forms, "schema-changes") > 0) {
    record.warnings.emplace_back("no schema change succeeded");
  }
}

bool has_sql_transcript(const std::filesystem::path& folder) {
  std::uint64_t offset = 0;
  return !Transcript(read_from(folder / transcript_file, offset)).sql().protocol.empty();
}

std::optional<Transcript> read_transcript(const std::filesystem::path& folder) {
  namespace fs = std::filesystem;
  std::error_code missing;
  if (!fs::is_regular_file(folder / transcript_file, missing)) return std::nullopt;
  Transcript transcript(read_file(folder / transcript_file));
  for (const auto& entry : fs::directory_iterator(folder / sql_scripts_folder, missing)) {
    if (entry.path().extension() != ".sql" || !entry.is_regular_file(missing)) continue;
    transcript.scripts[entry.path().filename()] = read_file(entry.path());
  }
  return transcript;
}

}  // namespace faultrig
