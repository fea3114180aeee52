using System.CommandLine;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using static Orchestrator.Cli.Commands.Placements.PlacementOutput;

namespace Orchestrator.Cli.Commands.Placements;

/// <summary><c>orch what-if</c>: prints a manager's prediction. The exit code is 0 for survives, 2 for degraded and 3 for fails.</summary>
internal static class WhatIfCommand
{
    private const int MaxShownTasks = 100;
    private const int LevelWidth = 10;

    internal static Command Create(Shell shell)
    {
        var lose = Several("--lose", "Simulate the failure of these nodes (default without any flag: each node, one at a time)", "NODE");
        var drain = Several("--drain", "Simulate draining these nodes", "NODE");
        var scale = Several("--scale", "Simulate scaling a service to this number of replicas", "SERVICE=REPLICAS");
        var format = Format();
        return new Command("what-if", "Simulate a node failure, a drain or scaling, without changing anything").WithAction(
            shell, [lose, drain, scale, format], async (call, stop) =>
        {
            var isJson = WantsJson(call, format);
            (string, string?)[] parameters =
                [.. new[] { lose, drain, scale }.SelectMany(flag => (call.Get(flag) ?? []).Select(v => (flag.Name[2..], (string?)v)))];
            if (parameters.Length == 0)
            {
                var survey = await call.Client.GetAsync<WhatIfSurvey>("/orch/what-if/nodes", stop);
                await (isJson ? WriteJsonAsync(call, survey) : WriteSurveyAsync(call, survey));
                return survey is { Verdict: WhatIfVerdict.Survives, Unchecked: > 0 } ? 1 : ExitCode(survey.Verdict);
            }

            var report = await call.Client.GetAsync<WhatIfReport>(EngineClient.Query("/orch/what-if", parameters), stop);
            await (isJson ? WriteJsonAsync(call, report) : WriteReportAsync(call, report));
            return ExitCode(report.Verdict);
        });
    }

    private static Option<string[]> Several(string name, string description, string helpName)
    {
        var option = Flags.List(name, description, helpName);
        option.AllowMultipleArgumentsPerToken = true;
        return option;
    }

    private static int ExitCode(WhatIfVerdict verdict) =>
        verdict switch { WhatIfVerdict.Survives => 0, WhatIfVerdict.Degraded => 2, _ => 3 };

    private static Severity SeverityOf(WhatIfVerdict verdict) =>
        verdict switch { WhatIfVerdict.Survives => Severity.Good, WhatIfVerdict.Degraded => Severity.Busy, _ => Severity.Bad };

    private static async Task WriteReportAsync(Invocation call, WhatIfReport report)
    {
        await WriteTableAsync<WhatIfTask>(call, [.. report.Tasks.Take(MaxShownTasks)],
            new("Task", "TASK", task => TaskName(task.Service, task.Slot)), new("Outcome", "OUTCOME", task => task.Outcome.ToWireName()),
            new("From", "FROM", task => task.From ?? ""), new("To", "TO", task => task.To ?? ""),
            new("Reason", "REASON", task => task.Reason ?? ""));
        if (report.Tasks.Count + report.OmittedTasks - MaxShownTasks is > 0 and var more)
            await call.Shell.Out.WriteLineAsync($"… and {Humanized.Count(more, "more task")}; --format json lists them.\n");
        await WriteTableAsync<WhatIfService>(call, report.Services,
            new("Service", "SERVICE", service => service.Name), new("Before", "SERVING", service => $"{service.Before}"),
            new("Lowest", "AT WORST", service => $"{service.Lowest}"), new("After", "AFTERWARDS", service => $"{service.After}"));
        foreach (var finding in report.Findings)
            await WriteFindingAsync(call.Shell, finding);
        if (report.Findings.Count > 0)
            await call.Shell.Out.WriteLineAsync();
        var (managers, left, holds) = report.Quorum;
        var verdict = report.Verdict switch
        {
            WhatIfVerdict.Survives => "survives",
            WhatIfVerdict.Degraded => "keeps running, degraded",
            _ => "does not survive",
        };
        await call.Shell.Out.WriteLineAsync(
            $"The cluster {verdict}. The quorum {(holds ? "holds" : "is lost")}, with {left} of {Humanized.Count(managers, "manager")}.");
    }

    private static async Task WriteFindingAsync(Shell shell, WhatIfFinding finding)
    {
        var level = (finding.Verdict == WhatIfVerdict.Survives ? "note" : finding.Verdict.ToWireName()).PadRight(LevelWidth);
        var head = finding.Verdict == WhatIfVerdict.Survives ? level : shell.Screen?.Paint(level, SeverityOf(finding.Verdict)) ?? level;
        var text = ControlCharacters.Escape(finding.Message);
        foreach (var line in shell.Screen is { } screen ? WordWrap.Lines(text, screen.Columns - LevelWidth) : [text])
        {
            await shell.Out.Raw.WriteLineAsync(head + line);
            head = new(' ', LevelWidth);
        }
    }

    private static async Task WriteSurveyAsync(Invocation call, WhatIfSurvey survey)
    {
        await WriteTableAsync<WhatIfNode>(call, survey.Nodes,
            new("Node", "LOSS OF", node => node.Name),
            new("Verdict", "VERDICT", node => node.Verdict.ToWireName()) { Severity = node => SeverityOf(node.Verdict) },
            new("Finding", "WORST FINDING", node => node.Findings is [var worst, ..] ? worst.Message : ""));
        var count = survey.Nodes.Count(node => node.Verdict == survey.Verdict);
        var which = (count > 1 ? "any one of " : "") + Humanized.Count(count, "node");
        await call.Shell.Out.WriteLineAsync(survey.Verdict switch
        {
            WhatIfVerdict.Survives when survey.Unchecked > 0 => $"The cluster survives the loss of {which}.",
            WhatIfVerdict.Survives => "The cluster survives the loss of any one node.",
            WhatIfVerdict.Degraded => $"The cluster is degraded by the loss of {which}. Details: orch what-if --lose NODE",
            _ => $"The cluster does not survive the loss of {which}. Details: orch what-if --lose NODE",
        });
        if (survey.Unchecked > 0)
            await call.WarnAsync([$"Timed out before checking {Humanized.Count(survey.Unchecked, "node")}: check them with --lose."]);
    }
}
