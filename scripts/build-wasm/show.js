// Redirects from a link preview page to the run, preserving the URL's query parameters.

addEventListener("DOMContentLoaded", () => {
	const url = new URL(document.querySelector("#on").href);
	for (const [key, value] of new URLSearchParams(location.search)) url.searchParams.set(key, value);
	location.replace(url);
});
