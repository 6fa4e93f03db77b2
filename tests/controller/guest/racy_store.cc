// Sets of numbers over TCP. A line is "KEY NUMBER" or "KEY read". An addition takes the next free place,
// computes a checksum, and only then counts the place as taken. Nothing blocks in between, so on one
// processor it loses an element only if its thread is preempted there.

#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <atomic>
#include <cstdio>
#include <mutex>
#include <string>
#include <thread>

namespace {

struct Element {
  std::string key;
  std::string number;
};

std::array<Element, 100'000> elements;
std::atomic<std::size_t> taken = 0;
std::mutex places;
std::mutex contents;
bool is_locked = false;

void add(const Element& element) {
  const auto lock = is_locked ? std::unique_lock(places) : std::unique_lock<std::mutex>();
  const std::size_t place = taken;
  volatile unsigned checksum = 0;
  for (unsigned i = 0; i < 20'000; ++i) checksum = checksum * 31 + i;
  const std::lock_guard whole(contents);
  elements.at(place) = element;
  taken = place + 1;
}

void serve(int connection) {
  std::FILE* requests = ::fdopen(connection, "r");
  for (std::array<char, 64> key{}, word{};
       std::fscanf(requests, "%63s %63s", key.data(), word.data()) == 2;) {
    std::string reply;
    if (std::string(word.data()) == "read") {
      const std::lock_guard whole(contents);
      for (std::size_t i = 0; i < taken; ++i)
        reply += elements[i].key == key.data() ? elements[i].number + " " : "";
    } else {
      add({key.data(), word.data()});
    }
    ::dprintf(connection, "%s\n", reply.c_str());
  }
  std::fclose(requests);
}

}  // namespace

int main(int argc, char** argv) {
  is_locked = argc > 1 && std::string(argv[1]) == "yes";
  const int listener = ::socket(AF_INET, SOCK_STREAM, 0);
  const sockaddr_in address{AF_INET, htons(7070), {}, {}};
  if (::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener, 64) != 0)
    return 1;
  for (;;) std::thread(serve, ::accept(listener, nullptr, nullptr)).detach();
}
