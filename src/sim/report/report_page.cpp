// The style of the page, and the script that draws the run. The colors are those of Okabe and Ito,
// for all kinds of color vision. Shapes and heights show the same without color.
#include "sim/report/report.h"

namespace holdfast::sim {

// NOLINTNEXTLINE(readability-function-size): one text
std::string_view page_style() {
    return R"(
:root {
  --paper: #fcfcfa; --ink: #1d2328; --soft: #5c6770; --line: #dfe3e6; --card: #ffffff;
  --leader: #0072b2; --candidate: #e69f00; --follower: #a9bccb; --learner: #009e73;
  --abstaining: #f0e442; --starting: #d5d9dc; --down: #b9c0c5;
  --network: #56b4e9; --process: #d55e00; --disk: #cc79a7; --clock: #8a7a00; --membership: #1d2328;
  --broken: #c8371b; --held: #00795a; --healed: #00795a12; --on-leader: #ffffff;
}
@media (prefers-color-scheme: dark) {
  :root {
    --paper: #14181b; --ink: #e8ebed; --soft: #98a4ad; --line: #2b3238; --card: #1b2125;
    --leader: #3fa0de; --follower: #4c6071; --learner: #22b98e; --starting: #3a4248;
    --down: #4a545c; --membership: #e8ebed; --clock: #c8b83a; --broken: #ff7a59; --held: #3ecfa0;
    --healed: #3ecfa014; --on-leader: #0c1216;
  }
}
* { box-sizing: border-box }
body { margin: 0; background: var(--paper); color: var(--ink);
  font: 15px/1.55 system-ui, "Segoe UI", Roboto, "Helvetica Neue", sans-serif;
  font-variant-numeric: tabular-nums }
main { max-width: 1320px; margin: 0 auto; padding: 36px 28px 80px }
.over { color: var(--soft); font-size: 13px; margin: 0 }
h1 { font-size: 32px; line-height: 1.2; margin: 4px 0 8px; font-weight: 650 }
h1.broken { color: var(--broken) } h1.held { color: var(--held) }
h2 { font-size: 18px; margin: 44px 0 10px; font-weight: 650 }
.what { font-size: 18px; max-width: 75ch; margin: 0 0 6px; overflow-wrap: anywhere }
.rule-text { color: var(--soft); max-width: 75ch; margin: 0 0 14px }
dl { display: flex; flex-wrap: wrap; gap: 10px 32px; margin: 20px 0 }
dt { color: var(--soft); font-size: 12.5px }
dd { margin: 0; font-size: 17px; font-weight: 550 }
code, pre { font: 13px/1.5 ui-monospace, "SF Mono", Menlo, Consolas, monospace;
  background: var(--card); border: 1px solid var(--line); border-radius: 8px; padding: 10px 14px }
code { display: inline-block; overflow-wrap: anywhere; user-select: all }
pre { max-height: 560px; overflow: auto }
button { font: inherit; font-size: 13px; color: var(--ink); background: var(--card);
  border: 1px solid var(--line); border-radius: 6px; padding: 3px 12px; cursor: pointer }
.tools { display: flex; flex-wrap: wrap; gap: 8px; align-items: center; margin: 8px 0 }
.tools span { color: var(--soft); font-size: 13px }
.stage { background: var(--card); border: 1px solid var(--line); border-radius: 10px;
  padding: 10px 4px 4px; overflow-x: auto }
#timeline { display: block; width: 100%; min-width: 860px; cursor: crosshair; user-select: none }
svg text { fill: var(--ink); font-size: 12px; pointer-events: none }
svg text.name { text-anchor: end; font-weight: 550; pointer-events: auto; cursor: default }
svg text.small { text-anchor: end; fill: var(--soft); font-size: 11px }
.tick { stroke: var(--line) } svg text.tick { stroke: none; text-anchor: middle; fill: var(--soft) }
.wanted { stroke: var(--held); stroke-dasharray: 6 4 }
.role { stroke: var(--card); stroke-width: .75; fill: var(--starting) }
.leader { fill: var(--leader) } .candidate { fill: var(--candidate) }
.follower, .miner, .observer { fill: var(--follower) } .learner { fill: var(--learner) }
.abstaining { fill: var(--abstaining) }
.down { fill: var(--down) } .paused { fill: url(#hatch) }
.hatch { stroke: var(--ink); stroke-width: 2.5 }
svg text.view { fill: var(--on-leader); font-size: 11px; font-weight: 600 }
svg .candidate + text.view { fill: #1d2328 }
.network { fill: var(--network); stroke: var(--network) }
.process { fill: var(--process); stroke: var(--process) }
.disk { fill: var(--disk); stroke: var(--disk) } .clock { fill: var(--clock); stroke: var(--clock) }
.membership { stroke: var(--membership) } .other-side { fill: none }
.mark { stroke-width: 2.2; paint-order: stroke }
.mark.process, .mark.clock, .mark.membership { fill: none }
.refused { opacity: .28 }
.height { fill: none; stroke: var(--soft); opacity: .5 }
.height.all { stroke: var(--leader); stroke-width: 2; opacity: 1 }
.height.lit { stroke: var(--process); stroke-width: 2.5; opacity: 1 }
.healed { fill: var(--healed) } line.healed { stroke: var(--held) }
svg text.healed { fill: var(--held) }
line.broken { stroke: var(--broken); stroke-width: 2 } svg text.broken { fill: var(--broken) }
#cross { stroke: var(--ink); stroke-dasharray: 2 3 } #chosen { fill: var(--leader); opacity: .15 }
#tip { position: fixed; pointer-events: none; background: var(--ink); color: var(--paper);
  border-radius: 6px; padding: 5px 10px; font-size: 13px; max-width: 380px }
#legend { display: flex; flex-wrap: wrap; gap: 6px 20px; margin: 12px 2px; padding: 0;
  list-style: none; font-size: 13px; color: var(--soft) }
#legend li { display: flex; gap: 6px; align-items: center }
#legend svg { width: 22px; height: 16px }
table { border-collapse: collapse; width: 100%; font-size: 14px }
td, th { text-align: left; padding: 4px 14px 4px 0; border-bottom: 1px solid var(--line);
  vertical-align: top; overflow-wrap: anywhere }
td.time, .campaign td:first-child { white-space: nowrap; color: var(--soft) }
tr[data-us]:hover { background: var(--line) } tr.now td { color: var(--broken); font-weight: 600 }
.events { max-height: 480px; overflow: auto; border: 1px solid var(--line); border-radius: 8px;
  background: var(--card); padding: 0 14px }
details { margin-top: 40px } summary { cursor: pointer; font-size: 18px; font-weight: 650 }
)";
}

std::string_view page_drawing() {
    return R"svg(<h2>What happened</h2>
<div class="tools"><span>Drag over a stretch of time to look closer; double click for the whole;
arrow keys, + and − move.</span></div>
<div class="stage"><svg id="timeline" tabindex="0" role="img" aria-label="timeline of the run">
<defs><clipPath id="plot"><rect x="-14" width="1108" height="9999"/></clipPath>
<pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse"
  patternTransform="rotate(45)"><line class="hatch" y2="6"/></pattern></defs>
<g id="drawing"></g><line id="cross"/><rect id="chosen"/></svg></div>
<ul id="legend"></ul>
)svg";
}

// NOLINTNEXTLINE(readability-function-size): one text
std::string_view page_script() {
    return R"js(
const left = 92, width = 1080, top_of_lanes = 30, bar_height = 18, gap = 9;
const by_id = id => document.getElementById(id);
const svg = by_id('timeline'), drawing = by_id('drawing'), tip = by_id('tip');
const escaped = text => String(text).replace(/[&<>"]/g, c => `&#${c.charCodeAt()};`);
const words = us => us > 0 && us < 1e6 ? `${us / 1e3} ms` : `${+(us / 1e6).toFixed(3)} s`;
const glyphs = {network: 'M-5,-4L5,-4L0,5Z', process: 'M-4.5,-4.5L4.5,4.5M-4.5,4.5L4.5,-4.5',
  disk: 'M0,-6L5,0L0,6L-5,0Z', membership: 'M-5,0L5,0M0,-5L0,5',
  clock: 'M-4.5,0a4.5,4.5 0 1,0 9,0a4.5,4.5 0 1,0 -9,0M0,0L0,-3'};
let from = 0, to = run.end, y = 0;
const x = at => (at - from) / (to - from) * width;

// What a node was at each time: down, or in a role. The life that lasts until the end of the run
// is not recorded.
function bars_of(node) {
  const own = items => items.filter(item => item.node === node);
  const bars = [], roles = own(run.roles), lives = own(run.lives);
  const last = lives.length ? lives.at(-1).to : -1;
  const later = [...roles, ...own(run.progress)].map(item => item.at).filter(at => at > last);
  if (later.length) lives.push({at: later.reduce((a, b) => Math.min(a, b)), to: run.end, why: ''});
  const add = (kind, at, end, text, view) => {
    if (end > at)
      bars.push({kind, at, to: end, view,
        text: `node ${node}${text[0]} from ${words(at)} to ${words(end)}${text[1]}`});
  };
  let down = 0, why = run.is_recorded ? 'not started yet' : 'nothing is known of it';
  for (const life of lives) {
    add('down', down, life.at, [' is down', ': ' + why]);
    let now = {at: life.at, role: 'starting', view: 0};
    for (const next of [...roles.filter(({at}) => at >= life.at && at <= life.to), {at: life.to}]) {
      add('role ' + now.role, now.at, next.at, [`: ${now.role} in view ${now.view},`, ''],
        ['leader', 'candidate'].includes(now.role) ? now.view : undefined);
      now = next;
    }
    [down, why] = [life.to, life.why];
  }
  add('down', down, run.end, [' is down', ': ' + why]);
  const pauses = own(run.faults).filter(fault => fault.kind === 'pause' && !fault.refused);
  return [...bars, ...pauses.map(fault => ({...fault, kind: 'paused'}))];
}
// Faults that last, with the side of a split on which the node is. Lane 0 has those of all nodes.
function spells_of(node) {
  return run.faults.filter(({lasts, node: who, side}) =>
    lasts && (node === 0 ? who === 0 || side : side || who === node)).map(fault => ({...fault,
    style: fault.style + (node && fault.side && !(fault.side >> node - 1 & 1) ? ' other-side' : '')
  }));
}
const marks_of = node => run.faults.filter(fault => !fault.lasts && [0, node].includes(fault.node));
const lanes = Array.from({length: run.nodes + 1}, (_, node) => ({node, spells: spells_of(node),
  bars: node ? bars_of(node) : [], marks: node ? marks_of(node) : []}));

function box({at, to: end, text}, style, top, height) {
  const a = Math.max(x(at), -9), b = Math.min(x(end), width + 9);
  return b <= a ? '' : `<rect class="${escaped(style)}" x="${a}" y="${top}" width="${b - a}"
    height="${height}" data-tip="${escaped(text)}"/>`;
}
function draw_lane({node, spells, bars, marks}) {
  const rows = [];  // faults that overlap are drawn above each other
  let text = '';
  for (const spell of spells) {
    const free = rows.findIndex(end => end <= spell.at);
    const row = Math.min(free < 0 ? rows.length : free, 5);
    rows[row] = Math.max(rows[row] ?? 0, spell.to);
    text += box(spell, spell.style, y + 6 * row, 5);
  }
  y += 6 * Math.max(rows.length, 1) + 1;
  for (const bar of bars) {
    const inset = bar.kind === 'down' ? 8 : /leader|paused/.test(bar.kind) ? 0 : 3;
    text += box(bar, bar.kind, y + inset, bar_height - 2 * inset);
    const begin = x(Math.max(bar.at, from)), room = x(Math.min(bar.to, to)) - begin;
    if (bar.view !== undefined && room > 7 * String(bar.view).length + 7)
      text += `<text class="view" x="${begin + 4}" y="${y + 13}">${bar.view}</text>`;
  }
  for (const mark of marks)
    text += `<path class="mark ${mark.style}" transform="translate(${x(mark.at)},${y + 9})"
      d="${glyphs[mark.style.split(' ')[0]]}" data-tip="${escaped(mark.text)}"/>`;
  const name = `<text class="name" data-node="${node}" x="-12" y="${y + (node ? 13 : 0)}">${
    node ? 'node ' + node : 'network'}</text>`;
  y += (node ? bar_height : 2) + gap;
  const middle = y - gap / 2;
  return [name, text + `<line class="tick" x2="${width}" y1="${middle}" y2="${middle}"/>`];
}
// The blocks of each node, and of the first node that has each.
function draw_heights() {
  const height = 120, bottom = y += height;
  const highest = run.progress.reduce((most, item) => Math.max(most, item.height), 1);
  const place = blocks => bottom - (height - 14) * blocks / highest;
  const paths = lanes.map(({node}) => {
    let blocks = 0, path = '';
    for (const item of run.progress) {
      if (node ? item.node !== node : item.height <= blocks) continue;
      path += `${path ? '' : `M${x(item.at)},${place(item.height - 1)}`}H${x(item.at)}V${
        place(blocks = item.height)}`;
    }
    return `<path class="height${node ? '' : ' all'}" data-node="${node}" d="${path}"/>`;
  });
  return [`<text class="name" x="-12" y="${bottom - height / 2}">blocks</text>
    <text class="small" x="-12" y="${place(highest) + 4}">${highest}</text>
    <text class="small" x="-12" y="${bottom}">0</text>`, paths.join('')];
}
// With proof of work: the time per block, as a mean over some, compared with the schedule.
function draw_pace() {
  const over = 20, most = 3, height = 64, came = [];
  for (const {at, height: blocks} of run.progress) while (came.length < blocks) came.push(at);
  if (!run.interval || came.length <= over) return ['', ''];
  const bottom = y += gap + height;
  const place = intervals => bottom - height * Math.min(intervals, most) / most;
  const points = came.slice(over).map((at, i) =>
    `${x(at)},${place((at - came[i]) / over / run.interval)}`);
  return [`<text class="name" x="-12" y="${bottom - height / 2 - 4}">per block</text>
    <text class="small" x="-12" y="${place(1) + 4}">${words(run.interval)}</text>`,
  `<line class="wanted" x2="${width}" y1="${place(1)}" y2="${place(1)}"/>
    <path class="height all" d="M${points.join('L')}"/>`];
}
function draw_ticks() {
  let step = 1, text = '';
  for (let i = 0; (to - from) / step > 12; ++i) step *= i % 3 === 1 ? 2.5 : 2;
  const digits = Math.max(0, 6 - Math.floor(Math.log10(step) + 1e-9));
  for (let at = Math.ceil(from / step) * step; at <= to; at += step)
    text += `<line class="tick" x1="${x(at)}" x2="${x(at)}" y1="24" y2="${y}"/>
      <text class="tick" x="${x(at)}" y="${y + 16}">${(at / 1e6).toFixed(digits)} s</text>`;
  return text;
}
function flag(at, style, text) {
  const is_late = x(at) > width * 0.8;  // the label is on the side with more room
  return `<line class="${style}" x1="${x(at)}" x2="${x(at)}" y1="2" y2="${y}"/>
    <text class="${style}" x="${x(at) + (is_late ? -5 : 5)}" y="11"
      text-anchor="${is_late ? 'end' : 'start'}">${escaped(text)}</text>`;
}
// Shows the time from `a` to `b`, but no more than the run and no less than 2 ms.
function show(a, b) {
  const span = Math.min(Math.max(b - a, 2e3), run.end);
  from = Math.max(0, Math.min((a + b - span) / 2, run.end - span));
  to = from + span;
  y = top_of_lanes;
  const parts = [...lanes.map(draw_lane), draw_heights(), draw_pace()];
  let below = draw_ticks(), above = '';
  if (run.healed > 0 && run.healed < run.end) {
    below += box({at: run.healed, to: run.end, text: ''}, 'healed', 24, y - 24);
    above += flag(run.healed, 'healed', 'faults end');
  }
  if (run.broken) above += flag(run.broken.at, 'broken', run.broken.rule);
  drawing.innerHTML = `${parts.map(([names]) => names).join('')}<g clip-path="url(#plot)">${below}${
    parts.map(([, shapes]) => shapes).join('')}${above}</g>`;
  svg.setAttribute('viewBox', `${-left} 0 ${left + width + 28} ${y + 24}`);
}

const place_line = at => {
  for (const end of ['x1', 'x2']) by_id('cross').setAttribute(end, x(at));
  by_id('cross').setAttribute('y2', at >= from && at <= to ? y : 0);
};
const time_of = event => {
  const bounds = svg.getBoundingClientRect();
  const at = (event.clientX - bounds.left) / bounds.width * (left + width + 28) - left;
  return from + Math.max(0, Math.min(1, at / width)) * (to - from);
};
const choose = (a, b) => {
  by_id('chosen').setAttribute('x', x(Math.min(a, b)));
  by_id('chosen').setAttribute('width', Math.abs(x(b) - x(a)));
  by_id('chosen').setAttribute('height', y);
};
let grabbed = null;
svg.onpointerdown = event => { if (event.button === 0) grabbed = time_of(event); };
addEventListener('pointerup', event => {
  if (grabbed === null) return;
  const [a, b] = [grabbed, time_of(event)].sort((one, other) => one - other);
  grabbed = null;
  choose(0, 0);
  if (x(b) - x(a) > 6) show(a, b);
});
svg.onpointermove = event => {
  const at = time_of(event), {tip: text, node} = event.target.dataset;
  place_line(at);
  if (grabbed !== null) choose(grabbed, at);
  tip.textContent = (text ? text + ' · ' : '') + (at / 1e6).toFixed(3) + ' s';
  tip.style.left = Math.min(event.clientX + 14, innerWidth - tip.offsetWidth - 8) + 'px';
  tip.style.top = event.clientY + (event.clientY + 80 > innerHeight ? -50 : 18) + 'px';
  for (const path of svg.querySelectorAll('.height'))
    path.classList.toggle('lit', node > 0 && path.dataset.node === node);
};
svg.onpointerleave = () => { tip.style.left = '-999px'; };
svg.ondblclick = () => show(0, run.end);
svg.onkeydown = event => {
  const span = to - from, moves = {ArrowLeft: [-.2, -.2], ArrowRight: [.2, .2], '+': [.25, -.25],
    '-': [-.5, .5]}, [a, b] = moves[event.key] ?? [0, 0];
  if (a || b) show(from + a * span, to + b * span);
};
const views = {'whole run': [0, run.end]};
if (run.broken) {
  views['5 s before it broke'] = [run.broken.at - 5e6, run.broken.at + 1e5];
  views['200 ms before'] = [run.broken.at - 2e5, run.broken.at + 1e4];
}
if (run.healed) views['after the faults'] = [run.healed - 5e5, run.end];
for (const [name, [a, b]] of Object.entries(views).reverse()) {
  const button = document.createElement('button');
  button.textContent = name;
  button.onclick = () => show(a, b);
  document.querySelector('.tools').prepend(button);
}
for (const row of document.querySelectorAll('tr[data-us]'))
  row.onmouseenter = () => place_line(+row.dataset.us);
const sample = style => style.startsWith('mark')
  ? `<path class="${style}" d="${glyphs[style.split(' ')[1]]}"/>`
  : `<rect class="${style}" x="-10" width="20" y="${style === 'down' ? -1 : -5}" height="${
    style === 'down' ? 2 : 10}"/>`;
by_id('legend').innerHTML = Object.entries({
  'role leader': 'leader, with its view', 'role candidate': 'candidate',
  'role follower': 'follower', 'role learner': 'learner', 'role abstaining': 'abstaining',
  role: 'starting', down: 'down', paused: 'paused', network: 'network fault',
  'network other-side': 'the other side of a split', process: 'slow or paused',
  disk: 'slow or full disk', clock: 'drifting clock', 'mark network': 'connections break',
  'mark process': 'process or power killed', 'mark disk': 'disk damage',
  'mark clock': 'clock jumps', 'mark membership': 'operator',
  'mark process refused': 'planned, not done',
}).map(([style, text]) => `<li><svg viewBox="-11 -8 22 16">${sample(style)}</svg>${text}</li>`)
  .join('');
show(0, run.end);
)js";
}

}  // namespace holdfast::sim
