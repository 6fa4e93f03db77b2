#include "os/pipe.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

namespace ordeal::os {

Result<Pipe> make_pipe() {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0)
    return Error{
        ErrorCode::kResourceExhausted,
        fmt::format("cannot create a pipe: {}. Close some files or raise `ulimit -n`", std::strerror(errno))};
  return Pipe{Fd(ends[0]), Fd(ends[1])};
}

}  // namespace ordeal::os
