// Runs before the first paint, so that a chosen theme never flashes and what need not be said again
// takes no room. Everything else is a module.
{
	const { dataset } = document.documentElement;
	// Some programs percent-encode the "#" before a link's script or code.
	if (!location.hash && /[?&;]((tour=)?script|build)\b.*%23/.test(location.search)) {
		history.replaceState(history.state, "", location.search.replace(/%23(v\d+|text|code)(=|%3D)/i, "#$1="));
	}
	// A link that was taken out of a text may have brought signs of that along.
	const clean = location.search.replaceAll("&amp;", "&").replace(/(?:[).,;:!>'*]|%22|%3E)+$/i, "");
	if (clean !== location.search) {
		history.replaceState(history.state, "", location.pathname + clean + location.hash);
	}
	// In a frame, a link replaces the page, so that it adds no entry to the parent's history.
	if (globalThis.parent !== globalThis) {
		globalThis.navigation?.addEventListener("navigate", e => {
			if (e.navigationType !== "push" || e.destination.sameDocument || e.downloadRequest !== null) return;
			e.preventDefault();
			location.replace(e.destination.url);
		});
	}
	const query = new URLSearchParams(location.search);
	const kept = (name, storage = "localStorage") => {
		try {
			return globalThis[storage].getItem("raftarium." + name);
		} catch {
			return null; // a browser that keeps nothing shows the system's theme
		}
	};
	const chosen = query.get("theme") ?? kept("theme");
	if (chosen === "light" || chosen === "dark") dataset.theme = chosen;
	// Dark Reader cannot recolour the canvas. When it starts, turn it off and use the page's dark theme.
	const replaceDarkReader = () => {
		if (!dataset.darkreaderScheme) return;
		if (dataset.darkreaderScheme === "dark") dataset.theme ??= "dark";
		document.head.append(Object.assign(document.createElement("meta"), { name: "darkreader-lock" }));
	};
	new MutationObserver(replaceDarkReader).observe(document.documentElement, { attributeFilter: ["data-darkreader-scheme"] });
	replaceDarkReader();
	// The sequence diagram covers the stage, which keeps its own layout (page/layout.js).
	const layout = query.get("layout")?.replace(/^sequence$/, "") || kept("layout");
	if (layout === "ring" || layout === "rows") dataset.layout = layout;
	const { src, dataset: { languages, askPath } } = document.currentScript;
	const supported = tag => languages.split(" ").find(code => tag?.toLowerCase().startsWith(code));
	const preferred = supported(query.get("lang") ?? kept("language") ?? navigator.language) ?? "en";
	if (askPath === undefined) document.documentElement.lang = preferred;
	else {
		// Ask has a page for each language. The English one redirects to the visitor's language, and a
		// translation redirects only if ?lang asks for another.
		const { lang } = document.documentElement;
		const wanted = lang === "en" ? preferred : supported(query.get("lang")) ?? lang;
		const page = new URL(`../../${wanted === "en" ? "" : wanted + "/"}${askPath}`, src);
		dataset.preferredLanguage = preferred;
		if (wanted !== lang) location.replace(page + location.search + location.hash);
	}
	if (kept("utc")) dataset.utc = "";
	// While this page is open its build is kept: it may still need a part (service-worker.js).
	if (dataset.site) navigator.locks?.request("raftarium build " + dataset.site, { mode: "shared" },
		() => new Promise(() => {})).catch(() => {}); // with storage blocked, no build is kept
	// The picture and little beside it: in a frame, before a class, on paper, two side by side.
	// The first screen is for an address that asks for nothing but a look, or only says where a visitor
	// came from, until the visitor has chosen Explore. ?welcome always shows it, and so does Back.
	// With ?live it shows the cluster that serves the page; a static site has none.
	const first = (query.has("live") || query.has("welcome") || history.state?.welcome || kept("view") !== "full" && !kept("tried"))
		&& [...query.keys()].every(key => /^(live|welcome|theme|lang|layout|details|ref|utm_\w+|\w+clid)$/.test(key));
	if (first && query.has("live") && !("site" in dataset)) dataset.live = "";
	const bare = ["embed", "present", "print", "compare", "course", "lab", "build", "lessons"].find(name => query.has(name))
		?? (query.get("museum") === "" ? "museum" // with a name it shows a bug
			: query.has("script") && !query.has("explore") ? (!query.get("script") && /^#(?!key=)\w+=/.test(location.hash) ? "lesson" : "script")
			: query.has("calm") && (query.get("scenario") || query.get("museum")) ? "lesson"
			: first ? "welcome" : "");
	if (bare) dataset.bare = bare;
	// data-opening makes opening-picture.js show a still picture of the first screen's cluster. That
	// picture would be wrong if a reload restores a later moment of the run (addresses/history.js).
	const mayRestore = kept("watched." + history.state?.entry, "sessionStorage");
	if (bare === "welcome" && !query.has("live") && !mayRestore) dataset.opening = "";
	// A page whose modules do not come would say for ever that it is loading.
	addEventListener("error", ({ target }) => {
		const said = target.localName === "script" && document.querySelector("#load-text");
		if (!said) return;
		delete dataset.opening;
		said.textContent = location.protocol === "file:"
			? "This page needs a web server, because browsers do not run it from a file. Publish its folder, "
				+ "or run “python3 -m http.server” in it and open http://localhost:8000."
			: "A part of this page could not be loaded. Reload it, or check whether a proxy blocks it.";
	}, true);
}
