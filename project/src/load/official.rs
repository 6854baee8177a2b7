//! Recognizes the official standard modules, which are stubs whose operators each tool overrides.
//!
//! Such a file has definitions like `a * b == TRUE`. If a directory contains one, the built-in module is used
//! instead. A user's module that is called `Naturals` has other definitions, and is used as written.

/// For each module, the digests of its declarations in all published versions, from the tools and from the
/// book.
const DIGESTS: &[(&str, &[u32])] = &[
    (
        "Bags",
        &[
            0x0eb3_cf97,
            0x3127_4dfb,
            0x3779_60b3,
            0x380a_8dd3,
            0x4623_9d40,
            0x67f0_a814,
            0x7154_a24b,
            0x71f9_d6f8,
            0x7332_c607,
            0x8671_7a1d,
            0x9643_ceb2,
            0xa681_f6ed,
            0xb2f9_42a0,
            0xb493_3f76,
            0xca40_ec7a,
            0xcfcd_8a35,
            0xde7a_2221,
            0xedf0_47e8,
            0xf055_9280,
            0xfd23_6b4f,
        ],
    ),
    ("FiniteSets", &[0x380a_8dd3, 0x65b2_d8e2, 0x8b37_6954, 0xd7ee_6434]),
    ("Integers", &[0x4a99_e895, 0x6ec4_26a4, 0x993f_da91, 0xc457_06ab, 0xd216_5f25, 0xd9fd_7e98]),
    (
        "Naturals",
        &[
            0x0bcc_83bb,
            0x0c4e_baa3,
            0x1134_35dc,
            0x2ce0_8572,
            0x2dc0_5bf5,
            0x3f2e_ba47,
            0x4275_6fa5,
            0x4809_addb,
            0x4a99_e895,
            0x4bb8_1dfb,
            0x53dc_18b3,
            0x56b0_93df,
            0x6889_000f,
            0x6fa9_01bb,
            0x719a_0418,
            0x7cf4_2d24,
            0x7fd0_0fa7,
            0x9c71_d755,
            0xb11a_de42,
            0xc1d2_2bbc,
            0xc7aa_4fb9,
            0xcc41_e8fd,
            0xcc9c_2bae,
            0xe1bc_a4c2,
            0xe7fa_dc28,
            0xec47_804b,
            0xf70e_0d12,
            0xfb6b_5458,
        ],
    ),
    (
        "Randomization",
        &[
            0x2100_eef7,
            0x3174_5d9b,
            0x380a_8dd3,
            0x3bec_e446,
            0x469e_0d8b,
            0x4e41_78bb,
            0x61a7_43c7,
            0x669e_5277,
            0x6970_2044,
            0x75a8_cb78,
            0xa708_6d1c,
            0xb974_872b,
            0xc2a0_6d2d,
            0xfe95_bccc,
        ],
    ),
    ("RealTime", &[0x5458_51be, 0x6579_4170, 0xcebd_0551, 0xde46_e73c]),
    (
        "Reals",
        &[
            0x2004_91b2,
            0x4a99_e895,
            0x5758_f2cb,
            0x7e7f_ebc1,
            0x872c_3b1c,
            0x9cd7_6c87,
            0xb6d1_13ca,
            0xbac2_2f67,
            0xce7c_7654,
            0xdc95_cff9,
            0xe280_93ae,
            0xe3e0_d54b,
            0xe41b_bfbb,
        ],
    ),
    (
        "Sequences",
        &[
            0x03bc_8fd0,
            0x1f93_ece5,
            0x380a_8dd3,
            0x5294_cb3f,
            0x69e1_fb7a,
            0x75c2_7928,
            0x8b10_c9f7,
            0xc5f9_6268,
            0xd216_b8c1,
            0xdd0d_2547,
            0xefb3_b8b4,
        ],
    ),
    (
        "TLC",
        &[
            0x04aa_a80c,
            0x0ee8_5a11,
            0x1a0d_8abb,
            0x22fe_2f96,
            0x380a_8dd3,
            0x467b_4913,
            0x48e2_79aa,
            0x4bef_8b4a,
            0x6970_2044,
            0x799f_038a,
            0x8cda_743c,
            0xa8f4_c1a1,
            0xb974_872b,
            0xc3b0_56ab,
            0xd692_a45c,
            0xd7ee_6434,
            0xdc15_b098,
            0xdf4b_5da7,
            0xe710_914b,
            0xfb1e_3a10,
        ],
    ),
    (
        "TLCExt",
        &[
            0x20ff_fb1e,
            0x2ad8_ad3b,
            0x3ec7_9d09,
            0x4566_32f7,
            0x47ab_773d,
            0x488e_0d06,
            0x5433_cd4a,
            0x66a1_19ba,
            0x831a_c0ca,
            0x8926_7e9a,
            0xa43c_8350,
            0xa7c0_b02a,
            0xc1d3_c95e,
            0xd7da_c90f,
            0xe10b_b4e8,
            0xe7eb_d46b,
            0xea47_d46f,
            0xfb6e_892d,
        ],
    ),
];

/// Whether a module is an official stub or a part of one, that is, all its declarations occur in the stub.
pub(super) fn is_official_stub(name: &str, text: &str) -> bool {
    let Some((_, digests)) = DIGESTS.iter().find(|(known, _)| *known == name) else { return false };
    let declarations = declarations(text);
    !declarations.is_empty() && declarations.iter().all(|declaration| digests.contains(&digest(declaration)))
}

/// The declarations of a module, without comments and white space. Each starts in the first column, as in all
/// published versions.
fn declarations(text: &str) -> Vec<String> {
    let text = crate::load::recovery::without_comments(text);
    let module = text.find("MODULE").map_or("", |start| &text[start..]);
    let body = module.split("====").next().unwrap_or_default().lines().skip(1);
    let mut declarations: Vec<String> = Vec::new();
    for line in body.filter(|line| !line.trim().trim_matches('-').is_empty()) {
        let letters: String = line.split_whitespace().collect();
        match declarations.last_mut() {
            Some(last) if line.starts_with(char::is_whitespace) => last.push_str(&letters),
            Some(_) | None => declarations.push(letters),
        }
    }
    declarations
}

fn digest(declaration: &str) -> u32 {
    let hash = blake3::hash(declaration.as_bytes());
    hash.as_bytes()[..4].iter().fold(0, |digest, byte| digest << 8 | u32::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stub_is_recognized_by_its_definitions() {
        let naturals = "--- MODULE Naturals ---\n(* dummy *)\nNat == { }\na*b == TRUE \\* ?\n\n---\na+b   == {a,\n  b}\n====";
        assert!(is_official_stub("Naturals", naturals));
        assert!(!is_official_stub("Integers", naturals));
        assert!(!is_official_stub("Naturals", &naturals.replace("TRUE", "a + b")));
        assert!(!is_official_stub("Naturals", &naturals.replace("===", "Zero == 0\n===")));
        assert!(!is_official_stub("Naturals", "---- MODULE Naturals ----\n===="));
    }
}
