// The pages that show nothing of the ledger: it needs a pass, or the node cannot read it now.
#include <fmt/format.h>

#include "console/explorer/html.h"

namespace holdfast::console::explorer {

Page refusal_page(const Texts& texts, const Links& links) {
    const std::string title = texts.translate("explorer.refused");
    Page page = page_of(
        title, fmt::format(
                   R"(<h1>{}</h1><p class="lead">{}</p><form class="pass"><label>{} )"
                   R"(<input name="pass" autocomplete="off" required></label>{}<button>{}</button>)"
                   "</form>",
                   title,
                   texts.translate(links.pass().empty() ? "explorer.refused.why"
                                                        : "explorer.refused.again"),
                   texts.translate("explorer.pass"), links.hidden("lang") + links.hidden("q"),
                   texts.translate("explorer.pass.show")));
    page.status = 401;
    return page;
}

Page failure_page(const Error& error, const Texts& texts, const Links& links) {
    const Html html(texts, links);
    const bool is_archive = error.code.name.starts_with("archive.");
    const std::string title =
        html.translate(is_archive ? "explorer.failure.archive" : "explorer.failure");
    Page page = page_of(
        title,
        fmt::format(
            R"({}<h1>{}</h1><p class="lead">{}</p><p class="lead"><code>{}</code></p>)",
            html.breadcrumbs({}), title,
            html.translate(is_archive ? "explorer.failure.archive.text" : "explorer.failure.text"),
            user_text(describe(error))));
    page.status = 503;
    return page;
}

}  // namespace holdfast::console::explorer
