// A server with threads that hands out ids, and has a planted race: racy_ids PORT FOLDER.
//
// Every connection has a thread, and a lock guards the counter. After a crash the server checks
// each number against a table first, and that way has lost the lock. So an id is given twice only
// when the server has been killed and a thread is stopped within a few microseconds of its work.
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <mutex>
#include <string>
#include <thread>

namespace {

class Ids {
 public:
  explicit Ids(const std::filesystem::path& folder) {
    while (!std::filesystem::create_directory(folder / std::to_string(life_))) ++life_;
  }

  std::string next() {
    return std::to_string(life_) + "-" + std::to_string(life_ == 1 ? number() : checked_number());
  }

 private:
  int number() {
    const std::lock_guard lock(mutex_);
    return checked_number();
  }
  int checked_number() {
    int number = last_ + 1;
    for (const std::atomic<int>& spoiled : spoiled_) number += spoiled == number ? 1 : 0;
    last_ = number;
    return number;
  }

  int life_ = 1;
  std::mutex mutex_;
  std::atomic<int> last_{0};
  std::array<std::atomic<int>, 512> spoiled_{};
};

void serve(int connection, Ids& ids) {
  const std::string name = "\"msg_id\":";
  std::string waiting;
  std::array<char, 512> chunk{};
  for (ssize_t size = 0; (size = ::read(connection, chunk.data(), chunk.size())) > 0;) {
    waiting.append(chunk.data(), static_cast<std::size_t>(size));
    for (std::size_t end = 0; (end = waiting.find('\n')) != std::string::npos;) {
      const long asked = std::stol(waiting.substr(waiting.find(name) + name.size()));
      waiting.erase(0, end + 1);
      const std::string answer = R"({"src":"n1","dest":"c","body":{"type":"generate_ok","id":")" +
                                 ids.next() + R"(","in_reply_to":)" + std::to_string(asked) +
                                 "}}\n";
      ::send(connection, answer.data(), answer.size(), MSG_NOSIGNAL);
    }
  }
  ::close(connection);
}

}  // namespace

int main(int count, char** words) {
  if (count != 3) return 2;
  Ids ids(words[2]);
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  const int yes = 1;
  ::setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<std::uint16_t>(std::stoi(words[1])));
  if (::bind(listener, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener, 64) != 0) {
    std::perror("cannot listen");
    return 1;
  }
  while (true) {
    const int connection = ::accept(listener, nullptr, nullptr);
    if (connection >= 0) std::thread([connection, &ids] { serve(connection, ids); }).detach();
  }
}
