find_package(Boost 1.81 REQUIRED)
holdfast_module(sockets DEPS base LIBRARIES Boost::headers Threads::Threads EXCEPTIONS)
