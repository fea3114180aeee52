using System.CommandLine;
using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Output;
using Orchestrator.Daemon.Diagnosis;
using Orchestrator.Daemon.Settings;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Server.Systems;

/// <summary>
/// <c>orch system check</c>: checks whether this host can run containers. It needs no daemon. The exit code is 1 if containers cannot run.
/// </summary>
internal static class CheckCommand
{
    internal static Command Create(Shell shell)
    {
        var dataRoot = Flags.Text(
            "--data-root", $"Data root of the daemon, which need not exist yet (default {DaemonOptions.DefaultDataRoot})", "path");
        return new Command("check", "Check whether this machine can run containers, and explain how to fix problems")
            .WithAction(shell, [dataRoot], async (call, _) =>
        {
            var probe = await HostProber.ReadAsync(Path.GetFullPath(call.Get(dataRoot) ?? DaemonOptions.DefaultDataRoot, shell.Folder));
            var findings = HostFindings.From(probe);
            var width = findings.Max(f => f.Subject.Length);
            foreach (var finding in findings)
            {
                var head = $"{shell.Screen?.Paint(Mark(finding.Level), SeverityOf(finding.Level)) ?? Mark(finding.Level)} "
                    + finding.Subject.PadRight(width + 2);
                foreach (var line in new[] { finding.Text, finding.Advice }.OfType<string>().SelectMany(Lines))
                {
                    await shell.Out.Raw.WriteLineAsync(head + line);
                    head = new string(' ', width + 10);
                }
            }
            return findings.Any(f => f.Level == FindingLevel.Missing) ? 1 : 0;

            IReadOnlyList<string> Lines(string text) => shell.Screen is { } screen
                ? WordWrap.Lines(DisplayText.Clean(text), screen.Columns - width - 10)
                : [ControlCharacters.Escape(text)];
        });
    }

    private static Severity SeverityOf(FindingLevel level) =>
        level switch { FindingLevel.Good => Severity.Good, FindingLevel.Limited => Severity.Busy, _ => Severity.Bad };

    private static string Mark(FindingLevel level) => level switch
    {
        FindingLevel.Good => "ok     ",
        FindingLevel.Limited => "limited",
        _ => "missing",
    };
}
