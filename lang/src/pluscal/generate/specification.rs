//! Writes `Terminating`, `Next`, `Spec` with its fairness conditions, and `Termination`.

use super::{Generator, is_endless};
use crate::ast::Name;
use crate::pluscal::expr::Expr;
use crate::pluscal::options::Fairness;
use crate::pluscal::tree::{ProcessHeader, Routine};

impl Generator<'_> {
    /// Writes everything after the actions; `disjuncts` are those of `Next` that have no parameter.
    pub(super) fn write_specification(&mut self, disjuncts: &[Name]) {
        let algorithm = self.algorithm;
        let is_uniprocess = algorithm.is_uniprocess();
        let can_terminate = !algorithm.processes.iter().any(is_endless)
            || algorithm.has_goto_done
            || is_uniprocess && self.settings.is_legacy();
        let has_terminating = can_terminate && !self.settings.options.no_done_disjunct;
        let done = if is_uniprocess { "pc = \"Done\"" } else { "\\A self \\in ProcSet: pc[self] = \"Done\"" };

        if has_terminating {
            self.out.put("(* Allow infinite stuttering to prevent deadlock on termination. *)");
            self.out.line(0);
            if is_uniprocess {
                self.out.put(&format!("Terminating == {done} "));
            } else {
                self.out.put(&format!("Terminating == /\\ {done}"));
                self.out.line("Terminating == ".len());
            }
            self.out.put("/\\ UNCHANGED vars");
            self.out.end_unit();
        }
        if self.has_pc || !is_uniprocess {
            self.write_next(disjuncts, has_terminating);
        }
        self.write_spec();
        if can_terminate {
            self.out.put(&format!("Termination == <>({done})"));
            self.out.end_unit();
        }
    }

    fn write_next(&mut self, disjuncts: &[Name], has_terminating: bool) {
        let algorithm = self.algorithm;
        self.out.enter(algorithm.name.span);
        self.out.put("Next == ");
        let (start, margin) = (self.out.offset(), self.out.column() + 3);
        let begin_disjunct = |generator: &mut Self| {
            if generator.out.offset() > start {
                generator.out.line(margin);
                generator.out.put("\\/ ");
            }
        };

        self.write_disjunction(disjuncts, "");
        if !algorithm.is_uniprocess() && !algorithm.procedures.is_empty() {
            begin_disjunct(self);
            self.out.put("(\\E self \\in ProcSet: ");
            self.write_disjunction(algorithm.procedures.iter().map(|procedure| &procedure.name), "(self)");
            self.out.put(")");
        }
        for (process, header) in self.processes().into_iter().filter(|(_, header)| header.is_set) {
            begin_disjunct(self);
            self.out.enter(header.span);
            self.out.put("(\\E self \\in ");
            self.out.expr(&header.id);
            self.out.put(": ");
            self.write_disjunction([&process.name], "(self)");
            self.out.put(")");
            self.out.leave();
        }
        if has_terminating {
            begin_disjunct(self);
            self.out.put("Terminating");
        }
        self.out.leave();
        self.out.end_unit();
    }

    fn write_spec(&mut self) {
        const MARGIN: usize = "Spec == ".len();
        let option = self.settings.options.fairness;
        let is_declared_fair = self.source.is_fair || self.algorithm.has_fair_body;
        let is_next_fair = match (self.algorithm.is_uniprocess(), option) {
            (false, Some(Fairness::Unfair)) => false,
            (true, Some(Fairness::Weak | Fairness::Strong)) | (_, Some(Fairness::WeakNext)) => true,
            _ => is_declared_fair,
        };
        let mut fair_processes = Vec::new();
        for (process, header) in self.processes().into_iter().filter(|_| option != Some(Fairness::Unfair)) {
            let fairness = header.fairness.or(self.settings.process_fairness());
            fair_processes.extend(fairness.map(|fairness| (process, header, fairness == "sf")));
        }

        self.out.enter(self.source.keyword.to(self.algorithm.name.span));
        self.out.put(if is_next_fair || !fair_processes.is_empty() { "Spec == /\\ " } else { "Spec == " });
        self.out.put("Init /\\ [][Next]_vars");
        if is_next_fair {
            self.out.line(MARGIN);
            self.out.put("/\\ WF_vars(Next)");
        }
        for (process, header, is_strong) in fair_processes {
            self.out.line(MARGIN);
            self.out.put("/\\ ");
            self.write_process_fairness(process, header, is_strong);
        }
        self.out.leave();
        self.out.end_unit();
    }

    /// Writes the fairness conditions of a process and of the procedures that it calls.
    fn write_process_fairness(&mut self, process: &Routine, header: &ProcessHeader, is_strong: bool) {
        self.out.enter(header.span);
        let is_bound = header.is_set || header.id.is_multiline();
        if is_bound {
            self.out.put(if header.is_set { "\\A self \\in " } else { "LET self == " });
            self.out.expr(&header.id);
            self.out.put(if header.is_set { " : " } else { " IN " });
        }
        let id = if is_bound { Expr::generate("self") } else { header.id.clone() };

        // Each condition is for a routine, or for one of its labels that is marked `:+`.
        let callees = process.marks.callees.iter().filter_map(|name| self.algorithm.procedure(name));
        let mut conditions = Vec::new();
        for routine in [process].into_iter().chain(callees) {
            conditions.push((routine, None));
            let strong_labels = routine.marks.plus_labels.iter().filter(|_| !is_strong);
            conditions.extend(strong_labels.map(|label| (routine, Some(label))));
        }

        let margin = self.out.column();
        for (idx, &(routine, label)) in conditions.iter().enumerate() {
            if idx > 0 {
                self.out.line(margin);
            }
            self.out.put(if conditions.len() > 1 { "/\\ " } else { "" });
            self.out.put(if is_strong || label.is_some() { "SF_vars(" } else { "WF_vars(" });
            if label.is_none() {
                self.write_exclusions(&routine.marks.minus_labels, &id);
            }
            self.out.enter(routine.name.span);
            self.out.put(label.unwrap_or(&routine.name.text));
            if header.is_set || routine.header.is_none() {
                self.out.expr(&Expr::enclose("(", &id, ")"));
            }
            self.out.leave();
            self.out.put(")");
        }
        self.out.leave();
    }

    /// Writes the conjunct that excludes the labels marked `:-` from a fairness condition.
    fn write_exclusions(&mut self, labels: &[String], id: &Expr) {
        let test = match labels {
            [] => return,
            [only] => format!("# \"{only}\""),
            _ => format!("\\notin {{\"{}\"}}", labels.join("\", \"")),
        };
        self.out.expr(&Expr::enclose("(pc[", id, "]"));
        self.out.put(&format!(" {test}) /\\ "));
    }
}
