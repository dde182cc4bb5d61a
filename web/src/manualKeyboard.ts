// Runs in the site's manual. Makes two parts of mdBook's page work with a keyboard and a screen reader.

const sidebarToggle = document.getElementById("mdbook-sidebar-toggle");
if (sidebarToggle) {
  sidebarToggle.role = "button";
  sidebarToggle.tabIndex = 0;
  sidebarToggle.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" && event.key !== " ") return;
    event.preventDefault();
    sidebarToggle.click();
  });
}

// A wide block or table scrolls sideways.
for (const block of document.querySelectorAll<HTMLElement>("main :is(pre > code, .table-wrapper)")) block.tabIndex = 0;
