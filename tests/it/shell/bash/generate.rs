//! Generates terminating shell scripts from a grammar. They touch only files in the working directory.

/// Each rule is a letter and its alternatives, separated by `¦`. `§X` refers to rule X. The first alternative leads out
/// of the recursion. No pipeline follows a trap: after a `set -u` error, bash also runs the EXIT trap in the stage.
const GRAMMAR: &[(char, &str)] = &[
    ('L', "§C¦§C; §C¦§C\n§C¦§C && §C¦§C || §C¦§C; echo $?¦§C && §C || §C"),
    ('C', "§S¦§S¦§S¦§S¦§S¦§K¦§K¦§K¦! §T¦§K >> f3¦§P"),
    (
        'K',
        "{ §L; }¦( §L )¦if §T; then §L; fi¦if §L; then §L; elif §T; then §L; else §L; fi¦for §v in §W §W; do §L; done¦\
         for §v in 1 2; do §T && continue; §L; §T || break; done¦case §W in §p) §L;; §p|§p) §L;; esac¦\
         while §L; do §L; break; done¦{ f() { local §v=§W; §S; §T || return §n; §S; }; f §W §W; }¦\
         ( trap 'echo bye $?' EXIT; §S; §T )¦( §L; exit §n )",
    ),
    (
        'S',
        r#"echo §W¦printf '[%s]' §W §W¦printf '[%s]' §W§W¦§v=§W¦§v=§W§W¦§v+=§W¦§T¦unset §v¦export §v¦set -- §W §W¦shift¦set §o¦IFS=§i¦§v=§W printenv §v¦bash -c 'echo "$a,$1"' - §W¦eval 'echo $§v'¦read §v §v <<< §q¦IFS=§i read -r §v §v < data¦printf '%§F|' §n -§n¦§v=$( §S; §S)¦echo §W > §f¦echo "$(cat §f)""#,
    ),
    (
        'P',
        r#"cat data | §t¦§t < data | §t¦echo §q | §t¦{ §S; §S; } | §t¦§t < data | while read §v §v; do echo "$a" §W; done"#,
    ),
    (
        'T',
        r#"true¦false¦[ §q = §q ]¦[ -n §W ]¦[ -z §q -o §n -lt §n ]¦test -s §f¦[[ §W == §p ]]¦[[ -n §W && ! §W < §W ]]¦(( §A ))¦grep -q §r data"#,
    ),
    ('W', r#"§w¦§w¦§q¦§q¦§E¦§E¦"$@"¦$(echo §W)¦$(( §A ))¦x{1,§n}"#),
    ('q', r#""$§v"¦"§E"¦"§E §E"¦'a  b'¦''¦"$*"¦"$( §S)"¦' x,y: z,'"#),
    (
        'E',
        "${§v}¦${§v}¦$1¦$#¦${#§v}¦${§v:-§w}¦${§v-§q}¦${§v:=§w}¦${§v:+§w}¦${§v#§p}¦${§v##§p}¦${§v%§p}¦${§v%%§p}¦\
         ${§v/§p/§n}¦${§v//§p/§n}¦${§v:§n}¦${§v: -§n:§n}¦${§v^^}",
    ),
    ('A', "§n¦n¦n++¦--n¦(n += §A)¦§A §O §A¦(§A) §O §A¦!§n¦(§A ? §A : §A)¦§A / 2¦§A % 3"),
    ('O', "+¦-¦*¦<¦>=¦==¦!=¦&&¦||¦&¦|¦^"),
    (
        't',
        "cat¦grep §r¦grep -§g §r¦grep -§g -§g §r¦sort¦sort -§s¦sort -§s -§s¦uniq -c¦wc -l¦wc -w¦tail -n §n¦tail -n +§n¦\
         head -n -§n¦tail -c 1§n¦cut -d, -f2-¦cut -c2,4-5¦tr a-c X¦tr -d ' ,'¦tr -s ' a'¦sed s/§r/'<&>'/¦sed s/§r//g¦\
         sed -n 2,/§r/p¦sed /§r/,3d¦awk '{print $§n, NF}'¦awk -F, '$2 > §n'¦xargs -n2¦tac¦base64¦fold -w3",
    ),
    ('g', "v¦i¦c¦n¦o¦w¦x¦E¦F"),
    ('s', "r¦n¦u¦f¦k2¦k2,2n¦k1,1r¦t,¦s¦b"),
    ('r', r"a¦'^a'¦'b$'¦'[0-9]'¦'a*'¦'a.'¦'[^a ]\+'¦'b\|1'¦'[[:upper:]]'¦'\<b'"),
    ('p', r#"a*¦*b¦?¦*¦[a-c]¦[!a]*¦*,¦"*"¦"$§v"¦ab"#),
    ('w', r"a¦ab¦abcab¦a,b¦,a,,b¦b:a¦§n¦d*¦a\ b"),
    ('o', "-e¦+e¦-u¦+u¦-a¦-f¦-o pipefail"),
    ('i', "' '¦,¦', '¦:,¦''"),
    ('F', "s¦3s¦-3d¦03d¦.2d¦+d¦x¦.1f¦.1s"),
    ('v', "a¦b¦c"),
    ('f', "f1¦f2"),
    ('n', "0¦1¦2¦3"),
];

const SETUP: &str = r"a='ab c,b' b=2 n=1; printf 'b 10,a\n a  9,2\n\nAb,,1\naa b\naa b\n-1 c' > data; > f3";

pub fn script(seed: u64) -> String {
    let (mut state, mut script) = (seed, format!("{SETUP}\n"));
    expand("§L\n§L\n§L\necho \"$? ${a-} ${b-} ${c-} $n\"; cat f3", 9, &mut state, &mut script);
    script
}

fn expand(template: &str, depth: u32, state: &mut u64, out: &mut String) {
    let mut parts = template.split('§');
    out.extend(parts.next());
    for part in parts {
        let (_, rule) = GRAMMAR.iter().find(|(name, _)| part.starts_with(*name)).expect("every rule is defined");
        let choices: Vec<&str> = rule.split('¦').collect();
        // Knuth's MMIX generator.
        *state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let choice = if depth == 0 && rule.contains('§') { 0 } else { (*state >> 33) as usize % choices.len() };
        expand(choices[choice], depth.saturating_sub(1), state, out);
        *out += &part[1..];
    }
}
