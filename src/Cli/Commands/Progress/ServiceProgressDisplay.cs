using System.Text.RegularExpressions;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Model.Problems;

namespace Orchestrator.Cli.Commands.Progress;

/// <summary>Shows one line per service. A terminal redraws the lines; elsewhere a line is printed for each change.</summary>
internal sealed partial class ServiceProgressDisplay(Shell shell)
{
    private readonly Dictionary<string, string> shown = new(StringComparer.Ordinal);
    private int drawn;

    internal async Task ShowAsync(IReadOnlyList<ProgressLine> all)
    {
        var services = all.Where(IsNews).ToList();
        if (!services.Any(s => shown.GetValueOrDefault(s.Name) != s.Text))
            return;
        var width = services.Count == 0 ? 0 : services.Max(s => s.Name.Length);
        if (shell.Redraws)
            await RedrawAsync(services, width);
        else
        {
            foreach (var service in services.Where(s => shown.GetValueOrDefault(s.Name) != s.Text))
                await shell.Out.WriteLineAsync($"{service.Name.PadRight(width)}  {service.Text}");
        }
        foreach (var service in services)
            shown[service.Name] = service.Text;
        await shell.Out.FlushAsync();
    }

    /// <summary>Called after other output: the next lines are drawn below it, not over it.</summary>
    internal void StartBelow() => drawn = 0;

    private bool IsNews(ProgressLine line) =>
        line is not { IsUntouched: true, State: VerdictState.Running, HasCaveat: false } || shown.ContainsKey(line.Name);

    private async Task RedrawAsync(List<ProgressLine> services, int width)
    {
        // ECMA-48: CUU moves up, EL clears the line. Lines are cut, because a wrapped line would break the count of lines to move up.
        if (drawn > 0)
            await shell.Out.Raw.WriteAsync($"\e[{drawn}A");
        var screen = shell.Screen!;
        foreach (var service in services)
        {
            var (mark, severity) = (service.HasCaveat ? VerdictState.Progressing : service.State) switch // no green tick with a caveat
            {
                VerdictState.Running => ("✔", Severity.Good),
                VerdictState.Failed => ("✘", Severity.Bad),
                _ => ("…", Severity.Plain),
            };
            var line = DisplayText.Clean($"{mark} {service.Name.PadRight(width)}  {Describe(service)}");
            await shell.Out.Raw.WriteAsync($"\r\e[K{screen.Paint(DisplayText.Fit(line, screen.Columns - 1).TrimEnd(), severity)}\n");
        }
        drawn = services.Count;
    }

    /// <summary>The cause of a failure would be cut here. The verdict below the lines gives it in full.</summary>
    internal static string Describe(ProgressLine service) => service.State == VerdictState.Failed
        ? "failed"
        : ErrorText.Simplify(AllFinished().Replace(service.Text, "${count}/${count} completed"));

    [GeneratedRegex(@"^0/(?<count>\d+) running, \k<count> finished|^(?<count>\d+)/\k<count> completed, 0 running",
        RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant)]
    private static partial Regex AllFinished();
}
