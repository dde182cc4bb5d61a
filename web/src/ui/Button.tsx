// A button with an optional icon.

import { Icon, type IconName } from "./Icon";

interface Props {
  label: string;
  icon?: IconName;
  /** `primary`, `quiet`, or `compact`, which shows the label only to screen readers and as a tooltip. */
  class?: string;
  pressed?: boolean;
  disabled?: boolean;
  onClick(event: MouseEvent): unknown;
}

export const Button = ({ label, icon, class: kind = "", pressed, disabled, onClick }: Props) => (
  <button
    type="button"
    class={`button ${kind}`}
    title={icon && label}
    aria-pressed={pressed}
    disabled={disabled}
    onClick={onClick}
  >
    {icon && <Icon name={icon} />}
    <span>{label}</span>
  </button>
);
