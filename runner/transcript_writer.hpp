// Stores what the clients of a live run send (harness/transcript.hpp), and reads it back.
#pragma once

#include <filesystem>
#include <map>
#include <optional>

#include "harness/run/run_observer.hpp"
#include "harness/transcript.hpp"

namespace faultrig {
namespace live {
struct ClientRun;
}

// The folder in a run folder where `faultrig shrink` puts its scripts.
inline constexpr std::string_view sql_scripts_folder = "scripts";

class TranscriptWriter final : public RunObserver {
 public:
  // A long run gets no transcript, which would outgrow the history that it keeps.
  TranscriptWriter(live::ClientRun& clients, const RunPlan& plan)
      : clients_(clients), is_wanted_(plan.keep_last.count() == 0) {}
  RunHooks attach(RunParts& parts) override;
  // When an operation completes, appends its requests and responses to the transcript.
  void on_event(const Event& event) override;
  // Adds warnings to the record about an incomplete transcript, SQL forms that the server rejected,
  // and schema changes that never succeeded.
  void note_in(RunRecord& record) override;

 private:
  void append(const std::string& line);  // keeps a write error in `failure_`, without throwing

  live::ClientRun& clients_;
  bool is_wanted_;
  std::filesystem::path path_;
  std::optional<LineFile> file_;  // is created with the first line
  std::string failure_;
  std::map<ProcessId, std::int64_t> invocations_;
  SqlSetup written_;
};

// Returns whether the run folder has a transcript of SQL statements. Reads only its beginning.
bool has_sql_transcript(const std::filesystem::path& folder);
// Returns the transcript in a run folder, or nothing if there is none.
std::optional<Transcript> read_transcript(const std::filesystem::path& folder);

}  // namespace faultrig
