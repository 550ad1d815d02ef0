// holdfast_distance: a network device on which each IP packet takes a given time. It swaps the
// addresses of a packet and sends it back: so a connection to any other address of the device's
// network reaches this machine itself, and TCP sees real round trips. The kernel's own delays are a
// module that not every machine has.
//   holdfast_distance DEVICE
// Prints "ok" when the device exists, and after each line of input: the delay in milliseconds.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <vector>

#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace {

using Clock = std::chrono::steady_clock;

constexpr size_t packet_bytes_max = 1 << 16, waiting_max = 100'000;
/// In the header of IPv4. No checksum depends on their order.
constexpr ptrdiff_t source_at = 12, destination_at = 16, header_bytes = 20;

class Wire {
  public:
    explicit Wire(int device) : device_(device) {}

    void take(Clock::duration delay) {
        for (ssize_t size = 0; (size = ::read(device_, read_.data(), read_.size())) > 0;) {
            if (size < header_bytes || read_[0] >> 4 != 4 || waiting_.size() == waiting_max)
                continue;
            std::swap_ranges(&read_[source_at], &read_[destination_at], &read_[destination_at]);
            waiting_.push_back({Clock::now() + delay, {read_.begin(), read_.begin() + size}});
        }
    }
    /// Returns the time until the next packet is due.
    std::chrono::nanoseconds give_due() {
        for (; !waiting_.empty(); waiting_.pop_front()) {
            const auto& [due, bytes] = waiting_.front();
            if (const auto now = Clock::now(); now < due) return due - now;
            if (::write(device_, bytes.data(), bytes.size()) < 0) std::perror("a packet is lost");
        }
        return std::chrono::seconds(1);
    }

  private:
    struct Packet {
        Clock::time_point due;
        std::vector<unsigned char> bytes;
    };
    int device_;
    std::array<unsigned char, packet_bytes_max> read_{};
    std::deque<Packet> waiting_;
};

void print_ok() {
    std::puts("ok");
    std::fflush(stdout);
}

}  // namespace

int main(int argc, char** argv) {
    if (argc != 2) return 64;
    ifreq request{};
    request.ifr_flags = IFF_TUN | IFF_NO_PI;
    std::strncpy(request.ifr_name, argv[1], IFNAMSIZ - 1);
    const int device = ::open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (device < 0 || ::ioctl(device, TUNSETIFF, &request) != 0) {
        std::perror("/dev/net/tun");
        return 1;
    }
    // A real network does not wait for the nodes' processors.
    ::setpriority(PRIO_PROCESS, 0, PRIO_MIN);
    print_ok();
    Wire wire(device);
    std::chrono::milliseconds delay{0};
    std::array<pollfd, 2> sources{{{device, POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}}};
    for (;;) {
        const auto wait = std::lldiv(wire.give_due().count(), std::nano::den);
        const timespec timeout{.tv_sec = wait.quot, .tv_nsec = wait.rem};
        if (::ppoll(sources.data(), sources.size(), &timeout, nullptr) <= 0) continue;
        if (sources[0].revents != 0) wire.take(delay);
        if (sources[1].revents == 0) continue;
        std::array<char, 32> line{};
        if (::read(STDIN_FILENO, line.data(), line.size() - 1) <= 0) return 0;
        delay = std::chrono::milliseconds(std::strtol(line.data(), nullptr, 10));
        print_ok();
    }
}
