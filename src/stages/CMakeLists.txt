holdfast_module(stages DEPS base LIBRARIES Threads::Threads EXCEPTIONS)
