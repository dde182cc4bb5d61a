// The headline of the start page, and its illustration.

import { t } from "../messages";

const Host = ({ x, name, kind = "" }: { x: number; name: string; kind?: string }) => {
  const [y, width, height, radius] = name.includes("m") ? [24, 96, 44, 22] : [130, 120, 76, 10];
  return (
    <g class={`hero-host ${kind}`}>
      <rect x={x - width / 2} y={y} width={width} height={height} rx={radius} />
      <text x={x} y={y + 27}>
        {name}
      </text>
    </g>
  );
};

export const Hero = () => (
  <section class="hero">
    <div>
      <h1>{t("headline")}</h1>
      <p>{t("introduction")}</p>
    </div>
    <svg viewBox="0 0 460 260" aria-hidden="true">
      <path class="hero-link" d="M140 46h44m92 0h44M230 68v62M210 68c0 44-130 18-130 62" />
      <path class="hero-link cut" d="M250 68c0 44 130 18 130 62" />
      <Host x={95} name="m2" />
      <Host x={230} name="★ m1" kind="leader" />
      <Host x={365} name="m3" />
      <Host x={80} name="w1 Ready" />
      <Host x={230} name="w2 Ready" />
      <Host x={380} name="w3 Down" kind="down" />
      <path class="hero-task" d="M40 172h18v18H40zm31 0h18v18H71zm119 0h18v18h-18zm31 0h18v18h-18z" />
      <path class="hero-task replacement" d="M102 172h18v18h-18zm150 0h18v18h-18z" />
      <path class="hero-task lost" d="M355 172h18v18h-18zm31 0h18v18h-18z" />
      <text x="22" y="240">
        <tspan class="hero-prompt">m1$</tspan> kill w3; docker service ps web
      </text>
    </svg>
  </section>
);
