// Its address follows from the account that created it on the first network.
#include "app/config/deployer.h"

#include "base/check.h"

namespace holdfast::app {

const Deployer& deployer() {
    static const Deployer made = [] {
        const auto address = fixed_from_hex<Address>("4e59b44847b379578588920ca78fbf26c0b4956c");
        const auto code = from_hex(
            "7fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffe0"
            "3601600081602082378035828234f58015156039578182fd5b8082525050506014600cf3");
        CHECK(address && code, "the constants are hexadecimal");
        return Deployer{.address = *address, .code = *code};
    }();
    return made;
}

}  // namespace holdfast::app
