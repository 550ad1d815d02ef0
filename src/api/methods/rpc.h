// JSON-RPC 2.0: takes the body of one request or a batch, and returns the text of the response when
// all parts are done, in any order and on any thread.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <variant>

#include "api/service/hub.h"
#include "api/service/sending.h"
#include "api/service/service.h"
#include "api/wire/consistency.h"
#include "api/wire/params.h"
#include "api/wire/rpc_error.h"

namespace holdfast::api {

/// Who may call a method. Readers: clients that the ledger allows to read it, which are all unless
/// it requires the role (reader_auth.h). For a caller, it follows from the listener.
enum class Trust : uint8_t { anyone, readers, operators };

/// The client that calls, and its options.
struct Caller {
    Trust trust = Trust::anyone;
    Consistency consistency = Consistency::usual;
    std::shared_ptr<Subscriber> subscriber;  ///< null over HTTP
    std::optional<Error> refusal = {};       ///< why it is no reader; null: it is one
    /// Called from time to time during long work. Null: the client stays connected.
    std::function<bool()> has_gone = {};
    /// web3.py takes every error of a call that has `data` for a revert.
    bool is_web3py = false;
    /// The server is stopping, and only reports its status.
    bool is_too_late = false;
};

Retries retries_for(const Service& service, const Caller& caller);

class Exchange;

/// A request in flight. Copies are handles to the same one, and only the first reply counts. A
/// handle keeps the body alive, so views into its parameters stay valid.
class Call {
  public:
    Call(std::shared_ptr<Exchange> exchange, size_t slot)
        : exchange_(std::move(exchange)), slot_(slot) {}
    [[nodiscard]] const Params& params() const;
    [[nodiscard]] const Caller& caller() const;
    void reply(RpcResult rpc_result) const;
    /// For a result that cannot be made smaller, such as one block's logs: only earlier responses
    /// count towards the size limit. False: it is not sent.
    [[nodiscard]] bool reply_page(std::string page) const;
    /// A callback that replies with the error that it gets.
    [[nodiscard]] Service::Refuse error_reply() const;
    [[nodiscard]] Retries retries() const;
    /// See api::check_current.
    [[nodiscard]] Status check_current() const;
    /// No response is needed any more: its time is up, or the client has disconnected.
    [[nodiscard]] bool is_over() const;

  private:
    std::shared_ptr<Exchange> exchange_;
    size_t slot_;
};

/// Replies with what `read` returns for a view of the ledger: see Service::read.
template <class Read>
void reply_from_ledger(Service& service, const Call& call, Read read) {
    service.read(
        [call, read = std::move(read)](const ledger::LedgerView& reader) {
            return [call, response = read(reader)] { call.reply(response); };
        },
        call.error_reply());
}

/// Returns at once, on the loop's thread.
using InstantMethod = RpcResult (*)(Service&, const Call&);
/// Reads the ledger, on a worker.
using ReadMethod = RpcResult (*)(Service&, const Call&, const ledger::LedgerView&);
/// Reads only a few records: see Service::read_briefly.
struct BriefRead {
    ReadMethod run;
};
/// May take long, and has its own workers. It checks call.is_over from time to time.
struct LongRead {
    ReadMethod run;
};
/// Starts on the loop's thread, and calls call.reply later.
using AsyncMethod = void (*)(Service&, const Call&);
/// Like InstantMethod, with its own state.
using OwnMethod = std::function<RpcResult(Service&, const Call&)>;
/// Like AsyncMethod, with its own state.
struct OwnAsyncMethod {
    using Start = std::function<void(Service&, const Call&)>;
    explicit OwnAsyncMethod(Start method) : start(std::move(method)) {}
    Start start;
};

enum class Effect : uint8_t { reads, other };  ///< only reads wait for the linearizable point

struct Method {
    std::string_view name;
    size_t params_max = 0;
    std::variant<InstantMethod, ReadMethod, BriefRead, LongRead, AsyncMethod, OwnMethod,
                 OwnAsyncMethod>
        run;
    Effect effect = Effect::reads;
    Trust trust = Trust::readers;  ///< for anyone: sending, and methods that do not show the ledger
};

/// The function of one of the three kinds of reads, whatever workers it runs on.
ReadMethod read_method(const Method& method);

/// Every method, by name in ascending order.
std::span<const Method> methods();
const Method* find_method(std::string_view name);

/// A server's additions to those, or replacements: see ServerConfig::own_methods.
struct OwnMethods {
    std::map<std::string_view, Method> by_name;
    size_t json_depth_max = api::json_depth_max;  ///< of all requests
};

inline constexpr size_t response_bytes_max = 64 * 1024 * 1024;
/// Added to request_timeout_ms, which methods may use completely.
inline constexpr Duration expiry_grace = 1s;

/// Executes `body`. `done` gets the response on the loop's thread, empty for notifications only.
/// Call it on the loop's thread.
void serve_rpc(Service& service, std::string_view body, Caller caller,
               std::function<void(std::string)> done);

/// The response for an error without a request.
std::string rpc_error_body(int code, std::string_view message);

/// One body in flight.
class Exchange final : public PendingRequests, public std::enable_shared_from_this<Exchange> {
  public:
    Exchange(Service& service, Caller caller, std::function<void(std::string)> done);

    /// On the loop's thread: parses and runs the requests. Calls `done` at the end.
    void start(std::string_view body);
    void expire(const Error& why) override;
    void abandon() override;

  private:
    friend class Call;
    struct Slot {
        std::string id;  ///< JSON text; empty: a notification
        Params params;
        const Method* method = nullptr;
        std::string response;
        std::atomic<bool> responded{false};
    };

    void read_request(const boost::json::value& value, Slot& slot);
    [[nodiscard]] const Method* find(std::string_view name) const;
    void open(size_t count, bool batch);
    void run_all();
    void run_one(size_t index);
    void watch_client();
    void read(const Call& call, const Method& row);
    /// The responses have reached the size limit, so any others would be left out.
    [[nodiscard]] bool is_full() const { return response_bytes_.load() > response_bytes_max; }
    void refuse_body(int code, std::string_view message);
    /// Returns whether a result is sent.
    bool respond(size_t index, RpcResult rpc_result, bool is_page = false);
    void count_down();
    void release_guard();
    [[nodiscard]] std::string assemble();

    std::shared_ptr<Service> service_;
    Caller caller_;
    std::function<void(std::string)> done_;
    std::unique_ptr<Document> document_;
    std::unique_ptr<Slot[]> slots_;
    size_t count_ = 0;
    bool batch_ = false;
    bool guard_released_ = false;
    bool is_client_watched_ = false;
    std::atomic<bool> is_client_gone_{false};
    std::atomic<size_t> remaining_{0};
    std::atomic<size_t> response_bytes_{0};
    Instant started_;
    Service::ActiveExchanges::iterator place_;
};

}  // namespace holdfast::api
