//! `cargo xtask conjuncts`: gives the invariants of `dev/conjuncts/` to `paxprove try`, and prints a Markdown table.

use std::path::Path;
use std::time::Duration;

use serde_json::Value;

use crate::stage::processor_time;
use crate::{Problem, program_under_test, root, run_for_json};

const FOLDER: &str = "dev/conjuncts";

/// A line of `models.tsv`.
#[derive(Debug, PartialEq, Eq)]
struct Model<'a> {
    name: &'a str,
    /// The folder of its repository among the checkouts.
    checkout: String,
    module: &'a str,
    config: &'a str,
    /// The properties that the conjuncts are written for. Without any, they are for all safety properties.
    targets: Vec<&'a str>,
}

/// Judges the conjuncts of the named models, or of all.
pub(crate) fn conjuncts(checkouts: &str, names: &[&str]) -> Result<(), Problem> {
    let folder = root().join(FOLDER);
    let list = std::fs::read_to_string(folder.join("models.tsv"))
        .map_err(|error| format!("cannot read `{FOLDER}/models.tsv`: {error}"))?;
    let mut models = parse_list(&list)?;
    if let Some(name) = names.iter().find(|name| models.iter().all(|model| model.name != **name)) {
        return Err(format!("`{FOLDER}/models.tsv` has no model `{name}`"));
    }
    models.retain(|model| names.is_empty() || names.contains(&model.name));

    let program = program_under_test()?;
    print("| model | result | formulas proved | processor seconds |\n| --- | --- | ---: | ---: |");
    let mut times_of_proofs = Vec::new();
    for model in &models {
        let (report, time) = judge(&program, &folder, Path::new(checkouts), model)?;
        let answers = answers_of(&report, &model.targets);
        let n_proved = answers.iter().filter(|answer| **answer == "proved").count();
        let result = result_of(&answers);
        print(&format!(
            "| {} | {result} | {n_proved} of {} | {:.1} |",
            model.name,
            answers.len(),
            time.as_secs_f64()
        ));
        if result == "proved" {
            times_of_proofs.push(time);
        }
    }

    times_of_proofs.sort();
    print(&format!("\n{} of {} are proved.", times_of_proofs.len(), models.len()));
    if let Some(median) = times_of_proofs.get(times_of_proofs.len() / 2) {
        print(&format!("The median proof takes {:.1} processor seconds.", median.as_secs_f64()));
    }
    Ok(())
}

fn parse_list(list: &str) -> Result<Vec<Model<'_>>, Problem> {
    let mut models = Vec::new();
    for line in list.lines().skip(1) {
        let [name, repository, _commit, module, config, targets] = line.split('\t').collect::<Vec<_>>()[..]
        else {
            return Err(format!("`{FOLDER}/models.tsv` has a line without six fields: {line}"));
        };
        let targets = targets.split(' ').filter(|it| *it != "all").collect();
        models.push(Model { name, checkout: repository.replace('/', "+"), module, config, targets });
    }
    Ok(models)
}

/// The report of `try` for a model, and its processor time.
fn judge(
    program: &Path,
    folder: &Path,
    checkouts: &Path,
    model: &Model<'_>,
) -> Result<(Value, Duration), Problem> {
    let checkout = checkouts.join(&model.checkout);
    if !checkout.join(model.module).is_file() {
        return Err(format!("`{}` has no file `{}`", checkout.display(), model.module));
    }
    let conjuncts = folder.join(format!("{}.conjuncts", model.name));
    let conjuncts = conjuncts.to_string_lossy();
    let input = ["try", model.module, "--config", model.config, "--from", &conjuncts];
    let options = ["--all", "-j", "1", "--cache", "off", "--format", "json"];

    let before = processor_time().unwrap_or_default();
    let report = run_for_json(program, &checkout, &[&input[..], &options].concat())?;
    Ok((report, processor_time().unwrap_or_default().saturating_sub(before)))
}

/// The answers of a report for the conjuncts and the targets. `try` leaves liveness properties to `prove`.
fn answers_of<'r>(report: &'r Value, targets: &[&str]) -> Vec<&'r str> {
    let is_liveness = |it: &Value| it["reason"].as_str().is_some_and(|reason| reason.contains("liveness"));
    let is_wanted = |it: &Value| {
        targets.is_empty() || it["is_property"] == false || targets.iter().any(|name| it["name"] == *name)
    };
    let all = report["answers"].as_array().into_iter().flatten();
    all.filter(|it| is_wanted(it) && !is_liveness(it)).filter_map(|it| it["answer"].as_str()).collect()
}

/// The worst of some answers.
fn result_of(answers: &[&str]) -> &'static str {
    if answers.is_empty() {
        return "error";
    }
    let counterexample = ["false", "not inductive"].into_iter().find(|it| answers.contains(it));
    counterexample.unwrap_or(if answers.iter().all(|it| *it == "proved") { "proved" } else { "no answer" })
}

#[expect(clippy::print_stdout, reason = "the table is the result of this command")]
fn print(text: &str) {
    println!("{text}");
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_list_names_each_file_of_conjuncts() {
        let folder = root().join(FOLDER);
        let list = std::fs::read_to_string(folder.join("models.tsv")).unwrap();
        let mut listed: Vec<_> =
            parse_list(&list).unwrap().iter().map(|it| format!("{}.conjuncts", it.name)).collect();
        let names =
            std::fs::read_dir(folder).unwrap().map(|it| it.unwrap().file_name().into_string().unwrap());
        let mut files: Vec<_> = names.filter(|name| name.ends_with(".conjuncts")).collect();
        listed.sort();
        files.sort();
        assert_eq!(listed, files);
    }

    #[test]
    fn the_result_is_the_worst_answer_about_safety() {
        let result =
            |answer: Value| result_of(&answers_of(&json!({"answers": [{"answer": "proved"}, answer]}), &[]));
        assert_eq!(result(json!({"answer": "not inductive"})), "not inductive");
        assert_eq!(result(json!({"answer": "not proved"})), "no answer");
        assert_eq!(
            result(json!({"answer": "not proved", "reason": "no search for a liveness proof"})),
            "proved"
        );
    }

    #[test]
    fn other_properties_than_the_targets_do_not_count() {
        let answer =
            |name, is_property, answer| json!({"name": name, "is_property": is_property, "answer": answer});
        let answers =
            [answer("A", true, "proved"), answer("B", true, "false"), answer("C", false, "not proved")];
        assert_eq!(answers_of(&json!({"answers": answers}), &["A"]), ["proved", "not proved"]);
    }
}
