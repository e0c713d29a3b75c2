// Global types for the JSDoc comments of the page's modules. This directory is not served.

/// <reference path="panel-view.d.ts" />

/** Filled is T with the optional fields K present. */
type Filled<T, K extends keyof T> = T & Required<Pick<T, K>>;

/**
 * View is what the panels render: a PanelView with the fields that viz/board.go adds, and the
 * defaults that `complete` in panels/view.js fills in.
 */
interface View extends Omit<PanelView, "incident" | "settings"> {
	serial: number;
	layout: string;
	sequence: boolean;
	indexLabels?: number[];
	termLabels?: number[];
	buttons: [node: number, left: number, top: number, width: number, height: number][];
	source: Filled<PanelView["source"], "epoch" | "looked" | "replacement" | "sampled" | "tapped"> & { lab: boolean };
	checks: Filled<PanelView["checks"], "note">;
	log: Omit<PanelView["log"], "rows"> & { rows: Filled<PanelView["log"]["rows"][number], "cuts">[] };
	incident: NonNullable<PanelView["incident"]> | null;
	settings: NonNullable<PanelView["settings"]> | null;
}

/** Server is one server of a view. */
type Server = View["nodes"][number];

/** Receipt is the status of one of the visitor's requests. */
type Receipt = View["receipts"][number];

/** Page is the state that only the page has. The panels receive it beside the view. */
type Page = typeof import("../page/page.js").page;
