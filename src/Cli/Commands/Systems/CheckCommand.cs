using System.CommandLine;
using Orchestrator.Daemon;
using Orchestrator.Daemon.Diagnosis;

namespace Orchestrator.Cli.Commands.Systems;

/// <summary>
/// <c>orch system check</c>: checks whether this host can run containers. It needs no daemon. The exit code is 1 if containers cannot run.
/// </summary>
internal static class CheckCommand
{
    internal static Command Create(Shell shell)
    {
        var dataRoot = Flags.Text(
            "--data-root", $"Data root of the daemon, which need not exist yet (default {DaemonOptions.DefaultDataRoot})", "path");
        return new Command("check", "Check whether this host can run containers, and say how to fix problems")
            .WithAction(shell, [dataRoot], async (call, _) =>
        {
            var probe = await HostProber.ReadAsync(Path.GetFullPath(call.Get(dataRoot) ?? DaemonOptions.DefaultDataRoot, shell.Folder));
            var findings = HostFindings.From(probe);
            var width = findings.Max(f => f.Subject.Length);
            foreach (var finding in findings)
            {
                await shell.Out.WriteLineAsync($"{Mark(finding.Level)} {finding.Subject.PadRight(width)}  {finding.Text}");
                if (finding.Advice is { } advice)
                    await shell.Out.WriteLineAsync($"{new string(' ', width + 10)}{advice}");
            }
            return findings.Any(f => f.Level == FindingLevel.Missing) ? 1 : 0;
        });
    }

    private static string Mark(FindingLevel level) => level switch
    {
        FindingLevel.Good => "ok     ",
        FindingLevel.Limited => "limited",
        _ => "missing",
    };
}
