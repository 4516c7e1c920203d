#include "checkers/history/compact/text_pieces.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "checkers/history/reading_time.hpp"

namespace faultrig {
namespace {

// While one batch of pieces is scanned, the one before it is merged and the next one is loaded.
class PiecePipeline {
 public:
  PiecePipeline(const TextSource& source, PieceReader& reader)
      : source_(source),
        reader_(reader),
        batch_size_(source.in_parallel ? PieceReader::slots / batches : 1) {}

  bool run() {
    // The first piece shows at little cost whether this reader suits the text.
    if (!load(0, 1)) return false;
    if (counts_[0] > 0) scan(0);
    if (!merge(0) || !load(0, batch_size_)) return false;
    for (std::size_t now = 0;; now = (now + 1) % batches) {
      const std::size_t next = (now + 1) % batches, before = (now + 2) % batches;
      if (counts_[now] == 0 && counts_[before] == 0) return rest_.empty();
      ReadingTime::ask_now();
      bool is_merged = false, is_loaded = false;
      run_tasks(2 + counts_[now], [&](std::size_t task) {
        if (task == 0) {
          is_merged = merge(before);
        } else if (task == 1) {
          is_loaded = load(next, batch_size_);
        } else {
          scan(now * batch_size_ + task - 2);
        }
      });
      if (!is_merged || !is_loaded) return false;
    }
  }

 private:
  static constexpr std::size_t batches = 3;
  static constexpr std::size_t pieces_for_estimate = 8;

  struct Piece {
    std::string buffer;  // the text, the padding, and leftovers of earlier pieces
    std::size_t size = 0;
    std::size_t understood = 0;

    std::string_view text() const { return {buffer.data(), size}; }
    void make_room(std::size_t bytes) {
      if (buffer.size() < bytes + piece_padding) buffer.resize(bytes + piece_padding);
    }
    void end_at(std::size_t end) {
      size = end;
      std::fill_n(buffer.data() + end, piece_padding, '\0');
    }
  };

  void run_tasks(std::size_t count, const std::function<void(std::size_t)>& task) const {
    if (source_.in_parallel) return source_.in_parallel(count, task);
    for (std::size_t i = 0; i < count; ++i) task(i);
  }

  bool load(std::size_t batch, std::size_t count) {
    for (counts_[batch] = 0; counts_[batch] < count && !is_at_end_; ++counts_[batch]) {
      if (!load_piece(pieces_[batch * batch_size_ + counts_[batch]])) return false;
    }
    return true;
  }

  bool load_piece(Piece& piece) {
    std::size_t size = 0, end = 0;
    for (std::size_t wanted = std::min(source_.piece_bytes, source_.size + 1); end == 0;
         wanted *= 2) {
      piece.make_room(wanted);
      const auto got = source_.read(offset_ + size, {piece.buffer.data() + size, wanted - size});
      if (!got) return false;
      size += *got;
      is_at_end_ = size < wanted;
      end = is_at_end_ ? size : reader_.likely_end({piece.buffer.data(), size});
      if (is_at_end_) break;
    }
    piece.end_at(end);
    offset_ += end;
    return true;
  }

  void scan(std::size_t slot) {
    pieces_[slot].understood = reader_.scan(pieces_[slot].text(), slot);
  }

  bool merge(std::size_t batch) {
    for (std::size_t i = 0; i < counts_[batch]; ++i) {
      const std::size_t slot = batch * batch_size_ + i;
      Piece& piece = pieces_[slot];
      if (!rest_.empty()) {
        piece.buffer.insert(0, rest_);
        piece.size += rest_.size();
        scan(slot);
        if (piece.understood == 0) return false;
      }
      if (!reader_.merge(slot)) return false;
      rest_ = piece.text().substr(piece.understood);
      merged_bytes_ += piece.understood;
      if (++merged_pieces_ == pieces_for_estimate && merged_bytes_ > 0) {
        reader_.reserve_for(1.1 * static_cast<double>(source_.size) /
                            static_cast<double>(merged_bytes_));
      }
    }
    counts_[batch] = 0;
    return true;
  }

  const TextSource& source_;
  PieceReader& reader_;
  const std::size_t batch_size_;
  std::array<Piece, PieceReader::slots> pieces_;
  std::array<std::size_t, batches> counts_{};  // of the pieces in each batch
  std::size_t offset_ = 0;                     // of the next piece to load
  bool is_at_end_ = false;
  std::string rest_;  // what was not understood of the last merged piece
  std::size_t merged_pieces_ = 0, merged_bytes_ = 0;
};

}  // namespace

TextSource source_of_text(std::string_view text) {
  const auto read = [text](std::size_t offset, std::span<char> room) {
    return std::optional(text.copy(room.data(), room.size(), offset));
  };
  return {read, text.size()};
}

std::size_t end_of_last_line(std::string_view text) {
  const std::size_t last = text.rfind('\n');
  return last == text.npos ? 0 : last + 1;
}

bool read_in_pieces(const TextSource& source, PieceReader& reader) {
  return PiecePipeline(source, reader).run();
}

}  // namespace faultrig
