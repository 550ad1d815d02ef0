// @ts-check
/* global document */
// The navigation is longer than a screen, so it opens at the current page.
(() => {
    const list = document.querySelector(".sidebar-scroll");
    const current = list?.querySelector(".current-page");
    if (!list || !current) return;
    const top = current.getBoundingClientRect().top - list.getBoundingClientRect().top;
    list.scrollTo({ top: top - list.clientHeight / 2, behavior: "instant" });
})();
