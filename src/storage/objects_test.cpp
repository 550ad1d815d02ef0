// Only an object that does not exist counts as missing. Any other failure is an error.
#include "storage/objects.h"

#include <atomic>
#include <cstdlib>
#include <mutex>
#include <thread>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "storage/files.h"
#include "storage/posix.h"
#include "storage/testing/test_support.h"

namespace holdfast::storage {
namespace {

namespace fs = std::filesystem;

/// An environment variable, for the duration of a test.
class Variable {
  public:
    Variable(const char* name, const std::string& value) : name_(name) {
        if (const char* before = std::getenv(name)) before_ = before;
        ::setenv(name, value.c_str(), 1);
    }
    ~Variable() {
        if (before_)
            ::setenv(name_, before_->c_str(), 1);
        else
            ::unsetenv(name_);
    }
    Variable(const Variable&) = delete;
    Variable& operator=(const Variable&) = delete;

  private:
    const char* name_;
    std::optional<std::string> before_;
};

/// A server on this machine that gives these responses in order, and then repeats the last one.
class FakeBucket {
  public:
    explicit FakeBucket(const std::string& response) : FakeBucket(std::vector{response}) {}
    explicit FakeBucket(std::vector<std::string> responses)
        : responses_(std::move(responses)),
          listener_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
        sockaddr_in here{};
        here.sin_family = AF_INET;
        here.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof here;
        auto* const address = reinterpret_cast<sockaddr*>(&here);
        CHECK(::bind(listener_.fd(), address, size) == 0 && ::listen(listener_.fd(), 8) == 0 &&
                  ::getsockname(listener_.fd(), address, &size) == 0,
              "a test can listen on this machine");
        port_ = ntohs(here.sin_port);
        thread_ = std::thread([this] { serve(); });
    }
    ~FakeBucket() {
        ::shutdown(listener_.fd(), SHUT_RDWR);
        thread_.join();
    }
    FakeBucket(const FakeBucket&) = delete;
    FakeBucket& operator=(const FakeBucket&) = delete;

    [[nodiscard]] int requests() const { return requests_; }
    /// The first line of the last request.
    [[nodiscard]] std::string requested() const {
        const std::scoped_lock lock(mutex_);
        return requested_;
    }
    /// Of all requests; with a question mark if one was conditional.
    [[nodiscard]] std::string methods() const {
        const std::scoped_lock lock(mutex_);
        return methods_;
    }
    [[nodiscard]] Result<std::optional<Bytes>> get(
        const std::string& name, const std::string& place = "s3://bucket/folder") const {
        return open({}, place)->get(name);
    }
    [[nodiscard]] std::unique_ptr<Objects> open(
        RequestLimits limits = {}, const std::string& place = "s3://bucket/folder") const {
        const Variable server("AWS_ENDPOINT_URL_S3", fmt::format("http://127.0.0.1:{}", port_));
        const Variable key("AWS_ACCESS_KEY_ID", "key"), secret("AWS_SECRET_ACCESS_KEY", "secret");
        return open_objects(place, std::move(limits)).value();
    }

  private:
    void serve() {
        for (;;) {
            const FileHandle client(::accept(listener_.fd(), nullptr, nullptr));
            if (!client) return;
            std::string request;
            std::array<char, 4096> chunk{};
            while (!request.contains("\r\n\r\n")) {
                const ssize_t got = ::recv(client.fd(), chunk.data(), chunk.size(), 0);
                if (got <= 0) break;
                request.append(chunk.data(), static_cast<size_t>(got));
            }
            const std::string& response =
                responses_[std::min(static_cast<size_t>(requests_++), responses_.size() - 1)];
            {
                const std::scoped_lock lock(mutex_);
                requested_ = request.substr(0, request.find("\r\n"));
                methods_ += request.substr(0, request.find(' ')) +
                            (request.contains("If-None-Match: *") ? "? " : " ");
            }
            ::send(client.fd(), response.data(), response.size(), MSG_NOSIGNAL);
            // A socket that is closed with an unread body would reset the connection.
            ::shutdown(client.fd(), SHUT_WR);
            while (::recv(client.fd(), chunk.data(), chunk.size(), 0) > 0) {
            }
        }
    }

    const Variable direct_{"no_proxy", "*"};
    std::vector<std::string> responses_;
    FileHandle listener_;
    uint16_t port_ = 0;
    std::atomic<int> requests_ = 0;
    mutable std::mutex mutex_;
    std::string requested_, methods_;
    std::thread thread_;
};

std::string http(std::string_view status, std::string_view body) {
    return fmt::format("HTTP/1.1 {}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{}", status,
                       body.size(), body);
}

TEST(FolderObjects, AreMissingOnlyIfTheFolderShowsIt) {
    const test::TemporaryFolder folder;
    const auto objects = open_objects(folder.path()).value();
    EXPECT_EQ(objects->get("latest").value(), std::nullopt);
    EXPECT_EQ(objects->get("backups/1").value(), std::nullopt);
    ASSERT_TRUE(objects->put("latest", view_of("1")));
    EXPECT_EQ(text_of(objects->get("latest").value().value()), "1");
    // Unlike missing permissions, a loop of links also stops root.
    fs::remove(folder.path() / "latest");
    fs::create_symlink("latest", folder.path() / "latest");
    const auto unread = objects->get("latest");
    ASSERT_FALSE(unread);
    EXPECT_EQ(unread.error().code, errc::cannot_read);
    EXPECT_TRUE(unread.error().detail.contains("latest: ")) << unread.error().detail;
}

TEST(FolderObjects, ThatAreNewHaveOneWriter) {
    const test::TemporaryFolder folder;
    std::atomic<int> winners = 0;
    {
        std::vector<std::jthread> writers;
        for (uint8_t writer = 0; writer < 8; ++writer)
            writers.emplace_back([&, writer] {
                winners +=
                    open_objects(folder.path()).value()->put_new("tail/1", Bytes{writer}).value();
            });
    }
    EXPECT_EQ(winners, 1);
    const auto objects = open_objects(folder.path()).value();
    EXPECT_TRUE(objects->put_new("tail/1", objects->get("tail/1")->value()).value()) << "repeated";
    EXPECT_EQ(std::distance(fs::directory_iterator(folder.path() / "tail"), {}), 1);
}

TEST(FolderObjects, AreRemovedOnlyBelowTheirFolder) {
    const test::TemporaryFolder folder;
    bool is_stopping = false;
    const auto objects =
        open_objects(folder.path(), {.is_stopping = [&] { return is_stopping; }}).value();
    for (const char* name : {"a/1", "a/b/2", "ab/3", "c"}) ASSERT_TRUE(objects->put(name, {}));
    is_stopping = true;
    EXPECT_FALSE(objects->remove_all("a"));
    is_stopping = false;
    for (int round = 0; round < 2; ++round) {
        EXPECT_TRUE(objects->remove_all("a"));
        EXPECT_TRUE(objects->remove("c"));
    }
    EXPECT_EQ(objects->names_in("")->value(), std::vector<std::string>{"ab"});
}

const std::string no_such_key = http("404 Not Found", "NoSuchKey"), stored = http("200 OK", ""),
                  taken = http("412 Precondition Failed", ""), others = http("200 OK", "other");

TEST(BucketObjects, ThatAreNewTakeOneRequestIfTheServerKnowsConditions) {
    const FakeBucket bucket(
        std::vector{no_such_key, stored, taken, stored, taken, others, taken, stored});
    const auto objects = bucket.open();
    EXPECT_TRUE(objects->put_new("1", {}).value());
    EXPECT_TRUE(objects->put_new("2", {}).value());
    EXPECT_FALSE(objects->put_new("3", {}).value());
    EXPECT_TRUE(objects->put_new("4", {}).value()) << "an earlier attempt has stored it";
    EXPECT_EQ(bucket.methods(), "GET PUT? PUT? PUT? PUT? GET PUT? GET ");
}

TEST(BucketObjects, ThatAreNewAreLookedUpIfTheServerIgnoresConditions) {
    const FakeBucket bucket(std::vector{no_such_key, stored, stored, others});
    const auto objects = bucket.open();
    EXPECT_TRUE(objects->put_new("1", {}).value());
    EXPECT_FALSE(objects->put_new("2", {}).value());
    EXPECT_EQ(bucket.methods(), "GET PUT? PUT? GET ");
}

TEST(BucketObjects, ThatAreNewAreLookedUpIfTheServerRefusesConditions) {
    const FakeBucket bucket(
        std::vector{no_such_key, http("501 Not Implemented", ""), no_such_key, stored});
    EXPECT_TRUE(bucket.open()->put_new("1", {}).value());
    EXPECT_EQ(bucket.methods(), "GET PUT? GET PUT ");
}

TEST(BucketObjects, AreRemovedAsTheyAreListed) {
    const std::string listed = http("200 OK", "<Contents><Key>folder/a/1</Key></Contents>");
    const FakeBucket bucket(std::vector{listed, stored, stored});
    EXPECT_TRUE(bucket.open()->remove_all("a"));
    EXPECT_EQ(bucket.methods(), "GET POST GET ");
    EXPECT_EQ(bucket.requested(), "GET /bucket/?list-type=2&prefix=folder%2Fa%2F HTTP/1.1");
    const FakeBucket denying(
        std::vector{listed, http("200 OK", "<Error><Code>AccessDenied</Code></Error>")});
    EXPECT_TRUE(denying.open()->remove_all("a").error().detail.contains("s3:DeleteObject"));
    const FakeBucket keeping(std::vector{listed, stored, listed});
    EXPECT_EQ(keeping.open()->remove_all("a").error().code, errc::bucket_refused);
}

TEST(BucketObjects, AreNotRequestedAgainOnceTheProgramStops) {
    const FakeBucket bucket(http("503 Slow Down", ""));
    const auto objects = bucket.open({.is_stopping = [&] { return bucket.requests() > 0; }});
    EXPECT_EQ(objects->get("1").error().code, errc::bucket_unreachable);
    EXPECT_EQ(bucket.requests(), 1);
}

TEST(BucketObjects, AreMissingOnlyIfTheBucketExists) {
    const FakeBucket bucket(http("404 Not Found", "<Error><Code>NoSuchKey</Code></Error>"));
    EXPECT_EQ(bucket.get("latest").value(), std::nullopt);
    const FakeBucket none(http("404 Not Found", "<Error><Code>NoSuchBucket</Code></Error>"));
    const auto refused = none.get("latest");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::bucket_refused);
    EXPECT_TRUE(refused.error().detail.contains("NoSuchBucket")) << refused.error().detail;
}

TEST(BucketObjects, HaveThePathThatS3Signs) {
    const FakeBucket bucket(http("200 OK", "1"));
    ASSERT_TRUE(bucket.get("backups/a b?", "s3://bucket/Az09-._~/#+=:*%41\xe8\xb4\xa6/"));
    EXPECT_EQ(bucket.requested(),
              "GET /bucket/Az09-._~/%23%2B%3D%3A%2A%2541%E8%B4%A6/backups/a%20b%3F HTTP/1.1");
}

TEST(BucketObjects, AreRefusedWithTheRemedy) {
    const std::pair<std::string, std::string> cases[] = {
        {http("403 Forbidden", "<Code>AccessDenied</Code>"), "s3:ListBucket"},
        {http("403 Forbidden", "<Code>RequestTimeTooSkewed</Code>"), "set the clock"},
        {http("403 Forbidden", "<Code>SecondLevelDomainForbidden</Code>"), "ADDRESSING=virtual"},
        {http("307 Elsewhere\r\nLocation: http://127.0.0.1:1/a", ""), "http://127.0.0.1:1: wait"}};
    for (const auto& [response, remedy] : cases) {
        const FakeBucket bucket(response);
        const std::string detail = bucket.get("latest").error().detail;
        EXPECT_TRUE(detail.contains(remedy)) << detail;
        EXPECT_EQ(bucket.requests(), 1);
    }
}

TEST(BucketObjects, AreAtTheHostThatTheServiceWants) {
    const Variable first("AWS_ENDPOINT_URL_S3", ""), second("AWS_ENDPOINT_URL", "");
    EXPECT_EQ(bucket_url("s3://b/f", "eu-west-1").value(),
              "https://s3.eu-west-1.amazonaws.com/b/f/");
    EXPECT_EQ(bucket_url("s3://b", "cn-north-1").value(),
              "https://s3.cn-north-1.amazonaws.com.cn/b/");
    const Variable server("AWS_ENDPOINT_URL", "https://oss.example/"),
        style("HOLDFAST_S3_ADDRESSING", "virtual");
    EXPECT_EQ(bucket_url("s3://b/f g", "").value(), "https://b.oss.example/f%20g/");
    EXPECT_EQ(bucket_url("s3://b", "").value(), "https://b.oss.example/");
}

TEST(BucketObjects, ThatAreTooLargeAreRequestedOnce) {
    const FakeBucket bucket("HTTP/1.1 200 OK\r\nContent-Length: 1073741825\r\n\r\n");
    const auto refused = bucket.get("latest");
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().code, errc::cannot_read);
    EXPECT_TRUE(refused.error().detail.ends_with("larger than 1073741824 bytes"));
    EXPECT_EQ(bucket.requests(), 1);
}

}  // namespace
}  // namespace holdfast::storage
