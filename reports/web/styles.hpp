// The style sheets of the HTML pages.
#pragma once

#include <string_view>

namespace faultrig {

// The CSS that all pages share. It loads no external resources.
inline constexpr std::string_view page_style = R"css(
:root{--paper:#fbfbf9;--ink:#1d2025;--soft:#666c76;--line:#dcdcd6;--card:#fff;
--valid:#1a7f4b;--unknown:#955c00;--invalid:#c0262d;
--ok:#4a86c5;--fail:#8d939c;--info:#d98200;--core:#c0262d;
--partition:#c77dba;--kill:#d9574f;--pause:#8a7fd1;--packet:#3fa39b;--clock:#b8892b;
--power:#5a5f6b;--disk:#a0673f;--other:#999;--lit:#fff0b8;--edge:#8a8f98;--focus:#1a62c7}
@media(prefers-color-scheme:dark){:root:not([data-theme=light]){--paper:#15171b;--ink:#e4e5e8;
  --soft:#9aa1ac;
--line:#31353d;--card:#1c1f25;--valid:#3fb37a;--unknown:#e0a033;--invalid:#f0605f;--ok:#6ba6e0;
--fail:#777e8a;--info:#f0a63a;--core:#ff7b76;--lit:#4a4020;--edge:#757c88;--focus:#8ab8ff}}
:root[data-theme=dark]{--paper:#15171b;--ink:#e4e5e8;--soft:#9aa1ac;
--line:#31353d;--card:#1c1f25;--valid:#3fb37a;--unknown:#e0a033;--invalid:#f0605f;--ok:#6ba6e0;
--fail:#777e8a;--info:#f0a63a;--core:#ff7b76;--lit:#4a4020;--edge:#757c88;--focus:#8ab8ff}
*{box-sizing:border-box}
body{margin:0;background:var(--paper);color:var(--ink);
font:15px/1.5 system-ui,-apple-system,"Segoe UI",Roboto,"DejaVu Sans",sans-serif}
main{max-width:1280px;margin:0 auto;padding:0 24px 64px}
header{border-top:6px solid;padding:12px 0 8px;display:flex;flex-wrap:wrap;gap:4px 20px;
align-items:center}
header div{flex:1 1 300px;min-width:0}
header.valid{border-color:var(--valid)}header.unknown{border-color:var(--unknown)}
header.invalid{border-color:var(--invalid)}
h1{margin:0;font-size:34px;letter-spacing:.02em;line-height:1.2}
h1.valid,td.valid{color:var(--valid)}h1.unknown,td.unknown{color:var(--unknown)}
h1.invalid,td.invalid{color:var(--invalid)}
header p{margin:0;color:var(--soft);font-size:13px;overflow-wrap:anywhere}
header p.lead{color:var(--ink);font-size:19px;font-weight:600;line-height:1.3}
header p.sign{color:var(--ink)}header p.details{white-space:nowrap;overflow:hidden;
text-overflow:ellipsis}footer{margin-top:36px;color:var(--soft);font-size:13px}
h2{font-size:19px;margin:36px 0 10px}
h3{font-size:13px;margin:10px 0 2px;color:var(--soft);font-weight:600}
.word.valid{color:var(--valid)}.word.unknown{color:var(--unknown)}.word.invalid{
  color:var(--invalid)}
.story,header p.lead{overflow-wrap:anywhere}
.story{display:flow-root;font-size:14px;line-height:1.42;border-top:1px solid var(--line);
padding-bottom:8px}.part{display:flow-root}
.columns{display:grid;grid-template-columns:repeat(2,minmax(0,1fr));gap:0 28px}
.story h2{margin:14px 0 0}.story h2.unseen{position:absolute;width:1px;height:1px;margin:0;
  overflow:hidden;
clip-path:inset(50%)}.story p{margin:0}.story ol,.story ul{margin:0;padding-left:20px}
.story li{padding:1px 4px;border-radius:4px}.story figure{margin:10px 0 0;padding:6px 0 0}
.story code{font-size:12.5px}
.story li a{color:inherit;text-decoration:none}.story li a:hover{text-decoration:underline}
.story .doubts{font-size:13px}.story .repeat pre{padding:7px 10px}
li.lit{background:var(--lit)}svg a.lit .row{fill:var(--lit)}
svg a.lit text{font-weight:700}svg a.lit circle{stroke:var(--ink);stroke-width:2}
svg .row{fill:transparent}svg a:focus-visible .row{stroke:var(--ink);stroke-width:1.5}
a:focus-visible,button:focus-visible,summary:focus-visible,[tabindex]:focus-visible{
outline:2px solid var(--focus);outline-offset:1px}
@media(max-width:820px){main{padding:0 12px 48px}.story{display:flex;flex-direction:column}
.columns,.columns>div{display:contents}.part{order:6}.promise,.story h2{order:0}.steps{order:1}
.certain{order:2}.again{order:3}.story figure,.story details{order:4;overflow-x:auto}
.part details{overflow:visible}
.story figure svg{min-width:560px}figcaption{position:sticky;left:0}.scroll table{min-width:680px}
.scroll,.story figure{background:linear-gradient(90deg,var(--back) 40%,transparent) 0 0/32px 100%
  local,linear-gradient(270deg,var(--back) 40%,transparent) 100% 0/32px 100% local,
linear-gradient(90deg,var(--edge),transparent) 0 0/10px 100% scroll,
linear-gradient(270deg,var(--edge),transparent) 100% 0/10px 100% scroll,var(--back);
background-repeat:no-repeat}.scroll{--back:var(--paper)}.story figure{--back:var(--card)}
header{padding:8px 0 6px}header div{flex-basis:100%}h1{font-size:24px}header p.lead{font-size:17px}
header p.details{display:none}}
svg.narrow{display:none}@media(max-width:560px){svg.wide{display:none}
.story figure svg.narrow{display:block;min-width:0}}
pre,code,.mono{font-family:ui-monospace,SFMono-Regular,Menlo,Consolas,"DejaVu Sans Mono",monospace;
font-size:13px}
pre{background:var(--card);border:1px solid var(--line);border-radius:6px;padding:14px 16px;
overflow:auto;line-height:1.45;margin:8px 0}
figure{margin:8px 0;background:var(--card);border:1px solid var(--line);border-radius:6px;
padding:10px 6px 4px}
figcaption{padding:0 12px 6px;color:var(--soft);font-size:13px}
:not(.graph)>svg{width:100%}svg{height:auto;display:block}.graph svg{max-width:100%}
svg text{font:11px system-ui,"DejaVu Sans",sans-serif;fill:var(--ink)}
svg .end{text-anchor:end}svg .middle{text-anchor:middle}
svg .tick,svg .note{fill:var(--soft);font-size:11px}
.graph svg text{font:10px Helvetica,Arial,"DejaVu Sans",sans-serif}
.graph svg a.lit path{fill:var(--lit)}
.graph svg path,.graph svg polygon{stroke:var(--ink)}.graph svg .edge polygon{fill:var(--ink)}
svg .label{font-size:12px}svg .value{font:12px ui-monospace,"DejaVu Sans Mono",monospace}
svg .grid{stroke:var(--line);stroke-width:1}
svg .rule{stroke:var(--line);stroke-width:1}
svg .gap{stroke:var(--edge);stroke-width:1.5;stroke-dasharray:1 4}
svg .phase{stroke:var(--ink);stroke-width:1;stroke-dasharray:3 3;opacity:.6}
svg path{fill:none;stroke-width:1}
svg path.ok,svg path.throughput{stroke:var(--ok)}svg path.throughput{opacity:.75}
svg path.fail{stroke:var(--fail)}svg path.info{stroke:var(--info)}
svg path.p50{stroke:var(--ink);stroke-width:1.6}svg path.p99{stroke:var(--soft);stroke-width:1}
svg .core{fill:none;stroke:var(--core);stroke-width:2}
svg .bar{stroke-width:1.5;fill-opacity:.3}
svg .bar.ok{fill:var(--ok);stroke:var(--ok)}svg .bar.fail{fill:var(--fail);stroke:var(--fail)}
svg .bar.info{fill:var(--info);stroke:var(--info);stroke-dasharray:4 3}
svg .bar.impossible{fill:var(--core);stroke:var(--core)}
svg text.impossible{fill:var(--core);font-weight:700}
svg circle.right{fill:var(--ok)}svg circle.wrong{fill:var(--core)}
svg .lane{stroke:var(--edge);stroke-width:1}svg .fold{fill:var(--card);opacity:.85}
svg .soft{fill:var(--soft)}svg .mark{fill:var(--ink)}svg .broken{fill:var(--core);stroke:none}
svg .message line{stroke:var(--soft);stroke-width:1}svg .message .head{fill:var(--soft);stroke:none}
svg .message.own line{stroke:var(--focus);stroke-width:1.8}svg .message.own .head{fill:var(--focus)}
svg .message.lost line{stroke:var(--core);stroke-dasharray:4 3}
svg .message .cross{stroke:var(--core);stroke-width:2}
svg .tie path{stroke:var(--soft);stroke-width:1.2}svg .tie .head{fill:var(--soft);stroke:none}
svg .tie.read path{stroke:var(--focus);stroke-width:1.6}
svg .tie.read .head{fill:var(--focus);stroke:none}
svg .tie.missed path{stroke:var(--core);stroke-width:1.6;stroke-dasharray:4 3}
svg .tie.missed .head{fill:var(--core);stroke:none}
svg .kept{fill:var(--ok);opacity:.55}svg .gone{fill:var(--core)}
svg .step{fill:var(--card);stroke:var(--ink);stroke-width:1.2}svg a.lit .step{fill:var(--lit)}
svg a.lit .gone{stroke:var(--ink);stroke-width:1}
svg .version{stroke:var(--ok);stroke-width:3}
svg .shade{opacity:.13}svg .band{opacity:.85}
svg .band.unbitten{opacity:.3}svg .shade.unbitten{opacity:.04}
svg .partition,.key .partition{fill:var(--partition);background:var(--partition)}
svg .kill,.key .kill{fill:var(--kill);background:var(--kill)}
svg .pause,.key .pause{fill:var(--pause);background:var(--pause)}
svg .packet,.key .packet{fill:var(--packet);background:var(--packet)}
svg rect.clock,.key .clock{fill:var(--clock);background:var(--clock)}
svg path.clock{stroke:var(--clock);stroke-width:1.4}
svg .power,.key .power{fill:var(--power);background:var(--power)}
svg .disk,.key .disk{fill:var(--disk);background:var(--disk)}
svg .other,.key .other{fill:var(--other);background:var(--other)}
.key{display:flex;flex-wrap:wrap;gap:4px 18px;padding:4px 12px 8px;color:var(--soft);font-size:13px}
.key i{display:inline-block;width:12px;height:12px;border-radius:2px;margin-right:6px;
vertical-align:-1px}
.key .ok{background:var(--ok)}.key .fail{background:var(--fail)}.key .info{background:var(--info)}
.key .core{border:2px solid var(--core);background:none}
.scroll{overflow-x:auto}
table{border-collapse:collapse;width:100%;font-size:14px}
th{text-align:left;font-weight:600;color:var(--soft);border-bottom:2px solid var(--line)}
td,th{padding:5px 12px 5px 0;vertical-align:top}td{border-bottom:1px solid var(--line)}
td.number,th.number{text-align:right;white-space:nowrap;font-variant-numeric:tabular-nums}
td.word{font-weight:700}
tr.unbitten td{color:var(--soft)}tr.unbitten td.bite{color:var(--unknown);font-weight:600}
ul{margin:6px 0;padding-left:20px}td ul{margin:0;padding-left:16px}
details{margin:6px 0}summary{cursor:pointer}
.repeat{display:flex;gap:8px;align-items:center}.repeat pre{flex:1;margin:0;white-space:pre-wrap;
  overflow-wrap:anywhere}.repeat pre span{display:inline-block;max-width:100%}
button{font:inherit;font-size:13px;padding:6px 12px;border:1px solid var(--line);border-radius:6px;
background:var(--card);color:var(--ink);cursor:pointer}
.tools{display:flex;flex-wrap:wrap;gap:6px;align-items:center;margin:0 0 6px;font-size:13px}
.tools input[type=search]{flex:1 1 180px;min-width:120px;max-width:320px}
.tools input[type=search],.tools select{font:inherit;padding:5px 8px;border:1px solid var(--edge);
border-radius:6px;background:var(--card);color:var(--ink);max-width:150px}
.tools label{display:inline-flex;gap:5px;align-items:center}
.tools button{padding:5px 10px}.tools button[aria-pressed=true]{background:var(--ink);
color:var(--paper)}
.count{color:var(--soft);font-size:13px}
dialog{border:1px solid var(--line);border-radius:8px;background:var(--card);color:var(--ink);
max-width:520px}
dialog kbd{font:12px ui-monospace,monospace;border:1px solid var(--edge);border-radius:4px;
padding:1px 6px}
dialog dl{display:grid;grid-template-columns:auto 1fr;gap:6px 14px;margin:10px 0}dialog dd{margin:0}
)css";

// The minimal script of a build without a bundler.
inline constexpr std::string_view page_script = R"js(
document.querySelectorAll('button[data-copy]').forEach(function(button){
button.addEventListener('click',function(){
var text=document.getElementById(button.dataset.copy).textContent;
navigator.clipboard.writeText(text).then(function(){button.textContent='copied'});});});
)js";

// Additional CSS for the list pages of a suite or a class.
inline constexpr std::string_view list_style = R"css(
.tools{margin:10px 0}.tools input[type=search]{max-width:420px}[hidden]{display:none!important}
header.neutral{border-color:var(--focus)}h1.neutral{color:var(--focus)}
section[data-entry]{border-top:1px solid var(--line);padding:10px 0 12px}
section[data-entry] h3{font-size:15px;margin:0 0 2px;color:var(--ink)}
section p{margin:2px 0;overflow-wrap:anywhere}section summary{overflow-wrap:anywhere}
section pre{white-space:pre-wrap;overflow-wrap:anywhere}
.scroll table{width:auto;min-width:0}.scroll td,.scroll th{padding-right:24px}
.scroll th[scope=row]{min-width:90px;overflow-wrap:anywhere}
main a{color:var(--focus)}tbody th{color:var(--ink);border-bottom:1px solid var(--line)}
.good{color:var(--valid)}.odd{color:var(--unknown)}.bad{color:var(--invalid)}
.good,.odd,.bad{font-weight:700}
@media print{.tools,button{display:none}}
)css";

// The CSS of the interactive run explorer: the timeline, the plots and the tables.
inline constexpr std::string_view explorer_style = R"css(
#explorer{margin:18px 0}
#explorer h2{margin:0 0 6px}
#explorer .heading{display:flex;gap:6px;align-items:center;margin:0 0 6px}
#explorer .heading h2{margin:0 auto 0 0}#explorer .heading button{padding:5px 10px}
.pane{position:relative;background:var(--card);border:1px solid var(--line);border-radius:6px;
margin:0 0 8px;overflow:hidden}
.pane canvas{display:block;width:100%;touch-action:pan-y}
.pane.tall{overflow-y:auto;max-height:460px}
.pane.tall canvas{position:sticky;top:0;cursor:grab}
.pane:focus-visible{outline:2px solid var(--focus)}
.pane .name{position:absolute;left:8px;top:4px;font-size:11px;color:var(--soft);
pointer-events:none}
.tip{position:fixed;z-index:9;max-width:360px;padding:6px 9px;font-size:12px;line-height:1.4;
border-radius:6px;background:var(--ink);color:var(--paper);pointer-events:none;
white-space:pre-wrap;overflow-wrap:anywhere}
.chosen{min-height:1.5em;margin:0 0 8px;font-size:13px;overflow-wrap:anywhere}
.measured:empty{display:none}
.measured{margin:0 0 6px;font-size:13px;color:var(--focus);font-weight:600}
.logs td{font-family:ui-monospace,"DejaVu Sans Mono",monospace;font-size:12px;max-width:none}
.logs td:first-child,.logs td:nth-child(2){white-space:nowrap}
.listed{max-height:430px;overflow:auto;border:1px solid var(--line);border-radius:6px}
.operations th{position:sticky;top:0;background:var(--card)}
.operations td{font-size:13px;padding:3px 10px 3px 0;max-width:420px;overflow-wrap:anywhere}
.operations tr{cursor:pointer}.operations tr.lit td{background:var(--lit)}
.operations tr.proof td:first-child{border-left:3px solid var(--core);padding-left:6px}
.operations td:first-child,.operations th:first-child{padding-left:9px}
.missing{border:1px solid var(--unknown);border-radius:6px;padding:8px 12px;margin:8px 0}
@media print{#explorer,.tools,button,.tip{display:none}
.story details::details-content,#still::details-content{content-visibility:visible}
body{font-size:11px;background:#fff}main{max-width:none;padding:0 16px}.story{break-inside:avoid}
.story figure{break-inside:avoid}}
)css";

}  // namespace faultrig
