/** The sections and layout options of a status display, shared by `crm_mon -1` and the live screen. */
export const SECTIONS = [
  "attributes",
  "backends",
  "bans",
  "counts",
  "dc",
  "failcounts",
  "failures",
  "fencing-failed",
  "fencing-pending",
  "fencing-succeeded",
  "links",
  "maint-mode",
  "nodes",
  "operations",
  "options",
  "protection",
  "resources",
  "stack",
  "tickets",
  "times",
] as const;

export type Section = (typeof SECTIONS)[number];

export interface DisplayOptions {
  readonly sections: ReadonlySet<Section>;
  readonly groupByNode: boolean;
  /** Include stopped resources. */
  readonly inactive: boolean;
  readonly timing: boolean;
  readonly detail: boolean;
  readonly brief: boolean;
  /** The verdict is printed first, so the summary does not repeat its problems. */
  readonly followsVerdict?: boolean;
  /** 0: no fencing actions; 1: failed and pending ones; 2: the latest of each kind; 3: the full history. */
  readonly fencingLevel: FencingHistoryLevel;
  /** Show only the bans whose constraint id starts with this prefix. */
  readonly banPrefix: string;
  readonly onlyNode?: string;
  readonly onlyResource?: string;
}

export type FencingHistoryLevel = 0 | 1 | 2 | 3;

export const SUMMARY_SECTIONS: readonly Section[] = ["stack", "dc", "times", "counts", "maint-mode"];

const FENCING_SECTIONS: readonly Section[] = ["fencing-failed", "fencing-pending", "fencing-succeeded"];

const DEFAULT_SECTIONS: readonly Section[] = [
  ...SUMMARY_SECTIONS,
  "nodes",
  "links",
  "resources",
  "backends",
  "tickets",
  "failures",
  "fencing-failed",
  "fencing-pending",
];

/** Aliases for sets of sections, accepted by `--include` and `--exclude`. */
export const SECTION_GROUPS: Readonly<Record<string, readonly Section[]>> = {
  all: SECTIONS,
  default: DEFAULT_SECTIONS,
  fencing: FENCING_SECTIONS,
  none: [],
  summary: SUMMARY_SECTIONS,
};

export const DEFAULT_DISPLAY: DisplayOptions = {
  sections: new Set(DEFAULT_SECTIONS),
  groupByNode: false,
  inactive: false,
  timing: false,
  detail: false,
  brief: false,
  fencingLevel: 1,
  banPrefix: "",
};

/** Every section, for machine-readable output. */
export const FULL_DISPLAY: DisplayOptions = { ...DEFAULT_DISPLAY, sections: new Set(SECTIONS), fencingLevel: 3 };

export function withSections(options: DisplayOptions, added: readonly Section[]): DisplayOptions {
  return { ...options, sections: new Set([...options.sections, ...added]) };
}

export function withoutSections(options: DisplayOptions, removed: readonly Section[]): DisplayOptions {
  return { ...options, sections: new Set([...options.sections].filter((section) => !removed.includes(section))) };
}

export function withFencingLevel(options: DisplayOptions, fencingLevel: FencingHistoryLevel): DisplayOptions {
  const shownSections = fencingLevel === 0 ? [] : fencingLevel === 1 ? FENCING_SECTIONS.slice(0, 2) : FENCING_SECTIONS;
  return { ...withSections(withoutSections(options, FENCING_SECTIONS), shownSections), fencingLevel };
}

/** Hides all of `sections` if any of them is shown; otherwise shows them all. */
export function toggleSections(options: DisplayOptions, sections: readonly Section[]): DisplayOptions {
  const isAnyShown = sections.some((section) => options.sections.has(section));
  return isAnyShown ? withoutSections(options, sections) : withSections(options, sections);
}
