// The text of a tile on the start page.

export const Caption = ({ title, note }: { title: string; note: string }) => (
  <span class="tile-caption">
    <strong>{title}</strong>
    <small>{note}</small>
  </span>
);
