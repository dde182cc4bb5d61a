// Connects the diagram, the timeline and the presenting mode to an open lab.

import type { ComponentChildren } from "preact";
import type { Lab } from "../lab";
import { Playback } from "./Terminal";

export const DiagramSlot = ({ lab }: { lab: Lab }) => <Playback lab={lab} />;

export const PresentSlot = ({ children }: { lab: Lab; children: ComponentChildren }) => <>{children}</>;
