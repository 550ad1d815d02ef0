// A node's report arrives at the socket of its service manager.
#include "app/node/service_manager.h"

#include <array>
#include <cstdlib>
#include <string>

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "app/config/testing/test_folder.h"

namespace holdfast::app {
namespace {

TEST(ServiceManager, ReceivesWhatItsNodeSends) {
    const TestFolder folder;
    const std::string name = folder / "notify";
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    ASSERT_LT(name.size(), sizeof address.sun_path);
    name.copy(address.sun_path, name.size());
    const int socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0);
    ASSERT_EQ(::bind(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);

    ASSERT_EQ(::setenv("NOTIFY_SOCKET", name.c_str(), 1), 0);
    notify_service_manager("READY=1");
    std::array<char, 64> received{};
    const ssize_t length = ::recv(socket, received.data(), received.size(), 0);
    EXPECT_EQ(std::string_view(received.data()), "READY=1");
    EXPECT_EQ(length, 7);
    ::close(socket);

    notify_service_manager("READY=1");  // it is gone: nothing happens
    ASSERT_EQ(::unsetenv("NOTIFY_SOCKET"), 0);
    notify_service_manager("READY=1");
}

}  // namespace
}  // namespace holdfast::app
